package integration

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/codec"
	"regent.local/regent/api/internal/metrics"
	"regent.local/regent/api/wire"
)

// queuedPops counts the shared pops that wait for a call.
func queuedPops(ts *apitest.Server) int {
	n, _ := ts.Consumer.QueuedPops()
	return n
}

// Concurrent pops with equal options share database calls, but each gets its own partition and lease.
func TestPopsShareACall(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const partitions, pops = 12, 20
	for i := range partitions {
		ts.PushOne("q", fmt.Sprint("p", i), `1`)
	}
	release := ts.Consumer.SuspendPops()
	var mu sync.Mutex
	taken, empty := map[string]string{}, 0
	var all sync.WaitGroup
	for range pops {
		all.Go(func() {
			r, err := ts.Try(context.Background(), "GET", "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&batch=5", "")
			mu.Lock()
			defer mu.Unlock()
			if err != nil || r.Status == 204 {
				empty++
				return
			}
			var got wire.PopResponse
			if json.Unmarshal(r.Body, &got) == nil && len(got.Messages) == 1 && got.PartitionsClaimed == 1 {
				taken[got.Messages[0].PartitionID] = got.LeaseID
			}
		})
	}
	require.Eventually(t, func() bool { return queuedPops(ts) == pops }, 20*time.Second, time.Millisecond)
	release()
	all.Wait()
	require.Len(t, taken, partitions, "every partition went to one pop")
	require.Equal(t, pops-partitions, empty, "the others got nothing")
	leases := map[string]bool{}
	for _, lease := range taken {
		leases[lease] = true
	}
	require.Len(t, leases, partitions, "a lease for each")
}

func TestEachLeaseOfASharedCallHasTheNameOfItsWorker(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Fill("q", 9, 1)
	release := ts.Consumer.SuspendPops()
	pops := map[string]<-chan apitest.PopResult{}
	for worker, leases := range map[string]int{"one": 1, "": 2, "three": 3, "many": 50} {
		pops[worker] = ts.PopLater(fmt.Sprint("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&batch=5&worker=", worker, "&leases=", leases))
	}
	ts.Await("the pops are in line", func() bool { return queuedPops(ts) == len(pops) })
	release()
	received, shown := map[string]string{}, map[string]string{}
	for worker, pop := range pops {
		for _, m := range apitest.DecodeOK[wire.PopResponse](t, (<-pop).Response).Messages {
			received[m.Partition] = worker
		}
	}
	for _, p := range apitest.DecodeOK[wire.ConsumerGroupDetail](t, ts.Get("/api/v1/consumer-groups/g"))["q"].Partitions {
		shown[p.Partition] = codec.Deref(p.Worker)
	}
	require.Len(t, received, 9)
	require.Equal(t, received, shown)
	require.Equal(t, int64(1), popCalls(ts))
}

func popCalls(ts *apitest.Server) int64 {
	n, _ := ts.Counters.CallTotals(metrics.PopCall)
	return n
}

// Identical multi-partition pops run in turn, and an empty result applies to those queued behind it. A cancelled
// pop claims nothing.
func TestMultiPartitionPopsTakeTurns(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const partitions, pops = 12, 30
	for i := range partitions {
		ts.PushOne("q", fmt.Sprint("p", i), `1`)
	}
	release := ts.Consumer.SuspendPops()
	leaving, leave := context.WithCancel(t.Context())
	calls := popCalls(ts)
	var mu sync.Mutex
	taken, leases := map[string]bool{}, map[string]bool{}
	var all sync.WaitGroup
	pop := func(ctx context.Context) {
		all.Go(func() {
			r, err := ts.Try(ctx, "GET", "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&batch=100&partitions=5", "")
			if err != nil || r.Status == 204 {
				return
			}
			var got wire.PopResponse
			mu.Lock()
			defer mu.Unlock()
			require.NoError(t, json.Unmarshal(r.Body, &got))
			leases[got.LeaseID] = true
			for _, m := range got.Messages {
				require.False(t, taken[m.PartitionID], "taken twice")
				require.Equal(t, got.LeaseID, m.LeaseID)
				taken[m.PartitionID] = true
			}
		})
	}
	pop(leaving)
	require.Eventually(t, func() bool { return queuedPops(ts) == 1 }, 20*time.Second, time.Millisecond)
	for range pops {
		pop(t.Context())
	}
	require.Eventually(t, func() bool { return queuedPops(ts) == 1+pops }, 20*time.Second, time.Millisecond)
	leave()
	require.Eventually(t, func() bool { return queuedPops(ts) == pops }, 20*time.Second, time.Millisecond)
	release()
	all.Wait()
	require.Len(t, taken, partitions)
	require.Len(t, leases, 3, "5, 5 and 2")
	// An empty attempt makes no call if the ready list is complete, and two if the list arrives during the first.
	require.LessOrEqual(t, popCalls(ts)-calls, int64(3+2), "the fourth attempt found nothing, for all")
	require.Equal(t, 0, ts.QueryInt(`SELECT sum(batch_retry_count)::int FROM queen.log_consumers`), "nothing was given back")
}

