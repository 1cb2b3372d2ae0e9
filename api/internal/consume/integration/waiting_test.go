package integration

import (
	"context"
	"fmt"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestWaitingPopTimesOutWith204(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.PopTimeout = time.Hour })
	ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
	defer cancel()
	got := <-ts.PopUntil(ctx, "/api/v1/pop/queue/q?wait=true&timeout=300")
	require.NoError(t, got.Err)
	require.Equal(t, http.StatusNoContent, got.Status)
	require.GreaterOrEqual(t, got.Duration, 290*time.Millisecond)
}

func TestDisconnectedWaitingPopTakesNoMessage(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ctx, leave := context.WithCancel(t.Context())
	defer leave()
	waiting := ts.PopUntil(ctx, "/api/v1/pop/queue/q?wait=true&timeout=30000&leaseSeconds=30")
	ts.WaitForWaiters(1)
	leave()
	require.ErrorIs(t, (<-waiting).Err, context.Canceled)
	ts.WaitForWaiters(0)
	ts.PushOne("q", "p", `1`)
	got := ts.Pop("q", "")
	require.Len(t, got.Messages, 1, "a normal pop gets it at once")
	require.Equal(t, 1, got.Messages[0].DeliveryAttempt)
}

// A disconnect is also detected for a GET with a body.
func TestDisconnectIsDetectedForAPopWithABody(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, body := range []string{"", "null"} {
		ctx, leave := context.WithCancel(t.Context())
		defer leave()
		ended := make(chan error, 1)
		go func() {
			_, err := ts.Try(ctx, "GET", "/api/v1/pop/queue/q?consumerGroup=g&autoAck=true&wait=true&timeout=60000", body)
			ended <- err
		}()
		waits := func() bool {
			return len(ts.Waiting.Waiting()) == 1
		}
		require.Eventually(t, waits, 20*time.Second, time.Millisecond)
		leave()
		require.Error(t, <-ended)
		require.Eventually(t, func() bool { return !waits() }, 20*time.Second, time.Millisecond, "%q", body)
	}
}

func TestWaitingPopsHoldNoConnection(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.PoolSize, c.AcquireTimeout = 4, time.Minute })
	ctx, leave := context.WithCancel(t.Context())
	var waiting []<-chan apitest.PopResult
	for i := range 200 {
		waiting = append(waiting, ts.PopUntil(ctx, fmt.Sprintf("/api/v1/pop/queue/idle%d?wait=true&timeout=60000", i%20)))
	}
	ts.WaitForWaiters(200)
	for range 4 {
		ts.PushOne("busy", "p", `1`)
		ts.AckAll(ts.Pop("busy", ""), "completed")
		require.Equal(t, http.StatusOK, ts.Get("/health").Status)
	}
	ts.Await("no connection is in use", func() bool { return ts.Pool.Pgx().Stat().AcquiredConns() == 0 })
	require.LessOrEqual(t, ts.Pool.Pgx().Stat().TotalConns(), int32(4))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND state = 'idle in transaction'`))
	ts.WaitForWaiters(200)
	leave()
	for _, w := range waiting {
		require.ErrorIs(t, (<-w).Err, context.Canceled)
	}
	ts.WaitForWaiters(0)
}

//test:slow
func TestIdleWaitingPopsShareOnePoll(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ctx, leave := context.WithCancel(t.Context())
	var waiting []<-chan apitest.PopResult
	for i := range 10 {
		waiting = append(waiting, ts.PopUntil(ctx, fmt.Sprintf("/api/v1/pop/queue/idle%d?wait=true&timeout=60000&consumerGroup=g", i)))
	}
	ts.WaitForWaiters(10)
	for i := range 10 {
		ts.WaitUntilListed(fmt.Sprint("idle", i), "g")
	}
	began, before := time.Now(), ts.Pool.Pgx().Stat().AcquireCount()
	time.Sleep(2 * time.Second)
	cost, allowed := ts.Pool.Pgx().Stat().AcquireCount()-before, int64(30+time.Since(began)/(20*time.Millisecond))
	require.LessOrEqual(t, cost, allowed, "one query every 20 ms for all of them")
	leave()
	for _, w := range waiting {
		require.ErrorIs(t, (<-w).Err, context.Canceled)
	}
	ts.WaitForWaiters(0)
	require.Eventually(t, func() bool { // until the server has forgotten the groups
		before = ts.Pool.Pgx().Stat().AcquireCount()
		time.Sleep(time.Second)
		return !ts.Waiting.IsSubscribed(apitest.QueueKey("idle0"), "g") && ts.Pool.Pgx().Stat().AcquireCount() == before
	}, time.Minute, time.Millisecond, "no queries while no pop waits")
}

func TestMinPopWaitTimeWaitsForAFullerBatch(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	// take ends long before the longest window does, and before the timeout of longWait.
	take := func(query string, want int, meanwhile func()) time.Duration {
		t.Helper()
		ctx, cancel := context.WithTimeout(t.Context(), 30*time.Second)
		defer cancel()
		ts.PushOne("q", "p", `1`)
		waiting := ts.PopUntil(ctx, "/api/v1/pop/queue/q?autoAck=true&"+query)
		meanwhile()
		got := <-waiting
		require.NoError(t, got.Err, query)
		require.Len(t, apitest.DecodeOK[wire.PopResponse](t, got.Response).Messages, want, query)
		return got.Duration
	}
	ts.Configure(`{"queue":"q","options":{"minPopWaitTime":600}}`)
	require.GreaterOrEqual(t, take("batch=10&"+longWait, 1, func() {}), 590*time.Millisecond)

	ts.Configure(`{"queue":"q","options":{"minPopWaitTime":60000}}`)
	for _, notHeld := range []string{"batch=10", "batch=10&wait=true&timeout=100", "batch=1&" + longWait} {
		take(notHeld, 1, func() {})
	}
	take("batch=3&"+longWait, 3, func() { // a full batch ends the hold
		ts.WaitForWaiters(1)
		ts.Push(apitest.Items(apitest.Item("q", "p", "2"), apitest.Item("q", "p", "3")))
	})
}

// Messages that are pushed while a group's first pop waits for a fuller batch are new to that group.
func TestGroupIsSubscribedDuringMinPopWaitTime(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":{"minPopWaitTime":60000}}`)
	ts.PushOne("q", "p", `"old"`)
	got := ts.PopLater("/api/v1/pop/queue/q?consumerGroup=g&subscriptionMode=new&batch=2&wait=true&timeout=60000")
	require.Eventually(t, func() bool {
		return ts.QueryInt(`SELECT count(*)::int FROM queen.consumer_groups_metadata`) == 1
	}, 20*time.Second, time.Millisecond)
	// Both go in one push, because a pop that found no message does not wait for a fuller batch.
	ts.Push(`{"items":[{"queue":"q","partition":"p","payload":"new"},{"queue":"q","partition":"p","payload":"newer"}]}`)
	r := <-got
	require.Equal(t, 200, r.Status, "%s", r.Body)
	require.Contains(t, string(r.Body), `"new"`)
	require.Contains(t, string(r.Body), `"newer"`)
	require.NotContains(t, string(r.Body), `"old"`)
}

