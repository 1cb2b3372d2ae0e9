// Package produce stores pushed messages: it combines them into batches, spools them during an outage and replays the
// spool. It keeps the order within a partition and never stores a push twice, even if a response is lost.
//
// If the connection fails during a push, the server finds out whether it has committed, and repeats only what is missing.
// With a synchronous standby, that retry waits for the standby by calling pg_logical_emit_message.
//
// A push waits up to REGENT_ACQUIRE_TIMEOUT_MS for the spooled messages of its partition, and is then spooled too. By
// default only a server that is alone spools a message with a partition or a key. Servers learn of each other through
// notifications, so one that receives none never counts as alone, and the others do not notice it. Nor is a server alone
// before it has first reached the database, or for about a minute after another was killed.
package produce

import (
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/spool"
	"regent.local/regent/api/internal/waiting"
)

// Config configures a Producer.
type Config struct {
	AcquireTimeout time.Duration // longest wait for a backlog, or to resolve an unknown outcome
	ReplayBatch    int           // spooled messages per database call
	SkipOrdered    *bool         // events with a partition or a key are not spooled; nil means unless the server is alone
	BehindPooler   bool          // connections go through a transaction pooler
}

// Deps holds the components that a Producer uses. Only Spool may be nil.
type Deps struct {
	Pool     *pool.Pool
	Batch    batch.Config
	Keyring  *encryption.Keyring
	Spool    *spool.Spool
	Pause    *pause.Flags
	Waiting  *waiting.Tracker
	Notifier *notify.Notifier
	Counters *metrics.Counters
	Log      *slog.Logger
	Tasks    *sync.WaitGroup // tracks background goroutines
	Stopping <-chan struct{} // closed when the server begins to stop
}

// Producer stores messages. It is safe for concurrent use, except for DrainSpool.
type Producer struct {
	cfg      Config
	pool     *pool.Pool
	keyring  *encryption.Keyring
	spool    *spool.Spool
	pause    *pause.Flags
	waiting  *waiting.Tracker
	notifier *notify.Notifier
	counters *metrics.Counters
	log      *slog.Logger
	tasks    *sync.WaitGroup
	stopping <-chan struct{}

	pushes      *batch.Dispatcher[*pushGroup]
	spread      spreadQueues
	unavailable atomic.Bool // pushes go to the spool until DrainSpool reaches the database

	// Used only by DrainSpool.
	replayFailures int
	replayAfter    time.Time
}

// New returns a Producer.
func New(cfg Config, deps Deps) *Producer {
	p := &Producer{
		cfg: cfg, pool: deps.Pool, keyring: deps.Keyring, spool: deps.Spool, pause: deps.Pause, waiting: deps.Waiting,
		notifier: deps.Notifier, counters: deps.Counters, log: deps.Log, tasks: deps.Tasks, stopping: deps.Stopping,
	}
	p.pushes = batch.NewDispatcher(deps.Batch, batch.Handler[*pushGroup]{
		Send: p.sendPush, CanJoin: canJoin, Divert: p.divertPushes, Fail: p.failPushes, Finished: p.countPushed,
	})
	if !p.keyring.HasKey() {
		p.keyring.Queues.Track()
	}
	return p
}

// DatabaseUnavailable reports whether pushes are being spooled because of a database outage.
func (p *Producer) DatabaseUnavailable() bool { return p.unavailable.Load() }

// CanSpool reports whether a push would be spooled if the database were unavailable.
func (p *Producer) CanSpool() bool {
	_, healthy := p.spool.Stats()
	// No tenant has the nil id, so this checks only that the list of encrypted queues is current.
	return healthy && p.keyring.CheckSpool(ident.QueueKey{}) == nil
}

// Waiting returns the number of push groups that wait for a database call.
func (p *Producer) Waiting() int { return len(p.pushes.Waiting()) }

// ListenerConnected reloads the encrypted queues during an outage, since notifications were missed.
func (p *Producer) ListenerConnected() {
	p.keyring.Queues.ResetBackoff()
	if p.DatabaseUnavailable() {
		p.tasks.Go(p.refreshEncryptedQueues)
	}
}

// QueueEncrypted handles the notification that the queue with this hash became encrypted.
func (p *Producer) QueueEncrypted(ctx context.Context, hash string) {
	if !p.keyring.Queues.Tracking() {
		return
	}
	p.keyring.Queues.MarkStale(hash)
	p.pause.Invalidate()
	p.tasks.Go(func() { p.pause.Refresh(ctx) })
}

// Wake wakes the pops that wait for messages whose partition ids and offsets are not known here.
func (p *Producer) Wake(queue ident.QueueKey) {
	p.waiting.Poke()
	p.notifier.Pushed(queue.Tenant, queue.Queue)
}
