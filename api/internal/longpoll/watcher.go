package longpoll

import (
	"context"
	"log/slog"
	"slices"
	"time"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// PollInterval is the polling interval while pops are waiting.
const PollInterval = 250 * time.Millisecond

// touchEvery is how often the groups of waiting pops are marked active. The shortest
// groupIdleSeconds is five minutes.
const touchEvery = time.Minute

// WatcherConfig configures a Watcher. After Threshold rechecks that find nothing, the interval for
// a key grows from Initial by Factor up to Max.
type WatcherConfig struct {
	Initial, Max time.Duration
	Threshold    int
	Factor       float64
	BeforePoll   func(context.Context)
	// Skip reports whether something else wakes the pops of a group on a whole queue.
	Skip func(queue ident.QueueKey, group string) bool
}

// Watcher polls for messages that no event announces: pushes from SQL, lost notifications, elapsed
// delays and expired leases. One query covers all waiting pops that do not have a list of ready
// partitions.
type Watcher struct {
	cfg      WatcherConfig
	registry *Registry
	pool     *pool.Pool
	log      *slog.Logger
}

// NewWatcher returns a Watcher for the pops in registry.
func NewWatcher(cfg WatcherConfig, registry *Registry, conns *pool.Pool, log *slog.Logger) *Watcher {
	return &Watcher{cfg: cfg, registry: registry, pool: conns, log: log}
}

// Run polls while pops are waiting, until ctx ends.
func (w *Watcher) Run(ctx context.Context) {
	failing := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-w.registry.entered:
		}
		touched := time.Now() // the pops just did it themselves
		for pool.Sleep(ctx, PollInterval) {
			keys := w.registry.overdue(time.Now())
			if len(keys) == 0 && w.registry.empty() {
				break
			}
			err := w.probe(ctx, keys)
			if err == nil && time.Since(touched) >= touchEvery {
				touched = time.Now()
				err = w.TouchGroups(ctx, w.registry.Keys())
			}
			if err != nil && !failing && ctx.Err() == nil {
				w.log.WarnContext(ctx, "waiting pops cannot be rechecked", "error", wire.Clip(err.Error(), 300))
			}
			failing = err != nil
		}
	}
}

// probe wakes the keys that may have messages.
func (w *Watcher) probe(ctx context.Context, keys []Key) error {
	w.cfg.BeforePoll(ctx)
	keys = slices.DeleteFunc(keys, func(key Key) bool { return !key.Pinned && w.cfg.Skip(key.QueueKey, key.Group) })
	if len(keys) == 0 {
		return nil
	}
	queues, discoveries := pendingArguments(keys)
	return w.pool.Read(ctx, func(ctx context.Context, q db.Querier) error {
		if len(queues.keys) > 0 {
			found, err := q.Pending(ctx, queues.args)
			if err != nil {
				return err
			}
			w.found(queues.keys, found)
		}
		if len(discoveries.keys) == 0 {
			return nil
		}
		found, err := q.PendingDiscovery(ctx, discoveries.args)
		if err != nil {
			return err
		}
		w.found(discoveries.keys, found)
		return nil
	})
}

// found rechecks the keys at the given indexes.
func (w *Watcher) found(keys []Key, places []int32) {
	for _, i := range places {
		w.registry.recheck(keys[i], w.recheckInterval)
	}
}

func (w *Watcher) recheckInterval(misses int) time.Duration {
	interval := float64(w.cfg.Initial)
	for n := w.cfg.Threshold; n < misses && interval < float64(w.cfg.Max); n++ {
		interval *= w.cfg.Factor
	}
	return min(time.Duration(interval), max(w.cfg.Max, w.cfg.Initial))
}

// TouchGroups marks the groups of the keys as active, which waiting alone does not do.
func (w *Watcher) TouchGroups(ctx context.Context, keys []Key) error {
	if len(keys) == 0 {
		return nil
	}
	var p db.TouchGroupsParams
	for _, key := range keys {
		queue := &key.Queue
		if key.Queue == ident.DiscoveryQueue {
			queue = nil
		}
		p.Queues, p.ConsumerGroups, p.TenantIds = append(p.Queues, queue), append(p.ConsumerGroups, key.Group), append(p.TenantIds, key.Tenant)
		p.Namespaces, p.Tasks = append(p.Namespaces, key.Labels.Namespace), append(p.Tasks, key.Labels.Task)
	}
	return w.pool.Read(ctx, func(ctx context.Context, q db.Querier) error { return q.TouchGroups(ctx, p) })
}

// probeArgs holds the arguments of a probe and the keys they stand for.
type probeArgs[T any] struct {
	keys []Key
	args T
}

func pendingArguments(keys []Key) (queues probeArgs[db.PendingParams], discoveries probeArgs[db.PendingDiscoveryParams]) {
	for _, key := range keys {
		if key.Queue == ident.DiscoveryQueue {
			d := &discoveries.args
			discoveries.keys = append(discoveries.keys, key)
			d.Namespaces, d.Tasks = append(d.Namespaces, key.Labels.Namespace), append(d.Tasks, key.Labels.Task)
			d.ConsumerGroups, d.TenantIds = append(d.ConsumerGroups, key.Group), append(d.TenantIds, key.Tenant)
			continue
		}
		q := &queues.args
		queues.keys = append(queues.keys, key)
		q.Queues, q.ConsumerGroups, q.TenantIds = append(q.Queues, key.Queue), append(q.ConsumerGroups, key.Group), append(q.TenantIds, key.Tenant)
		var partition *string
		if key.Pinned {
			partition = &key.Partition
		}
		q.Partitions = append(q.Partitions, partition)
	}
	return queues, discoveries
}

// overdue returns the keys that are due for a recheck.
func (r *Registry) overdue(now time.Time) []Key {
	r.mu.Lock()
	defer r.mu.Unlock()
	keys := make([]Key, 0, len(r.waitQueues))
	for key, q := range r.waitQueues {
		if !q.due.After(now) {
			keys = append(keys, key)
		}
	}
	return keys
}

// recheck wakes a key because of a probe. Probes can be wrong, so each one lengthens the interval.
func (r *Registry) recheck(key Key, interval func(misses int) time.Duration) {
	r.mu.Lock()
	defer r.mu.Unlock()
	q := r.waitQueues[key]
	if q == nil {
		return
	}
	q.misses++
	q.due = time.Now().Add(interval(q.misses))
	q.wake()
	q.pending = q.waiters.Len()
}
