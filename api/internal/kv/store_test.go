package kv_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestKeysAreWrittenReadListedAndDeleted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	miss := ts.Get("/api/v1/kv/n/k")
	require.JSONEq(t, `{"index":0,"op":"get","found":false,"key":"k"}`, string(miss.Body))
	require.NotContains(t, miss.Header, "Etag")
	put := ts.SendKey("PUT", "k", `{"value":12345678901234567890.10,"ttlSeconds":60}`)
	require.Equal(t, "12345678901234567890.10", string(ts.SendKey("GET", "k", "").Value))
	require.Equal(t, fmt.Sprintf(`"%d"`, *put.Version), ts.Get("/api/v1/kv/n/k").Header.Get("ETag"))
	require.Equal(t, "version", ts.SendKey("DELETE", "k", `{"expect":999}`).Reason)
	require.JSONEq(t, `{"namespaces":[{"namespace":"n","keys":1}]}`, string(ts.Get("/api/v1/resources/kv/namespaces").Body))

	var batch wire.KVResponse
	ts.Post("/api/v1/kv", ` {"operations":[{"op":"incr","ns":"n","key":"l","delta":2,"forever":true},
		{"op":"getPrefix","ns":"n","prefix":"l"},{"op":"getMany","ns":"n","keys":["x"]}]}`).Decode(t, &batch)
	require.Equal(t, "2", string(batch.Results[1].Rows[0].Value))
	var page wire.KVPage
	ts.Post("/api/v1/resources/kv/list", `{"namespace":"n","limit":1,"after":null}`).Decode(t, &page)
	require.Equal(t, "k", *page.NextAfter)
	require.True(t, *ts.SendKey("DELETE", "k", "").Applied)
	require.JSONEq(t, `{"results":[]}`, string(ts.Post("/api/v1/kv", `[]`).Body))

	scrape := string(ts.Get("/metrics/prometheus").Body)
	require.Contains(t, scrape, `queen_kv_ops_total{op="delete",result="applied"} 1`)
	require.Contains(t, scrape, `queen_kv_ops_total{op="delete",result="rejected"} 1`)
	require.Contains(t, scrape, `queen_kv_op_duration_milliseconds_count{op="get"} 3`)
}

func TestKeysInPathsAreNotNormalized(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for _, key := range []string{"a/b", "a//b", "a/../b", "a/", "/a", "/", "//", ".", "..", "queue/", "é ?#%2F+"} {
		escaped := url.PathEscape(key)
		require.Equal(t, key, ts.SendKey("PUT", strings.ReplaceAll(escaped, "%2F", "/"), apitest.KVForever).Key)
		require.True(t, *ts.SendKey("DELETE", escaped, "").Applied, key)
	}
}

func TestFailedRequiredOperationRollsBack(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	large := `"` + strings.Repeat("é", 30_000) + `"`
	held := ts.SendKey("PUT", "b", `{"forever":true,"value":`+large+`}`)
	r := ts.Post("/api/v1/kv", `[{"op":"delete","ns":"n","key":"c","required":true},
		{"op":"putIfAbsent","ns":"n","key":"b","value":1,"forever":true,"required":true},
		{"op":"put","ns":"n","key":"a","value":1,"forever":true}]`)
	require.Equal(t, 200, r.Status)
	require.JSONEq(t, fmt.Sprintf(`{"ok":false,"reason":"kv_precondition","failedIndex":1,"kvReason":"exists","version":%d,"value":%s}`,
		*held.Version, large), string(r.Body))
	require.False(t, *ts.SendKey("GET", "a", "").Found)
}
