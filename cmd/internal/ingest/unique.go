package ingest

import (
	"context"
	"maps"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/client"
)

// encryptedTarget describes the queue into which the records of an encrypted one are loaded.
type encryptedTarget struct {
	isTask bool
	rules  wire.JobRules // of the definition in force
}

// rulesInForce returns the rules of a task's jobs, or none if it has had no worker.
func rulesInForce(ctx context.Context, c client.Client, task string) (wire.JobRules, error) {
	list, err := client.Decoded[wire.TaskDefinitions](c.Definitions(ctx, task))
	for _, d := range list.Definitions {
		if d.State == "in_force" && d.Definition.Jobs != nil {
			return *d.Definition.Jobs, nil
		}
	}
	return wire.JobRules{}, err
}

// uniqueJob returns the message as a job if it is a unique one, and otherwise nil. A push refuses it, because only an
// enqueue can compare encrypted jobs.
func (t encryptedTarget) uniqueJob(it client.PushItem) *wire.NewJob {
	key := it.Headers[wire.UniqueKeyHeader]
	if !t.isTask || key == "" && !t.rules.Unique || it.Key != "" { // an enqueue would drop the message key
		return nil
	}
	job := &wire.NewJob{Payload: it.Payload, TransactionID: &it.TransactionID, Headers: maps.Clone(it.Headers)}
	delete(job.Headers, forGroupHeader)
	if it.Partition != DefaultPartName {
		job.Partition = &it.Partition
	}
	// The exported key is a hash with the secret of its installation, so the server computes it anew if it can.
	if !t.rules.Unique || t.rules.NeedsUniqueKey {
		job.UniqueKey = client.Optional(key)
	}
	return job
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
