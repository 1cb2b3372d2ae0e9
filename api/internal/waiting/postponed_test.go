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

// During a deployment, a job must reach the new worker before the old one gives it up after ten minutes.
func TestAPostponedMessageReachesAnotherWorker(t *testing.T) {
	t.Parallel()
	for i := range 8 {
		idle, distant, unordered := i&1 > 0, i&2 > 0, i&4 > 0
		t.Run(fmt.Sprintf("idle=%t,distant=%t,unordered=%t", idle, distant, unordered), func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				old := newTestServer(newFakeDatabase(1), 30*time.Second)
				defer old.stop()
				s, p, pop := old, old.db.addPartition("a"), wholeQueue("a", "g")
				if distant {
					s = newTestServer(old.db, 30*time.Second)
					defer s.stop()
					s.Database = distantDatabase{s.db}
				}
				s.db.unordered["a"] = unordered
				time.Sleep(30 * time.Millisecond) // so that no probe coincides with a delivery
				s.db.push(p)
				old.tasks.Go(func() { old.postponeAll(p) })
				time.Sleep(time.Second)

				rollout, cancel := context.WithTimeout(s.ctx, 10*time.Minute)
				defer cancel()
				for received := false; !received; {
					require.NoError(t, rollout.Err())
					if idle {
						require.NoError(t, s.watch(rollout, pop.Key))
					}
					rows, err := s.wait(pop, 20*time.Second)
					require.NoError(t, err)
					received = len(rows) > 0
				}
			})
		})
	}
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

func TestAGroupWithoutTokensWakesNoWatch(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		s.db.push(s.db.addPartition("a"))
		s.db.controls[[2]string{"a", "g"}] = &fakeControls{tokenEvery: time.Hour, nextTokenAt: time.Now().Add(time.Hour)}
		ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
		defer cancel()
		require.ErrorIs(t, s.watch(ctx, wholeQueue("a", "g").Key), context.DeadlineExceeded)
	})
}