func TestDeletingAQueueEndsWaitingPops(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Len(t, ts.PushAndPop("q", 2).Messages, 2, "an open lease")
	var waiting []<-chan apitest.PopResult
	for i := range 5 {
		waiting = append(waiting, ts.PopLater(fmt.Sprintf("/api/v1/pop/queue/q?wait=true&timeout=60000&consumerGroup=g%d", i)))
	}
	ts.WaitForWaiters(5)
	require.Equal(t, http.StatusOK, ts.Send("DELETE", "/api/v1/resources/queues/q", "").Status)
	for _, w := range waiting {
		got := <-w
		require.Equal(t, http.StatusNoContent, got.Status)
		require.Less(t, got.Duration, 30*time.Second)
	}
	ts.WaitForCalls(2)
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE deleted_at IS NULL`), "nobody made it again")
	got := ts.PushAndPop("q", 1)
	require.Equal(t, 1, got.Messages[0].DeliveryAttempt)
	require.Zero(t, ts.QueryInt(`SELECT base_offset FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id JOIN queen.queues q ON q.id = p.queue_id WHERE q.deleted_at IS NULL`))
}

// A consumer's wait ends with the deletion of its queue, and the pushes can arrive before it pops again.
func TestConsumerOfNewMessagesMissesNothingWhenItsQueueIsRecreated(t *testing.T) {
	t.Parallel()
	for _, path := range []string{"/api/v1/pop/queue/q?", "/api/v1/pop/queue/q/partition/p?"} {
		ts := apitest.NewServer(t)
		pop := path + "wait=true&batch=100&consumerGroup=g&subscriptionMode=new&timeout="
		ts.PushOne("q", "p", `"old"`)
		require.Equal(t, http.StatusNoContent, ts.Get(pop+"1").Status)
		waiting := ts.PopLater(pop + "60000")
		ts.WaitForWaiters(1)
		require.Equal(t, http.StatusOK, ts.Send("DELETE", "/api/v1/resources/queues/q", "").Status)
		require.Equal(t, http.StatusNoContent, (<-waiting).Status)
		ts.PushSeries("q", "p", 50)
		got := ts.Get(pop + "9000")
		require.Equal(t, http.StatusOK, got.Status, path)
		require.Len(t, apitest.DecodeOK[struct{ Messages []any }](t, got).Messages, 50, path)
	}
}
