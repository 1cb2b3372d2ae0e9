package waiting

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

// pushFromSQL pushes while a pop waits, and returns how long that takes to receive the message. It then completes it.
func (s *testServer) pushFromSQL(t *testing.T, p *fakePartition, hint bool) time.Duration {
	received := s.waitLater(wholeQueue("a", "g"))
	time.Sleep(7 * time.Millisecond)
	var end int64
	s.db.locked(func() {
		s.db.push(p)
		end = p.head
	})
	pushed := time.Now()
	if hint {
		s.Hinted(p.id, end)
	}
	rows := <-received
	delay := time.Since(pushed)
	require.Len(t, rows, 1)
	s.db.locked(func() { *p.cursor("g") = fakeCursor{committed: end} })
	s.Released("g", p.id, rows[0].LeaseID, true)
	return delay
}

func TestAHintedPushCostsOneClaimAndNoWait(t *testing.T) {
	t.Parallel()
	for _, unordered := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(1), 0)
			defer s.stop()
			p := s.db.addPartition("a")
			s.db.unordered["a"] = unordered
			s.pushFromSQL(t, p, false)
			time.Sleep(slowInterval + ownResponseTime)
			require.Positive(t, s.db.hintsWanted.Swap(0))
			for range 200 {
				s.pushFromSQL(t, p, true)
			}
			calls, _ := s.cost(func() {
				for range 200 {
					require.Less(t, s.pushFromSQL(t, p, true), 100*time.Microsecond)
				}
			})
			require.InDelta(t, 28, calls["feed"], 3)
			delete(calls, "feed")
			require.Equal(t, map[string]int{"claim": 200}, calls)
			require.Greater(t, s.db.hintsWanted.Load(), int64(10), "the request is kept up")

			require.LessOrEqual(t, s.pushFromSQL(t, p, false), 50*time.Millisecond, "the first push without a hint")
			for range 50 {
				s.pushFromSQL(t, p, true)
			}
			require.LessOrEqual(t, s.pushFromSQL(t, p, false), 20*time.Millisecond, "a further one")
		})
	}
}

// The manual promises 50 ms, and a push has no hint whenever two open transactions have one.
func TestAPushWithoutAHintIsFoundWhileOthersHaveHints(t *testing.T) {
	t.Parallel()
	for earlier := 200; earlier < 208; earlier++ {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(1), 0)
			defer s.stop()
			hinted, unhinted := s.db.addPartition("a"), s.db.addPartition("b")
			received := s.waitLater(wholeQueue("b", "g"))
			for range earlier {
				s.pushFromSQL(t, hinted, true)
			}
			s.db.locked(func() { s.db.push(unhinted) })
			for pushed := time.Now(); time.Since(pushed) < 49*time.Millisecond; {
				s.pushFromSQL(t, hinted, true)
			}
			time.Sleep(time.Millisecond)
			require.Len(t, received, 1)
		})
	}
}

func TestAHintForANewPartitionCostsOneReadOfTheFeed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		push := func() time.Duration {
			var p *fakePartition
			s.db.locked(func() { p = s.db.addPartition("a") })
			return s.pushFromSQL(t, p, true)
		}
		push()
		calls, _ := s.cost(func() {
			for range 100 {
				require.Less(t, push(), 100*time.Microsecond)
			}
		})
		require.Equal(t, map[string]int{"feed": 100, "claim": 100}, calls)
	})
}

// Another server may have asked for the hints.
func TestHintsForOwnPushesAndUnreadQueuesCostAlmostNothing(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		own, unread := s.db.addPartition("a"), s.db.addPartition("unread")
		s.pushFromSQL(t, own, false)
		s.waitLater(wholeQueue("idle", "g"))
		time.Sleep(time.Second)
		s.db.hintsWanted.Store(0)
		calls, _ := s.cost(func() {
			for i := range int64(200) {
				s.db.locked(func() {
					s.db.push(own)
					s.db.push(unread)
				})
				s.Hinted(own.id, i+1) // the notification can overtake the response to the push
				s.Written(queueKey("a"), "Default", own.id, i+1)
				s.Hinted(unread.id, i)
				time.Sleep(5 * time.Millisecond)
			}
		})
		require.InDelta(t, time.Second/PollInterval, calls["feed"], 5)
		require.Zero(t, s.db.hintsWanted.Load())
	})
}

