package metrics

import (
	"sync"

	"github.com/google/uuid"
	"github.com/prometheus/client_golang/prometheus"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// maxLagTenants limits the values of the tenant label.
const maxLagTenants = 1024

// timerCounters holds the timer series of this process.
type timerCounters struct {
	fired, rejected, failures                 *prometheus.CounterVec
	deadLetters, poisoned, locked, lagDropped prometheus.Counter
	lag                                       *prometheus.SummaryVec

	mu          sync.Mutex
	lagByTenant map[uuid.UUID]prometheus.Observer
}

func newTimerCounters() timerCounters {
	counter := func(name, help string) prometheus.Counter {
		return prometheus.NewCounter(prometheus.CounterOpts{Name: name, Help: help})
	}
	labeled := func(name, help, label string, values ...string) *prometheus.CounterVec {
		vec := prometheus.NewCounterVec(prometheus.CounterOpts{Name: name, Help: help}, []string{label})
		for _, value := range values {
			vec.WithLabelValues(value)
		}
		return vec
	}
	lag := prometheus.NewSummaryVec(prometheus.SummaryOpts{
		Name: "queen_timers_fire_lag_seconds", Help: "Delay of the oldest timer in each push, over the last 10 minutes.",
		Objectives: map[float64]float64{0.5: 0.05, 0.95: 0.005}, AgeBuckets: 2,
	}, []string{"tenant"})
	return timerCounters{
		fired: labeled("queen_timers_fired_total", "Attempts of this process to fire a timer: fired, busy or failed.",
			"result", "fired", "busy", "failed"),
		rejected: labeled("queen_timers_schedule_rejected_total", "Requests to schedule or cancel timers that failed, by error code.",
			"reason", "timers_bad_request"),
		failures: labeled("queen_timers_fire_failures_total", "Failed firing steps (transient) and rejected pushes (permanent).",
			"class", "transient", "permanent"),
		deadLetters: counter("queen_timers_dlq_total", "Timers that this process moved to the dead letters."),
		poisoned:    counter("queen_timers_poisoned_total", "Timers in rejected pushes, counted at each attempt."),
		locked:      counter("queen_sweeper_skip_locked_total", "Due timers skipped because their partition was locked."),
		lagDropped:  counter("queen_timers_fire_lag_tenants_dropped_total", "Delays not recorded because 1024 tenants have a series."),
		lag:         lag,
		lagByTenant: map[uuid.UUID]prometheus.Observer{ident.DefaultTenant: lag.WithLabelValues(ident.DefaultTenant.String())},
	}
}

// AddFired counts the result of firing the timers of one partition.
func (c *Counters) AddFired(row db.TimerFireRow) {
	c.timers.fired.WithLabelValues(row.Result).Add(float64(row.Timers))
	switch row.Result {
	case "fired":
		c.timers.observeLag(row.TenantID, row.LateSeconds)
		c.AddPushed(ByName(ident.QueueKey{Tenant: row.TenantID, Queue: row.Queue}), int(row.Timers))
	case "busy":
		c.timers.locked.Add(float64(row.Timers))
	case "failed":
		c.timers.failures.WithLabelValues("permanent").Inc()
		c.timers.poisoned.Add(float64(row.Timers))
		c.timers.deadLetters.Add(float64(row.DeadLetters))
	}
}

func (c *timerCounters) observeLag(tenant uuid.UUID, seconds float64) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.lagByTenant[tenant] == nil {
		if len(c.lagByTenant) == maxLagTenants {
			c.lagDropped.Inc()
			return
		}
		c.lagByTenant[tenant] = c.lag.WithLabelValues(tenant.String())
	}
	c.lagByTenant[tenant].Observe(seconds)
}

// AddTimersRejected counts a failed request to change timers.
func (c *Counters) AddTimersRejected(code string) { c.timers.rejected.WithLabelValues(code).Inc() }

func (x *Exporter) registerTimers() {
	c := &x.collector.counters.timers
	x.registry.MustRegister(c.fired, c.rejected, c.failures, c.deadLetters, c.poisoned, c.locked, c.lagDropped, c.lag)
}

func writeTimerBacklog(e *exposition, row db.TimerBacklogRow) {
	write := func(name, help string, value float64) {
		e.family(series{name, gauge, help})
		e.sample(name, "", value)
	}
	write("queen_timers_due", "Timers that are due and have not fired, counted up to 2000.", float64(row.Due))
	write("queen_timers_due_capped", "Whether queen_timers_due reached its limit.", boolValue(row.Capped))
	write("queen_timers_oldest_late_seconds", "How long the oldest due timer has been waiting.", row.LateSeconds)
}
