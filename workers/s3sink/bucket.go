package s3sink

import (
	"context"
	"encoding/base64"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"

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
	patience  patience
}

// openBucket sends no request.
func openBucket(d Destination, p patience) (_ *bucket, err error) {
	b := &bucket{Destination: d, patience: p}
	secure := d.Endpoint.Scheme == "https"
	if b.transport, err = minio.DefaultTransport(secure); err != nil {
		return nil, err
	}
	options := &minio.Options{
		Creds:  credentials.NewStaticV4(d.AccessKey, d.SecretKey, d.SessionToken),
		Secure: secure, Region: d.Region, Transport: b.transport, BucketLookup: minio.BucketLookupDNS, MaxRetries: 1,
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

// put returns errExists also if an earlier attempt succeeded and its response was lost.
func (b *bucket) put(ctx context.Context, key string, c content) error {
	return b.persist(ctx, func(ctx context.Context, progress watchdog) (bool, error) {
		// The body's checksum is known, so it needs no streaming signature.
		options := minio.PutObjectOptions{ServerSideEncryption: b.sse, DisableContentSha256: true, Progress: progress}
		options.SetMatchETagExcept("*")
		_, err := b.client.PutObject(ctx, b.Bucket, key, io.NewSectionReader(c, 0, c.Size()), c.Size(),
			base64.StdEncoding.EncodeToString(c.md5), hex.EncodeToString(c.sha256), options)
		return false, err
	})
}

// get continues an interrupted download where it stopped, which is safe because objects never change.
func (b *bucket) get(ctx context.Context, key string, w io.Writer) error {
	var received int64
	err := b.persist(ctx, func(ctx context.Context, progress watchdog) (bool, error) {
		n, err := b.getFrom(ctx, key, received, w, progress)
		received += n
		return n > 0, err
	})
	if err != nil && !isDefect(err) {
		return fmt.Errorf("download %s: %w", key, err)
	}
	return err
}

// getFrom copies an object from offset on to w and returns the number of bytes written.
func (b *bucket) getFrom(ctx context.Context, key string, offset int64, w io.Writer, progress watchdog) (int64, error) {
	var options minio.GetObjectOptions
	if offset > 0 {
		options.Set("Range", fmt.Sprintf("bytes=%d-", offset))
	}
	body, _, header, err := b.client.GetObject(ctx, b.Bucket, key, options)
	if offset > 0 && minio.ToErrorResponse(err).StatusCode == http.StatusRequestedRangeNotSatisfiable {
		return 0, nil // the connection broke after the last byte
	} else if err != nil {
		return 0, err
	}
	defer body.Close()
	in := io.TeeReader(body, progress)
	if header.Get("Content-Range") == "" { // a proxy may ignore the range
		if _, err := io.CopyN(io.Discard, in, offset); err != nil {
			return 0, err
		}
	}
	return io.Copy(w, in)
}

// list continues an interrupted listing after its last key.
func (b *bucket) list(ctx context.Context, prefix string) (keys []string, err error) {
	options := minio.ListObjectsOptions{Prefix: prefix, Recursive: true}
	err = b.persist(ctx, func(ctx context.Context, progress watchdog) (advanced bool, _ error) {
		for object := range b.client.ListObjectsIter(ctx, b.Bucket, options) {
			if object.Err != nil {
				return advanced, object.Err
			}
			progress.postpone()
			keys, options.StartAfter, advanced = append(keys, object.Key), object.Key, true
		}
		return advanced, ctx.Err() // the client ends a cancelled listing without an error
	})
	return keys, err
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
	case "InvalidObjectState":
		return fmt.Errorf("%w: it is in cold storage (%s); make it readable in the bucket first", errUnreadable, response.Code)
	case "KMS.DisabledException", "KMS.KMSInvalidStateException", "KMS.NotFoundException":
		return fmt.Errorf("%w: its encryption key is disabled or deleted (%s)", errUnreadable, response.Code)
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
	if _, local := errors.AsType[*fs.PathError](err); local {
		return err
	}
	if !b.PathStyle && response.StatusCode < http.StatusInternalServerError {
		return fmt.Errorf("request to QUEEN_S3_ENDPOINT failed (a self-hosted server may need QUEEN_S3_PATH_STYLE=true): %w", err)
	}
	return fmt.Errorf("request to QUEEN_S3_ENDPOINT failed: %w", err)
}
