package auth

import (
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
		host, _, err := net.SplitHostPort(r.RemoteAddr)
		if err != nil {
			host = r.RemoteAddr
		}
		name = host
	}
	wait := a.throttle.take(name, time.Now())
	if wait == 0 {
		return nil
	}
	return ErrTooMany.WithRetryAfter(int(math.Ceil(wait.Seconds())))
}
