// Package consume delivers and acknowledges messages. It lets equal pops share a database call,
// batches acks, and releases the messages of a client that has disconnected.
package consume

import (
	"log/slog"
	"math"
	"sync/atomic"
	"time"

	"golang.org/x/time/rate"

	"regent.local/regent/api/internal/batch"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pause"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/waiting"
)

// Config configures a Consumer.
type Config struct {
	AcquireTimeout  time.Duration // longest wait for a shared call, unless the pop has its own timeout
	AckRequireLease bool          // acknowledgments must name their lease
}

// Deps holds the components that a Consumer uses.
type Deps struct {
	Pool     *pool.Pool
	Batch    batch.Config
	Keyring  *encryption.Keyring
	Pause    *pause.Flags
	Waiting  *waiting.Tracker
	Counters *metrics.Counters
	Log      *slog.Logger
}

// Consumer runs pops and acks. It is safe for concurrent use.
type Consumer struct {
	cfg      Config
	pool     *pool.Pool
	keyring  *encryption.Keyring
	pause    *pause.Flags
	waiting  *waiting.Tracker
	counters *metrics.Counters
	log      *slog.Logger

	acks    *batch.Dispatcher[*ackGroup]
	pops    *batch.Batcher[*turn]
	popTurn atomic.Uint32

	consumers   consumers
	withheldLog rate.Sometimes
}

// New returns a Consumer.
func New(cfg Config, deps Deps) *Consumer {
	c := &Consumer{
		cfg: cfg, pool: deps.Pool, keyring: deps.Keyring, pause: deps.Pause, waiting: deps.Waiting,
		counters: deps.Counters, log: deps.Log, withheldLog: rate.Sometimes{Interval: time.Minute},
		consumers: consumers{byKey: map[ConsumerKey]*consumer{}},
	}
	c.acks = batch.NewDispatcher(deps.Batch, batch.Handler[*ackGroup]{
		Send: c.sendAck, CanJoin: sameKind, Finished: c.finishAck,
		Keys: maxLeasesPerCall, // the leases of one pop can be completed in one commit
	})
	// Pops may use the whole pool, and each enforces its own timeout.
	pops := deps.Batch
	pops.Flushers, pops.Timeout = 4*pops.WaitSlots, math.MaxInt64
	c.pops = batch.New(pops, batch.Limits{Keys: 1, Items: maxShared, Bytes: maxShared}, c.serveLines,
		func(*turnBatch, *turnEntry) bool { return true })
	return c
}

// QueuedPops returns the number of pops that are queued for a shared call, and how many of them
// still have a client.
func (c *Consumer) QueuedPops() (queued, open int) {
	for _, t := range c.pops.Waiting() {
		queued++
		if t.state.Load() == turnOpen {
			open++
		}
	}
	return queued, open
}

// SuspendPops starts no shared call until resume is called. It lets tests build a batch.
func (c *Consumer) SuspendPops() (resume func()) { return c.pops.Suspend() }
