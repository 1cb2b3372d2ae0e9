// Package transact commits the requests that succeed or fail as a whole: transactions, timers, schedules and stream
// cycles. Each is a database call of its own, and is never combined with another request or spooled.
package transact

import (
	"github.com/google/uuid"

	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/kv"
	"regent.local/regent/api/internal/longpoll"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/internal/produce"
	"regent.local/regent/api/internal/quota"
	"regent.local/regent/api/internal/ready"
)

// Config configures a Committer.
type Config struct {
	AckRequireLease bool // acknowledgments in transactions must name their lease
	Timers          TimerLimits
}

// Deps holds the components that a Committer uses. None may be nil.
type Deps struct {
	Pool     *pool.Pool
	Producer *produce.Producer
	Keyring  *encryption.Keyring
	KV       *kv.Store
	Quota    *quota.Gate
	Waiters  *longpoll.Registry
	Ready    *ready.Tracker
	Counters *metrics.Counters
}

// Committer commits requests. It is safe for concurrent use.
type Committer struct {
	cfg      Config
	pool     *pool.Pool
	producer *produce.Producer
	keyring  *encryption.Keyring
	kv       *kv.Store
	quota    *quota.Gate
	waiters  *longpoll.Registry
	ready    *ready.Tracker
	counters *metrics.Counters
}

// New returns a Committer.
func New(cfg Config, deps Deps) *Committer {
	return &Committer{
		cfg: cfg, pool: deps.Pool, producer: deps.Producer, keyring: deps.Keyring, kv: deps.KV, quota: deps.Quota,
		waiters: deps.Waiters, ready: deps.Ready, counters: deps.Counters,
	}
}

// released wakes the pops that wait for a partition whose lease has ended.
func (c *Committer) released(queue ident.QueueKey, group string, partition uuid.UUID) {
	c.ready.Released(queue, group, partition, "", false)
	c.waiters.Released(queue, group)
}
