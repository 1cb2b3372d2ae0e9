// Package quota admits or rejects key-value and timer requests by the switches, grants, rates and size limits. It works
// on a cached copy of the quotas and the measured usage, which it reads on demand. Several servers can therefore
// each use the same headroom.
package quota

import (
	"context"
	"log/slog"
	"net/http"
	"sync"
	"time"

	"github.com/google/uuid"
	"golang.org/x/sync/singleflight"
	"golang.org/x/time/rate"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// Config configures a Gate. Rates are calls per second on this server; 0 is no limit.
type Config struct {
	RequireGrant   bool          // QUEEN_KV_REQUIRE_GRANT: a tenant needs a quota to write
	ReadRate       int           // QUEEN_KV_READ_RATE: per tenant
	ReadBurst      int           // QUEEN_KV_READ_BURST: 0 is twice the rate
	WriteRate      int           // QUEEN_KV_WRITE_RATE: per tenant
	WriteBurst     int           // QUEEN_KV_WRITE_BURST: 0 is twice the rate
	ServerRate     int           // QUEEN_KV_CELL_RATE: over all tenants
	MaxTenants     int           // QUEEN_KV_MAX_TENANTS: beyond it, tenants without a quota or usage are rejected
	Refresh        time.Duration // QUEEN_KV_QUOTA_REFRESH_MS: maximum age of the cached quotas
	ReleasePercent int           // QUEEN_KV_QUOTA_RELEASE_PERCENT: usage at which a full tenant may write again
	HotPercent     int           // QUEEN_KV_QUOTA_HOT_PERCENT: usage from which a tenant is measured more often
}

// Call describes a request. The zero Call is always admitted.
type Call struct {
	KVRead, KVWrite bool
	Rows, Bytes     int64 // the keys and value bytes that it may add
	Timers          int64 // the timers that it schedules
	InTransaction   bool
}

func (c Call) usesKV() bool { return c.KVRead || c.KVWrite }
func (c Call) writes() bool { return c.KVWrite || c.Timers > 0 }

func (c Call) unavailable(detail string) error {
	code := "timers_unavailable"
	if c.usesKV() {
		code = "kv_unavailable"
	}
	return wire.CodedError(http.StatusServiceUnavailable, code, "", detail)
}

// Gate applies the quotas of one server. It is safe for concurrent use.
type Gate struct {
	cfg     Config
	pool    *pool.Pool
	log     *slog.Logger
	server  *rate.Limiter
	reading singleflight.Group

	mu           sync.Mutex
	switches     db.KVSwitchesRow
	switchesRead time.Time
	quotasRead   time.Time
	storedCount  int // tenants in the last read
	tenants      map[uuid.UUID]*tenant
}

// New returns a gate that reads the quotas on first use.
func New(cfg Config, conns *pool.Pool, log *slog.Logger) *Gate {
	return &Gate{cfg: cfg, pool: conns, log: log, server: withRate(nil, cfg.ServerRate, 0), tenants: map[uuid.UUID]*tenant{}}
}

// Admit checks the switch, the grant, the rate and the size limits, in that order, and counts the call against the
// limits. Call refund if the request changed nothing. An error is a *wire.Error.
func (g *Gate) Admit(ctx context.Context, id uuid.UUID, call Call) (refund func(), err error) {
	if !call.usesKV() && call.Timers == 0 || pool.IsDirect(ctx) {
		return func() {}, nil
	}
	if err := g.refresh(ctx); err != nil {
		g.log.WarnContext(ctx, "cannot read the quotas", "error", wire.Clip(err.Error(), 300))
		return nil, call.unavailable("the database is not available")
	}
	t, measure, err := g.checkAccess(id, call)
	if err != nil {
		return nil, err
	}
	if measure {
		g.measure(ctx, id, t)
	}
	g.mu.Lock()
	defer g.mu.Unlock()
	undo, err := t.reserve(call)
	if err != nil {
		return nil, err
	}
	return func() {
		g.mu.Lock()
		defer g.mu.Unlock()
		undo()
	}, nil
}

// checkAccess makes every check but the size limits, and reports whether those need a new measurement.
func (g *Gate) checkAccess(id uuid.UUID, call Call) (t *tenant, measure bool, err error) {
	g.mu.Lock()
	defer g.mu.Unlock()
	if err := g.checkSwitches(call); err != nil {
		return nil, false, err
	}
	if t = g.tenants[id]; t == nil {
		if len(g.tenants) >= g.cfg.MaxTenants {
			return nil, false, call.unavailable("this server has too many active tenants")
		}
		t = &tenant{}
		t.update(db.KVQuotaRow{}, g.cfg)
		g.tenants[id] = t
	}
	bucket := t.reads
	if call.writes() {
		bucket = t.writes
	}
	switch {
	case call.writes() && !t.granted:
		return nil, false, wire.CodedError(http.StatusForbidden, "feature_gated", "",
			"this tenant may not write keys or schedule timers; an operator allows it with queen.set_kv_quota_v1")
	case !bucket.Allow():
		return nil, false, wire.CodedError(http.StatusTooManyRequests, "rate_limited", "", "this tenant is over its rate limit")
	case !g.server.Allow():
		return nil, false, call.unavailable("this server is over its rate limit")
	}
	return t, t.needsMeasurement(call), nil
}

func (g *Gate) checkSwitches(call Call) error {
	// A client that retried a transaction would hold its leases until the switch is enabled again.
	status := http.StatusServiceUnavailable
	if call.InTransaction {
		status = http.StatusForbidden
	}
	switch {
	case call.usesKV() && !g.switches.Kv:
		return wire.CodedError(status, "kv_disabled", "", "an operator has disabled the key-value store")
	case call.Timers > 0 && !g.switches.TimersSchedule:
		return wire.CodedError(status, "timers_disabled", "", "an operator has disabled the scheduling of timers")
	}
	return nil
}

// Horizon returns how far ahead a tenant may schedule, or 0 if its quota does not say. Call it after Admit.
func (g *Gate) Horizon(id uuid.UUID) time.Duration {
	g.mu.Lock()
	defer g.mu.Unlock()
	if t := g.tenants[id]; t != nil {
		return t.horizon
	}
	return 0
}
