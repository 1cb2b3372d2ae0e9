package api

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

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
func (ts *testServer) requireSpread(results []pushed) {
	ts.t.Helper()
	got := ts.pop("q", "batch=1000&partitions=64")
	require.Equal(ts.t, 4, got.PartitionsClaimed)
	got.Messages = slices.DeleteFunc(got.Messages, func(m wire.PoppedMessage) bool { return m.Data == "held" }) // from holdPartition
	require.Len(ts.t, got.Messages, len(results))
	for _, m := range got.Messages {
		require.Equal(ts.t, results[int(m.Data.(float64))].MessageID, m.ID)
	}
}

func TestSpreadPushWithLostResponseIsStoredOnce(t *testing.T) {
	t.Parallel()
	ts, th := newFaultyServer(t)
	ts.sql(`SELECT queen.configure_queue_v1('q', '{"spreadPartitions": 4}')`)
	committed := 0
	th.arm("answer", func() { committed = len(ts.storedIn("q")) })

	results := ts.push(spreadItems(50))

	require.Equal(t, 50, committed, "the response was lost after the commit")
	ts.requireSpread(results)
}

func TestSpreadPushWaitsForALockedPartitionAndStoresNothingTwice(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	ts.configure(`{"queue":"q","options":{"spreadPartitions":4}}`)
	ts.pushOne("q", "Default-2", "0")
	ts.pop("q", "autoAck=true")
	release := ts.holdPartition("q", "Default-2")
	results := make(chan []pushed)
	go func() { results <- ts.push(spreadItems(50)) }()
	ts.blocked()
	require.Len(t, ts.storedIn("q"), 1, "a part of the push is not visible before the rest")
	release()
	ts.requireSpread(<-results)
}
