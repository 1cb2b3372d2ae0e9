package integration

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// spreadItems returns a push of n messages for the default partition, with ids, keys, both or neither.
func spreadItems(n int) string {
	items := make([]string, n)
	for i := range items {
		id, key := fmt.Sprintf(`,"transactionId":"t%d"`, i), fmt.Sprintf(`,"key":"k%d"`, i%3)
		items[i] = fmt.Sprintf(`{"queue":"q","payload":%d%s}`, i, []string{"", id, "", key, id + key}[i%5])
	}
	return `{"items":[` + strings.Join(items, ",") + `]}`
}

// requireSpread checks that queue q holds the messages of spreadItems once, under the ids of their results.
func requireSpread(ts *apitest.Server, results []apitest.PushResult) {
	ts.T.Helper()
	got := ts.Pop("q", "batch=1000&partitions=64")
	require.Equal(ts.T, 4, got.PartitionsClaimed)
	got.Messages = slices.DeleteFunc(got.Messages, func(m wire.PoppedMessage) bool { return m.Data == "held" }) // from LockPartition
	require.Len(ts.T, got.Messages, len(results))
	for _, m := range got.Messages {
		require.Equal(ts.T, results[int(m.Data.(float64))].MessageID, m.ID)
	}
}

func TestSpreadPushWithLostResponseIsStoredOnce(t *testing.T) {
	t.Parallel()
	ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait)
	ts.Exec(`SELECT queen.configure_queue_v1('q', '{"spreadPartitions": 4}')`)
	committed := 0
	faults.DropNext(apitest.CallResponse, func() { committed = len(ts.StoredByPartition("q")) })

	results := ts.Push(spreadItems(50))

	require.Equal(t, 50, committed, "the response was lost after the commit")
	requireSpread(ts, results)
}

func TestSpreadPushWaitsForALockedPartitionAndStoresNothingTwice(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.Configure(`{"queue":"q","options":{"spreadPartitions":4}}`)
	ts.PushOne("q", "Default-2", "0")
	ts.Take("q", "autoAck=true")
	release := ts.LockPartition("q", "Default-2")
	results := make(chan []apitest.PushResult)
	go func() { results <- ts.Push(spreadItems(50)) }()
	ts.WaitForBlockedSession()
	require.Len(t, ts.StoredByPartition("q"), 1, "a part of the push is not visible before the rest")
	release()
	requireSpread(ts, <-results)
}

const unorderedQueue = `SELECT queen.configure_queue_v1('q', '{"ordered": false}')`

func TestUnorderedPushWithLostResponseIsStoredOnce(t *testing.T) {
	t.Parallel()
	for _, items := range []int{1, 2, 50} {
		t.Run(fmt.Sprint(items), func(t *testing.T) {
			t.Parallel()
			ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait)
			ts.Exec(unorderedQueue)
			committed := 0
			faults.DropNext(apitest.CallResponse, func() { committed = len(ts.StoredByPartition("q")) })

			results := ts.Push(spreadItems(items))

			require.Equal(t, items, committed, "the response was lost after the commit")
			got := ts.Pop("q", "batch=1000&partitions=64")
			require.Len(t, got.Messages, items)
			for _, m := range got.Messages {
				require.Equal(t, results[int(m.Data.(float64))].MessageID, m.ID)
			}
		})
	}
}

func TestUnorderedPushesDoNotWaitForTransactionsThatHaveEnqueued(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(unorderedQueue)
	for range 2 {
		defer ts.LockPartition("q", "Default")()
	}
	for _, result := range slices.Concat(ts.Push(spreadItems(1)), ts.Push(spreadItems(50))) {
		require.Equal(t, "queued", result.Status)
	}
	require.Len(t, ts.StoredByPartition("q"), 51)
}

// The push with ids is the first that the server sees of the queue.
func TestAPushWithoutAnIDPassesOneThatWaits(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.Exec(unorderedQueue)
	release := ts.LockPartition("q", "Default-2")
	defer release()
	results := make(chan []apitest.PushResult, 1)
	go func() { results <- ts.Push(spreadItems(50)) }()
	awaitLongLockWait(ts)

	require.Equal(t, "queued", ts.Push(spreadItems(1))[0].Status)
	require.Len(t, ts.StoredByPartition("q"), 1)
	release()
	<-results
	require.Len(t, ts.StoredByPartition("q"), 52)
}
