package client

import (
	"context"
	"errors"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/sethvargo/go-retry"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/internal/target"
)

// RetryPolicy determines which failures are retried.
type RetryPolicy int

const (
	// RetryUnsent retries only if the call certainly had no effect.
	RetryUnsent RetryPolicy = iota
	// RetryIdempotent also retries after a lost response.
	RetryIdempotent
)

// retryable is implemented by errors that may be temporary.
type retryable interface {
	error
	// retry reports whether a later call may succeed, and whether the failed
	// one certainly did nothing.
	retry() (later, unsent bool)
	// retryAfterHint returns the server's Retry-After, or 0.
	retryAfterHint() time.Duration
}

const (
	firstBackoff = 100 * time.Millisecond
	maxBackoff   = 5 * time.Second
	// quietAttempts is how many attempts may fail before the user is notified.
	quietAttempts = 3
)

// noticeInterval is the minimum time between retry notices.
const noticeInterval = 10 * time.Second

// Retrier retries calls while the server is unavailable. The zero value never retries.
type Retrier struct {
	limit    time.Duration
	errOut   io.Writer     // nil disables notices
	from     string        // the setting that selected the server
	notified *atomic.Int64 // last notice, in Unix nanoseconds
}

// NewRetrier returns a Retrier that gives up after limit and writes notices to cmd's standard error.
func NewRetrier(limit time.Duration, cmd *cobra.Command) Retrier {
	return Retrier{limit: limit, errOut: cmd.ErrOrStderr(), from: cmd.Annotations[target.SourceAnnotation], notified: new(atomic.Int64)}
}

// notify tells the user why a command with a long limit seems to hang.
func (r Retrier) notify(err error, left time.Duration) {
	if r.errOut == nil || r.limit < 5*time.Second {
		return
	}
	now, last := time.Now().UnixNano(), r.notified.Load()
	if now-last > int64(noticeInterval) && r.notified.CompareAndSwap(last, now) {
		fmt.Fprintf(r.errOut, "regent: %s; trying again for up to %s\n", ErrorLine(err, r.from), left.Round(time.Second))
	}
}

// do runs call until it succeeds, fails permanently or exceeds the time limit.
func (r Retrier) do(ctx context.Context, policy RetryPolicy, call func() error) error {
	deadline := time.Now().Add(r.limit)
	backoff := retry.WithJitterPercent(50, Backoff())
	for attempt := 1; ; attempt++ {
		err := call()
		known, ok := errors.AsType[retryable](err)
		if !ok || ctx.Err() != nil {
			return err
		}
		temporary, unsent := known.retry()
		if temporary && !unsent && policy != RetryIdempotent {
			return fmt.Errorf("%w; the request may have been applied, so it was not repeated", err)
		}
		wait, _ := backoff(uint64(attempt - 1))
		wait = max(wait, known.retryAfterHint())
		if !temporary || time.Until(deadline) < wait {
			return err
		}
		if attempt > quietAttempts {
			r.notify(err, time.Until(deadline))
		}
		if err := Sleep(ctx, wait); err != nil {
			return err
		}
	}
}

// Backoff returns the delays between attempts: 100 ms, doubling up to 5 s.
func Backoff() retry.Backoff {
	return retry.WithCappedDuration(maxBackoff, retry.NewExponential(firstBackoff))
}

// Sleep waits for d or until ctx ends.
func Sleep(ctx context.Context, d time.Duration) error {
	t := time.NewTimer(d)
	defer t.Stop()
	select {
	case <-ctx.Done():
		return ctx.Err()
	case <-t.C:
		return nil
	}
}

// responseGrace is how long to wait for a response after an interrupt, so that completed work is
// reported.
const responseGrace = 10 * time.Second

// withGrace returns a context that ends responseGrace after ctx.
func withGrace(ctx context.Context) context.Context {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(responseGrace, cancel) })
	return longer
}
