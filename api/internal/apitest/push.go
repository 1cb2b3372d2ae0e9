package apitest

import (
	"encoding/json"
	"fmt"
	"net/http"
	"strings"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// PushResult is one result of a push. It spells out the JSON names, so that a change of package wire fails the tests.
type PushResult struct {
	Index         int    `json:"index"`
	MessageID     string `json:"message_id"`
	TransactionID string `json:"transaction_id"`
	QueueName     string `json:"queueName"`
	Status        string `json:"status"`
	Error         string `json:"error"`
	Reference     string `json:"reference"`
}

// Push sends a push request, which must succeed and have a result for each item.
func (ts *Server) Push(body string) []PushResult {
	ts.T.Helper()
	r := ts.Post("/api/v1/push", body)
	require.Equal(ts.T, http.StatusCreated, r.Status, "%s", r.Body)
	var results []PushResult
	r.Decode(ts.T, &results)
	var sent struct{ Items []json.RawMessage }
	require.NoError(ts.T, json.Unmarshal([]byte(strings.TrimPrefix(body, "\uFEFF")), &sent))
	require.Len(ts.T, results, len(sent.Items))
	return results
}

// PushOne stores one message.
func (ts *Server) PushOne(queue, partition, payload string) PushResult {
	ts.T.Helper()
	results := ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":%q,"payload":%s}]}`, queue, partition, payload))
	require.Len(ts.T, results, 1)
	require.Equal(ts.T, "queued", results[0].Status)
	return results[0]
}

// PushIDs pushes one message for each transaction id.
func PushIDs(ts *Server, queue, partition string, ids ...string) {
	ts.T.Helper()
	items := make([]string, 0, len(ids))
	for _, id := range ids {
		items = append(items, `{"queue":`+Quote(queue)+`,"partition":`+Quote(partition)+`,"transactionId":`+Quote(id)+`,"payload":1}`)
	}
	require.Equal(ts.T, http.StatusCreated, ts.Post("/api/v1/push", `{"items":[`+strings.Join(items, ",")+`]}`).Status)
}

// TransactionResponse is the part of a transaction's response that most tests need.
type TransactionResponse struct {
	TransactionID string
	Success       bool
	Reason, Error string
	Results       []wire.TransactionResult
}

// Transact sends a transaction, whose response must have status 200.
func (ts *Server) Transact(body string) TransactionResponse {
	ts.T.Helper()
	r := ts.Post("/api/v1/transaction", body)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var got TransactionResponse
	r.Decode(ts.T, &got)
	require.Equal(ts.T, uuid.Version(7), uuid.MustParse(got.TransactionID).Version())
	require.NotNil(ts.T, got.Results)
	return got
}
