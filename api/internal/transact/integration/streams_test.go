package integration

import (
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/workers"
)

const (
	allState    = `"keys":null`
	writeOutput = `"state_ops":[{"type":"upsert","key":"k","value":1}],"push_items":[{"queue":"out","payload":1}]`
)

func TestStreamQueriesAreRegisteredResetAndDeleted(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	s.Commit(writeOutput)
	require.Equal(t, wire.StreamRegistration{Success: true, QueryID: s.QueryID, Name: "s", ConfigHash: "v1"},
		s.RegisterStream(`"name":"s","config_hash":"v1","reset":true,"sink_queue":"out"`))
	conflict := s.Post("/streams/v1/queries", `{"name":"s","source_queue":"in","config_hash":"v2"}`)
	require.Equal(t, 409, conflict.Status)
	require.Regexp(t, `config_hash mismatch.*"success":false,"query_id":"`+s.QueryID+`","name":"s"`, string(conflict.Body))
	require.Regexp(t, `"sink_queue":"out","config_hash":"v1".*"state_keys":1,`, string(s.Get("/streams/v1/queries").Body))

	require.True(t, s.RegisterStream(`"name":"s","config_hash":"v2","reset":true,"sink_queue":null`).Reset)
	require.Empty(t, s.State(allState))
	s.Commit(writeOutput)

	other := s.WithHeader("x-queen-tenant", apitest.TenantB)
	denied := other.Post("/streams/v1/queries", `{"name":"s","source_queue":"in","config_hash":"v1"}`)
	require.Equal(t, 403, denied.Status)
	require.Contains(t, string(denied.Body), `"denied":true`)
	s.Exec("INSERT INTO queen_streams.quota (tenant_id) VALUES ($1)", apitest.TenantB)
	foreign := other.RegisterStream(`"name":"s","config_hash":"v1"`)
	require.True(t, foreign.Fresh)
	require.Equal(t, "query not found", apitest.Stream{Server: s.Server, QueryID: foreign.QueryID, PartitionID: s.PartitionID}.Cycle(writeOutput).Error)
	require.Equal(t, 404, apitest.Stream{Server: other, QueryID: foreign.QueryID, PartitionID: s.PartitionID}.Call("cycle", writeOutput).Status)

	require.JSONEq(t, `{"deleted":true}`, string(s.Send("DELETE", "/streams/v1/queries/s", "").Body))
	require.Empty(t, s.State(allState))
}

