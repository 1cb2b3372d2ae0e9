package kv_test

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

func TestInvalidOperationWritesNothing(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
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
			r, want := ts.Post("/api/v1/kv", "["+first+","+string(second)+"]"), "400 kv_bad_request "
			if strings.HasSuffix(reason, "too_large") {
				want = "413 payload_too_large "
			}
			require.Equal(t, want+reason, fmt.Sprint(r.Status, " ", r.Failure(t).Text, " ", r.Failure(t).Reason), "%.60s: %s", members, r.Body)
		}
	}
	for _, c := range []struct{ method, path, body, reason string }{
		{"POST", "kv", `{}`, "kv_bad_body"},
		{"POST", "kv", `[1]`, "kv_bad_body"},
		{"POST", "kv", "[" + first + "]x", "kv_bad_body"},
		{"POST", "kv", "[" + strings.Repeat(first+",", 256) + first + "]", "kv_too_many_ops"},
		{"PUT", "kv/n/k", `{"value":1,"forever":true,"key":"x"}`, "kv_field_in_path"},
		{"PUT", "kv/n/%FF", apitest.KVForever, "kv_bad_key"},
		{"PUT", "kv/n/k?expect=0", apitest.KVForever, "kv_no_query_string"},
		{"DELETE", "kv/n/k?expect=1", "", "kv_no_query_string"},
		{"POST", "resources/kv/list", `{}`, "kv_bad_namespace"},
		{"POST", "resources/kv/list", `{"namespace":"n","limit":"x"}`, "kv_bad_body"},
	} {
		r := ts.Send(c.method, "/api/v1/"+c.path, c.body)
		require.Equal(t, 400, r.Status, "%s", r.Body)
		require.Equal(t, c.reason, r.Failure(t).Reason, "%s", r.Body)
	}
	require.Equal(t, "value is required", ts.Send("PUT", "/api/v1/kv/n/k", `{"forever":true}`).Failure(t).Detail)
	require.Zero(t, ts.QueryInt("SELECT count(*) FROM queen.kv"))
}

func TestMembersMatchInAnySpelling(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	assert.Equal(t, "absent", ts.SendKey("PUT", "k", `{"value":1,"forever":true,"Expect":7}`).Reason)
	assert.Equal(t, `{"TTL_seconds": 1.50}`, string(ts.SendKey("PUT", "k", `{"Value":{"TTL_seconds":1.50},"ttl_seconds":60}`).Value))
	assert.Equal(t, "kv_bad_body", ts.Send("DELETE", "/api/v1/kv/n/k", `{"expect":1,"Expect":2}`).Failure(t).Reason)
	assert.Equal(t, "kv_field_in_path", ts.Send("DELETE", "/api/v1/kv/n/k", `{"Key":"other"}`).Failure(t).Reason)
	assert.Contains(t, string(ts.Post("/api/v1/kv", `{"Operations":[{"Op":"get","Namespace":"n","Key":"k"}]}`).Body), `"found": true`)
}

func TestUnknownMembersAreRefused(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Do("PUT", "/api/v1/kv/n/lock", `{"value":"holder","forever":true}`)
	const put, members = `{"op":"put","ns":"n","key":"lock",`, `"value":"thief","forever":true`
	const operations = `[` + put + members + `,"expected":0}]`
	for _, r := range []apitest.Response{
		ts.Post("/api/v1/kv", operations), ts.Send("PUT", "/api/v1/kv/n/lock", "{"+members+`,"expected":0}`),
		ts.Post("/api/v1/kv", `{"operations":[`+put+members+`}],"expected":0}`),
		ts.Post("/api/v1/transaction", `{"kv":`+operations+`}`),
	} {
		assert.Equal(t, 400, r.Status)
		assert.Contains(t, string(r.Body), "expected")
	}
	_, err := ts.DB.Pool.Exec(t.Context(), `SELECT queen.kv_apply_v1($1)`, operations)
	assert.ErrorContains(t, err, "operations[0].expected")
	require.Contains(t, string(ts.Get("/api/v1/kv/n/lock").Body), "holder")
}

func TestNulIsRejectedWithItsField(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, c := range [][4]string{
		{"n/%00", apitest.KVForever, "kv_bad_key", "key"},
		{"%00/k", apitest.KVForever, "kv_bad_namespace", "ns"},
		{"n/k", `{"forever":true,"value":["\\\u0000"]}`, "kv_bad_body", "value"},
	} {
		e := ts.Send("PUT", "/api/v1/kv/"+c[0], c[1]).Failure(t)
		assert.Equal(t, c[2:], []string{e.Reason, e.Invalid})
	}
	assert.Contains(t, string(ts.Post("/api/v1/transaction", `{"kv":[{"op":"get","ns":"n","key":"\u0000"}]}`).Body), `"invalid":"kv[0].key"`)
	assert.Equal(t, `"\\u0000"`, string(ts.SendKey("PUT", "k", `{"forever":true,"value":"\\u0000"}`).Value))
}
