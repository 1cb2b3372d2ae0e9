package integration

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

func TestNumberedQueueRoutesKeysAndRejectsOtherPartitions(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":{"numberedPartitions":12}}`)

	// Each payload is the partition that Kafka's Java client selects.
	results := ts.Push(`{"items":[
		{"queue":"q","payload":"Default-10","key":"\u65e5本語"},
		{"queue":"q","payload":"rejected","partition":"anna"},
		{"queue":"q","payload":"Default-5","key":"k","headers":{"regent-kafka-key":"\/\/\/\/\/w=="}}]}`)

	require.Equal(t, "failed", results[1].Status)
	require.Contains(t, results[1].Error, "pass its name as the key")
	messages := ts.Pop("q", "batch=10&partitions=12").Messages
	require.Len(t, messages, 2)
	for _, m := range messages {
		require.Equal(t, m.Data, m.Partition)
	}
}
