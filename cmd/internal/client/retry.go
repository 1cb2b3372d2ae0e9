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

// RetryPolicy says which failures of a call may be repeated.
type RetryPolicy int

const (
	// RetryUnsent: only when the server certainly did nothing.
	RetryUnsent RetryPolicy = iota
	// RetryIdempotent: the call is idempotent, so a lost answer may be repeated, too.
	RetryIdempotent
)

// retryable is implemented by errors that know about repetition.
type retryable interface {
	error
	// retry reports whether a later call may succeed, and whether the failed
	// one certainly did nothing.
	retry() (later, unsent bool)
	// retryAfterHint is the server's own wish; 0 when it has none.
	retryAfterHint() time.Duration
}

const (
	firstBackoff = 100 * time.Millisecond
	maxBackoff   = 5 * time.Second
	// quietAttempts is how many attempts may fail before the user is notified.
	quietAttempts = 3
)

// noticeInterval bounds how often calls that wait side by side say so.
const noticeInterval = 10 * time.Second

// Retrier repeats calls while the server is away. The zero value never does.
type Retrier struct {
	limit    time.Duration
	errOut   io.Writer     // nil: say nothing
	from     string        // what chose the server
	notified *atomic.Int64 // when, in unix nanoseconds
}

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
		wait, _ := backoff.Next()
		wait = max(wait, known.retryAfterHint())
		if !temporary || (policy != RetryIdempotent && !unsent) || time.Until(deadline) < wait {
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

// responseGrace is how long an answer is waited for once the user has ended the
// command: what was moved or stored is to be told.
const responseGrace = 10 * time.Second

// withGrace is a context that ends a while after ctx does.
func withGrace(ctx context.Context, while time.Duration) context.Context {
	longer, cancel := context.WithCancel(context.WithoutCancel(ctx))
	context.AfterFunc(ctx, func() { time.AfterFunc(while, cancel) })
	return longer
}
