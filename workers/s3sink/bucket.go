package s3sink

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	"github.com/minio/minio-go/v7/pkg/encrypt"
)

// bucket is a store on an S3 server.
type bucket struct {
	Destination
	client    *minio.Core
	transport *http.Transport
	sse       encrypt.ServerSide
}

// openBucket sends no request.
func openBucket(d Destination) (_ *bucket, err error) {
	b := &bucket{Destination: d}
	secure := d.Endpoint.Scheme == "https"
	if b.transport, err = minio.DefaultTransport(secure); err != nil {
		return nil, err
	}
	options := &minio.Options{
		Creds:  credentials.NewStaticV4(d.AccessKey, d.SecretKey, d.SessionToken),
		Secure: secure, Region: d.Region, Transport: b.transport, BucketLookup: minio.BucketLookupDNS, MaxRetries: 3,
	}
	if d.CredentialsFile != "" {
		options.Creds = credentials.New(credentialsFile{d.CredentialsFile, d.Profile})
	}
	if d.PathStyle {
		options.BucketLookup = minio.BucketLookupPath
	}
	if b.client, err = minio.NewCore(d.Endpoint.Host, options); err != nil {
		return nil, fmt.Errorf("QUEEN_S3_ENDPOINT: %w", err)
	}
	b.client.SetS3EnableDualstack(false) // use the endpoint as given
	switch d.SSE {
	case "AES256":
		b.sse = encrypt.NewSSE()
	case "aws:kms":
		b.sse, err = encrypt.NewSSEKMS(d.KMSKeyID, nil)
	}
	return b, err
}

func (b *bucket) put(ctx context.Context, key string, c content) error {
	ctx, progress := watchProgress(ctx)
	defer progress.stop()
	// The body's checksum is known, so it needs no streaming signature.
	options := minio.PutObjectOptions{ServerSideEncryption: b.sse, DisableContentSha256: true, Progress: progress}
	options.SetMatchETagExcept("*")
	_, err := b.client.PutObject(ctx, b.Bucket, key, c, c.Size(), base64.StdEncoding.EncodeToString(c.md5), hex.EncodeToString(c.sha256), options)
	return b.explain(err)
}

func (b *bucket) get(ctx context.Context, key string, w io.Writer) error {
	ctx, progress := watchProgress(ctx)
	defer progress.stop()
	body, _, _, err := b.client.GetObject(ctx, b.Bucket, key, minio.GetObjectOptions{})
	if err != nil {
		return b.explain(err)
	}
	defer body.Close()
	if _, err = io.Copy(w, io.TeeReader(body, progress)); err != nil {
		return fmt.Errorf("download %s: %w", key, err)
	}
	return nil
}

func (b *bucket) list(ctx context.Context, prefix string) (keys []string, err error) {
	ctx, progress := watchProgress(ctx)
	defer progress.stop()
	for object := range b.client.ListObjectsIter(ctx, b.Bucket, minio.ListObjectsOptions{Prefix: prefix, Recursive: true}) {
		if object.Err != nil {
			return nil, b.explain(object.Err)
		}
		progress.timer.Reset(stallTimeout)
		keys = append(keys, object.Key)
	}
	return keys, context.Cause(ctx)
}

func (b *bucket) close() { b.transport.CloseIdleConnections() }

// explain names the setting that is the likely cause of an error. It omits the server's message for authentication
// errors, which may quote credentials.
func (b *bucket) explain(err error) error {
	if err == nil {
		return nil
	}
	var response minio.ErrorResponse
	errors.As(err, &response)
	denied := func(setting string) error {
		if b.CredentialsFile != "" {
			setting = "REGENT_SINK_CREDENTIALS_FILE"
		}
		return fmt.Errorf("%w (%s): check %s", ErrDenied, response.Code, setting)
	}
	switch response.Code {
	case "PreconditionFailed":
		return errExists
	case "NoSuchKey":
		return errMissing
	case "NoSuchBucket":
		return fmt.Errorf("bucket %q does not exist: check QUEEN_S3_BUCKET", b.Bucket)
	case "AuthorizationHeaderMalformed", "PermanentRedirect", "InvalidRegion":
		return fmt.Errorf("the server rejected region %q (%s): check QUEEN_S3_REGION", b.Region, response.Code)
	case "InvalidAccessKeyId", "XAdminUserNotFound": // the second is versitygw's
		return denied("QUEEN_S3_ACCESS_KEY")
	case "SignatureDoesNotMatch":
		return denied("QUEEN_S3_SECRET_KEY")
	case "ExpiredToken", "InvalidToken":
		return denied("REGENT_SINK_SESSION_TOKEN")
	case "AccessDenied":
		return denied("the permissions of QUEEN_S3_ACCESS_KEY")
	}
	if !b.PathStyle {
		return fmt.Errorf("request to QUEEN_S3_ENDPOINT failed (a self-hosted server may need QUEEN_S3_PATH_STYLE=true): %w", err)
	}
	return fmt.Errorf("request to QUEEN_S3_ENDPOINT failed: %w", err)
}

// stallTimeout ends a request that transfers no data. A total timeout would not suit objects of every size.
const stallTimeout = time.Minute

// watchdog cancels a request unless Read or Write reports progress.
type watchdog struct {
	timer  *time.Timer
	cancel context.CancelCauseFunc
}

func watchProgress(ctx context.Context) (context.Context, watchdog) {
	ctx, cancel := context.WithCancelCause(ctx)
	stalled := func() {
		cancel(fmt.Errorf("no data was transferred for %s: %w", stallTimeout, context.DeadlineExceeded))
	}
	return ctx, watchdog{time.AfterFunc(stallTimeout, stalled), cancel}
}

func (w watchdog) Write(p []byte) (int, error) {
	w.timer.Reset(stallTimeout)
	return len(p), nil
}

func (w watchdog) Read(p []byte) (int, error) { return w.Write(p) }

func (w watchdog) stop() {
	w.timer.Stop()
	w.cancel(nil)
}