// Hints would make the server's own pushes commit one at a time.
func TestOnlyPushesFromElsewhereRequestHints(t *testing.T) {
	t.Parallel()
	for _, withSQL := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(1), 0)
			defer s.stop()
			p := s.db.addPartition("a")
			s.waitLater(wholeQueue("a", "g"))
			s.waitLater(wholeQueue("idle", "g"))
			time.Sleep(time.Second)
			push := func() (end int64) {
				s.db.locked(func() {
					s.db.push(p)
					end = p.head
				})
				time.Sleep(2 * PollInterval) // the feed overtakes the response
				return end
			}
			for i := range 20 {
				s.Written(queueKey("a"), "Default", p.id, push())
				if withSQL && i == 10 {
					push()
				}
			}
			require.Equal(t, withSQL, s.db.hintsWanted.Load() > 0)
		})
	}
}

// The listening connection can stay on a former primary, whose partitions have other offsets.
func TestAWrongHintHidesNoPush(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		s.db.unordered["a"] = true
		s.db.push(p)
		require.Len(t, <-s.waitLater(wholeQueue("a", "g")), 1) // it stays open, so the partition stays in the list
		received := s.waitLater(wholeQueue("a", "g"))
		time.Sleep(time.Second)
		s.Hinted(p.id, 1000)
		time.Sleep(time.Millisecond)
		s.db.locked(func() { s.db.push(p) })
		pushed := time.Now()
		require.Len(t, <-received, 1)
		require.LessOrEqual(t, time.Since(pushed), PollInterval+time.Millisecond)
	})
}

// The feed passes such a push on like one from elsewhere, because only it has the partition's real name.
func TestAnOwnSpreadPushRequestsNoHintsForAPopOfItsPartition(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		received := s.waitLater(onePartition("a", p.name, "g"))
		s.waitLater(wholeQueue("idle", "g"))
		time.Sleep(time.Second + time.Millisecond)
		s.db.locked(func() { s.db.push(p) })
		s.Written(queueKey("a"), "Default", p.id, 0)
		require.Len(t, <-received, 1)
		time.Sleep(time.Second)
		require.Zero(t, s.db.hintsWanted.Load())
	})
}

// fetch reads the next message like a Kafka consumer, which has no Reader between two requests. push is called while it
// waits. The result is the time from then until the Reader is woken.
func (s *testServer) fetch(t *testing.T, p *fakePartition, push func()) time.Duration {
	r := s.NewReader()
	defer r.Close()
	r.Await(onePartition("a", p.name, "").Source, p.head+1)
	idle, cancel := context.WithTimeout(t.Context(), 7*time.Millisecond)
	defer cancel()
	for idle.Err() == nil {
		r.Wait(idle)
	}
	push()
	pushed := time.Now()
	wait, cancel := context.WithTimeout(t.Context(), time.Second)
	defer cancel()
	require.Len(t, r.Wait(wait), 1)
	return time.Since(pushed)
}

func TestAHintWakesAReaderWithoutAReadOfTheFeed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		push := func() { s.db.locked(func() { s.db.push(p) }) }
		pushAndHint := func() {
			push()
			s.Hinted(p.id, p.head)
		}
		s.fetch(t, p, push)
		for range 200 {
			s.fetch(t, p, pushAndHint)
			time.Sleep(300 * time.Microsecond)
		}
		s.db.hintsWanted.Store(0)
		calls, _ := s.cost(func() {
			for range 200 {
				require.Less(t, s.fetch(t, p, pushAndHint), 100*time.Microsecond)
				time.Sleep(300 * time.Microsecond)
			}
		})
		require.InDelta(t, 29, calls["feed"], 3)
		require.Greater(t, s.db.hintsWanted.Load(), int64(5), "the request is kept up")
		require.LessOrEqual(t, s.fetch(t, p, push), 50*time.Millisecond, "a push without a hint")
	})
}

