package integration

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestPushPopAck(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	results := ts.Push(`{"items":[
		{"queue":"orders","payload":{"n":1},"transactionId":"a"},
		{"queue":"orders","payload":{"n":2}},
		{"queue":"orders","partition":null,"transactionId":null,"payload":null}]}`)
	require.Len(t, results, 3)
	require.Equal(t, apitest.PushResult{Index: 0, MessageID: results[0].MessageID, TransactionID: "a", QueueName: "orders", Status: "queued",
		Reference: "b3JkZXJzH0RlZmF1bHQfYR8w"}, results[0])
	require.Equal(t, results[1].MessageID, results[1].TransactionID, "without an id the message id is the key")
	require.Less(t, results[1].MessageID, results[2].MessageID)

	got := ts.Pop("orders", "consumerGroup=g&subscriptionMode=all")
	require.Len(t, got.Messages, 3)
	require.Equal(t, "Default", got.Partition)
	require.Equal(t, 1, got.PartitionsClaimed)
	for i, m := range got.Messages {
		require.Equal(t, results[i].MessageID, m.ID)
		require.Equal(t, results[i].TransactionID, m.TransactionID)
		require.Equal(t, got.LeaseID, m.LeaseID)
		require.Equal(t, 1, m.DeliveryAttempt)
	}
	require.Nil(t, got.Messages[2].Data)
	require.Empty(t, ts.Pop("orders", "consumerGroup=g").Messages, "leased")

	acked := ts.AckAll(got, "completed")
	require.Len(t, acked, 3)
	for i, a := range acked {
		require.Equal(t, wire.AckResult{Index: i, TransactionID: results[i].TransactionID, Success: true, LeaseReleased: true}, a)
	}
	require.Empty(t, ts.Pop("orders", "consumerGroup=g").Messages)
}
