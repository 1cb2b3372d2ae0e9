package integration

import (
	"encoding/json"
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func postHold(ts *apitest.Server, request any) apitest.Response {
	body, err := json.Marshal(request)
	require.NoError(ts.T, err)
	return ts.Post("/api/v1/holds", string(body))
}

// The timeout ends before the periodic listing, so only the end of the hold can wake the pop.
func TestEndOfAHoldWakesPopsOnEveryServer(t *testing.T) {
	t.Parallel()
	setter, other := apitest.TwoServers(t)
	for _, hold := range []string{"task", "key"} {
		for _, isLifted := range []bool{false, true} {
			for name, ts := range map[string]*apitest.Server{"same": setter, "other": other} {
				queue := fmt.Sprint(hold, "-", isLifted, "-", name)
				limitedQueue(setter, queue, `{}`)
				startListing(ts, queue)
				setter.Fill(queue, 1, 2)
				first := setter.Pop(queue, apitest.GroupG+"batch=1&wait=true&timeout=9000")
				request := wire.HoldRequest{PartitionID: first.Messages[0].PartitionID, LeaseID: first.LeaseID, ConsumerGroup: new("g"), Hold: hold, DelayMs: 1000}
				if isLifted {
					request.DelayMs = time.Hour.Milliseconds()
				}
				earliest := apitest.DecodeOK[wire.HoldResponse](t, postHold(setter, request)).HeldUntil
				setter.AckAll(first, "completed")

				waiting := ts.PopLater("/api/v1/pop/queue/" + queue + "?" + apitest.GroupG + "batch=1&wait=true&timeout=9000")
				if isLifted {
					ts.WaitForWaiters(1)
					earliest = time.Now()
					require.Empty(t, waiting, queue)
					setter.Exec(`SELECT queen.resume_queue_v1($1)`, queue)
				}
				got := <-waiting
				require.Equal(t, 200, got.Status, queue)
				require.False(t, time.Now().Before(earliest), "%s: delivered during the hold", queue)
			}
		}
	}
}

func TestHoldRequestsNameTheInvalidField(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	limitedQueue(ts, "q", `{}`)
	ts.Fill("q", 1, 1)
	popped := ts.Pop("q", apitest.GroupG+"batch=1")
	for _, c := range []struct {
		member string
		value  any
		status int
	}{{"hold", "queue", 400}, {"hold", "\x00", 400}, {"delayMs", -1, 400}, {"delayMs", 1 << 62, 400}, {"partitionId", "p", 400}, {"leaseId", "lost", 409}} {
		body := map[string]any{"partitionId": popped.Messages[0].PartitionID, "leaseId": popped.LeaseID, "consumerGroup": "g", "hold": "task", "delayMs": 60000}
		body[c.member] = c.value
		got := postHold(ts, body)
		require.Equal(t, c.status, got.Status, "%s", got.Body)
		require.Contains(t, string(got.Body), c.member)
	}
	require.Zero(t, ts.QueryInt(`SELECT count(*)::int FROM queen.held_groups`))
}
