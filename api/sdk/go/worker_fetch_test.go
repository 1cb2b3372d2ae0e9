package regent

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"testing"
	"testing/synctest"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go/rest"
)

func TestOnlyABacklogOfFastJobsGetsASecondPop(t *testing.T) {
	for name, change := range map[string]func(*worker){
		"":                        func(*worker) {},
		"no backlog":              func(w *worker) { w.fetcher.backlog = false },
		"two pops":                func(w *worker) { w.fetcher.inFlight = 2 },
		"slower handlers":         func(w *worker) { w.dispatcher.pace.ahead = 1500 },
		"leases that still wait":  func(w *worker) { w.dispatcher.waiting = make([]*lease, 500) },
		"a limit on concurrency":  func(w *worker) { w.controls.limits.maxConcurrency = 10_000 },
		"slots that tasks share":  func(w *worker) { newSlots(100, stallTime).join(w, "") },
		"acks that do not return": func(w *worker) { w.dispatcher.count[leaseFinished] = 1000 },
	} {
		w := newWorker(t.Context(), nil, "q", Consumer{Concurrency: 100})
		w.dispatcher.pace.ahead = 2000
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

func TestAFullPopIsABacklog(t *testing.T) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = io.WriteString(w, `{"separateLeases": true, "messages": [{"leaseId": "a"}, {"leaseId": "b"}]}`)
	}))
	defer server.Close()
	c, err := New(server.URL)
	require.NoError(t, err)
	for leases, want := range map[int]bool{2: true, 3: false} {
		w := newWorker(t.Context(), c, "q", Consumer{Concurrency: 10, Wait: time.Second})
		w.fetcher.inFlight, w.fetcher.requested, w.fetcher.backlog = 1, leases, !want
		w.fetcher.fetch(t.Context(), popSize{leases: leases})
		w.mu.Lock()
		require.Equal(t, []any{want, 0}, []any{w.fetcher.backlog, w.fetcher.requested})
		w.mu.Unlock()
		w.stop()
		w.cancel()
	}
}

func TestTheLeaseOfALateResponseIsReleasedHalfASecondAfterItsPop(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(context.Background(), nil, "q", Consumer{Concurrency: 1, Lease: time.Minute})
		defer w.cancel()
		defer w.stop()
		receive := func(age time.Duration) *lease {
			messages := []rest.PoppedMessage{{PartitionID: uuid.New(), DeliveryAttempt: 1}}
			l := newLease(messages, &rest.PopResponse{}, time.Now().Add(-age))
			w.mu.Lock()
			defer w.mu.Unlock()
			w.dispatcher.add([]*lease{l})
			return l
		}
		running, newer, older := receive(0), receive(0), receive(450*time.Millisecond)
		time.Sleep(50 * time.Millisecond)
		synctest.Wait()
		w.mu.Lock()
		defer w.mu.Unlock()
		require.Equal(t, []leaseState{leaseRunning, leaseWaiting, leaseFinished}, []leaseState{running.state, newer.state, older.state})
	})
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

func TestAPopThatOnlyReadsTheControlsLeavesNothingRequested(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		w := newWorker(t.Context(), lateResponse(`{"maxConcurrency": 32}`).client(t), "q", Consumer{Concurrency: 10})
		defer w.cancel()
		defer w.stop()
		w.dispatcher.pace.ahead = 2000
		w.fetcher.inFlight, w.fetcher.requested, w.fetcher.backlog = 2, 1800, true
		w.fetcher.fetch(t.Context(), popSize{leases: 800})
		require.Equal(t, []int{1, 1000}, []int{w.fetcher.inFlight, w.fetcher.requested})
		require.Zero(t, w.fetcher.plan(), "the new limit allows no second pop")
	})
}