func TestOwnPushesRequestNoHintsForAReader(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		push := func() {
			s.db.locked(func() { s.db.push(p) })
			s.Written(queueKey("a"), p.name, p.id, p.head)
		}
		for range 100 {
			require.Less(t, s.fetch(t, p, push), 100*time.Microsecond)
			push() // between two requests
		}
		require.Zero(t, s.db.hintsWanted.Load())
	})
}

func TestHintsAreNotRequestedAfterTheLastReaderOfAQueueHasLeft(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		push := func() { s.db.locked(func() { s.db.push(p) }) }
		s.waitLater(wholeQueue("idle", "g"))
		s.fetch(t, p, push)
		time.Sleep(time.Second)
		s.db.hintsWanted.Store(0)
		for range 100 {
			push()
			s.Hinted(p.id, p.head)
			time.Sleep(5 * time.Millisecond)
		}
		require.Zero(t, s.db.hintsWanted.Load())
	})
}

// Only reads of the feed remove them.
func TestPushesAreNotRememberedWhileTheFeedIsNotFollowed(t *testing.T) {
	t.Parallel()
	s := newTestServer(newFakeDatabase(1), 0)
	defer s.stop()
	p := s.db.addPartition("a")
	s.Written(queueKey("a"), p.name, p.id, 0)
	require.Zero(t, s.feed.own)
}

func TestAnOwnSpreadPushWakesAReaderAtOnce(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		push := func() {
			s.db.locked(func() { s.db.push(p) })
			s.Written(queueKey("a"), "Default", p.id, p.head)
		}
		s.fetch(t, p, push) // the feed reports the partition's name
		for range 100 {
			require.Less(t, s.fetch(t, p, push), 100*time.Microsecond)
		}
		require.Zero(t, s.db.hintsWanted.Load())
	})
}

// The new primary assigns the offsets of lost pushes again.
func TestAnOwnPushThatAFailoverHasLostHidesNoPush(t *testing.T) {
	t.Parallel()
	for _, feedStops := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(1), 0)
			defer s.stop()
			p := s.db.addPartition("a")
			r := s.NewReader()
			r.Await(onePartition("other", "p", "").Source, 0)
			time.Sleep(time.Second + time.Millisecond)
			s.Written(queueKey("a"), p.name, p.id, 5)
			if feedStops {
				r.Close()
				time.Sleep(time.Second)
			}
			s.db.locked(func() { s.db.crashes++ })
			received := s.waitLater(wholeQueue("a", "g"))
			for calls := map[string]int{}; calls["feed"] == 0 && !feedStops; {
				calls, _ = s.cost(func() { time.Sleep(time.Millisecond) })
			}
			time.Sleep(2 * time.Millisecond) // between the first and the second read on the new primary
			s.db.locked(func() { s.db.push(p) })
			time.Sleep(2 * PollInterval)
			require.Len(t, received, 1, "the feed stops: %v", feedStops)
		})
	}
}

func TestAHintThatTheFeedHasOvertakenDoesNotSpeedUpTheFeed(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		pushWithHints := func() {
			for range 200 {
				s.pushFromSQL(t, p, true)
			}
		}
		pushWithHints()
		usual, _ := s.cost(pushWithHints)
		s.pushFromSQL(t, p, false)
		s.Hinted(p.id, p.head)
		calls, _ := s.cost(pushWithHints)
		require.InDelta(t, usual["feed"], calls["feed"], 3)
	})
}