func TestStreamStateIsFiltered(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	const exact = `{"z":"\u0000","windowEnd":10,"n":12345678901234567890.10}`
	result := s.Commit(`"ack":null,"state_ops":[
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
		require.Equal(t, want, s.State(filter), filter)
	}
}

func TestStreamCycleCommitsOnce(t *testing.T) {
	t.Parallel()
	s, lease := apitest.NewStream(t)
	for _, wrong := range []string{"", "another"} {
		require.Equal(t, "invalid or expired lease", s.Cycle(writeOutput+`,"ack":{"leaseId":"`+wrong+`"}`).Error)
	}
	require.Empty(t, s.State(allState))

	partial := writeOutput + `,"release_lease":false,"ack":{"leaseId":"` + lease + `","transactionId":"a","count":1}`
	require.Equal(t, &wire.StreamAckResult{Success: true, Count: 1}, s.Commit(partial).AckResult)
	require.Contains(t, s.Cycle(partial).Error, "already acknowledged")

	s.Configure(`{"queue":"in","options":{"retryLimit":0}}`)
	require.True(t, s.Commit(`"ack":{"leaseId":"`+lease+`","status":"failed"}`).AckResult.LeaseReleased)
	s.Push(`{"items":[{"queue":"in","partition":"second","payload":1}]}`)
	again := s.Pop("in", "consumerGroup=g&batch=9&partitions=2")
	require.Len(t, again.Messages, 3)

	full := writeOutput + `,"ack":{"leaseId":"` + again.LeaseID + `"}`
	require.Equal(t, &wire.StreamAckResult{Success: true, Count: 2, LeaseReleased: true}, s.Commit(full).AckResult)
	require.False(t, s.Cycle(full).Success)
	require.Equal(t, []string{"1", "1"}, s.PopPayloads("out", "reader"))
	require.Contains(t, string(s.Post("/api/v1/lease/"+again.LeaseID+"/extend", "").Body), `"renewed":1`, "the other partition stays leased")
}

func TestStreamStateOfAnEncryptedQueueIsEncrypted(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t, apitest.WithKeys(apitest.KeyA, ""))
	const window = `{"windowEnd":60,"name":"secret"}`
	const put = `"state_ops":[{"type":"upsert","key":"w","value":` + window + `},{"type":"upsert","key":"x","value":{"windowEnd":"secret"}}]`
	s.Commit(`"state_ops":[{"type":"upsert","key":"before","value":1}]`)
	s.SetEncryption("in", true)
	s.Commit(put)
	require.Zero(t, s.QueryInt(`SELECT count(*) FROM queen_streams.state s WHERE s::text LIKE '%secret%'`))
	require.Equal(t, []string{"before=1", "w=" + window}, s.State(`"keys":["before","w"]`))
	require.Equal(t, []string{"w=" + window}, s.State(`"ripe_at_or_before":60`))
	require.Contains(t, string(s.Get("/streams/v1/queries/s/partitions/"+s.PartitionID+"/state").Body), window)
	_, err := s.DB.Pool.Exec(t.Context(), `SELECT queen.put_stream_state_v1($1, $2, 'w', '1')`, s.QueryID, s.PartitionID)
	require.ErrorContains(t, err, "QN409")
	_, err = s.DB.Pool.Exec(t.Context(), `SELECT queen.get_stream_state_v1($1, $2)`, s.QueryID, s.PartitionID)
	require.ErrorContains(t, err, "QN409", "a caller without the key would take an envelope for the value")

	keyless := s
	keyless.Server = apitest.NewServerOn(t, s.DB)
	require.Equal(t, 503, keyless.Call("cycle", put).Status)
	s.SetEncryption("in", false)
	require.Equal(t, 503, keyless.Call("state/get", `"keys":["w"]`).Status)
	require.Equal(t, []string{"w=" + window}, s.State(`"keys":["w"]`))
}

func TestStreamCyclePushesToItsOutputQueues(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	s.Exec(`SELECT queen.configure_queue_v1('secret', '{"encryptionEnabled":true}')`)
	s.Push(`{"items":[{"queue":"out","transactionId":"x","payload":0}]}`)
	result := s.Commit(`"push_items":[{"queue":"out","transactionId":"x","payload":1}, {"queue":"secret","data":"private"},
		{"queue":""}, {"queue":"out","payload":null}, {"queue":"out"}]`)
	require.Equal(t, []wire.StreamPushResult{
		{Queue: "out", Partition: "Default", Status: "queued", BaseOffset: new(int64(1)), Count: 2},
		{Queue: "secret", Partition: "Default", Status: "queued", BaseOffset: new(int64(0)), Count: 1},
	}, result.PushResults)
	require.Equal(t, "duplicate", s.Commit(`"push_items":[{"queue":"out","messageId":"x"}]`).PushResults[0].Status)
	require.Equal(t, []string{"0", "null", "{}"}, s.PopPayloads("out", "reader"))
	require.Equal(t, []string{`"private"`}, s.PopPayloads("secret", "reader"))
	require.NotContains(t, s.StoredByTime("secret")[0], "private")
}

func TestInvalidStreamRequestsNameTheField(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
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
		r := s.Call(c[0], c[1])
		require.Equal(t, 400, r.Status, "%s", r.Body)
		require.Equal(t, c[2], r.Failure(t).Invalid)
	}
	require.Equal(t, "query_id", s.Post("/streams/v1/cycle", `{}`).Failure(t).Invalid)
	fromAnotherSite := apitest.Stream{Server: s.WithHeader("Sec-Fetch-Site", "cross-site"), QueryID: s.QueryID, PartitionID: s.PartitionID}
	require.Equal(t, 403, fromAnotherSite.Call("cycle", valid+"]").Status)
	require.Empty(t, s.State(allState))
}

func TestStreamExpiryRunsWithAndWithoutAServer(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	s.RegisterStream(`"name":"s","config_hash":"v1","state_idle_seconds":3600`)
	for _, expire := range []func(){
		func() { s.Exec("CALL queen.run_maintenance_v1()") },
		func() {
			_, err := workers.StreamExpiry(db.New(s.DB.Pool), apitest.Log()).Step(t.Context())
			require.NoError(t, err)
		},
	} {
		s.Commit(writeOutput)
		expire()
		require.Len(t, s.State(allState), 1)
		s.Exec("UPDATE queen_streams.state SET updated_at = 'epoch', indexed_at = 'epoch'")
		expire()
		require.Empty(t, s.State(allState))
	}
}

func TestStreamCycleWarnsOfUnknownMembers(t *testing.T) {
	t.Parallel()
	s, _ := apitest.NewStream(t)
	r := s.Call("cycle", `"push_item":[],"push_items":[{"queue":"out","payload":{"twice":1,"twice":2}},{"queue":"out","paylod":1}]`)
	require.Equal(t, 200, r.Status, "%s", r.Body)
	require.Regexp(t, `push_item.*push_items.*paylod.*payload`, r.Header)
	require.NotRegexp(t, `twice`, r.Header)
	require.Equal(t, []string{`{"twice":1,"twice":2}`, `{}`}, s.StoredByTime("out"))
}
