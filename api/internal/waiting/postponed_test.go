package waiting

import (
	"context"
	"fmt"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// distantDatabase is the database as a server in another zone sees it.
type distantDatabase struct{ *fakeDatabase }

func (d distantDatabase) Call(ctx context.Context, call func(context.Context, db.Querier) error) error {
	time.Sleep(2 * time.Millisecond)
	defer time.Sleep(2 * time.Millisecond)
	return d.fakeDatabase.Call(ctx, call)
}

func (d distantDatabase) Read(ctx context.Context, call func(context.Context, db.Querier) error) error {
	return d.Call(ctx, call)
}

// postponeAll is an old worker, which understands no message of the partition.
func (s *testServer) postponeAll(p *fakePartition) {
	for s.ctx.Err() == nil {
		rows, _ := s.wait(wholeQueue(p.queue, "g"), 20*time.Second) // no call fails
		for _, row := range rows {
			s.db.locked(func() {
				cursor := p.cursor("g")
				h := cursor.holder(row.LeaseID)
				h.lease, h.blockedUntil = "", time.Now().Add(4*time.Second)
				if h != cursor {
					cursor.lowerNextDue(h.blockedUntil)
					s.db.record("lease", p, "g")
				}
			})
			s.Released("g", p.id, row.LeaseID, false)
		}
	}
}

// rollout is a deployment with one old worker, and a new one that may be idle or use a distant server.
type rollout struct {
	idle, distant, unordered bool
	jobs                     int
	tokenEvery               time.Duration
}

func (r rollout) run(t *testing.T) {
	old := newTestServer(newFakeDatabase(1), 10*time.Second)
	defer old.stop()
	s, p, pop := old, old.db.addPartition("a"), wholeQueue("a", "g")
	if r.distant {
		s = newTestServer(old.db, 10*time.Second)
		defer s.stop()
		s.Database = distantDatabase{s.db}
	}
	s.db.unordered["a"] = r.unordered
	if r.tokenEvery > 0 {
		s.db.controls[[2]string{"a", "g"}] = &fakeControls{tokenEvery: r.tokenEvery}
	}
	old.tasks.Go(func() { old.postponeAll(p) })
	for range r.jobs {
		s.db.locked(func() { s.db.push(p) })
		time.Sleep(130 * time.Millisecond)
	}

	// Each delivery can go to either worker, so the time allows for at least 100 of them.
	ctx, cancel := context.WithTimeout(s.ctx, max(10*time.Minute, 100*r.tokenEvery))
	defer cancel()
	for received := false; !received; {
		require.NoError(t, ctx.Err())
		if r.idle {
			require.NoError(t, s.watch(ctx, pop.Key))
		}
		rows, err := s.wait(pop, 20*time.Second)
		require.NoError(t, err)
		received = len(rows) > 0
	}
}

func TestAPostponedMessageReachesAnotherWorker(t *testing.T) {
	t.Parallel()
	for _, r := range []rollout{{jobs: 1}, {jobs: 30}, {jobs: 10, tokenEvery: time.Second}, {jobs: 1, tokenEvery: 30 * time.Second}} {
		for i := range 8 {
			r.idle, r.distant, r.unordered = i&1 > 0, i&2 > 0, i&4 > 0
			t.Run(fmt.Sprintf("%+v", r), func(t *testing.T) { synctest.Test(t, r.run) })
		}
	}
}

func TestTheEndOfADelayWakesAllWatches(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p, woken := s.db.addPartition("a"), make(chan []int, 3)
		s.db.push(p)
		s.tasks.Go(func() { s.postponeAll(p) })
		time.Sleep(time.Second)
		for range cap(woken) {
			s.tasks.Go(func() {
				positions, _ := s.Watch(s.ctx, []Key{wholeQueue("a", "g").Key})
				woken <- positions
			})
		}
		time.Sleep(2 * time.Second)
		require.Empty(t, woken)
		time.Sleep(2 * time.Second)
		require.Len(t, woken, cap(woken))
	})
}

func TestAMessageThatRunsOnceWakesNoFurtherWatch(t *testing.T) {
	t.Parallel()
	for _, takes := range []time.Duration{150 * time.Millisecond, time.Second} {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(1), 0)
			defer s.stop()
			p, pop := s.db.addPartition("a"), wholeQueue("a", "g")
			s.db.push(p)
			rows, err := s.attempt(pop, true)
			require.NoError(t, err)
			require.Len(t, rows, 1)
			time.AfterFunc(takes, func() {
				s.db.locked(func() {
					if p.cursor("g").isLong() {
						s.db.record("lease", p, "g")
					}
					*p.cursor("g") = fakeCursor{committed: 0}
				})
			})
			ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
			defer cancel()
			require.ErrorIs(t, s.watch(ctx, pop.Key), context.DeadlineExceeded, takes)
		})
	}
}
