package metrics

import (
	"strconv"

	"regent.local/regent/db"
)

// durationBounds are the buckets of the histograms of jobs, in seconds. Each must be a bound of the stored histograms.
var durationBounds = []float64{0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 25, 50, 100, 250, 1000, 4000, 16000, 80000}

// writeJobs writes the series of tasks, and returns how many tasks the limit left out. Their names have "jobs", because
// queen_task_* describes maintenance.
func writeJobs(e *exposition, rows []db.TaskMetricsRow) (omitted int64) {
	const shared = " Every server reports the same, as of the last statistics refresh."
	queue := func(r *db.TaskMetricsRow) string { return label("queue", r.Queue) }
	each(e, series{"queen_jobs_workers", gauge, "Workers that have reported the task in the last minute."}, rows,
		func(r *db.TaskMetricsRow) (string, float64, bool) { return queue(r), float64(r.Workers), true })
	each(e, series{"queen_jobs_without_worker", gauge, "Unfinished jobs of a task that has due ones, is not paused, and has no worker or other consumer." + shared}, rows,
		func(r *db.TaskMetricsRow) (string, float64, bool) { return queue(r), float64(r.WithoutWorker), true })
	attempts := series{"queen_jobs_attempts_total", counter, "Jobs that completed or failed for good, and failed attempts that are retried." + shared}
	e.family(attempts)
	for i := range rows {
		r := &rows[i]
		e.sample(attempts.name, queue(r)+`,result="completed"`, float64(r.Completed))
		e.sample(attempts.name, queue(r)+`,result="retried"`, float64(r.Retried))
		e.sample(attempts.name, queue(r)+`,result="failed"`, float64(r.Failed))
	}
	waits := series{"queen_jobs_wait_seconds", histogram, "Time from when a job was due until its first attempt." + shared}
	e.family(waits)
	for i := range rows {
		writeDurations(e, waits.name, queue(&rows[i]), rows[i].Waits, rows[i].WaitSeconds)
	}
	runs := series{"queen_jobs_run_seconds", histogram, "Duration of the attempts that completed a job." + shared}
	e.family(runs)
	for i := range rows {
		writeDurations(e, runs.name, queue(&rows[i]), rows[i].Runs, rows[i].RunSeconds)
	}
	if len(rows) == 0 {
		return 0
	}
	return rows[0].Series - int64(len(rows))
}

// writeDurations writes one histogram. counts has an element for each of durationBounds, and then the total.
func writeDurations(e *exposition, name, labels string, counts []int64, sum float64) {
	for i, bound := range durationBounds {
		e.sample(name+"_bucket", labels+","+label("le", strconv.FormatFloat(bound, 'f', -1, 64)), float64(counts[i]))
	}
	total := float64(counts[len(durationBounds)])
	e.sample(name+"_bucket", labels+`,le="+Inf"`, total)
	e.sample(name+"_sum", labels, sum)
	e.sample(name+"_count", labels, total)
}
