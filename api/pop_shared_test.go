package api

import (
	"context"
	"encoding/json"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/internal/metrics"
)

// Pops that ask for the same at once share calls, and each has a partition and a
// lease of its own, which ends with its own ack.
func TestPopsShareACall(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	const partitions, pops = 12, 20
	for i := range partitions {
		ts.pushOne("q", fmt.Sprint("p", i), `1`)
	}
	release := ts.consumer.SuspendPops()
	var mu sync.Mutex
	taken, empty := map[string]string{}, 0
	var all sync.WaitGroup
	for range pops {
		all.Go(func() {
			r, err := ts.try(context.Background(), "GET", "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&batch=5", "")
			mu.Lock()
			defer mu.Unlock()
			if err != nil || r.Status == 204 {
				empty++
				return
			}
			var got PopResponse
			if json.Unmarshal(r.Body, &got) == nil && len(got.Messages) == 1 && got.PartitionsClaimed == 1 {
				taken[got.Messages[0].PartitionID] = got.LeaseID
			}
		})
	}
	require.Eventually(t, func() bool { return ts.queuedPops() == pops }, 20*time.Second, time.Millisecond)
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

// Identical multi-partition pops run in turn, and an empty result applies to those queued behind it. A cancelled
// pop claims nothing.
func TestPopsOfSeveralPartitionsTakeTurns(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	const partitions, pops = 12, 30
	for i := range partitions {
		ts.pushOne("q", fmt.Sprint("p", i), `1`)
	}
	release := ts.consumer.SuspendPops()
	leaving, leave := context.WithCancel(t.Context())
	calls := ts.popCalls()
	var mu sync.Mutex
	taken, leases := map[string]bool{}, map[string]bool{}
	var all sync.WaitGroup
	pop := func(ctx context.Context) {
		all.Go(func() {
			r, err := ts.try(ctx, "GET", "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&batch=100&partitions=5", "")
			if err != nil || r.Status == 204 {
				return
			}
			var got PopResponse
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
	require.Eventually(t, func() bool { return ts.queuedPops() == 1 }, 20*time.Second, time.Millisecond)
	for range pops {
		pop(t.Context())
	}
	require.Eventually(t, func() bool { return ts.queuedPops() == 1+pops }, 20*time.Second, time.Millisecond)
	leave()
	require.Eventually(t, func() bool { return ts.queuedPops() == pops }, 20*time.Second, time.Millisecond)
	release()
	all.Wait()
	require.Len(t, taken, partitions)
	require.Len(t, leases, 3, "5, 5 and 2")
	require.EqualValues(t, 4, ts.popCalls()-calls, "the fourth found nothing, for all")
	require.Equal(t, 0, ts.count(`SELECT sum(batch_retry_count)::int FROM queen.log_consumers`), "nothing was given back")
}

// A pop that is told not to wait long still gets what its own call finds.
func TestPopOfSeveralPartitionsOutlivesItsTimeout(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.pushOne("q", "a", `1`)
	ts.pushOne("q", "b", `2`)
	r := ts.get("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&partitions=5&batch=10&wait=true&timeout=0")
	require.Equal(t, 200, r.Status, "%s", r.Body)
	var got PopResponse
	r.into(t, &got)
	require.Len(t, got.Messages, 2)
}

// Queued pops time out and leave the queue. The running one returns its result however late, or releases it if
// its client has left.
func TestPopsBehindASlowCall(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t, func(c *Config) { c.AcquireTimeout, c.LockTimeout = 20*time.Second, 20*time.Second })
	const target, waiting = "/api/v1/pop/queue/q?batch=10&partitions=5", "&wait=true&timeout=100"
	ts.pop("q", "batch=10&partitions=5") // at its first contact a pop waits for no lock
	ts.pushOne("q", "a", `1`)
	ts.pushOne("q", "b", `2`)
	release := ts.holdPops()
	first := ts.popLater(target + "&wait=true&timeout=1000")
	ts.popRuns()
	behind := ts.popLater(target + "&wait=true&timeout=2000")
	require.Eventually(t, func() bool { return ts.queuedPops() == 1 }, 20*time.Second, time.Millisecond)
	for range 10 { // until the time of the first is over
		require.Equal(t, 204, ts.get(target+waiting).Status)
	}
	require.LessOrEqual(t, ts.queuedPops(), 1, "who has left is not in line")
	require.Empty(t, first, "its call runs")
	release()
	got := <-first
	require.Equal(t, 200, got.Status, "%s", got.Body)
	require.Equal(t, 204, (<-behind).Status)
	var taken PopResponse
	got.into(t, &taken)
	require.Len(t, taken.Messages, 2)
	ts.ackAll(taken, "completed")

	ts.pushOne("q", "a", `3`)
	ts.pushOne("q", "b", `4`)
	release = ts.holdPops()
	leaving, leave := context.WithCancel(t.Context())
	left := ts.popUntil(leaving, target+"&wait=true&timeout=60000")
	ts.popRuns()
	leave()
	require.Error(t, (<-left).err)
	ts.waitForWaiters(0) // the server has noticed
	release()
	again := 0
	require.Eventually(t, func() bool {
		again += len(ts.pop("q", "batch=10&partitions=5").Messages)
		return again == 2
	}, 20*time.Second, 5*time.Millisecond, "the lease is not that of nobody")
	require.Equal(t, 0, ts.count(`SELECT sum(batch_retry_count)::int FROM queen.log_consumers`), "no retry was charged")
}

// If a woken pop times out before it scans, the next one is woken.
func TestPopThatEndsInLinePassesItsWakeOn(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	var parked []<-chan timed
	for i, timeout := range []string{"500", "60000"} {
		parked = append(parked, ts.popUntil(ctx, "/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=all&partitions=5&wait=true&timeout="+timeout))
		require.Eventually(t, func() bool { return ts.popCalls() > int64(i) }, 20*time.Second, time.Millisecond)
	}
	release := ts.consumer.SuspendPops()
	defer release()
	ts.waiters.Pushed(ident.DefaultTenant, "q", "p")
	require.Equal(t, 204, (<-parked[0]).Status)
	require.Eventually(t, func() bool { return ts.open() == 1 }, 20*time.Second, time.Millisecond)
}

// What is pushed while the first pop of a group holds back for a fuller batch is new to the group.
func TestPopThatHoldsBackIsSubscribed(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.configure(`{"queue":"q","options":{"minPopWaitTime":60000}}`)
	ts.pushOne("q", "p", `"old"`)
	got := ts.popLater("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=new&batch=2&wait=true&timeout=60000")
	require.Eventually(t, func() bool {
		return ts.count(`SELECT count(*)::int FROM queen.consumer_groups_metadata`) == 1
	}, 20*time.Second, time.Millisecond)
	// In one push: a pop that found nothing to wait beside does not hold back, and may take the first alone.
	ts.push(`{"items":[{"queue":"q","partition":"p","payload":"new"},{"queue":"q","partition":"p","payload":"newer"}]}`)
	r := <-got
	require.Equal(t, 200, r.Status, "%s", r.Body)
	require.Contains(t, string(r.Body), `"new"`)
	require.Contains(t, string(r.Body), `"newer"`)
	require.NotContains(t, string(r.Body), `"old"`)
}

// A disconnect is also detected for a GET with a body.
func TestPopWithABodyWhoseClientGoes(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for _, body := range []string{"", "null"} {
		ctx, leave := context.WithCancel(t.Context())
		defer leave()
		ended := make(chan error, 1)
		go func() {
			_, err := ts.try(ctx, "GET", "/api/v1/pop/queue/q?consumerGroup=g&autoAck=true&wait=true&timeout=60000", body)
			ended <- err
		}()
		waits := func() bool {
			return len(ts.waiters.Keys()) == 1
		}
		require.Eventually(t, waits, 20*time.Second, time.Millisecond)
		leave()
		require.Error(t, <-ended)
		require.Eventually(t, func() bool { return !waits() }, 20*time.Second, time.Millisecond, "%q", body)
	}
}

// holdPops holds up every call that looks for messages until release.
func (ts *testServer) holdPops() (release func()) {
	ts.t.Helper()
	tx, err := ts.db.Pool.Begin(context.Background())
	require.NoError(ts.t, err)
	_, err = tx.Exec(context.Background(), `LOCK TABLE queen.log_consumers IN ACCESS EXCLUSIVE MODE`)
	require.NoError(ts.t, err)
	release = sync.OnceFunc(func() { _ = tx.Rollback(context.Background()) })
	ts.t.Cleanup(release)
	return release
}

// popRuns waits until a call of a pop waits for a lock.
func (ts *testServer) popRuns() {
	ts.t.Helper()
	require.Eventually(ts.t, func() bool {
		return ts.count(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'
			AND query ~ 'log_(pop|claim)_v'`) > 0
	}, 20*time.Second, 5*time.Millisecond)
}

// open counts the shared pops in line that a user waits for.
func (ts *testServer) open() int {
	_, n := ts.consumer.QueuedPops()
	return n
}

// queuedPops counts the shared pops that wait for a call.
func (ts *testServer) queuedPops() int {
	n, _ := ts.consumer.QueuedPops()
	return n
}

func (ts *testServer) popCalls() int64 {
	n, _ := ts.counters.CallTotals(metrics.PopCall)
	return n
}
