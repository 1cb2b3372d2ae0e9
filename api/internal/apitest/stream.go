package apitest

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/wire"
)

// Stream calls the stream routes for one query and partition. Its methods take the other members of the body.
type Stream struct {
	*Server
	QueryID, PartitionID string
}

// RegisterStream registers a query that reads the queue "in".
func (ts *Server) RegisterStream(members string) (out wire.StreamRegistration) {
	ts.T.Helper()
	r := ts.Post("/streams/v1/queries", `{"source_queue":"in",`+members+`}`)
	require.Equal(ts.T, 200, r.Status, "%s", r.Body)
	r.Decode(ts.T, &out)
	return out
}

// NewStream starts a server, registers query s, and leases the messages a, b and c of the queue "in" to group g.
func NewStream(t testing.TB, change ...func(*api.Config)) (s Stream, lease string) {
	t.Helper()
	ts := NewServer(t, change...)
	for _, id := range []string{"a", "b", "c"} {
		ts.Push(`{"items":[{"queue":"in","transactionId":"` + id + `","payload":"` + id + `"}]}`)
	}
	got := ts.Pop("in", "subscriptionMode=all&consumerGroup=g&batch=9")
	return Stream{ts, ts.RegisterStream(`"name":"s","config_hash":"v1"`).QueryID, got.PartitionID}, got.LeaseID
}

// Call posts to a route below /streams/v1.
func (s Stream) Call(route, members string) Response {
	s.T.Helper()
	return s.Post("/streams/v1/"+route, `{"query_id":"`+s.QueryID+`","partition_id":"`+s.PartitionID+`",`+members+`}`)
}

// Cycle sends a cycle as group g. Its response must have status 200.
func (s Stream) Cycle(members string) (out wire.StreamCycleResult) {
	s.T.Helper()
	r := s.Call("cycle", `"consumer_group":"g",`+members)
	require.Equal(s.T, 200, r.Status, "%s", r.Body)
	r.Decode(s.T, &out)
	return out
}

// Commit sends a cycle, which must commit.
func (s Stream) Commit(members string) wire.StreamCycleResult {
	s.T.Helper()
	out := s.Cycle(members)
	require.True(s.T, out.Success, out.Error)
	return out
}

// State returns the selected rows as key=value.
func (s Stream) State(members string) (rows []string) {
	s.T.Helper()
	r := s.Call("state/get", members)
	require.Equal(s.T, 200, r.Status, "%s", r.Body)
	var out wire.StreamState
	r.Decode(s.T, &out)
	for _, row := range out.Rows {
		rows = append(rows, row.Key+"="+string(row.Value))
	}
	return rows
}
