package auth

import (
	"cmp"
	"errors"
	"math"
	"net"
	"net/http"
	"sync"
	"time"

	"golang.org/x/time/rate"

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

// limit applies the rate limit. Anonymous callers are identified by their address.
func (a *Authenticator) limit(r *http.Request, who *Caller, rule Rule) error {
	if a.throttle == nil || rule.roles == 0 {
		return nil
	}
	name := who.tenant.String() + "/" + who.subject
	if who.subject == "" {
		name = address(r)
	}
	return a.throttle.admit(name)
}

// countFailure counts rejected credentials against the sender's address. It returns err, or ErrTooMany over the limit.
func (a *Authenticator) countFailure(r *http.Request, err error) error {
	var rejected *wire.Error
	if !errors.As(err, &rejected) || rejected == ErrNoToken || rejected.GetStatus() != http.StatusUnauthorized {
		return err
	}
	return cmp.Or(a.failures.admit(address(r)), err)
}

func address(r *http.Request) string {
	host, _, _ := net.SplitHostPort(r.RemoteAddr)
	return cmp.Or(host, r.RemoteAddr)
}

// admit counts a request and returns ErrTooMany if it is over the limit.
func (t *throttle) admit(name string) error {
	wait := t.take(name, time.Now())
	if wait == 0 {
		return nil
	}
	return ErrTooMany.WithRetryAfter(int(math.Ceil(wait.Seconds())))
}
