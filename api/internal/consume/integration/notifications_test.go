package integration

import (
	"context"
	"net/http"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/notify"
	"regent.local/regent/db/dbtest"
)

func TestBrokenListenerReconnectsAndRechecks(t *testing.T) {
	t.Parallel()
	ts, other := apitest.TwoServers(t)
	f := fallbacksOf(ts)
	waiting := ts.PopLater("/api/v1/pop/queue/q?autoAck=true&" + longWait)
	ts.WaitForWaiters(1)
	f.requireWakeUp(t, waiting, func() {
		ts.Exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent listen'`)
		other.PushOne("q", "p", `1`)
	}, feed)
	require.Eventually(t, func() bool {
		return ts.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent listen'`) == 2
	}, 20*time.Second, 20*time.Millisecond, "both listen again")
}

func TestPushNotifiesAnotherServer(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	var heard atomic.Int32
	var tasks sync.WaitGroup
	t.Cleanup(tasks.Wait)
	other := notify.New(ts.Pool, apitest.Log())
	tasks.Go(func() { other.Send(t.Context()) })
	tasks.Go(func() {
		other.Listen(t.Context(), "", notify.Handlers{Connected: func() {}, Pushed: func() { heard.Add(1) }})
	})
	ts.Await("the server knows the other", func() bool { return ts.Notifier.Peers() == 1 })
	for pushes := range int32(3) {
		ts.PushOne(strings.Repeat("ü", 255), "p", `1`) // the name is never in the payload, which is limited
		ts.Await("the notification arrives", func() bool { return heard.Load() == pushes+1 })
	}
}

func TestSingleServerSendsNoPushNotifications(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	conn, err := ts.DB.Pool.Acquire(context.Background())
	require.NoError(t, err)
	defer conn.Release()
	_, err = conn.Exec(context.Background(), `LISTEN queen_wake`)
	require.NoError(t, err)
	for range 5 {
		ts.PushOne("q", "p", `1`)
	}
	ctx, cancel := context.WithTimeout(context.Background(), dbtest.Scaled(400*time.Millisecond))
	defer cancel()
	for {
		note, err := conn.Conn().WaitForNotification(ctx)
		if err != nil {
			require.Error(t, ctx.Err(), "%v", err)
			break
		}
		require.NotContains(t, note.Payload, "push"+" ")
	}
	_, err = conn.Exec(context.Background(), `UNLISTEN *`)
	require.NoError(t, err)
}

// A push on one server wakes a waiting pop on another, with or without notifications.
func TestPushWakesAPopOnAnotherServer(t *testing.T) {
	t.Parallel()
	for name, change := range map[string][]func(*api.Config){"listening": nil, "without a listener": {apitest.WithoutListener}} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			one, two := apitest.TwoServers(t, change...)
			of := map[*apitest.Server]*fallbacks{one: fallbacksOf(one), two: fallbacksOf(two)}
			one.Configure(`{"queue":"q"}`)
			for _, target := range []string{
				"/api/v1/pop/queue/q?autoAck=true&consumerGroup=all&" + longWait,
				"/api/v1/pop/queue/q/partition/p?autoAck=true&consumerGroup=pinned&" + longWait,
			} {
				for _, pair := range [][2]*apitest.Server{{one, two}, {two, one}} {
					waiting := pair[0].PopLater(target)
					pair[0].WaitForWaiters(1)
					of[pair[0]].requireWakeUp(t, waiting, func() { pair[1].PushOne("q", "p", `1`) }, feed, checks)
					one.Exec(`UPDATE queen.log_consumers c SET committed = h.head_offset FROM queen.partition_head h WHERE h.id = c.partition_id`)
				}
			}
		})
	}
}

// Deleting a queue ends the pops that wait on another server, and they do not recreate it. Without notifications they
// continue to wait.
func TestPopsOnAnotherServerDoNotRecreateADeletedQueue(t *testing.T) {
	t.Parallel()
	t.Run("listening", func(t *testing.T) {
		t.Parallel()
		one, two := apitest.TwoServers(t)
		waiting := two.PopLater("/api/v1/pop/queue/q?wait=true&timeout=20000")
		pinned := two.PopLater("/api/v1/pop/queue/q/partition/p?wait=true&timeout=20000")
		two.WaitForWaiters(2)
		require.Equal(t, http.StatusOK, one.Send("DELETE", "/api/v1/resources/queues/q", "").Status)
		for _, ended := range []<-chan apitest.PopResult{waiting, pinned} {
			got := <-ended
			require.NoError(t, got.Err)
			require.Equal(t, http.StatusNoContent, got.Status)
			require.Less(t, got.Duration, 10*time.Second, "waiting pops end")
		}
		require.Zero(t, one.QueryInt(`SELECT count(*) FROM queen.queues WHERE deleted_at IS NULL`))
	})
	t.Run("without a listener", func(t *testing.T) {
		t.Parallel()
		one, two := apitest.TwoServers(t, apitest.WithoutListener, func(c *api.Config) { c.SubscriptionMode = "new" })
		waiting := two.PopLater("/api/v1/pop/queue/q?wait=true&timeout=20000&batch=10&consumerGroup=g")
		two.WaitForWaiters(1)
		require.Equal(t, http.StatusOK, one.Send("DELETE", "/api/v1/resources/queues/q", "").Status)
		two.WaitForCalls(3)
		two.Waiting.WakeAll()
		two.WaitForCalls(2)
		require.Zero(t, one.QueryInt(`SELECT count(*) FROM queen.queues WHERE deleted_at IS NULL`), "a recheck does not create the queue")
		one.PushOne("q", "p", `1`)
		got := <-waiting
		require.Equal(t, http.StatusOK, got.Status, "the new queue has a message for whoever still waits")
	})
}

func TestWaitingPopGetsThePushThatCreatesItsPartition(t *testing.T) {
	t.Parallel()
	one, two := apitest.TwoServers(t)
	one.Configure(`{"queue":"q"}`)
	for _, c := range []struct{ partition, query string }{{"a", "subscriptionMode=new"}, {"b", "subscriptionFrom=now"}, {"c", ""}} {
		waiting := one.PopLater("/api/v1/pop/queue/q/partition/" + c.partition + "?wait=true&" + beforeListing + "&consumerGroup=g&" + c.query)
		one.WaitForWaiters(1)
		two.PushOne("q", c.partition, `"made it"`)
		got := <-waiting
		require.Equal(t, http.StatusOK, got.Status, c.query)
		require.Contains(t, string(got.Body), "made it")
	}
	two.PushOne("q", "old", `1`)
	require.Equal(t, http.StatusNoContent, one.Get("/api/v1/pop/queue/q/partition/old?wait=true&timeout=300&consumerGroup=g").Status, "what was there is not new")
}
