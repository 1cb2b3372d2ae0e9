package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"regent.local/regent/db"
)

// Register adds the series of another component.
func (x *Exporter) Register(collectors ...prometheus.Collector) {
	x.registry.MustRegister(collectors...)
}

// sweeperSeries describes the loops that fire timers, delete expired keys and measure usage.
type sweeperSeries struct {
	rows, skipped *prometheus.CounterVec
	sleep         prometheus.Gauge
	duration      *prometheus.SummaryVec
}

func (x *Exporter) registerSweeper() {
	x.sweeper.rows = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "queen_sweeper_rows_total", Help: "Timers fired, expired keys deleted and tenants measured by this process.",
	}, []string{"phase"})
	x.sweeper.duration = prometheus.NewSummaryVec(prometheus.SummaryOpts{
		Name: "queen_sweeper_cycle_milliseconds", Help: "Duration of one step of a sweeper phase.",
		Objectives: map[float64]float64{0.5: 0.05, 0.99: 0.001},
	}, []string{"phase"})
	x.sweeper.skipped = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "queen_sweeper_phase_skipped_total", Help: "Runs of a sweeper phase that were skipped because no connection was free.",
	}, []string{"phase"})
	x.sweeper.sleep = prometheus.NewGauge(prometheus.GaugeOpts{
		Name: "queen_sweeper_sleep_milliseconds", Help: "Pause after the latest step that checked for due timers; 0 during a backlog.",
	})
	for _, phase := range []string{"fire", "kv_expire", "usage"} {
		x.sweeper.rows.WithLabelValues(phase)
		x.sweeper.skipped.WithLabelValues(phase)
		x.sweeper.duration.WithLabelValues(phase)
	}
	x.Register(x.sweeper.rows, x.sweeper.skipped, x.sweeper.sleep, x.sweeper.duration)
}

// Sweep describes one step of a sweeper phase.
type Sweep struct {
	Phase           string // fire, kv_expire or usage
	Rows            int
	Took            time.Duration
	Pause           time.Duration // until the next step
	Skipped, Failed bool
}

// ObserveSweep records one step of a sweeper phase.
func (x *Exporter) ObserveSweep(s Sweep) {
	switch {
	case s.Skipped:
		x.sweeper.skipped.WithLabelValues(s.Phase).Inc()
		return
	case s.Phase == "fire" && s.Failed:
		x.collector.counters.timers.failures.WithLabelValues("transient").Inc()
	case s.Phase == "fire":
		x.sweeper.sleep.Set(float64(s.Pause.Milliseconds()))
	}
	x.sweeper.rows.WithLabelValues(s.Phase).Add(float64(s.Rows))
	x.sweeper.duration.WithLabelValues(s.Phase).Observe(s.Took.Seconds() * 1000)
}

// writeKVBacklog writes how far the deletion of expired keys is behind.
func writeKVBacklog(e *exposition, r db.KVBacklogRow) {
	write := func(name, help string, value float64) {
		e.family(series{name, gauge, help})
		e.sample(name, "", value)
	}
	write("queen_kv_expired_not_pruned", "Expired keys that have not been deleted yet.", float64(r.Expired))
	write("queen_kv_expired_not_pruned_capped", "Whether counting them stopped at 10000.", boolValue(r.Capped))
	write("queen_kv_expiry_lag_seconds", "Time since the oldest of them expired.", r.LagSeconds)
}
