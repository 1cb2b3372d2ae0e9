package ingest

import (
	"context"
	"errors"
	"maps"

	"regent.local/regent/api/payloadkey"
	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/term"
)

// encryptedTarget describes the queue into which the records of an encrypted one are loaded.
type encryptedTarget struct {
	isTask bool
	rules  *wire.JobRules // of the definition in force
}

// rulesInForce returns the rules of a task's jobs, or nil if it has had no worker.
func rulesInForce(ctx context.Context, c client.Client, task string) (*wire.JobRules, error) {
	list, err := client.Decoded[wire.TaskDefinitions](c.Definitions(ctx, task))
	for _, d := range list.Definitions {
		if d.State == "in_force" && d.Definition.Jobs != nil {
			return d.Definition.Jobs, nil
		}
	}
	return nil, err
}

// replacesKeys reports whether a push to the queue may compute the unique key of each message from its payload. The rules
// of a task that has had no worker are not known.
func (r *pushRun) replacesKeys() (bool, error) {
	q, err := client.Decoded[struct{ Kind string }](r.client.Queue(r.cmd.Context(), r.queue, client.OnePartition))
	switch {
	case term.IsDenied(err), term.ExitCode(err) == term.ExitAuth:
		r.notify("if %q is a unique task, keeping the export's unique keys needs the right to read it", r.queue)
		return false, nil
	case errors.Is(err, client.ErrNoQueue):
		return false, nil
	case err != nil, q.Kind != "task":
		return false, err
	}
	rules, err := rulesInForce(r.cmd.Context(), r.client, r.queue)
	return err == nil && (rules == nil || rules.Unique && !rules.NeedsUniqueKey), err
}

// uniqueJob returns the message as a job if it must be enqueued, and otherwise nil. A push cannot compare encrypted jobs,
// and can replace the key that a job was given.
func (e *exportReader) uniqueJob(it client.PushItem) (*wire.NewJob, error) {
	key := it.Headers[wire.UniqueKeyHeader]
	switch {
	case !e.found, it.Key != "": // an enqueue would drop the message key
		return nil, nil
	case e.target.isTask && (key != "" || e.target.rules != nil && e.target.rules.Unique):
	case key == "", key == payloadkey.Of(string(it.Payload)):
		return nil, nil
	default:
		if isReplaced, err := e.replacesKeys(); !isReplaced {
			return nil, err
		}
	}
	job := &wire.NewJob{Payload: it.Payload, TransactionID: &it.TransactionID, Headers: maps.Clone(it.Headers), UniqueKey: client.Optional(key)}
	delete(job.Headers, forGroupHeader)
	if it.Partition != DefaultPartName {
		job.Partition = &it.Partition
	}
	return job, nil
}

// store pushes a batch, or enqueues its only job.
func (p *pusher) store(ctx context.Context, batch []job) ([]client.PushResult, error) {
	if first := batch[0]; first.unique != nil {
		stored, err := p.client.Enqueue(ctx, first.item.Queue, *first.unique)
		result := client.PushResult{Status: "queued", Reference: stored.Reference}
		if stored.Duplicate {
			result.Status = "duplicate"
		}
		return []client.PushResult{result}, err
	}
	items := make([]client.PushItem, len(batch))
	for i, j := range batch {
		items[i] = j.item
	}
	return p.client.Push(ctx, items)
}
