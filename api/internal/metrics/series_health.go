package metrics

import (
	"context"
	"encoding/json"

	"regent.local/regent/db"
)

// taskHealth is an element of the result of list_task_health_v1.
type taskHealth struct {
	Queue, ConsumerGroup, State                 string
	AffectedJobs, DelaySeconds, OtherLagSeconds float64
	DueOrRunning, Canceled, Expired, Deleted    float64
	Functions                                   []struct {
		Name                                   string
		Completed, Retried, Failed, RunSeconds float64
	}
}

func readTaskHealth(ctx context.Context, q db.Querier, limit int32) (tasks []taskHealth, err error) {
	document, err := q.ListTaskHealth(ctx, limit)
	if err == nil {
		err = json.Unmarshal(document, &tasks)
	}
	return tasks, err
}

// writeTaskHealth writes what SQL has decided about each task, so that the alert rules need no definition of their own.
func writeTaskHealth(e *exposition, tasks []taskHealth) {
	each(e, series{"queen_jobs_affected", gauge, "Jobs that a problem of the task affects, or 0 if it has none. health is its current state."}, tasks,
		func(t *taskHealth) (string, float64, bool) {
			return label("queue", t.Queue) + "," + label("health", t.State), t.AffectedJobs, true
		})
	each(e, series{"queen_jobs_delay_seconds", gauge, "Longest time for which a job has been due without starting. group is that of the task's workers."}, tasks,
		func(t *taskHealth) (string, float64, bool) {
			return label("queue", t.Queue) + "," + label("group", t.ConsumerGroup), t.DelaySeconds, true
		})
	each(e, series{"queen_jobs_other_groups_lag_seconds", gauge, "Highest lag among the other groups that read the queue of a task and are not paused."}, tasks,
		func(t *taskHealth) (string, float64, bool) { return label("queue", t.Queue), t.OtherLagSeconds, true })
	each(e, series{"queen_jobs_due_or_running", gauge, "Jobs that are running or due, for autoscaling. Those that are delayed, postponed, paused or in a back-off do not count."}, tasks,
		func(t *taskHealth) (string, float64, bool) { return label("queue", t.Queue), t.DueOrRunning, true })
	endings := series{"queen_jobs_dropped_total", counter, "Jobs that ended without a result: canceled, expired, or deleted by retention while they were unfinished."}
	e.family(endings)
	for _, t := range tasks {
		e.sample(endings.name, label("queue", t.Queue)+`,reason="canceled"`, t.Canceled)
		e.sample(endings.name, label("queue", t.Queue)+`,reason="expired"`, t.Expired)
		e.sample(endings.name, label("queue", t.Queue)+`,reason="deleted"`, t.Deleted)
	}
	attempts := series{"queen_jobs_function_attempts_total", counter, "The part of queen_jobs_attempts_total that belongs to a Django task which shares its queue."}
	e.family(attempts)
	for _, t := range tasks {
		for _, f := range t.Functions {
			labels := label("queue", t.Queue) + "," + label("function", f.Name)
			e.sample(attempts.name, labels+`,result="completed"`, f.Completed)
			e.sample(attempts.name, labels+`,result="retried"`, f.Retried)
			e.sample(attempts.name, labels+`,result="failed"`, f.Failed)
		}
	}
	runs := series{"queen_jobs_function_run_seconds_total", counter, "Total duration of the attempts that completed a job of a Django task which shares its queue."}
	e.family(runs)
	for _, t := range tasks {
		for _, f := range t.Functions {
			e.sample(runs.name, label("queue", t.Queue)+","+label("function", f.Name), f.RunSeconds)
		}
	}
}
