package waiting

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db"
)

func (d *fakeDatabase) ListPriorities(_ context.Context, args db.ListPrioritiesParams) (names []string, _ error) {
	d.calls["priorities"]++
	for _, queue := range args.Queues {
		names = append(names, d.priorities[queue])
	}
	return names, nil
}

// awaitPriorityLater starts a request for the queue a that waits for a minute.
func (s *testServer) awaitPriorityLater(known string) <-chan map[int]string {
	result := make(chan map[int]string, 1)
	s.tasks.Go(func() {
		ctx, cancel := context.WithTimeout(s.ctx, time.Minute)
		defer cancel()
		result <- s.AwaitPriorities(ctx, []Key{wholeQueue("a", "g").Key}, []string{known})
	})
	return result
}

func TestTheNextUrgentJobIsReportedWithinATenthOfASecond(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		s := newTestServer(newFakeDatabase(1), 0)
		defer s.stop()
		p := s.db.addPartition("a")
		s.db.priorities["a"] = "high"
		risen := s.awaitPriorityLater("high")
		time.Sleep(3300 * time.Millisecond)
		s.db.locked(func() { s.db.priorities["a"] = "normal" }) // a pop has taken the job, which the feed does not report
		time.Sleep(100 * time.Millisecond)
		s.db.locked(func() {
			s.db.priorities["a"] = "high"
			s.db.push(p)
		})
		pushed := time.Now()
		require.Equal(t, map[int]string{0: "high"}, <-risen)
		require.Less(t, time.Since(pushed), 100*time.Millisecond)
	})
}

func TestPrioritiesAreReadOnlyAsOftenAsNeeded(t *testing.T) {
	t.Parallel()
	for name, perSecond := range map[string]int{"": 0, "normal": 1, "high": 50} {
		synctest.Test(t, func(t *testing.T) {
			s := newTestServer(newFakeDatabase(1), 0)
			defer s.stop()
			s.db.addPartition("a")
			s.db.priorities["a"] = name
			first, second := s.awaitPriorityLater("high"), s.awaitPriorityLater("high")
			time.Sleep(time.Second)
			calls, _ := s.cost(func() { time.Sleep(10 * time.Second) })
			require.InDelta(t, 10*perSecond, calls["priorities"], 1, "the requests share the reads of %q", name)

			require.Empty(t, <-first)
			require.Empty(t, <-second)
			time.Sleep(time.Second)
			calls, _ = s.cost(func() { time.Sleep(time.Minute) })
			require.Zero(t, calls["priorities"], "no request is left for %q", name)
		})
	}
}
