package s3sink

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"time"

	"github.com/minio/minio-go/v7"
	"github.com/sethvargo/go-retry"
)

// stallTimeout ends a request that transfers no data. A total timeout would not suit objects of every size.
const stallTimeout = time.Minute

// patience says for how long a bucket repeats an operation that fails without making progress.
type patience struct {
	limit  time.Duration
	notify func(err error, left time.Duration) // called before each pause, if set
}

// attempt is one try of an operation. It reports whether it got further than the earlier ones.
type attempt func(ctx context.Context, progress watchdog) (advanced bool, err error)

// persist repeats try while its error is temporary. The client's own retries are not used, because they last less than
// a second and do not cover the body of a response.
func (b *bucket) persist(ctx context.Context, try attempt) error {
	var deadline time.Time
	var retries uint64 // since the last progress
	delays := retry.WithJitterPercent(50, retry.WithCappedDuration(4*time.Second, retry.NewExponential(100*time.Millisecond)))
	for {
		advanced, err := try.watched(ctx)
		switch {
		case err != nil && ctx.Err() != nil:
			return ctx.Err()
		case err == nil || !b.isTemporary(err):
			return b.explain(err)
		case advanced || retries == 0:
			deadline, retries = time.Now().Add(b.patience.limit), 0
		case time.Now().After(deadline):
			return fmt.Errorf("%w: %w", ErrUnavailable, b.explain(err))
		case b.patience.notify != nil:
			b.patience.notify(b.explain(err), time.Until(deadline))
		}
		delay, _ := delays(retries)
		retries++
		select {
		case <-time.After(delay):
		case <-ctx.Done():
			return ctx.Err()
		}
	}
}

// isTemporary reports whether the same request may succeed later. Failures in transit have too many types to list, so
// it lists those that are permanent.
func (b *bucket) isTemporary(err error) bool {
	if response, ok := errors.AsType[minio.ErrorResponse](err); ok {
		switch response.Code {
		case "RequestTimeout", "ConditionalRequestConflict", "Throttling", "ThrottlingException", "KMS.ThrottlingException":
			return true
		case "ExpiredToken": // the file may be about to be renewed
			return b.CredentialsFile != ""
		}
		status := response.StatusCode
		return status == http.StatusRequestTimeout || status == http.StatusTooManyRequests ||
			status >= http.StatusInternalServerError && status != http.StatusNotImplemented
	}
	_, localFile := errors.AsType[*fs.PathError](err)
	_, certificate := errors.AsType[*tls.CertificateVerificationError](err)
	lookup, _ := errors.AsType[*net.DNSError](err)
	return !localFile && !certificate && !errors.Is(err, http.ErrSchemeMismatch) && (lookup == nil || !lookup.IsNotFound)
}

// watched runs the attempt and ends it if it stalls.
func (try attempt) watched(ctx context.Context) (advanced bool, err error) {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	timer := time.AfterFunc(stallTimeout, func() {
		cancel(fmt.Errorf("no data was transferred for %s: %w", stallTimeout, context.DeadlineExceeded))
	})
	defer timer.Stop()
	if advanced, err = try(ctx, watchdog{timer}); err != nil && ctx.Err() != nil {
		err = context.Cause(ctx)
	}
	return advanced, err
}

// watchdog postpones the stall timeout whenever Read or Write reports progress.
type watchdog struct{ timer *time.Timer }

func (w watchdog) postpone() { w.timer.Reset(stallTimeout) }

func (w watchdog) Write(p []byte) (int, error) {
	w.postpone()
	return len(p), nil
}

func (w watchdog) Read(p []byte) (int, error) { return w.Write(p) }
