package waiting

import (
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

// These tests cover sequences that the model draws too rarely for a quick run.

func TestBackOffsBeyondTheListEndOnTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		s.SetCapacity(2)
		const step = 7 * time.Second
		began, pop := time.Now(), testPop{Key: wholeQueue("a", "g").Key, autoAck: true}
		for i := range time.Duration(8) {
			p := s.db.addPartition("a")
			p.head, p.cursor("g").blockedUntil = 0, began.Add((i+1)*step)
		}
		for i := range time.Duration(8) {
			require.Len(t, <-s.waitLater(pop), 1)
			require.WithinDuration(t, began.Add((i+1)*step), time.Now(), afterOtherChange)
		}
	})
}

func TestARefusalThatAnAckOvertookIsIgnored(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p, other := s.db.addPartition("a"), s.db.addPartition("a")
		s.db.controls[[2]string{"a", "g"}], p.head = &fakeControls{slots: 1}, 0
		lease := (<-s.waitLater(wholeQueue("a", "g")))[0].LeaseID
		time.Sleep(time.Second)
		s.db.locked(func() {
			s.db.push(other)
			s.db.calls["controls"] = 0
			s.db.afterCall = func() {
				if s.db.calls["controls"] == 1 && p.cursor("g").isLeased() {
					*p.cursor("g") = fakeCursor{}
					s.Released("g", p.id, lease, true)
				}
			}
		})
		rows, err := s.wait(wholeQueue("a", "g"), afterOtherChange)
		require.NoError(t, err)
		require.Len(t, rows, 1)
	})
}

func TestAGroupWithoutAListIsWokenForEachToken(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		s.SetCapacity(2)
		const every = 30 * time.Millisecond
		s.db.controls[[2]string{"a", "g"}] = &fakeControls{tokenEvery: every}
		for range 20 {
			s.db.addPartition("a").head = 0
		}
		for range 10 {
			rows, err := s.wait(wholeQueue("a", "g"), every+26*time.Millisecond) // with at most 25 ms of jitter
			require.NoError(t, err)
			require.Len(t, rows, 1)
		}
	})
}

// Its calls overlap with the listings and checks in the background, whose answers are older than its own.
func TestAPopThatDoesNotWaitSeesTheLastPush(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(seed), 0)
			defer s.stop()
			s.db.latency, s.db.stalls = time.Millisecond, true
			p := s.db.addPartition("a")
			for offset := range int64(10) {
				s.db.locked(func() { s.db.push(p) })
				s.db.travel()
				s.Written(queueKey("a"), p.name, p.id, offset)
				rows, err := s.attempt(wholeQueue("a", "g"), true)
				require.NoError(t, err)
				require.Len(t, rows, 1, "seed %d", seed)
				s.db.travel()
				s.db.locked(func() { p.cursor("g").committed, p.cursor("g").blockedUntil = offset, time.Time{} })
				s.db.travel()
				s.Released("g", p.id, rows[0].LeaseID, offset%2 == 0)
			}
		})
	}
}

func TestAPopWithoutASlotPassesItsWakeUpOn(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p, other, pop := s.db.addPartition("a"), s.db.addPartition("a"), onePartition("a", "p0", "g")
		s.db.controls[[2]string{"a", "g"}] = &fakeControls{slots: 1}
		other.head, other.cursors["g"] = 0, &fakeCursor{committed: -1, lease: "long", blockedUntil: never}
		s.waitLater(pop)
		time.Sleep(time.Second)
		received := s.waitLater(testPop{Key: pop.Key, autoAck: true})
		time.Sleep(time.Second)
		s.db.locked(func() { s.db.push(p) })
		pushedAt := time.Now()
		require.Len(t, <-received, 1)
		require.WithinDuration(t, pushedAt, time.Now(), afterPush+time.Millisecond)
	})
}

// A claim takes more partitions from the list than it may lease. They must not be hidden from a pop that cannot wait.
func TestConcurrentPopsThatDoNotWaitAllFindAPartition(t *testing.T) {
	t.Parallel()
	for seed := range uint64(20) {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(seed), 0)
			defer s.stop()
			s.db.latency = time.Millisecond
			_, err := s.wait(wholeQueue("a", "g"), time.Second)
			require.NoError(t, err)
			const pops = 6
			s.db.locked(func() {
				for range 2 * pops {
					s.db.push(s.db.addPartition("a"))
				}
			})
			var running sync.WaitGroup
			for range pops {
				running.Go(func() {
					rows, err := s.attempt(wholeQueue("a", "g"), true)
					assert.NoError(t, err)
					assert.NotEmpty(t, rows, "seed %d", seed)
				})
			}
			running.Wait()
		})
	}
}

func TestAPushIsNotDelayedByAnEarlierLockOnItsCursor(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		p.head, p.writtenAt, p.cursor("g").lockedUntil = 0, time.Now(), never
		received := s.waitLater(wholeQueue("a", "g"))
		time.Sleep(1100 * time.Millisecond)
		s.db.locked(func() {
			*p.cursor("g") = fakeCursor{} // the transaction has consumed the first message
			s.db.push(p)
		})
		pushedAt := time.Now()
		s.Written(queueKey("a"), p.name, p.id, 1)
		require.Len(t, <-received, 1)
		require.WithinDuration(t, pushedAt, time.Now(), time.Millisecond)
	})
}

func TestAPushDuringAnEmptyClaimIsNotMistakenForALock(t *testing.T) {
	t.Parallel()
	l, id, now := newList(uuid.Nil), uuid.New(), time.Now()
	l.written(id, 0, now)
	tried := l.take(1, now) // another server has consumed the message
	l.written(id, 1, now)
	l.observed(l.claimed(tried, nil, false, now)[0], &db.PendingPartitionRow{HeadOffset: 1, ReadyInSeconds: -1}, now)
	require.Equal(t, 1, l.ready(now, 1))
}
