package metrics

import "regent.local/regent/db"

func writeScheduleBacklog(e *exposition, row db.ScheduleBacklogRow) {
	const count, late = "queen_schedules", "queen_schedules_oldest_late_seconds"
	e.family(series{count, gauge, "Schedules by state: active, paused, or failing because their times cannot be computed."})
	e.sample(count, `state="active"`, float64(row.Active))
	e.sample(count, `state="paused"`, float64(row.Paused))
	e.sample(count, `state="failing"`, float64(row.Failing))
	e.family(series{late, gauge, "How long the most overdue active schedule has been waiting to fire."})
	e.sample(late, "", row.LateSeconds)
}