// A pop with a short timeout still returns what its own database call finds.
func TestMultiPartitionPopReturnsItsResultAfterItsTimeout(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "a", `1`)
	ts.PushOne("q", "b", `2`)
	r := ts.Get("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&partitions=5&batch=10&wait=true&timeout=0")
	require.Equal(t, 200, r.Status, "%s", r.Body)
	var got wire.PopResponse
	r.Decode(t, &got)
	require.Len(t, got.Messages, 2)
}

// blockPops blocks the database calls of all pops until release is called.
func blockPops(ts *apitest.Server) (release func()) {
	ts.T.Helper()
	tx, err := ts.DB.Pool.Begin(context.Background())
	require.NoError(ts.T, err)
	_, err = tx.Exec(context.Background(), `LOCK TABLE queen.log_consumers IN ACCESS EXCLUSIVE MODE`)
	require.NoError(ts.T, err)
	release = sync.OnceFunc(func() { _ = tx.Rollback(context.Background()) })
	ts.T.Cleanup(release)
	return release
}

// waitForBlockedPop waits until a call of a pop waits for a lock.
func waitForBlockedPop(ts *apitest.Server) {
	ts.T.Helper()
	require.Eventually(ts.T, func() bool {
		return ts.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'
			AND query ~ 'log_(pop|claim)_v'`) > 0
	}, 20*time.Second, 5*time.Millisecond)
}

// Queued pops time out and leave the queue. The running one returns its result however late, or releases it if
// its client has left.
//
//test:slow
func TestPopsQueuedBehindASlowCallTimeOut(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.AcquireTimeout, c.LockTimeout = 20*time.Second, 20*time.Second })
	const target, waiting = "/api/v1/pop/queue/q?batch=10&partitions=5", "&wait=true&timeout=1000"
	ts.PopNothing("q", "batch=10&partitions=5") // at its first contact a pop waits for no lock
	ts.PushOne("q", "a", `1`)
	ts.PushOne("q", "b", `2`)
	release := blockPops(ts)
	ts.Pause.ExpireAfter(time.Hour) // a read of the flags would count toward the timeout
	first := ts.PopLater(target + waiting)
	waitForBlockedPop(ts)
	behind := ts.PopLater(target + "&wait=true&timeout=2000")
	require.Eventually(t, func() bool { return queuedPops(ts) == 1 || len(behind) == 1 }, 20*time.Second, time.Millisecond, "queued, or already timed out")
	for range 3 { // until the time of both is over
		require.Equal(t, 204, ts.Get(target+waiting).Status)
	}
	require.LessOrEqual(t, queuedPops(ts), 1, "pops that timed out have left the queue")
	require.Empty(t, first, "its call runs")
	release()
	got := <-first
	require.Equal(t, 200, got.Status, "%s", got.Body)
	require.Equal(t, 204, (<-behind).Status)
	var taken wire.PopResponse
	got.Decode(t, &taken)
	require.Len(t, taken.Messages, 2)
	ts.AckAll(taken, "completed")

	ts.PushOne("q", "a", `3`)
	ts.PushOne("q", "b", `4`)
	release = blockPops(ts)
	leaving, leave := context.WithCancel(t.Context())
	left := ts.PopUntil(leaving, target+"&wait=true&timeout=60000")
	waitForBlockedPop(ts)
	leave()
	require.Error(t, (<-left).Err)
	ts.WaitForWaiters(0) // the server has noticed
	release()
	again := 0
	require.Eventually(t, func() bool {
		again += len(ts.Pop("q", "batch=10&partitions=5").Messages)
		return again == 2
	}, 20*time.Second, 5*time.Millisecond, "the abandoned lease is released")
	require.Equal(t, 0, ts.QueryInt(`SELECT sum(batch_retry_count)::int FROM queen.log_consumers`), "no retry was charged")
}

// activeQueuedPops counts the queued pops whose client is still waiting.
func activeQueuedPops(ts *apitest.Server) int {
	_, n := ts.Consumer.QueuedPops()
	return n
}

// If a woken pop times out before it scans, the next one is woken.
func TestQueuedPopThatTimesOutWakesTheNext(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	var waiting []<-chan apitest.PopResult
	for i, timeout := range []string{"500", "60000"} {
		waiting = append(waiting, ts.PopUntil(ctx, "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&partitions=5&wait=true&timeout="+timeout))
		require.Eventually(t, func() bool {
			_, idle := ts.WaitingPops()
			return idle+len(waiting[0]) > i
		}, 20*time.Second, time.Millisecond, "waiting, or already timed out")
	}
	release := ts.Consumer.SuspendPops()
	defer release()
	ts.PushOne("q", "p", `1`)
	require.Equal(t, 204, (<-waiting[0]).Status)
	require.Eventually(t, func() bool { return activeQueuedPops(ts) == 1 }, 20*time.Second, time.Millisecond)
}
