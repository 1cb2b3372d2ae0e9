package httpapi_test

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

// The retention preview, a configure dry run and the retention history agree.
func TestRetentionPreviewDryRunAndHistoryAgree(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	exec := func(sql string) {
		_, err := ts.Pool.Pgx().Exec(t.Context(), sql)
		require.NoError(t, err, sql)
	}
	for range 3 {
		ts.PushOne("ns.task", "p", `1`)
	}
	exec(`UPDATE queen.log_segments SET created_at = created_at - interval '2 hours'`)
	exec(`UPDATE queen.log_partitions SET oldest_live_at = oldest_live_at - interval '2 hours'`)
	const path = "/api/v1/resources/queues/ns.task/retention-preview"
	got := getObject(ts, path)
	require.Equal(t, []any{}, got["wouldDelete"], "opt-in")

	r := ts.Post("/api/v1/configure", `{"queue":"ns.task","dryRun":true,"options":{"retentionEnabled":true,"retentionSeconds":3600}}`)
	require.Equal(t, http.StatusOK, r.Status, string(r.Body))
	var dry map[string]any
	r.Decode(t, &dry)
	require.Equal(t, false, dry["configured"])
	require.Equal(t, true, dry["dryRun"])
	require.Equal(t, 3600., dry["options"].(map[string]any)["retentionSeconds"])
	require.Equal(t, 3., dry["retention"].(map[string]any)["totals"].(map[string]any)["messages"])
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.queues WHERE retention_enabled`), "nothing is written")
	r = ts.Post("/api/v1/configure", `{"queue":"ns.task","dryRun":"yes"}`)
	require.Equal(t, http.StatusBadRequest, r.Status)
	require.Contains(t, string(r.Body), `"invalid":"dryRun"`)
	// At the top level it is no option either.
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"ns.task","dryRun":false,"retentionEnabled":true,"retentionSeconds":3600}`).Status)

	got = getObject(ts, path)
	require.Equal(t, []any{map[string]any{"rule": "retention", "partitions": 1., "segments": 3., "messages": 3., "unread": 3., "bytes": 3.}}, got["wouldDelete"])
	require.Equal(t, 3, ts.QueryInt(`SELECT count(*) FROM queen.log_segments`), "nothing is deleted")
	require.Equal(t, http.StatusNotFound, ts.Get("/api/v1/resources/queues/none/retention-preview").Status)
	require.Equal(t, http.StatusBadRequest, ts.Get("/api/v1/resources/queues/a%00b/retention-preview").Status)

	exec(`SELECT queen._retention_step(d.partition_id, queen._retention_rules(d.age_before)) FROM queen.log_retention_due_v1() d WHERE d.phase = 1`)
	series := getObject(ts, "/api/v1/analytics/retention")
	require.Equal(t, 1., series["bucketMinutes"])
	require.NotContains(t, series, "rows")
	want := map[string]any{"retentionMsgs": 3., "completedRetentionMsgs": 0., "evictionMsgs": 0., "totalMsgs": 3., "eventCount": 1.,
		"rules": map[string]any{"retention": map[string]any{"messages": 3., "unread": 3., "bytes": 3., "rows": 3.}}}
	require.Equal(t, want, series["totals"])
	require.Len(t, series["series"], 1)
	grouped := getObject(ts, "/api/v1/analytics/retention?groupBy=queue&queue=ns.task")["rows"].([]any)[0].(map[string]any)
	require.Equal(t, "ns.task", grouped["key"])
	require.Equal(t, 1., grouped["queues"])
	require.Empty(t, getObject(ts, "/api/v1/analytics/retention?queue=other")["series"])
	require.Equal(t, 360., getObject(ts, "/api/v1/analytics/retention?from=2026-01-01T00:00:00Z")["bucketMinutes"])
	for _, bad := range []string{"groupBy=partition", "from=x", "queue=a%00b"} {
		require.Equal(t, http.StatusBadRequest, ts.Get("/api/v1/analytics/retention?"+bad).Status, bad)
	}
	require.Contains(t, string(ts.Get("/api/v1/analytics/retention?groupBy=partition").Body), "bad groupBy")
}
