// Package notify tells the other servers of a database about pushes, deleted queues and stopping consumers, using
// LISTEN and NOTIFY outside the push's transaction. These notifications only reduce latency; they may be lost.
//
// It also asks a quiet database to announce its changes, so that the rest of the server can stop polling, and a
// moderately busy one for hints, so that pushes from SQL need not wait for the next poll.
package notify

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"github.com/google/uuid"
	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/session"
)

// sendEvery is the shortest interval between notifications for one queue.
const sendEvery = 100 * time.Millisecond

// A payload is "<event> <server> [<queue hash>]". Servers find each other with hello and here, so
// that a single server sends nothing. The database itself sends sealed when a queue becomes
// encrypted, with the hash of package encryption. It sends changed and poll, which have no server, for the
// announcements, and "written [<partition> <offset>]" as a hint. A server sends echo only to itself.
const (
	eventHello     = "hello"
	eventHere      = "here"
	eventBye       = "bye"
	eventPush      = "push"
	eventDeleted   = "gone"
	eventEncrypted = "sealed"
	eventStopped   = "stopped"
	eventChanged   = "changed"
	eventWritten   = "written"
	eventPoll      = "poll"
	eventEcho      = "echo"
)

// Notifier sends and receives notifications. It is safe for concurrent use.
type Notifier struct {
	id     string
	pool   *pool.Pool
	log    *slog.Logger
	work   chan struct{}
	echoes atomic.Int64

	announcements *announcements
	hints         *hints

	mu         sync.Mutex
	peers      map[string]int              // the number of greetings that each has left unanswered
	heardHello bool                        // since the last call of checkPeers
	pushed     map[ident.QueueKey]struct{} // queues to announce
	events     []string                    // other payloads to send
}

// New returns a Notifier. It does nothing until Send and Listen run.
func New(conns *pool.Pool, log *slog.Logger) *Notifier {
	id := make([]byte, 6)
	_, _ = rand.Read(id) // never fails
	return &Notifier{
		id: hex.EncodeToString(id), pool: conns, log: log, work: make(chan struct{}, 1), announcements: newAnnouncements(),
		hints: newHints(), peers: map[string]int{}, pushed: map[ident.QueueKey]struct{}{},
	}
}

// Pushed announces new messages in a queue.
func (n *Notifier) Pushed(tenant uuid.UUID, queue string) {
	n.mu.Lock()
	if len(n.peers) > 0 {
		n.pushed[ident.QueueKey{Tenant: tenant, Queue: queue}] = struct{}{}
		n.signal()
	}
	n.mu.Unlock()
}

// Deleted announces that a queue was deleted.
func (n *Notifier) Deleted(queue ident.QueueKey) {
	n.mu.Lock()
	if len(n.peers) > 0 {
		n.events = append(n.events, eventDeleted+" "+n.id+" "+queue.Hash())
		n.signal()
	}
	n.mu.Unlock()
}

// Stopped passes on the notice of a consumer that stops, whose pops may have gone to other servers.
func (n *Notifier) Stopped(notice string) {
	if n.Peers() > 0 {
		n.enqueue(eventStopped + " " + n.id + " " + notice)
	}
}

func (n *Notifier) enqueue(payload string) {
	n.mu.Lock()
	n.events = append(n.events, payload)
	n.signal()
	n.mu.Unlock()
}

// signal wakes Send.
func (n *Notifier) signal() { raise(n.work) }

// collect removes and returns the payloads to send.
func (n *Notifier) collect() []string {
	n.mu.Lock()
	defer n.mu.Unlock()
	events := n.events
	n.events = nil
	for key := range n.pushed {
		events = append(events, eventPush+" "+n.id+" "+key.Hash())
	}
	clear(n.pushed)
	return events
}

// Send sends notifications until ctx ends: the first immediately, then at most every sendEvery.
func (n *Notifier) Send(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			n.sendBye(ctx)
			return
		case <-n.work:
		}
		if err := n.send(ctx, n.collect()); err != nil && ctx.Err() == nil {
			n.log.DebugContext(ctx, "cannot notify other servers", "error", wire.Clip(err.Error(), 300))
		}
		pool.Sleep(ctx, sendEvery)
	}
}

func (n *Notifier) send(ctx context.Context, events []string) error {
	if len(events) == 0 {
		return nil
	}
	return n.pool.CallOnce(ctx, func(ctx context.Context, conn *pgx.Conn) error { return session.Notify(ctx, conn, events) })
}

func (n *Notifier) sendBye(ctx context.Context) {
	if n.Peers() > 0 {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), time.Second)
		defer cancel()
		_ = n.send(ctx, []string{eventBye + " " + n.id})
	}
}
