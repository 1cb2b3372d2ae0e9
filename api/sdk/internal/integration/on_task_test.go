package integration

import (
	"context"
	"fmt"
	"strings"

	"regent.local/regent/api/sdk/go"
)

// A taskKind is a task that a scenario or a plan of the model can use instead of a plain queue.
type taskKind string

const (
	orderedTask   taskKind = "orderBy"
	unorderedTask taskKind = "unordered"
	latestTask    taskKind = "oneRunPer"
)

// runTask does for a task what regent.Consume does for a plain queue. The tests push the jobs, so the key function is not called.
func runTask[P any](ctx context.Context, c *regent.Client, kind taskKind, o regent.Consumer, handle func(context.Context, regent.Message[P]) error) error {
	options, key := regent.TaskOptions[P]{Backoff: o.Backoff}, func(P) string { return "key" }
	switch kind {
	case orderedTask:
		options.OrderBy = key
	case latestTask:
		options.OneRunPer = key
	}
	o.Group, o.Conflation, o.Backoff, o.Concurrency = "", false, 0, max(o.Concurrency, 1)
	worker := regent.NewWorker(c)
	worker.NoSignals = true
	worker.Add(regent.NewTask("q", options, handle), o)
	return worker.Run(ctx)
}

// defineTask makes "q" a task with the retries of a plain queue, which the scenarios assume.
func (f *fixture) defineTask(kind taskKind) {
	f.task = kind
	f.query(`SELECT queen.define_job_queue_v1('q', $1)::text`,
		fmt.Sprintf(`{"ordered":%t,"conflation":%t}`, kind != unorderedTask, kind == latestTask))
	f.configure(`{"retryLimit":3,"retryBackoffMs":0,"maxDeliveries":0}`)
}

// group returns the group in which the workers consume "q".
func (f *fixture) group() string {
	return map[taskKind]string{"": "g", orderedTask: "__QUEUE_MODE__", unorderedTask: "__QUEUE_MODE__", latestTask: "tasks"}[f.task]
}

// inGroup returns a statement in which 'g' is replaced by that group.
func (f *fixture) inGroup(sql string) string {
	return strings.ReplaceAll(sql, "'g'", "'"+f.group()+"'")
}
