package apitest

import (
	"fmt"
	"net/http"
	"strings"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// Ack sends one ack and returns its result.
func (ts *Server) Ack(body string) wire.AckResult {
	ts.T.Helper()
	r := ts.Post("/api/v1/ack", body)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var results []wire.AckResult
	r.Decode(ts.T, &results)
	require.Len(ts.T, results, 1)
	return results[0]
}

// AckAll acknowledges all messages of a pop with one status. The pop must not be empty.
func (ts *Server) AckAll(got wire.PopResponse, status string) []wire.AckResult {
	ts.T.Helper()
	require.NotEmpty(ts.T, got.Messages, "there is nothing to acknowledge")
	items := make([]string, len(got.Messages))
	for i, m := range got.Messages {
		items[i] = fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q,"status":%q}`, m.TransactionID, m.PartitionID, m.LeaseID, status)
	}
	r := ts.Post("/api/v1/ack/batch", fmt.Sprintf(`{"consumerGroup":%q,"acknowledgments":[%s]}`, got.ConsumerGroup, strings.Join(items, ",")))
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var results []wire.AckResult
	r.Decode(ts.T, &results)
	require.Len(ts.T, results, len(got.Messages))
	return results
}

// AckWith acknowledges messages by offset, as group g. members holds further JSON members, each after a comma.
func (ts *Server) AckWith(members string, messages ...wire.PoppedMessage) (results []wire.AckResult) {
	ts.T.Helper()
	var acks []string
	for _, m := range messages {
		acks = append(acks, fmt.Sprintf(`{"partitionId":%q,"leaseId":%q,"transactionId":%q,"offset":%d%s}`, m.PartitionID, m.LeaseID, m.TransactionID, m.Offset, members))
	}
	r := ts.Post("/api/v1/ack/batch", `{"consumerGroup":"g","acknowledgments":[`+strings.Join(acks, ",")+`]}`)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	r.Decode(ts.T, &results)
	require.Len(ts.T, results, len(messages))
	return results
}

// CompleteAll completes all messages of a pop. It returns "completed", or the first result that failed.
func (ts *Server) CompleteAll(got wire.PopResponse) string {
	for _, r := range ts.AckAll(got, "completed") {
		if !r.Success {
			return fmt.Sprint(r)
		}
	}
	return "completed"
}
