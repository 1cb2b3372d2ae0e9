package api

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

// testStream calls the stream routes for one query and partition. Its methods take the other members of the body.
type testStream struct {
	*testServer
	query, partition string
}

func (ts *testServer) registerStream(members string) (out wire.StreamRegistration) {
	ts.t.Helper()
	r := ts.post("/streams/v1/queries", `{"source_queue":"in",`+members+`}`)
	require.Equal(ts.t, 200, r.Status, "%s", r.Body)
	r.into(ts.t, &out)
	return out
}

// newTestStream registers query s and leases the messages a, b and c of queue in to group g.
func newTestStream(t *testing.T, change ...func(*Config)) (s testStream, lease string) {
	t.Parallel()
	ts := newTestServer(t, change...)
	for _, id := range []string{"a", "b", "c"} {
		ts.push(`{"items":[{"queue":"in","transactionId":"` + id + `","payload":"` + id + `"}]}`)
	}
	got := ts.pop("in", "subscriptionMode=all&consumerGroup=g&batch=9")
	return testStream{ts, ts.registerStream(`"name":"s","config_hash":"v1"`).QueryID, got.PartitionID}, got.LeaseID
}

func (s testStream) call(route, members string) reply {
	s.t.Helper()
	return s.post("/streams/v1/"+route, `{"query_id":"`+s.query+`","partition_id":"`+s.partition+`",`+members+`}`)
}

func (s testStream) cycle(members string) (out wire.StreamCycleResult) {
	s.t.Helper()
	r := s.call("cycle", `"consumer_group":"g",`+members)
	require.Equal(s.t, 200, r.Status, "%s", r.Body)
	r.into(s.t, &out)
	return out
}

func (s testStream) commit(members string) wire.StreamCycleResult {
	s.t.Helper()
	out := s.cycle(members)
	require.True(s.t, out.Success, out.Error)
	return out
}

// state returns the selected rows as key=value.
func (s testStream) state(members string) (rows []string) {
	s.t.Helper()
	r := s.call("state/get", members)
	require.Equal(s.t, 200, r.Status, "%s", r.Body)
	var out wire.StreamState
	r.into(s.t, &out)
	for _, row := range out.Rows {
		rows = append(rows, row.Key+"="+string(row.Value))
	}
	return rows
}

const (
	allState    = `"keys":null`
	writeOutput = `"state_ops":[{"type":"upsert","key":"k","value":1}],"push_items":[{"queue":"out","payload":1}]`
)

