package produce

import (
	"context"

	"github.com/google/uuid"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

type (
	pushBatch = batch.Batch[*pushGroup]
	pushEntry = batch.Entry[*pushGroup]
)

func queueOf(key ident.PartitionKey) ident.QueueKey {
	return ident.QueueKey{Tenant: key.Tenant, Queue: key.Queue}
}

// ParsePush parses the body of a push. The result does not refer to body.
func (p *Producer) ParsePush(body []byte, maxItems int) (*PushRequest, error) {
	return parsePush(body, maxItems, p.keyring.MaxSize)
}

// Push stores the messages of r and records the result of each in r. subject is stored as their
// producer, and describe converts an error for the client. Push returns an error if ctx ends first,
// or if nothing was accepted for a reason other than NotSpooled.
func (p *Producer) Push(ctx context.Context, r *PushRequest, tenant uuid.UUID, subject *string, describe func(error) *wire.Error) error {
	r.producer = subject
	entries := r.entries(tenant)
	if len(entries) == 0 {
		return nil
	}
	if err := p.applyDefinitions(ctx, r, tenant); err != nil {
		return describe(err)
	}
	p.pause.Refresh(ctx)
	p.spread.separate(entries)
	p.pushes.Submit(entries)
	err := entries[0].Completion.Wait(ctx)
	p.countPush(tenant, r) // only now do its queues exist
	if err != nil {
		return describe(err)
	}
	if err := recordFailures(entries, describe); err != nil && !r.NotSpooled() {
		return err
	}
	return nil
}

// recordFailures gives each failed group its error. If nothing was accepted it returns one of them,
// preferably one that may have committed, and otherwise a retryable one.
func recordFailures(entries []*pushEntry, describe func(error) *wire.Error) error {
	var first *wire.Error
	stored := false
	for _, entry := range entries {
		if entry.Err == nil {
			stored = true
			continue
		}
		stored = stored || entry.Work.anyAccepted()
		entry.Work.failure = describe(entry.Err)
		if first == nil || entry.Work.failure.Reason == wire.OutcomeUnknown || entry.Work.failure.Retryable && !first.Retryable {
			first = entry.Work.failure
		}
	}
	if stored {
		return nil
	}
	return first
}

// SuspendPushes starts no shared call until resume is called, and queued counts the requests' groups that wait for one. They
// let tests build a batch.
func (p *Producer) SuspendPushes() (queued func() int, resume func()) {
	return func() int { return len(p.pushes.Waiting()) }, p.pushes.Suspend()
}
