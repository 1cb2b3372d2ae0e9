package console

import (
	"cmp"
	"strings"

	"regent.local/regent/api/console/internal/ui"
	"regent.local/regent/api/wire"
)

// maxCauses is the number of causes that a task's page shows of its retrying jobs, and of its dead letters.
const maxCauses = 8

// taskErrors groups the retrying jobs and the dead letters of a task by cause.
func taskErrors(r *request, t wire.TaskStats) (ui.Node, error) {
	retrying, retryingErr := get[wire.TaskErrors](r, "stats/task-errors", r.scope("queue"))
	dead, deadErr := get[wire.DeadLetterSummary](r, "dlq/summary", params("queue", t.Queue, "consumerGroup", t.ConsumerGroup))
	note, live := liveIfSmall(dead.Total)
	if err := cmp.Or(retryingErr, deadErr); err != nil || retrying.Sampled+dead.Total == 0 {
		return ui.Join(ui.Absent(), live), err
	}
	count := "Jobs"
	if retrying.Sampled == maxPolledRows || dead.Sampled < dead.Total {
		count, note = "In sample", "The sample has "+ui.Plural(retrying.Sampled, "retrying job")+" and "+ui.Plural(dead.Sampled, "dead letter")+"."+note
	}
	if max(len(retrying.Causes), len(dead.Causes)) > maxCauses {
		note += " Only the most frequent causes are shown."
	}
	table := ui.NewTable("Current errors", ui.Col("Cause"), ui.Col("Task"), ui.Col("State"), ui.Num(count), ui.Col("Last failure"))
	for _, c := range retrying.Causes[:min(len(retrying.Causes), maxCauses)] {
		jobs := params("queue", t.Queue, "state", "retrying", "signature", c.Signature)
		if c.Task != t.Queue {
			jobs.Set("task", c.Task)
		}
		table.Add(c.Task+"\x00"+c.Signature, ui.Link(withQuery("jobs", jobs), errorExcerpt(&c.LastError)), ui.Unless(c.Task == t.Queue, ui.Name(c.Task)),
			jobBadge(wire.Job{State: "retrying"}, false), ui.Count(c.Count), ui.Link(withQuery("job", jobAddress(c.Reference, &t.ConsumerGroup)), ui.Ago(c.LastFailedAt)))
	}
	for _, c := range dead.Causes[:min(len(dead.Causes), maxCauses)] {
		table.Add(c.Signature, ui.Link(link("dead-letters", "queue", t.Queue, "signature", c.Signature), ui.Prose(c.Signature)), functionNames(c),
			jobBadge(wire.Job{State: "dead_letter"}, false), ui.Count(c.Count), ui.Ago(c.LastFailedAt))
	}
	return ui.Join(table, ui.Footer(note), live), nil
}

// functionNames returns the Django tasks of a cause, or nil.
func functionNames(c wire.DeadLetterCause) ui.Node {
	return ui.Unless(len(c.Functions) == 0, ui.Name(strings.Join(c.Functions, ", ")))
}
