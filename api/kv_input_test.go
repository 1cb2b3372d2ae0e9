package api

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
)

func TestEmptyBodyHasTheErrorFormatOfItsRoute(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for _, c := range [][4]string{
		{"POST", "kv", "kv_bad_request", "kv_bad_body"},
		{"PUT", "kv/n/k", "kv_bad_request", "kv_bad_body"},
		{"POST", "resources/kv/list", "kv_bad_request", "kv_bad_body"},
		{"POST", "timers", "timers_bad_request", ""},
		{"GET", "timers/q?limit=x", "timers_bad_request", ""},
		{"POST", "transaction", "request body is required", "bad_request"},
	} {
		var e Error
		r := ts.send(c[0], "/api/v1/"+c[1], "")
		r.into(t, &e)
		assert.Equal(t, []any{400, c[2], c[3]}, []any{r.Status, e.Text, e.Reason}, c[1])
	}
}

func TestKVMembersMatchInAnySpelling(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	assert.Equal(t, "absent", ts.kvKey("PUT", "k", `{"value":1,"forever":true,"Expect":7}`).Reason)
	assert.Equal(t, `{"TTL_seconds": 1.50}`, string(ts.kvKey("PUT", "k", `{"Value":{"TTL_seconds":1.50},"ttl_seconds":60}`).Value))
	assert.Equal(t, "kv_bad_body", ts.send("DELETE", "/api/v1/kv/n/k", `{"expect":1,"Expect":2}`).failure(t).Reason)
	assert.Equal(t, "kv_field_in_path", ts.send("DELETE", "/api/v1/kv/n/k", `{"Key":"other"}`).failure(t).Reason)
	assert.Contains(t, string(ts.post("/api/v1/kv", `{"Operations":[{"Op":"get","Namespace":"n","Key":"k"}]}`).Body), `"found": true`)
}

func TestKVWarnsOfUnknownMembers(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	const members = `"value":{"other":1},"forever":true,"expct":7`
	const operations = `[{"op":"put","ns":"n","key":"a",` + members + `},{"op":"put","ns":"n","key":"b",` + members + `}]`
	for _, r := range []reply{
		ts.post("/api/v1/kv", operations), ts.send("PUT", "/api/v1/kv/n/k", "{"+members+"}"),
		ts.post("/api/v1/transaction", `{"kv":`+operations+`}`),
	} {
		require.Equal(t, 200, r.Status)
		assert.Equal(t, []string{`unknown member "expct"; did you mean expect?`}, r.Header.Values("Regent-Warning"))
	}
}

func TestKVNamesTheFieldWithANul(t *testing.T) {
	t.Parallel()
	ts := newTestServer(t)
	for _, c := range [][4]string{
		{"n/%00", kvForever, "kv_bad_key", "key"},
		{"%00/k", kvForever, "kv_bad_namespace", "ns"},
		{"n/k", `{"forever":true,"value":["\\\u0000"]}`, "kv_bad_body", "value"},
	} {
		e := ts.send("PUT", "/api/v1/kv/"+c[0], c[1]).failure(t)
		assert.Equal(t, c[2:], []string{e.Reason, e.Invalid})
	}
	assert.Contains(t, string(ts.post("/api/v1/transaction", `{"kv":[{"op":"get","ns":"n","key":"\u0000"}]}`).Body), `"invalid":"kv[0].key"`)
	assert.Equal(t, `"\\u0000"`, string(ts.kvKey("PUT", "k", `{"forever":true,"value":"\\u0000"}`).Value))
}
