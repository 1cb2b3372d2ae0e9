package integration

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/metrics"
)

// beforeListing is a long timeout that still ends before the periodic listing, which would hide a missing wake-up.
const beforeListing = "timeout=9000"

func TestPushWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithoutListener)
	f := fallbacksOf(ts)
	// The pops share one deadline, so that a delay of seconds in each fails the test too.
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	for range 10 {
		for _, route := range []string{"/api/v1/pop/queue/q", "/api/v1/pop/queue/q/partition/p"} {
			waiting := ts.PopUntil(ctx, route+"?autoAck=true&"+longWait)
			ts.WaitForWaiters(1)
			f.requireWakeUp(t, waiting, func() { ts.PushOne("q", "p", `1`) })
		}
	}
}

func TestNoWakeUpIsLostBetweenTheEmptyCheckAndTheWait(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	f, pushers := fallbacksOf(ts), []*apitest.Server{ts, apitest.NewServerOn(t, ts.DB)}
	for round := range apitest.Size(24, 500) {
		f.requireWakeUp(t, ts.PopLater("/api/v1/pop/queue/q?autoAck=true&"+longWait), func() {
			time.Sleep(time.Duration(round%6) * time.Millisecond)
			pushers[round%2].PushOne("q", fmt.Sprint("new", round), `1`)
		}, feed, checks)
	}
}

func TestSQLPushWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithoutListener)
	f := fallbacksOf(ts)
	for range 3 {
		waiting := ts.PopLater("/api/v1/pop/queue/q?autoAck=true&" + longWait)
		ts.WaitForWaiters(1)
		f.requireWakeUp(t, waiting, func() { ts.Exec(`SELECT * FROM queen.push_v1('q', '1'::json)`) }, feed)
	}
}

// One of many waiting pops gets the message, and the others make no database call.
func TestOneMessageWakesOnePop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	var waiting []<-chan apitest.PopResult
	for range 50 {
		waiting = append(waiting, ts.PopLater("/api/v1/pop/queue/q?wait=true&timeout=60000&consumerGroup=g"))
	}
	ts.WaitForWaiters(50)
	ts.WaitUntilListed("q", "g")
	calls, claims := popCalls(ts), ts.Counters.Get(metrics.PopWildcard)
	ts.PushOne("q", "p", `1`)
	ts.WaitForWaiters(49)
	require.EqualValues(t, 1, popCalls(ts)-calls)
	require.Less(t, int(ts.Counters.Get(metrics.PopWildcard)-claims), 10, "many woken pops could share one call, so claims are counted too")
	ts.Drain()
	served := 0
	for _, w := range waiting {
		if got := <-w; got.Status == http.StatusOK {
			served++
		}
	}
	require.Equal(t, 1, served)
}

func TestManyPartitionsWakeManyPops(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	var waiting []<-chan apitest.PopResult
	for range 20 {
		waiting = append(waiting, ts.PopLater("/api/v1/pop/queue/q?wait=true&timeout=60000"))
	}
	ts.WaitForWaiters(20)
	items := make([]string, 20)
	for i := range items {
		items[i] = fmt.Sprintf(`{"queue":"q","partition":"p%d","payload":1}`, i)
	}
	ts.Push(`{"items":[` + strings.Join(items, ",") + `]}`)
	for _, w := range waiting {
		require.Equal(t, http.StatusOK, (<-w).Status)
	}
}

func TestAckThatFreesAPartitionWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithoutListener)
	f := fallbacksOf(ts)
	for _, status := range []string{"completed", "retry"} {
		queue := status
		ts.PushSeries(queue, "p", 2)
		got := ts.Take(queue, "batch=1&leaseSeconds=3600")
		waiting := ts.PopLater("/api/v1/pop/queue/" + queue + "?" + longWait)
		ts.WaitForWaiters(1)
		f.requireWakeUp(t, waiting, func() { ts.AckAll(got, status) })
	}
}

func TestExpiredLeaseWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.PushOne("q", "p", `1`)
	first := ts.Pop("q", "leaseSeconds=1")
	require.Equal(t, 1, first.Messages[0].DeliveryAttempt)
	second := ts.Pop("q", "wait=true&"+beforeListing)
	require.Len(t, second.Messages, 1)
	require.Equal(t, 2, second.Messages[0].DeliveryAttempt)
}

func TestDelayedMessageWakesAWaitingPop(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q","options":{"delayedProcessing":2}}`).Status)
	f := fallbacksOf(ts)
	waiting := ts.PopLater("/api/v1/pop/queue/q?consumerGroup=g&autoAck=true&" + longWait)
	ts.WaitForWaiters(1)
	ts.WaitUntilListed("q", "g")
	began, before := time.Now(), popCalls(ts)
	f.requireWakeUp(t, waiting, func() { ts.PushOne("q", "p", `1`) }, checks)
	require.Greater(t, time.Since(began), 1900*time.Millisecond, "not before 2 s")
	require.Less(t, popCalls(ts)-before, int64(5), "no busy loop of empty claims")
}

// Pops that wait are woken by a push to any queue with their labels, by a seek, and when a group is deleted.
func TestLabelPushSeekAndGroupDeletionWakeWaitingPops(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Do("POST", "/api/v1/configure", `{"queue":"one","options":{"namespace":"shop"}}`)
	apitest.PushIDs(ts, "q", "p", "a")
	ts.Do("POST", "/api/v1/consumer-groups/g/queues/q/seek", `{"toEnd":true}`)
	waiting := func(target string) <-chan apitest.Response {
		out := make(chan apitest.Response, 1)
		before, _ := ts.WaitingPops()
		go func() {
			r, _ := ts.Try(context.Background(), "GET", target, "")
			out <- r
		}()
		ts.WaitForWaiters(before + 1)
		return out
	}
	delivered := func(c <-chan apitest.Response, id string) {
		t.Helper()
		select {
		case r := <-c:
			require.Equal(t, 200, r.Status, "%s", r.Body)
			require.Contains(t, string(r.Body), `"transactionId":"`+id+`"`)
		case <-time.After(20 * time.Second):
			t.Fatal("not woken")
		}
	}
	found := waiting("/api/v1/pop?namespace=shop&wait=true&timeout=60000&consumerGroup=d&subscriptionMode=new")
	registered := func(want int) {
		t.Helper()
		require.Eventually(t, func() bool {
			var n int
			require.NoError(t, ts.DB.Pool.QueryRow(context.Background(), "SELECT count(*) FROM queen.consumer_groups_metadata WHERE consumer_group = 'd'").Scan(&n))
			return n == want
		}, time.Minute, 5*time.Millisecond, "registered before the data")
	}
	registered(1)
	apitest.PushIDs(ts, "one", "p", "x")
	delivered(found, "x")
	sought := waiting("/api/v1/pop/queue/q?wait=true&timeout=60000&consumerGroup=g")
	require.Equal(t, 200, ts.Post("/api/v1/consumer-groups/g/queues/q/seek", `{"timestamp":"2020-01-01"}`).Status)
	delivered(sought, "a")
	again := waiting("/api/v1/pop/queue/q?wait=true&timeout=60000&consumerGroup=g&subscriptionMode=all")
	require.Equal(t, 200, ts.Send("DELETE", "/api/v1/consumer-groups/g", "").Status)
	delivered(again, "a")
	// If a queue is created while a group waits for new messages, the subscription starts when the wait began.
	ts.Do("POST", "/api/v1/configure", `{"queue":"fresh.there","options":{"namespace":"fresh"}}`)
	fresh := waiting("/api/v1/pop?namespace=fresh&wait=true&timeout=60000&consumerGroup=d&subscriptionMode=new")
	registered(2)
	apitest.PushIDs(ts, "fresh.made", "p", "first")
	delivered(fresh, "first")
	// The feed finds messages for which there was no notification.
	psql := waiting("/api/v1/pop?namespace=shop&wait=true&timeout=60000&consumerGroup=d")
	ts.Exec(`SELECT queen.push_v1('one', '1', 'other', 'y')`)
	delivered(psql, "y")
}
