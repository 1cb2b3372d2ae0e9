package api

import (
	"encoding/json"
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/wire"
)

// kvKey sends a request about one key of namespace n, which must succeed.
func (ts *testServer) kvKey(method, key, body string) (result wire.KVResult) {
	ts.t.Helper()
	r := ts.send(method, "/api/v1/kv/n/"+key, body)
	require.Equal(ts.t, 200, r.Status, "%s %s: %s", method, key, r.Body)
	r.into(ts.t, &result)
	return result
}

const kvForever = `{"value":1,"forever":true}`

func TestKVRoutes(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	miss := ts.get("/api/v1/kv/n/k")
	require.JSONEq(t, `{"index":0,"op":"get","found":false,"key":"k"}`, string(miss.Body))
	require.NotContains(t, miss.Header, "Etag")
	put := ts.kvKey("PUT", "k", `{"value":12345678901234567890.10,"ttlSeconds":60}`)
	require.Equal(t, "12345678901234567890.10", string(ts.kvKey("GET", "k", "").Value))
	require.Equal(t, fmt.Sprintf(`"%d"`, *put.Version), ts.get("/api/v1/kv/n/k").Header.Get("ETag"))
	require.Equal(t, "version", ts.kvKey("DELETE", "k", `{"expect":999}`).Reason)
	require.JSONEq(t, `{"namespaces":[{"namespace":"n","keys":1}]}`, string(ts.get("/api/v1/resources/kv/namespaces").Body))

	var batch wire.KVResponse
	ts.post("/api/v1/kv", ` {"operations":[{"op":"incr","ns":"n","key":"l","delta":2,"forever":true,"other":1},
		{"op":"getPrefix","ns":"n","prefix":"l"},{"op":"getMany","ns":"n","keys":["x"]}]}`).into(t, &batch)
	require.Equal(t, "2", string(batch.Results[1].Rows[0].Value))
	var page wire.KVPage
	ts.post("/api/v1/resources/kv/list", `{"namespace":"n","limit":1,"after":null}`).into(t, &page)
	require.Equal(t, "k", *page.NextAfter)
	require.True(t, *ts.kvKey("DELETE", "k", "").Applied)
	require.JSONEq(t, `{"results":[]}`, string(ts.post("/api/v1/kv", `[]`).Body))

	scrape := string(ts.get("/metrics/prometheus").Body)
	require.Contains(t, scrape, `queen_kv_ops_total{op="delete",result="applied"} 1`)
	require.Contains(t, scrape, `queen_kv_ops_total{op="delete",result="rejected"} 1`)
	require.Contains(t, scrape, `queen_kv_op_duration_milliseconds_count{op="get"} 3`)
}

func TestKVPathsAreNotNormalized(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for _, key := range []string{"a/b", "a//b", "a/../b", "a/", "/a", "/", "//", ".", "..", "queue/", "é ?#%2F+"} {
		escaped := url.PathEscape(key)
		require.Equal(t, key, ts.kvKey("PUT", strings.ReplaceAll(escaped, "%2F", "/"), kvForever).Key)
		require.True(t, *ts.kvKey("DELETE", escaped, "").Applied, key)
	}
}

func TestKVRequiredOperationRollsBack(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	large := `"` + strings.Repeat("é", 30_000) + `"`
	held := ts.kvKey("PUT", "b", `{"forever":true,"value":`+large+`}`)
	r := ts.post("/api/v1/kv", `[{"op":"delete","ns":"n","key":"c","required":true},
		{"op":"putIfAbsent","ns":"n","key":"b","value":1,"forever":true,"required":true},
		{"op":"put","ns":"n","key":"a","value":1,"forever":true}]`)
	require.Equal(t, 200, r.Status)
	require.JSONEq(t, fmt.Sprintf(`{"ok":false,"reason":"kv_precondition","failedIndex":1,"kvReason":"exists","version":%d,"value":%s}`,
		*held.Version, large), string(r.Body))
	require.False(t, *ts.kvKey("GET", "a", "").Found)
}

