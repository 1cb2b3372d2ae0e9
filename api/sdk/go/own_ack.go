package regent

import (
	"context"
	"slices"

	"regent.local/regent/api/sdk/go/rest"
)

// A handler can acknowledge its message itself, in a transaction. The worker does not learn whether that transaction
// commits, so what it sends afterwards must be right in both cases.

// workerKey is the key under which a handler's context holds its worker.
type workerKey struct{}

// noteOwnAck tells the worker that runs the handler of ctx, if any, that the handler has acknowledged m.
func noteOwnAck(ctx context.Context, m *rest.PoppedMessage) {
	w, ok := ctx.Value(workerKey{}).(*worker)
	if !ok {
		return
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	if l := w.scheduler.running[m.PartitionID]; l != nil && l.id == m.LeaseID {
		i := slices.IndexFunc(l.messages, func(leased rest.PoppedMessage) bool { return leased.ID == m.ID })
		l.ownAcks = max(l.ownAcks, i+1)
	}
}

// releaseAfterOwnAcks returns an item to follow the ending of a handler that failed after its own ack, or nil. If that
// ack committed, the server rejects the ending and this item releases the rest of the batch. Otherwise the ending
// decides, because it is for an earlier message. The mutex must be held.
func (l *lease) releaseAfterOwnAcks() *rest.AckItem {
	if l.ownAcks <= l.completed || l.ownAcks == len(l.messages) {
		return nil
	}
	return l.newAck(l.ownAcks, "retry")
}

// passedByOwnAcks reports whether the handler's acks explain why the server rejects the worker's. The mutex must be held.
func (l *lease) passedByOwnAcks() bool {
	return l.ownAcks == len(l.messages) || l.ownAcks > l.completed
}
