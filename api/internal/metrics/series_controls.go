package metrics

import "regent.local/regent/db"

// writeRestrictions writes the series of paused and limited queues and groups, and returns how many the limit left out.
func writeRestrictions(e *exposition, rows []db.RestrictionRow) (omitted int64) {
	var queues, groups []db.RestrictionRow
	for _, row := range rows {
		if row.ConsumerGroup == nil {
			queues = append(queues, row)
		} else {
			groups = append(groups, row)
		}
	}
	queue := func(r *db.RestrictionRow) string { return label("queue", r.Queue) }
	group := func(r *db.RestrictionRow) string { return queue(r) + "," + label("group", *r.ConsumerGroup) }
	each(e, series{"queen_queue_paused", gauge, "1 if the queue is paused for all groups; otherwise absent."}, queues,
		func(r *db.RestrictionRow) (string, float64, bool) { return queue(r), 1, r.Paused })
	each(e, series{"queen_queue_unpaused_lag_seconds", gauge, "Highest lag of the groups that are not paused; absent unless the queue or one of its groups is paused."}, queues,
		func(r *db.RestrictionRow) (string, float64, bool) {
			return queue(r), float64(r.UnpausedLagSeconds), true
		})
	each(e, series{"queen_group_paused", gauge, "1 if the group is paused, alone or with its queue; otherwise absent."}, groups,
		func(r *db.RestrictionRow) (string, float64, bool) { return group(r), 1, r.Paused })
	each(e, series{"queen_group_limited", gauge, "1 if the group has pending messages and has reached a limit in the last minute; otherwise absent."}, groups,
		func(r *db.RestrictionRow) (string, float64, bool) { return group(r), 1, r.Limited })
	for _, kind := range [][]db.RestrictionRow{queues, groups} {
		if len(kind) > 0 {
			omitted += kind[0].Series - int64(len(kind))
		}
	}
	return omitted
}
