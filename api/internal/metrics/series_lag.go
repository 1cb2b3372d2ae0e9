package metrics

import (
	"context"
	"math"

	"regent.local/regent/db"
)

// lagSnapshot holds the queues and groups with the most lag and the most retained bytes, those that are held back, and the tasks.
type lagSnapshot struct {
	lags         []db.LagRow
	bytes        []db.RetainedBytesRow
	restrictions []db.RestrictionRow
	tasks        []db.TaskMetricsRow
	health       []taskHealth
	groups       []groupActivity
}

func (x *Exporter) readLag(ctx context.Context) (lag lagSnapshot, err error) {
	limit := int32(min(x.cfg.MaxLagSeries, math.MaxInt32))
	err = x.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		if lag.bytes, err = q.ListRetainedBytes(ctx, limit); err != nil {
			return err
		}
		if lag.restrictions, err = q.ListRestrictions(ctx, limit); err != nil {
			return err
		}
		if lag.tasks, err = q.ListTaskMetrics(ctx, durationBounds, limit); err != nil {
			return err
		}
		if lag.health, err = readTaskHealth(ctx, q, limit); err != nil {
			return err
		}
		if lag.groups, err = readGroupActivity(ctx, q, limit); err != nil {
			return err
		}
		lag.lags, err = q.ListLag(ctx, limit)
		return err
	})
	return lag, err
}

func writeLag(e *exposition, lag lagSnapshot) {
	var queues, groups []db.LagRow
	for _, row := range lag.lags {
		if row.ConsumerGroup == nil {
			queues = append(queues, row)
		} else {
			groups = append(groups, row)
		}
	}
	queue := func(r *db.LagRow) string { return label("queue", r.Queue) }
	each(e, series{"queen_dlq_depth_by_queue", gauge, "Dead letters of the queue, as of the last statistics refresh."}, queues,
		func(r *db.LagRow) (string, float64, bool) { return queue(r), float64(r.DeadLetters), r.DeadLetters > 0 })
	each(e, series{"queen_queue_lag_messages", gauge, "Messages that at least one group of the queue has not completed, as of the last statistics refresh."}, queues,
		func(r *db.LagRow) (string, float64, bool) { return queue(r), float64(r.Pending), true })
	each(e, series{"queen_queue_lag_seconds", gauge, "Age of the oldest pending message, as of the last statistics refresh."}, queues,
		func(r *db.LagRow) (string, float64, bool) { return queue(r), float64(r.LagSeconds), true })
	each(e, series{"queen_group_lag_messages", gauge, "Messages that the group has not completed on the queue, as of the last statistics refresh."}, groups,
		func(r *db.LagRow) (string, float64, bool) {
			return queue(r) + "," + label("group", *r.ConsumerGroup), float64(r.Pending), true
		})
	each(e, series{"queen_queue_retained_bytes", gauge, "Stored size of the queue's payloads, as of the last measurement."}, lag.bytes,
		func(r *db.RetainedBytesRow) (string, float64, bool) {
			return label("queue", r.Queue), float64(r.RetainedBytes), true
		})
	writeGroupActivity(e, lag.groups)
	omitted := writeRestrictions(e, lag.restrictions)
	omittedTasks := writeJobs(e, lag.tasks)
	writeTaskHealth(e, lag.health)
	var total int64
	if len(lag.bytes) > 0 {
		total = lag.bytes[0].Series
	}
	e.family(series{"queen_lag_series_hidden", gauge, "Series omitted because of REGENT_METRICS_LAG_SERIES: the smallest by lag, retained bytes or completed jobs."})
	e.sample("queen_lag_series_hidden", label("of", "queue"), hidden(queues))
	e.sample("queen_lag_series_hidden", label("of", "group"), hidden(groups))
	e.sample("queen_lag_series_hidden", label("of", "retained_bytes"), float64(total-int64(len(lag.bytes))))
	e.sample("queen_lag_series_hidden", label("of", "restriction"), float64(omitted))
	e.sample("queen_lag_series_hidden", label("of", "task"), float64(omittedTasks))
}

// hidden returns the number of rows that the limit left out.
func hidden(rows []db.LagRow) float64 {
	if len(rows) == 0 {
		return 0
	}
	return float64(rows[0].Series - int64(len(rows)))
}
