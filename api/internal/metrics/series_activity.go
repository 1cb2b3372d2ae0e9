package metrics

import (
	"cmp"
	"context"
	"slices"
	"time"

	"regent.local/regent/db"
)

// activity holds the rendered series for the latest minute of each queue. They change only when a
// server flushes. The next scrape still returns the old ones, with their age, and starts a reload.
type activity struct {
	flushed *time.Time // the last flush that the rows include
	at      time.Time
	rows    []queueSeries
	text    []byte
}

func (m *activity) isFrom(flushed *time.Time) bool {
	if m.flushed == nil || flushed == nil {
		return m.flushed == flushed // no server has flushed yet
	}
	return m.flushed.Equal(*flushed)
}

func (x *Exporter) readActivity(ctx context.Context, flushed *time.Time) (m activity, err error) {
	var rows []db.QueueMetricsRow
	err = x.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		rows, err = q.ListQueueMetrics(ctx)
		return err
	})
	if err != nil {
		return m, err
	}
	m.flushed, m.at, m.rows = flushed, time.Now(), mergeQueues(rows)
	e := &exposition{out: make([]byte, 0, 4<<10+len(rows)*1024)}
	writeQueues(e, m.rows)
	m.text = e.out
	return m, nil
}

// writeAges writes the current age of each queue's latest minute.
func (m *activity) writeAges(e *exposition) {
	since := time.Since(m.at).Seconds()
	each(e, series{"queen_queue_metrics_age_seconds", gauge, "Age of the queue's latest minute."}, m.rows,
		func(r *queueSeries) (string, float64, bool) { return r.label, r.AgeSeconds + since, true })
}

// queueSeries is the latest minute of a queue name, with its rendered label.
type queueSeries struct {
	db.QueueMetricsRow
	label string
}

// mergeQueues sums the rows of different tenants' queues that have the same name.
func mergeQueues(rows []db.QueueMetricsRow) []queueSeries {
	slices.SortFunc(rows, func(a, b db.QueueMetricsRow) int { return cmp.Compare(a.Queue, b.Queue) })
	merged := make([]queueSeries, 0, len(rows))
	for _, row := range rows {
		n := len(merged)
		if n == 0 || merged[n-1].Queue != row.Queue {
			merged = append(merged, queueSeries{row, label("queue", row.Queue)})
			continue
		}
		m := &merged[n-1].QueueMetricsRow
		m.AgeSeconds, m.MaxLagMs = min(m.AgeSeconds, row.AgeSeconds), max(m.MaxLagMs, row.MaxLagMs)
		m.PushRequests, m.PushMessages = m.PushRequests+row.PushRequests, m.PushMessages+row.PushMessages
		m.PopMessages, m.PopEmpty = m.PopMessages+row.PopMessages, m.PopEmpty+row.PopEmpty
		m.Transactions, m.Conflated = m.Transactions+row.Transactions, m.Conflated+row.Conflated
		m.AckSuccess, m.AckFailed = m.AckSuccess+row.AckSuccess, m.AckFailed+row.AckFailed
		m.LagMs, m.LagCount, m.Parked = m.LagMs+row.LagMs, m.LagCount+row.LagCount, m.Parked+row.Parked
	}
	return merged
}

func writeQueues(e *exposition, rows []queueSeries) {
	for _, f := range []struct {
		name, help string
		value      func(*queueSeries) float64
	}{
		{"push_requests_per_minute", "Pushes", func(r *queueSeries) float64 { return float64(r.PushRequests) }},
		{"push_messages_per_minute", "Messages stored", func(r *queueSeries) float64 { return float64(r.PushMessages) }},
		{"pop_messages_per_minute", "Messages delivered", func(r *queueSeries) float64 { return float64(r.PopMessages) }},
		{"pop_empty_per_minute", "Pops that found nothing", func(r *queueSeries) float64 { return float64(r.PopEmpty) }},
		{"transactions_per_minute", "Transactions that touched the queue", func(r *queueSeries) float64 { return float64(r.Transactions) }},
		{"conflated_per_minute", "Messages that groups with conflation skipped", func(r *queueSeries) float64 { return float64(r.Conflated) }},
		{"parked_consumers", "Average number of waiting pops", func(r *queueSeries) float64 { return r.Parked }},
	} {
		each(e, series{"queen_queue_" + f.name, gauge, f.help + " in the queue's latest minute, across all servers."}, rows,
			func(r *queueSeries) (string, float64, bool) { return r.label, f.value(r), true })
	}
	e.family(series{"queen_queue_ack_per_minute", gauge, "Acknowledgments in the queue's latest minute, across all servers."})
	for i := range rows {
		e.sample("queen_queue_ack_per_minute", rows[i].label+`,result="success"`, float64(rows[i].AckSuccess))
		e.sample("queen_queue_ack_per_minute", rows[i].label+`,result="failed"`, float64(rows[i].AckFailed))
	}
	e.family(series{"queen_queue_pop_lag_milliseconds", gauge, "Age of messages at delivery in the queue's latest minute; no sample without a delivery."})
	for i := range rows {
		if r := &rows[i]; r.LagCount > 0 {
			e.sample("queen_queue_pop_lag_milliseconds", r.label+`,stat="avg"`, r.LagMs/float64(r.LagCount))
			e.sample("queen_queue_pop_lag_milliseconds", r.label+`,stat="max"`, float64(r.MaxLagMs))
		}
	}
}
