package metrics

import (
	"maps"
	"slices"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"regent.local/regent/api/internal/ident"
)

func (x *Exporter) counter(name, help string, labels prometheus.Labels, value func() int64) {
	opts := prometheus.CounterOpts{Name: name, Help: help, ConstLabels: labels}
	x.registry.MustRegister(prometheus.NewCounterFunc(opts, func() float64 { return float64(value()) }))
}

func (x *Exporter) gauge(name, help string, labels prometheus.Labels, value func() float64) {
	opts := prometheus.GaugeOpts{Name: name, Help: help, ConstLabels: labels}
	x.registry.MustRegister(prometheus.NewGaugeFunc(opts, value))
}

func (x *Exporter) registerCounters() {
	for id, s := range map[Counter]struct{ name, help string }{
		PushRequests:   {"queen_process_push_requests_total", "Push requests received by this process."},
		PopRequests:    {"queen_process_pop_requests_total", "Pop requests received by this process."},
		AckRequests:    {"queen_process_ack_requests_total", "Ack requests received by this process."},
		PushMessages:   {"queen_process_push_messages_total", "Messages stored by this process through pushes, transactions and spool replay."},
		PopMessages:    {"queen_process_pop_messages_total", "Messages delivered by this process."},
		AckMessages:    {"queen_process_ack_messages_total", "Acknowledgments handled by this process, including autoAck."},
		Transactions:   {"queen_process_transactions_total", "Transactions committed by this process."},
		DBErrors:       {"queen_process_db_errors_total", "Calls of this process that failed because of the database."},
		uncounted:      {"queen_process_uncounted_total", "Updates counted only in the totals because too many queues were active."},
		PopTargeted:    {"queen_pop_targeted_total", "Claims on a named partition."},
		PopWildcard:    {"queen_pop_wildcard_total", "Claims on any partition."},
		FillWaits:      {"queen_pop_fill_wait_total", "Pops that waited for a fuller batch (minPopWaitTime)."},
		FillWaitMicros: {"queen_pop_fill_wait_microseconds_total", "Time that pops waited for a fuller batch."},
	} {
		x.counter(s.name, s.help, nil, x.collector.counters.total[id].Load)
	}
}

func (x *Exporter) registerCalls() {
	const rtt, rttHelp = "queen_batch_rtt_milliseconds", "Duration of a batched call, over the last 512 calls."
	for kind := range callKinds {
		ring, op := &x.collector.counters.calls[kind], prometheus.Labels{"op": kind.String()}
		x.counter("queen_batches_fired_total", "Batched database calls made by this process.", op, ring.fired.Load)
		x.counter("queen_batch_items_fired_total", "Items in batched calls; for pops, messages claimed.", op, ring.items.Load)
		x.gauge("queen_fusion_items_per_batch", "Items per batched call, over the last 512 calls.", op,
			func() float64 { items, _, _ := ring.recent(); return items })
		x.gauge(rtt, rttHelp, prometheus.Labels{"op": kind.String(), "quantile": "0.5"},
			func() float64 { _, median, _ := ring.recent(); return median })
		x.gauge(rtt, rttHelp, prometheus.Labels{"op": kind.String(), "quantile": "0.99"},
			func() float64 { _, _, high := ring.recent(); return high })
	}
}

func (x *Exporter) registerGauges() {
	c := x.collector
	x.gauge("queen_build_info", "Always 1. The labels identify the build of this process.",
		prometheus.Labels{"version": x.cfg.Version, "commit": x.cfg.Commit}, func() float64 { return 1 })
	x.gauge("queen_uptime_seconds", "Seconds since this process started.", nil,
		func() float64 { return time.Since(c.began).Seconds() })
	x.gauge("queen_process_resident_memory_bytes", "Resident memory of this process.", nil,
		func() float64 { return float64(processUsage().rss) })
	x.gauge("queen_event_loop_lag_avg_milliseconds", "Moving average of the timer delay in this process.", nil,
		func() float64 {
			c.mu.Lock()
			defer c.mu.Unlock()
			return c.delay
		})
	x.gauge("queen_db_pool_size", "Open connections in the pool.", nil,
		func() float64 { return float64(c.cfg.PoolStat().TotalConns()) })
	x.gauge("queen_db_pool_max", "Largest number of connections in the pool.", nil,
		func() float64 { return float64(c.cfg.PoolStat().MaxConns()) })
	x.gauge("queen_db_pool_idle", "Idle connections.", nil,
		func() float64 { return float64(c.cfg.PoolStat().IdleConns()) })
	x.gauge("queen_db_pool_active", "Connections in use.", nil,
		func() float64 { return float64(c.cfg.PoolStat().AcquiredConns()) })
	x.gauge("queen_maintenance_mode_enabled", "1 if pushes are paused, as last seen by this process.", nil,
		func() float64 { return boolValue(x.cfg.PushPaused()) })
	x.gauge("queen_file_buffer_pending", "Messages in the spool of this process.", nil,
		func() float64 { stats, _ := x.cfg.SpoolStats(); return float64(stats.PendingCount) })
	x.gauge("queen_file_buffer_failed", "Spooled messages that the database rejected.", nil,
		func() float64 { stats, _ := x.cfg.SpoolStats(); return float64(stats.FailedCount) })
	x.gauge("queen_file_buffer_db_healthy", "0 while pushes are spooled because the database is unavailable.", nil,
		func() float64 { return boolValue(!x.cfg.DatabaseUnavailable()) })
}

func (x *Exporter) registerAdmission() {
	x.gauge("queen_admission_budget", "Bytes that large requests in progress may use; 0 if unlimited.", nil,
		func() float64 { limit, _, _ := x.cfg.AdmissionStats(); return float64(limit) })
	x.gauge("queen_admission_inflight", "Bytes charged to large requests in progress.", nil,
		func() float64 { _, used, _ := x.cfg.AdmissionStats(); return float64(used) })
	x.counter("queen_admission_rejected_total", "Requests rejected because they exceeded the budget.", nil,
		func() int64 { _, _, rejected := x.cfg.AdmissionStats(); return rejected })
}

// writeWaiting writes the waiting pops by queue name, summed over tenants.
func writeWaiting(e *exposition, waiting map[ident.QueueKey]int) {
	byName := make(map[string]int, len(waiting))
	for key, n := range waiting {
		if key.Queue == ident.DiscoveryQueue {
			key.Queue = ""
		}
		byName[key.Queue] += n
	}
	f := series{"queen_parked_long_polls", gauge, "Pops waiting in this process. The queue is empty for pops by namespace or task."}
	e.family(f)
	for _, name := range slices.Sorted(maps.Keys(byName)) {
		e.sample(f.name, label("queue", name), float64(byName[name]))
	}
}
