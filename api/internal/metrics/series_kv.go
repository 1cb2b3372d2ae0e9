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
	rows     *prometheus.CounterVec
	duration *prometheus.SummaryVec
}

func (x *Exporter) registerSweeper() {
	x.sweeper.rows = prometheus.NewCounterVec(prometheus.CounterOpts{
		Name: "queen_sweeper_rows_total", Help: "Timers fired, expired keys deleted and tenants measured by this process.",
	}, []string{"phase"})
	x.sweeper.duration = prometheus.NewSummaryVec(prometheus.SummaryOpts{
		Name: "queen_sweeper_cycle_milliseconds", Help: "Duration of one step of a sweeper phase.",
		Objectives: map[float64]float64{0.5: 0.05, 0.99: 0.001},
	}, []string{"phase"})
	x.Register(x.sweeper.rows, x.sweeper.duration)
}

// ObserveSweep records one step of a sweeper phase.
func (x *Exporter) ObserveSweep(phase string, rows int, took time.Duration) {
	x.sweeper.rows.WithLabelValues(phase).Add(float64(rows))
	x.sweeper.duration.WithLabelValues(phase).Observe(took.Seconds() * 1000)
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
