package quota

import (
	"cmp"
	"fmt"
	"math"
	"net/http"
	"slices"
	"time"

	"golang.org/x/time/rate"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// resources names what a quota limits, in the order of tenant.meters and Call.amounts.
var resources = [...]struct{ unit, code string }{
	{"keys", "kv_quota_exceeded"}, {"bytes of values", "kv_quota_exceeded"}, {"timers", "timers_quota_exceeded"},
}

func (c Call) amounts() [len(resources)]int64 { return [...]int64{c.Rows, c.Bytes, c.Timers} }

// meter estimates the use of one resource.
type meter struct {
	limit    int64
	release  int64 // the measurement that clears full
	measured int64
	admitted int64 // since the measurement; an overwrite counts as new
	full     bool
}

func (m *meter) rejects(amount int64) bool {
	return amount > 0 && (m.full || m.measured+m.admitted+amount > m.limit)
}

// tenant is the state of one tenant. Gate.mu protects it.
type tenant struct {
	granted         bool
	horizon         time.Duration
	reads, writes   *rate.Limiter
	meters          [len(resources)]meter
	measuredAt      time.Time
	nextMeasurement time.Time
}

// update applies a stored quota and its measurement.
func (t *tenant) update(row db.KVQuotaRow, cfg Config) {
	t.granted = valueOr(row.Enabled, !cfg.RequireGrant)
	t.horizon = time.Duration(valueOr(row.MaxTimerHorizonS, 0)) * time.Second
	reads, writes := int(valueOr(row.MaxReadsPerSec, 0)), int(valueOr(row.MaxWritesPerSec, 0))
	t.reads = withRate(t.reads, cmp.Or(reads, cfg.ReadRate), cmp.Or(reads, cfg.ReadBurst))
	t.writes = withRate(t.writes, cmp.Or(writes, cfg.WriteRate), cmp.Or(writes, cfg.WriteBurst))

	if at := valueOr(row.ComputedAt, time.Time{}); !at.Equal(t.measuredAt) {
		t.measuredAt = at
		for i, measured := range []int64{row.KvRows, row.KvBytes, row.TimerRows} {
			t.meters[i].measured, t.meters[i].admitted = measured, 0
		}
	}
	for i, stored := range []*int64{row.MaxRows, row.MaxBytes, row.MaxTimers} {
		m, limit, percent := &t.meters[i], valueOr(stored, math.MaxInt64), int64(cfg.ReleasePercent)
		m.release = limit/100*percent + limit%100*percent/100
		m.full = m.full && limit == m.limit && m.measured > m.release
		m.limit = limit
	}
}

// needsMeasurement reports whether the estimate rejects a call that a new measurement might admit.
func (t *tenant) needsMeasurement(call Call) bool {
	for i, amount := range call.amounts() {
		if m := &t.meters[i]; m.rejects(amount) {
			return m.admitted > 0 && m.measured <= m.release || time.Now().After(t.nextMeasurement)
		}
	}
	return false
}

// reserve counts a call against the limits and returns a function that takes it back.
func (t *tenant) reserve(call Call) (undo func(), err error) {
	for i, amount := range call.amounts() {
		if m := &t.meters[i]; m.rejects(amount) {
			m.full = m.measured > m.release
			return nil, wire.CodedError(http.StatusForbidden, resources[i].code, "",
				fmt.Sprintf("this tenant is limited to %d %s and uses %d", m.limit, resources[i].unit, m.measured+m.admitted))
		}
	}
	t.add(call, 1)
	measuredAt := t.measuredAt
	return func() {
		if t.measuredAt.Equal(measuredAt) {
			t.add(call, -1)
		}
	}, nil
}

func (t *tenant) add(call Call, sign int64) {
	for i, amount := range call.amounts() {
		t.meters[i].admitted += sign * amount
	}
}

// reached reports whether any measurement is at or above a percentage of its limit.
func (t *tenant) reached(percent int) bool {
	return slices.ContainsFunc(t.meters[:], func(m meter) bool {
		return 100*float64(m.measured) >= float64(percent)*float64(m.limit)
	})
}

// withRate returns current if it has the given rate and burst, and otherwise a new limiter.
func withRate(current *rate.Limiter, perSecond, burst int) *rate.Limiter {
	limit, burst := cmp.Or(rate.Limit(perSecond), rate.Inf), cmp.Or(burst, 2*perSecond)
	if current != nil && current.Limit() == limit && current.Burst() == burst {
		return current
	}
	return rate.NewLimiter(limit, burst)
}

func inUse(l *rate.Limiter) bool { return l.Tokens() < float64(l.Burst()) }

func valueOr[T any](p *T, fallback T) T {
	if p == nil {
		return fallback
	}
	return *p
}
