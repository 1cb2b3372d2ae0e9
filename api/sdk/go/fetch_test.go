package regent

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/stretchr/testify/require"
)

func TestOnlyABacklogOfFastJobsGetsASecondPop(t *testing.T) {
	for name, change := range map[string]func(*worker){
		"":                        func(*worker) {},
		"no backlog":              func(w *worker) { w.fetcher.backlog = false },
		"two pops":                func(w *worker) { w.fetcher.inFlight = 2 },
		"slower handlers":         func(w *worker) { w.scheduler.pace.ahead = 1500 },
		"leases that still wait":  func(w *worker) { w.scheduler.waiting = make([]*lease, 500) },
		"a limit on concurrency":  func(w *worker) { w.controls.limits.maxConcurrency = 10_000 },
		"slots that tasks share":  func(w *worker) { newSlots(100).join(w) },
		"acks that do not return": func(w *worker) { w.scheduler.count[leaseFinished] = 1000 },
	} {
		w := newWorker(t.Context(), nil, "q", Consumer{Concurrency: 100})
		w.scheduler.pace.ahead = 2000
		w.fetcher.inFlight, w.fetcher.requested, w.fetcher.backlog = 1, 1000, true
		change(w)
		var want popSize
		if name == "" {
			want = popSize{leases: 1000, ahead: true, brief: true}
		}
		require.Equal(t, want, w.fetcher.plan(), name)
		w.stop()
		w.cancel()
	}
}

// The request for the idle tasks no longer wakes a task that has received jobs.
func TestJobsForOnePopEndTheIdleWaitOfTheOther(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(context.Background(), nil, "q", Consumer{Wait: time.Second})
		defer w.cancel()
		defer w.stop()
		idle := newIdleTasks(w.stopping, nil)
		idle.join(w)
		idle.cover()
		resumed := make(chan struct{})
		go func() {
			idle.park(w)
			close(resumed)
		}()
		synctest.Wait()
		require.False(t, isClosed(resumed))
		idle.markBusy(w)
		synctest.Wait()
		require.True(t, isClosed(resumed))
	})
}
