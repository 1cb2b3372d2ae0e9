// Package pause caches the flags that pause pushes and pops on all servers. It reads them on
// demand, so an idle server does not query the database.
package pause

import (
	"cmp"
	"context"
	"log/slog"
	"sync"
	"sync/atomic"
	"time"

	"golang.org/x/sync/singleflight"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

const (
	// MaxAge is how old the flags may be when a request uses them.
	MaxAge = 500 * time.Millisecond
	// maxAnnouncedAge replaces MaxAge while the database announces changes, and has announced none.
	maxAnnouncedAge = 10 * time.Second
	// readTimeout limits a read, including its waits for a connection and for locks.
	readTimeout = 2 * time.Second
)

// Hooks connects Flags to other components. All fields are required.
type Hooks struct {
	BeforeRead          func(context.Context, db.Querier) error // runs on the connection of each read
	ReadFailed          func(began time.Time)
	DatabaseUnavailable func() bool // Refresh does nothing while it returns true
	PopChanged          func()
	Unchanged           func() <-chan struct{} // as notify.Notifier.Unchanged
}

// Flags holds the pause flags as this server last read them. It is safe for concurrent use.
type Flags struct {
	pool  *pool.Pool
	hooks Hooks
	log   *slog.Logger

	push, pop atomic.Bool
	expires   atomic.Int64 // Unix nanoseconds
	reading   singleflight.Group
	reads     atomic.Uint64 // numbers the reads in the order in which they begin

	mu        sync.Mutex      // keeps these fields together with the flags that they belong to
	applied   uint64          // the number of their read
	unchanged <-chan struct{} // from before that read, or nil
}

// New returns flags that are read on first use.
func New(hooks Hooks, conns *pool.Pool, log *slog.Logger) *Flags {
	return &Flags{pool: conns, hooks: hooks, log: log}
}

// PushPaused reports whether pushes are paused.
func (f *Flags) PushPaused() bool { return f.push.Load() }

// PopPaused reports whether pops are paused.
func (f *Flags) PopPaused() bool { return f.pop.Load() }

// ExpireAfter sets how long the cached flags stay valid.
func (f *Flags) ExpireAfter(d time.Duration) { f.expires.Store(time.Now().Add(d).UnixNano()) }

// Invalidate makes the next Refresh read the flags.
func (f *Flags) Invalidate() { f.expires.Store(0) }

func (f *Flags) stale() bool {
	overdue := time.Duration(time.Now().UnixNano() - f.expires.Load())
	return overdue >= 0 && (overdue >= maxAnnouncedAge-MaxAge || !f.isUnchanged())
}

func (f *Flags) isUnchanged() bool {
	f.mu.Lock()
	defer f.mu.Unlock()
	select {
	case <-f.unchanged:
		return false
	default:
		return f.unchanged != nil
	}
}

// Set changes the flags for all servers. A nil argument leaves its flag unchanged.
func (f *Flags) Set(ctx context.Context, push, pop *bool) error {
	return f.pool.Write(ctx, func(ctx context.Context, q db.Querier) error {
		row, err := q.SetMaintenance(ctx, push, pop)
		// A concurrent change may have outdated row, so read again. If that fails, the change has still committed.
		if err == nil && f.readOn(ctx, q, nil) != nil {
			row.PushPaused, row.PopPaused = *cmp.Or(push, new(f.PushPaused())), *cmp.Or(pop, new(f.PopPaused()))
			f.apply(row, f.reads.Add(1), nil)
			f.Invalidate()
		}
		return err
	})
}

// Refresh reads the flags if they have expired. They keep their values while the database is
// unavailable.
func (f *Flags) Refresh(ctx context.Context) {
	if !f.stale() || f.hooks.DatabaseUnavailable() {
		return
	}
	_, err, _ := f.reading.Do("", func() (any, error) {
		if !f.stale() {
			return nil, nil
		}
		err := f.Read(context.WithoutCancel(ctx))
		f.ExpireAfter(MaxAge)
		return nil, err
	})
	if err != nil {
		f.log.DebugContext(ctx, "cannot read the pause flags", "error", wire.Clip(err.Error(), 300))
	}
}

// Read reads the flags from the database.
func (f *Flags) Read(ctx context.Context) error {
	began := time.Now()
	until := began.Add(readTimeout)
	ctx, cancel := context.WithDeadline(ctx, until)
	defer cancel()
	err := f.pool.Call(ctx, func(running context.Context, q db.Querier) error {
		running, cancel := context.WithDeadline(running, until)
		defer cancel()
		if err := f.hooks.BeforeRead(running, q); err != nil {
			return err
		}
		return f.readOn(running, q, f.hooks.Unchanged())
	})
	if err != nil {
		f.hooks.ReadFailed(began)
	}
	return err
}

func (f *Flags) readOn(ctx context.Context, q db.Querier, unchanged <-chan struct{}) error {
	read := f.reads.Add(1)
	row, err := q.GetMaintenance(ctx)
	if err == nil {
		f.apply(row, read, unchanged)
	}
	return err
}

// apply stores the result of a read, unless a read that began later has already ended.
func (f *Flags) apply(row db.MaintenanceRow, read uint64, unchanged <-chan struct{}) {
	f.mu.Lock()
	defer f.mu.Unlock()
	if read < f.applied {
		return
	}
	f.applied, f.unchanged = read, unchanged
	f.ExpireAfter(MaxAge)
	if f.push.Swap(row.PushPaused) != row.PushPaused {
		f.log.Info("push maintenance changed", "enabled", row.PushPaused)
	}
	if f.pop.Swap(row.PopPaused) != row.PopPaused {
		f.log.Info("pop maintenance changed", "enabled", row.PopPaused)
		f.hooks.PopChanged()
	}
}
