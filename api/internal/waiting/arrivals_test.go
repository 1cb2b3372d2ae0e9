package waiting

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestAHintedArrivalCostsOneClaimAndNoWait(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		s.db.unordered["a"] = true
		enqueue := func(hint bool) (delay time.Duration) {
			received := s.waitLater(wholeQueue("a", "g"))
			time.Sleep(7 * time.Millisecond)
			var position int64
			s.db.locked(func() { position = s.db.arrive(p) })
			committed := time.Now()
			if hint {
				s.Hinted(fakeQueueID("a"), position)
			}
			rows := <-received
			delay = time.Since(committed)
			require.Len(t, rows, 1)
			s.db.locked(func() { p.cursor("g").open = nil })
			s.Released("g", p.id, rows[0].LeaseID, true)
			return delay
		}
		require.LessOrEqual(t, enqueue(false), PollInterval)
		time.Sleep(slowInterval + ownResponseTime)
		require.Positive(t, s.db.hintsWanted.Swap(0))
		for range 200 {
			enqueue(true)
		}
		calls, _ := s.cost(func() {
			for range 200 {
				require.Less(t, enqueue(true), 100*time.Microsecond)
			}
		})
		require.InDelta(t, 28, calls["feed"], 3)
		delete(calls, "feed")
		require.Equal(t, map[string]int{"claim": 200}, calls)
		require.Greater(t, s.db.hintsWanted.Load(), int64(10), "the request is kept up")
	})
}
