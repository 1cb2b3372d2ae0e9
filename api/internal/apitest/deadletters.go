package apitest

import (
	"fmt"
	"net/http"
	"net/url"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// PushDeadLetter pushes one message and dead-letters it for a group.
func (ts *Server) PushDeadLetter(queue, partition, txn, payload, group, reason string) wire.DeadLetter {
	ts.T.Helper()
	ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"partition":%q,"transactionId":%q,"payload":%s}]}`, queue, partition, txn, payload))
	ts.DeadLetterNext(queue, group, reason)
	return ts.DeadLetters("queue=" + url.QueryEscape(queue)).Messages[0]
}

// DeadLetterNext pops the next message for a group and dead-letters it.
func (ts *Server) DeadLetterNext(queue, group, reason string) {
	ts.T.Helper()
	got := ts.Pop(queue, "batch=1&subscriptionMode=all&consumerGroup="+url.QueryEscape(group))
	require.Len(ts.T, got.Messages, 1)
	m := got.Messages[0]
	v := ts.Ack(fmt.Sprintf(`{"transactionId":%q,"partitionId":%q,"leaseId":%q,"consumerGroup":%q,"status":"dlq","error":%q}`, m.TransactionID, m.PartitionID, m.LeaseID, group, reason))
	require.True(ts.T, v.DLQ)
}

// DeadLetters lists the dead letters that a query string selects.
func (ts *Server) DeadLetters(query string) wire.DeadLetterList {
	ts.T.Helper()
	r := ts.Get("/api/v1/dlq?" + query)
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	var list wire.DeadLetterList
	r.Decode(ts.T, &list)
	require.Equal(ts.T, len(list.Messages), list.Total)
	return list
}

// Replay sends a request that replays a dead letter. It decodes the response if that has status 200.
func (ts *Server) Replay(target, body string) (wire.ReplayResponse, Response) {
	ts.T.Helper()
	r := ts.Post(target, body)
	var got wire.ReplayResponse
	if r.Status == http.StatusOK {
		r.Decode(ts.T, &got)
	}
	return got, r
}
