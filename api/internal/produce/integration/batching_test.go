package integration

import (
	"context"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestLockedPartitionDelaysOnlyItsOwnPushes(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	impatient := apitest.NewServerOn(t, ts.DB, func(c *api.Config) { c.LockTimeout = 2 * time.Second })
	ts.PushOne("q", "held", `0`)
	ts.PushOne("q", "free", `0`)
	release := ts.LockPartition("q", "held")
	defer release()

	var calls sync.WaitGroup
	blocked := make(chan apitest.Response, 1)
	go func() {
		r, _ := ts.Try(context.Background(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"held","payload":1}]}`)
		blocked <- r
	}()
	for range 20 {
		calls.Go(func() {
			r, err := ts.Try(context.Background(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"free","payload":1}]}`)
			if err != nil || r.Status != http.StatusCreated {
				t.Errorf("%d, %v", r.Status, err)
			}
		})
	}
	calls.Wait()
	require.Empty(t, blocked, "pushes to the other partition were delayed")

	r := impatient.Post("/api/v1/push", `{"items":[{"queue":"q","partition":"held","payload":1}]}`)
	require.Equal(t, http.StatusServiceUnavailable, r.Status)
	require.Equal(t, "1", r.Header.Get("Retry-After"))
	require.Equal(t, "55P03", r.Failure(t).Code)
	require.True(t, r.Failure(t).Retryable)

	mixed := impatient.Push(`{"items":[{"queue":"q","partition":"held","payload":1},{"queue":"q","partition":"free","payload":1}]}`)
	require.Equal(t, "failed", mixed[0].Status, "others of the call were stored")
	require.Equal(t, "queued", mixed[1].Status)

	release()
	require.Equal(t, http.StatusCreated, (<-blocked).Status)
	require.Equal(t, "queued", impatient.PushOne("q", "held", `2`).Status)
}

func TestBlockedPushSucceedsWhenTheLockIsReleased(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.PushOne("q", "held", `0`)
	release := ts.LockPartition("q", "held")
	done := make(chan string)
	go func() {
		defer close(done)
		done <- ts.PushOne("q", "held", `"after"`).Status
	}()
	ts.WaitForBlockedSession()
	release()
	require.Equal(t, "queued", <-done)
	require.Equal(t, []string{"0", "held", "after"}, apitest.Payloads(ts.Pop("q", "subscriptionMode=all")))
}

// However requests are batched, each producer's order is kept and each response has the ids of its own messages.
func TestBatchedPushesKeepTheirOrderAndIDs(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const producers, rounds = 16, 12
	ids := make([][]string, producers)
	var calls sync.WaitGroup
	for p := range producers {
		calls.Go(func() {
			for round := range rounds {
				results := ts.Push(fmt.Sprintf(`{"items":[{"queue":"q","payload":"%d-%d-a","transactionId":"%d-%d"},{"queue":"q","payload":"%d-%d-b"},{"queue":"q","partition":"p%d","payload":1}]}`,
					p, round, p, round, p, round, p%3))
				ids[p] = append(ids[p], results[0].MessageID, results[1].MessageID)
			}
		})
	}
	calls.Wait()
	r := ts.Get("/api/v1/pop/queue/q/partition/Default?subscriptionMode=all&batch=1000")
	var got wire.PopResponse
	r.Decode(t, &got)
	require.Len(t, got.Messages, 2*producers*rounds)
	next := make([]int, producers)
	last := ""
	for _, m := range got.Messages {
		var p, round int
		var half string
		_, err := fmt.Sscanf(m.Data.(string), "%d-%d-%1s", &p, &round, &half)
		require.NoError(t, err)
		at := 2*round + int(half[0]-'a')
		require.Equal(t, next[p], at, "order of producer %d", p)
		require.Equal(t, ids[p][at], m.ID, "the response named this message")
		require.Less(t, last, m.ID, "ids rise with the order")
		next[p]++
		last = m.ID
	}
	segments := ts.QueryInt(`SELECT count(*) FROM queen.log_segments s JOIN queen.log_partitions p ON p.id = s.partition_id WHERE p.name = 'Default'`)
	require.Less(t, segments, producers*rounds, "calls were merged")
}

func TestLargePushIsSplitIntoCalls(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	items := make([]string, 12)
	for i := range items {
		items[i] = fmt.Sprintf(`{"queue":"q","transactionId":"%d","payload":"%d%s"}`, i%11, i, strings.Repeat("x", 1<<20))
	}
	results := ts.Push(`{"items":[` + strings.Join(items, ",") + `]}`)
	for i, result := range results {
		if i == 11 {
			require.Equal(t, "duplicate", result.Status, "the leader may be in an earlier call")
			require.Equal(t, results[0].MessageID, result.MessageID)
			continue
		}
		require.Equal(t, "queued", result.Status)
	}
	got := ts.Pop("q", "subscriptionMode=all")
	require.Len(t, got.Messages, 11)
	for i, m := range got.Messages {
		require.Equal(t, results[i].MessageID, m.ID)
	}
}

func TestCancelledPushDoesNotCancelOthers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.PushOne("q", "p", `0`)
	release := ts.LockPartition("q", "p")
	ctx, cancel := context.WithCancel(context.Background())
	var calls sync.WaitGroup
	calls.Go(func() {
		_, err := ts.Try(ctx, "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":"leaver"}]}`)
		if err == nil {
			t.Error("the caller left")
		}
	})
	ts.WaitForBlockedSession()
	stayed := make(chan string)
	go func() {
		defer close(stayed)
		stayed <- ts.PushOne("q", "p", `"stayer"`).Status
	}()
	require.Eventually(t, func() bool { return ts.Producer.Waiting() == 1 }, 20*time.Second, time.Millisecond)
	cancel()
	calls.Wait()
	release()
	require.Equal(t, "queued", <-stayed)
}
