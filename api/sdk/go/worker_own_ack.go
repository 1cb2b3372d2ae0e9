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
	for _, l := range w.dispatcher.running {
		if l.id == m.LeaseID {
			i := slices.IndexFunc(l.messages, func(leased rest.PoppedMessage) bool { return leased.ID == m.ID })
			l.ownAcks = max(l.ownAcks, i+1)
		}
	}
}

// passedByOwnAcks reports whether the handler's acks explain why the server rejects the worker's. The mutex must be held.
func (l *lease) passedByOwnAcks() bool {
	return l.ownAcks == len(l.messages) || l.ownAcks > l.completed
}