func TestKVBadOperationWritesNothing(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	const first = `{"op":"put","ns":"n","key":"a","value":1,"forever":true}`
	// Each case overrides members of a valid put.
	for reason, cases := range map[string][]string{
		"kv_unknown_op":            {`"op":"set"`, `"op":1`, `"op":null`},
		"kv_bad_namespace":         {`"ns":"N"`, `"ns":1`, `"ns":null`, `"ns":"n\n"`},
		"kv_bad_key":               {`"key":""`, `"key":1`, `"key":"a\tb"`, `"op":"getMany","keys":[null]`},
		"kv_bad_ttl":               {`"ttlSeconds":0`, `"ttlSeconds":1.5`, `"ttlSeconds":null`, `"ttlSeconds":"1"`, `"ttlSeconds":1e30`},
		"kv_expiry_not_specified":  {`"forever":false`, `"ttlSeconds":1`, `"op":"incr","delta":1,"forever":null`},
		"kv_bad_expect":            {`"expect":-1`, `"expect":null`, `"expect":0.5`, `"expect":1e30`, `"op":"putIfAbsent","expect":1`},
		"kv_duplicate_key_in_call": {`"key":"a"`, `"op":"delete","key":"a"`},
		"kv_tenant_not_an_input":   {`"tenantId":"x"`},
		"kv_prefix_required":       {`"op":"getPrefix"`},
		"kv_too_many_keys":         {`"op":"getMany","keys":[` + strings.Repeat(`"k",`, 1023) + `"k"]`},
		"kv_key_too_large":         {`"key":"` + strings.Repeat("é", 257) + `"`},
		"kv_value_too_large":       {`"value":"` + strings.Repeat("x", 65535) + `"`, `"value":1e70000`},
		"kv_bad_body":              {`"value":"\u0000"`, `"value":"\ud800"`, `"value":{"a":1,"a":2}`, `"value":1e999999`},
		"kv_bad_request": {`"required":"yes"`, `"op":"incr"`, `"op":"incr","delta":1,"expect":0`, `"op":"incr","delta":1,"max":"2"`,
			`"op":"incr","delta":1,"min":2,"max":1`, `"op":"getMany"`, `"value":` + strings.Repeat("[", 9000) + strings.Repeat("]", 9000)},
	} {
		for _, members := range cases {
			var op map[string]json.RawMessage
			require.NoError(t, json.Unmarshal([]byte(`{"op":"put","ns":"n","key":"b","value":1,"forever":true,`+members+`}`), &op))
			second, err := json.Marshal(op)
			require.NoError(t, err)
			r, want := ts.post("/api/v1/kv", "["+first+","+string(second)+"]"), "400 kv_bad_request "
			if strings.HasSuffix(reason, "too_large") {
				want = "413 payload_too_large "
			}
			require.Equal(t, want+reason, fmt.Sprint(r.Status, " ", r.failure(t).Text, " ", r.failure(t).Reason), "%.60s: %s", members, r.Body)
		}
	}
	for _, c := range []struct{ method, path, body, reason string }{
		{"POST", "kv", `{}`, "kv_bad_body"},
		{"POST", "kv", `[1]`, "kv_bad_body"},
		{"POST", "kv", "[" + first + "]x", "kv_bad_body"},
		{"POST", "kv", "[" + strings.Repeat(first+",", 256) + first + "]", "kv_too_many_ops"},
		{"PUT", "kv/n/k", `{"value":1,"forever":true,"key":"x"}`, "kv_field_in_path"},
		{"PUT", "kv/n/%FF", kvForever, "kv_bad_key"},
		{"PUT", "kv/n/k?expect=0", kvForever, "kv_no_query_string"},
		{"DELETE", "kv/n/k?expect=1", "", "kv_no_query_string"},
		{"POST", "resources/kv/list", `{}`, "kv_bad_namespace"},
		{"POST", "resources/kv/list", `{"namespace":"n","limit":"x"}`, "kv_bad_body"},
	} {
		r := ts.send(c.method, "/api/v1/"+c.path, c.body)
		require.Equal(t, 400, r.Status, "%s", r.Body)
		require.Equal(t, c.reason, r.failure(t).Reason, "%s", r.Body)
	}
	require.Equal(t, "value is required", ts.send("PUT", "/api/v1/kv/n/k", `{"forever":true}`).failure(t).Detail)
	require.Zero(t, ts.count("SELECT count(*) FROM queen.kv"))
}