func TestStreamRegistration(t *testing.T) {
	s, _ := newTestStream(t, func(cfg *Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	s.commit(writeOutput)
	require.Equal(t, wire.StreamRegistration{Success: true, QueryID: s.query, Name: "s", ConfigHash: "v1"},
		s.registerStream(`"name":"s","config_hash":"v1","reset":true,"sink_queue":"out"`))
	conflict := s.post("/streams/v1/queries", `{"name":"s","source_queue":"in","config_hash":"v2"}`)
	require.Equal(t, 409, conflict.Status)
	require.Regexp(t, `config_hash mismatch.*"success":false,"query_id":"`+s.query+`","name":"s"`, string(conflict.Body))
	require.Regexp(t, `"sink_queue":"out","config_hash":"v1".*"state_keys":1,`, string(s.get("/streams/v1/queries").Body))

	require.True(t, s.registerStream(`"name":"s","config_hash":"v2","reset":true,"sink_queue":null`).Reset)
	require.Empty(t, s.state(allState))
	s.commit(writeOutput)

	other := s.by("x-queen-tenant", tenantB)
	denied := other.post("/streams/v1/queries", `{"name":"s","source_queue":"in","config_hash":"v1"}`)
	require.Equal(t, 403, denied.Status)
	require.Contains(t, string(denied.Body), `"denied":true`)
	s.sql("INSERT INTO queen_streams.quota (tenant_id) VALUES ($1)", tenantB)
	foreign := other.registerStream(`"name":"s","config_hash":"v1"`)
	require.True(t, foreign.Fresh)
	require.Equal(t, "query not found", testStream{s.testServer, foreign.QueryID, s.partition}.cycle(writeOutput).Error)
	require.Equal(t, 404, testStream{other, foreign.QueryID, s.partition}.call("cycle", writeOutput).Status)

	require.JSONEq(t, `{"deleted":true}`, string(s.send("DELETE", "/streams/v1/queries/s", "").Body))
	require.Empty(t, s.state(allState))
}

func TestStreamStateFilters(t *testing.T) {
	s, _ := newTestStream(t)
	const exact = `{"z":"\u0000","windowEnd":10,"n":12345678901234567890.10}`
	result := s.commit(`"ack":null,"state_ops":[
		{"type":"upsert","key":"w%\u001f1","value":` + exact + `}, {"type":"upsert","key":"wx","value":{"windowEnd":"1"}},
		{"type":"upsert","key":"gone"}, {"type":"delete","key":"gone"},
		{"type":"delete","key":"Z"}, {"type":"upsert","key":"Z"}, {"type":"upsert","key":"a","value":null}]`)
	require.Equal(t, 7, result.StateOpsApplied)
	require.Nil(t, result.AckResult)
	window := "w%\x1f1=" + exact
	for filter, want := range map[string][]string{
		`"keys":[]`:                         {"Z={}", "a=null", window, `wx={"windowEnd":"1"}`},
		`"keys":["a","Z","a","none"]`:       {"Z={}", "a=null"},
		`"keys":["a","Z"],"key_prefix":"a"`: {"a=null"},
		`"key_prefix":"w%"`:                 {window},
		`"ripe_at_or_before":10`:            {window},
		`"ripe_at_or_before":9`:             nil,
	} {
		require.Equal(t, want, s.state(filter), filter)
	}
}

func TestStreamCycleCommitsOnce(t *testing.T) {
	s, lease := newTestStream(t)
	for _, wrong := range []string{"", "another"} {
		require.Equal(t, "invalid or expired lease", s.cycle(writeOutput+`,"ack":{"leaseId":"`+wrong+`"}`).Error)
	}
	require.Empty(t, s.state(allState))

	partial := writeOutput + `,"release_lease":false,"ack":{"leaseId":"` + lease + `","transactionId":"a","count":1}`
	require.Equal(t, &wire.StreamAckResult{Success: true, Count: 1}, s.commit(partial).AckResult)
	require.Contains(t, s.cycle(partial).Error, "already acknowledged")

	s.configure(`{"queue":"in","options":{"retryLimit":0}}`)
	require.True(t, s.commit(`"ack":{"leaseId":"`+lease+`","status":"failed"}`).AckResult.LeaseReleased)
	s.push(`{"items":[{"queue":"in","partition":"second","payload":1}]}`)
	again := s.pop("in", "consumerGroup=g&batch=9&partitions=2")
	require.Len(t, again.Messages, 3)

	full := writeOutput + `,"ack":{"leaseId":"` + again.LeaseID + `"}`
	require.Equal(t, &wire.StreamAckResult{Success: true, Count: 2, LeaseReleased: true}, s.commit(full).AckResult)
	require.False(t, s.cycle(full).Success)
	require.Equal(t, []string{"1", "1"}, s.data("out", "reader"))
	require.Contains(t, string(s.post("/api/v1/lease/"+again.LeaseID+"/extend", "").Body), `"renewed":1`, "the other partition stays leased")
}

func TestStreamSinks(t *testing.T) {
	s, _ := newTestStream(t, withKeys(strings.Repeat("ab", 32), ""))
	s.sql(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled":true}')`)
	s.push(`{"items":[{"queue":"out","transactionId":"x","payload":0}]}`)
	result := s.commit(`"push_items":[{"queue":"out","transactionId":"x","payload":1}, {"queue":"secret","data":"private"},
		{"queue":""}, {"queue":"out","payload":null}, {"queue":"out"}]`)
	require.Equal(t, []wire.StreamPushResult{
		{Queue: "out", Partition: "Default", Status: "queued", BaseOffset: new(int64(1)), Count: 2},
		{Queue: "secret", Partition: "Default", Status: "queued", BaseOffset: new(int64(0)), Count: 1},
	}, result.PushResults)
	require.Equal(t, "duplicate", s.commit(`"push_items":[{"queue":"out","messageId":"x"}]`).PushResults[0].Status)
	require.Equal(t, []string{"0", "null", "{}"}, s.data("out", "reader"))
	require.Equal(t, []string{`"private"`}, s.data("secret", "reader"))
	require.NotContains(t, s.rows("secret")[0], "private")
}

func TestStreamInvalidInput(t *testing.T) {
	s, _ := newTestStream(t)
	const valid = `"state_ops":[{"type":"upsert","key":"k"}`
	for _, c := range [][3]string{
		{"cycle", valid + `,{"type":"put","key":"k"}]`, "state_ops[1].type"},
		{"cycle", valid + `,{"type":"delete"}]`, "state_ops[1].key"},
		{"cycle", valid + `,{"type":"delete","key":1}]`, "state_ops[1].key"},
		{"cycle", valid + `,{"type":"upsert","key":"` + strings.Repeat("k", 2049) + `"}]`, "state_ops[1].key"},
		{"cycle", valid + `],"push_items":[{"queue":"a\n"}]`, "push_items[0].queue"},
		{"cycle", valid + `],"ack":{"leaseId":"l","count":-1}`, "ack.count"},
		{"cycle", valid + `],"push_items":[{"queue":"a"},{"qeue":"a"}]`, "push_items[1].queue"},
		{"cycle", valid + `],"stateOps":[]`, "state_ops"},
		{"state/get", `"keys":["\u0000"]`, "keys[0]"},
		{"queries", `"name":"n","source_queue":"in","config_hash":""`, "config_hash"},
		{"queries", `"name":"n","source_queue":"in","config_hash":"v1","state_idle_seconds":-1`, "state_idle_seconds"},
	} {
		r := s.call(c[0], c[1])
		require.Equal(t, 400, r.Status, "%s", r.Body)
		require.Equal(t, c[2], r.failure(t).Invalid)
	}
	require.Equal(t, "query_id", s.post("/streams/v1/cycle", `{}`).failure(t).Invalid)
	fromAnotherSite := testStream{s.by("Sec-Fetch-Site", "cross-site"), s.query, s.partition}
	require.Equal(t, 403, fromAnotherSite.call("cycle", valid+"]").Status)
	require.Empty(t, s.state(allState))
}

func TestStreamExpiryRunsWithAndWithoutAServer(t *testing.T) {
	s, _ := newTestStream(t)
	s.registerStream(`"name":"s","config_hash":"v1","state_idle_seconds":3600`)
	for _, expire := range []func(){
		func() { s.sql("CALL queen.run_maintenance_v1()") },
		func() {
			_, err := workers.StreamExpiry(db.New(s.db.Pool), testLog()).Step(t.Context())
			require.NoError(t, err)
		},
	} {
		s.commit(writeOutput)
		expire()
		require.Len(t, s.state(allState), 1)
		s.sql("UPDATE queen_streams.state SET updated_at = 'epoch', indexed_at = 'epoch'")
		expire()
		require.Empty(t, s.state(allState))
	}
}

func TestStreamCycleMembers(t *testing.T) {
	s, _ := newTestStream(t)
	r := s.call("cycle", `"push_item":[],"push_items":[{"queue":"out","payload":{"twice":1,"twice":2}},{"queue":"out","paylod":1}]`)
	require.Equal(t, 200, r.Status, "%s", r.Body)
	require.Regexp(t, `push_item.*push_items.*paylod.*payload`, r.Header)
	require.NotRegexp(t, `twice`, r.Header)
	require.Equal(t, []string{`{"twice":1,"twice":2}`, `{}`}, s.rows("out"))
}
