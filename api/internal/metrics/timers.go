package metrics

import (
	"github.com/prometheus/client_golang/prometheus"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/db"
)

// timerCounters holds the timer series of this process.
type timerCounters struct {
	fired, rejected *prometheus.CounterVec
	deadLetters     prometheus.Counter
	lag             prometheus.Summary
}

func newTimerCounters() timerCounters {
	c := timerCounters{
		fired: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "queen_timers_fired_total", Help: "Attempts of this process to fire a timer: fired, busy or failed.",
		}, []string{"result"}),
		rejected: prometheus.NewCounterVec(prometheus.CounterOpts{
			Name: "queen_timers_schedule_rejected_total", Help: "Requests to schedule or cancel timers that failed, by error code.",
		}, []string{"reason"}),
		deadLetters: prometheus.NewCounter(prometheus.CounterOpts{
			Name: "queen_timers_dlq_total", Help: "Timers that this process moved to the dead letters.",
		}),
		lag: prometheus.NewSummary(prometheus.SummaryOpts{
			Name: "queen_timers_fire_lag_seconds", Help: "Delay of the oldest timer in each push, over the last 10 minutes.",
			Objectives: map[float64]float64{0.5: 0.05, 0.95: 0.005},
		}),
	}
	for _, result := range []string{"fired", "busy", "failed"} {
		c.fired.WithLabelValues(result)
	}
	c.rejected.WithLabelValues("timers_bad_request")
	return c
}

// AddFired counts the result of firing the timers of one partition.
func (c *Counters) AddFired(row db.TimerFireRow) {
	c.timers.fired.WithLabelValues(row.Result).Add(float64(row.Timers))
	c.timers.deadLetters.Add(float64(row.DeadLetters))
	if row.Result == "fired" {
		c.timers.lag.Observe(row.LateSeconds)
		c.AddPushed(ByName(ident.QueueKey{Tenant: row.TenantID, Queue: row.Queue}), int(row.Timers))
	}
}

// AddTimersRejected counts a failed request to change timers.
func (c *Counters) AddTimersRejected(code string) { c.timers.rejected.WithLabelValues(code).Inc() }

func (x *Exporter) registerTimers() {
	c := &x.collector.counters.timers
	x.registry.MustRegister(c.fired, c.rejected, c.deadLetters, c.lag)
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
