package auth

import (
	"cmp"
	"context"
	"errors"
	"math"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
)

// maxLimiters limits the callers that are tracked.
const maxLimiters = 10_000

// throttle limits the request rate of each caller.
type throttle struct {
	every rate.Limit
	burst int

	mu      sync.Mutex
	callers map[string]*rate.Limiter
}

// newThrottle returns nil if there is no limit.
func newThrottle(cfg Config) *throttle {
	if cfg.RateLimit <= 0 {
		return nil
	}
	burst := cfg.RateBurst
	if burst == 0 {
		burst = int(math.Ceil(cfg.RateLimit))
	}
	return &throttle{every: rate.Limit(cfg.RateLimit), burst: burst, callers: map[string]*rate.Limiter{}}
}

// newFailureThrottle limits failed logins to the configured request rate, or to a default if there is none.
func newFailureThrottle(cfg Config) *throttle {
	return cmp.Or(newThrottle(cfg), newThrottle(Config{RateLimit: 10, RateBurst: 100}))
}

// exhausted reports whether take would make the caller wait.
func (t *throttle) exhausted(name string) bool {
	t.mu.Lock()
	defer t.mu.Unlock()
	limiter := t.callers[name]
	return limiter != nil && limiter.Tokens() < 1
}

// take counts a request and returns 0, or how long the caller must wait.
func (t *throttle) take(name string, now time.Time) time.Duration {
	t.mu.Lock()
	defer t.mu.Unlock()
	limiter := t.callers[name]
	if limiter == nil {
		if len(t.callers) >= maxLimiters {
			t.forget(now)
		}
		limiter = rate.NewLimiter(t.every, t.burst)
		t.callers[name] = limiter
	}
	reservation := limiter.ReserveN(now, 1)
	wait := reservation.DelayFrom(now)
	if wait > 0 {
		reservation.CancelAt(now)
	}
	return wait
}

// forget drops the callers whose bucket is full, or all if that frees nothing.
func (t *throttle) forget(now time.Time) {
	for name, limiter := range t.callers {
		if limiter.TokensAt(now) >= float64(t.burst) {
			delete(t.callers, name)
		}
	}
	if len(t.callers) >= maxLimiters {
		clear(t.callers)
	}
}

// ErrTooMany rejects a request over the rate limit.
var ErrTooMany = wire.NewError(http.StatusTooManyRequests, "", "too many calls, slow down")

// limitName identifies a caller for the rate limit. Anonymous callers are identified by their address.
func limitName(who *Caller, remoteAddr string) string {
	if who.subject == "" {
		return address(remoteAddr)
	}
	return who.tenant.String() + "/" + who.subject
}

// AwaitTurn applies the rate limit by waiting, for a protocol that cannot reject a request for it.
func (a *Authenticator) AwaitTurn(ctx context.Context, who *Caller, remoteAddr string) {
	for a.throttle != nil {
		if wait := a.throttle.take(limitName(who, remoteAddr), time.Now()); wait == 0 || !pool.Sleep(ctx, wait) {
			return
		}
	}
}

// countFailure counts rejected credentials against the sender's address. It returns err, or ErrTooMany over the limit.
func (a *Authenticator) countFailure(remoteAddr string, err error) error {
	var rejected *wire.Error
	if !errors.As(err, &rejected) || rejected == ErrNoToken || rejected.GetStatus() != http.StatusUnauthorized {
		return err
	}
	return cmp.Or(a.failures.admit(address(remoteAddr)), err)
}

func address(remoteAddr string) string {
	host, _, _ := net.SplitHostPort(remoteAddr)
	return cmp.Or(host, remoteAddr)
}

// admit counts a request and returns ErrTooMany if it is over the limit.
func (t *throttle) admit(name string) error {
	wait := t.take(name, time.Now())
	if wait == 0 {
		return nil
	}
	return ErrTooMany.WithRetryAfter(int(math.Ceil(wait.Seconds())))
}
