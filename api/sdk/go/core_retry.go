package regent

import (
	"cmp"
	"context"
	"errors"
	"math/rand/v2"
	"net/http"
	"time"
)

// defaultTries is the number of attempts at a request outside Consume.
const defaultTries = 8

// retry repeats call until it succeeds, fails permanently or runs out of attempts. Pass transient
// as retryable only if call is safe to repeat.
func (c *Client) retry(ctx context.Context, retryable func(error) bool, call func() error) error {
	for attempt := 1; ; attempt++ {
		err := call()
		if err == nil || attempt >= cmp.Or(c.tries, defaultTries) || !retryable(err) || !sleep(ctx, retryDelay(attempt, err)) {
			return err
		}
	}
}

// transient reports whether err is a connection error, a proxy's report of one, or retryable.
func transient(err error) bool {
	response, ok := errors.AsType[*Error](err)
	if !ok {
		return true
	}
	switch response.Status {
	case http.StatusRequestTimeout, http.StatusBadGateway, http.StatusGatewayTimeout:
		return true
	}
	return response.Retryable
}

// retryDelay doubles from 100 ms to 10 s, with jitter, and honors Retry-After.
func retryDelay(attempt int, err error) time.Duration {
	delay := min(100*time.Millisecond<<min(attempt-1, 7), 10*time.Second)
	delay = delay/2 + rand.N(delay/2+1)
	if response, ok := errors.AsType[*Error](err); ok {
		return max(delay, response.after)
	}
	return delay
}

// sleep waits for d and reports whether ctx is still active.
func sleep(ctx context.Context, d time.Duration) bool {
	select {
	case <-ctx.Done():
	case <-time.After(d):
	}
	return ctx.Err() == nil
}

// outlive returns a context that is canceled the given time after parent is done.
func outlive(parent context.Context, by time.Duration) (context.Context, context.CancelFunc) {
	ctx, cancel := context.WithCancel(context.WithoutCancel(parent))
	detach := context.AfterFunc(parent, func() {
		sleep(ctx, by)
		cancel()
	})
	return ctx, func() {
		detach()
		cancel()
	}
}
