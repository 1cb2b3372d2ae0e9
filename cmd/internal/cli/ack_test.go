package cli

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"
)

func TestAckReadsWhatPopPrints(t *testing.T) {
	t.Parallel()
	popped := `{"queue":"q","partition":"p","partitionId":"P1","transactionId":"t1","leaseId":"L","consumerGroup":"g","data":{"partitionId":"no"}}
{"queue":"q","partition":"p","partitionId":"P1","transactionId":"t2","leaseId":"L","consumerGroup":"g","data":1}
{"queue":"q","partition":"p","partitionId":"P2","transactionId":"t3","data":1}
`
	f := ackFlags{status: "failed", reason: "why"}
	calls, err := f.calls(strings.NewReader(popped), []string{"-"})
	require.NoError(t, err)
	require.Len(t, calls, 2)
	require.Equal(t, "g", calls[0].group)
	require.Len(t, calls[0].items, 2)
	require.Equal(t, "L", calls[0].items[0].LeaseID)
	require.Equal(t, "why", *calls[0].items[0].Error)
	require.Empty(t, calls[1].group)

	_, err = f.calls(strings.NewReader(popped+"{}\n"), []string{"-"})
	require.ErrorContains(t, err, "line 4")
}

func TestAckReadsArraysAndOnlyTheFieldsItNeeds(t *testing.T) {
	t.Parallel()
	const a, b = `{"partitionId":"p","transactionId":"a","offset":0.0}`, `{"partitionId":"p","transactionId":"b"}`
	for _, text := range []string{a + "\n" + b, "[" + a + "," + b + "]", "[" + a + "]\n[]\n[" + b + "]", "[\n" + a + ",\n" + b + "\n]"} {
		calls, err := new(ackFlags).readMessages(strings.NewReader(text))
		require.NoError(t, err, text)
		require.Len(t, calls, 1)
		require.Equal(t, []string{"a", "b"}, []string{calls[0].items[0].TransactionID, calls[0].items[1].TransactionID})
	}
}
