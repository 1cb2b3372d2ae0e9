package httpapi_test

import (
	"strings"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestEnqueueAppliesTheRulesOfAnEncryptedTask(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	define(t, ts, `{"jobs":{"unique":true,"expiresMs":3600000}}`)
	ts.SetEncryption("q", true)
	ofClient := enqueueJobs(ts, `{"payload":1,"unique":true}`)[0]
	r := ts.Post("/api/v1/enqueue", `{"queue":"q","jobs":[{"payload":1},{"payload":2}]}`)
	jobs := apitest.DecodeOK[wire.EnqueueResponse](t, r).Jobs
	require.Empty(t, r.Header.Values("Regent-Warning"))
	require.Equal(t, ofClient.Reference, jobs[0].Reference)
	require.Nil(t, jobOf(ts, ofClient.Reference).ExpiresAt, "the options of a client are complete")
	require.NotNil(t, jobOf(ts, jobs[1].Reference).ExpiresAt)
}

func TestEnqueueByOtherRoutesWarnsOfSkippedRules(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	define(t, ts, `{"jobs":{"priority":"high"}}`)
	for route, body := range map[string]string{
		"push":        `{"items":[{"queue":"q","payload":1,"headers":{}}]}`,
		"jobs":        `{"queue":"q","jobs":[{"payload":1,"headers":{}}]}`,
		"timers":      `{"operations":[{"op":"schedule","queue":"q","timerKey":"k","delayMs":1,"payload":"MQ==","headers":{}}]}`,
		"transaction": `{"operations":[{"type":"push","items":[{"queue":"q","payload":1,"headers":{}}]}]}`,
	} {
		warning := func(body string) string { return ts.Post("/api/v1/"+route, body).Header.Get("Regent-Warning") }
		require.Eventually(t, func() bool { return strings.Contains(warning(body), "have a priority") }, 30*time.Second, 100*time.Millisecond, route)
		require.Empty(t, warning(strings.Replace(body, "{}", `{"regent-priority":"normal"}`, 1)), route)
	}
}

func TestEnqueueWithAPriorityWhileADeploymentAddsOrder(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	define(t, ts, `{"jobs":{"priority":"high"}}`)
	define(t, ts, `{"ordered":true,"jobs":{"needsPartition":true}}`)
	pushed := ts.Push(apitest.Items(`{"queue":"q","payload":1,"headers":{"regent-priority":"high"}}`))
	require.Equal(t, "pending", jobOf(ts, pushed[0].Reference).State)
}

func TestEnqueueWarnsOfAKeyThatNamesASpreadPartition(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	define(t, ts, `{"partitionConcurrency":1,"jobs":{"needsPartition":true}}`)
	config := ts.DB.Pool.Config().ConnConfig
	var raised string
	config.OnNotice = func(_ *pgconn.PgConn, n *pgconn.Notice) { raised = n.Message }
	conn, err := pgx.ConnectConfig(t.Context(), config)
	require.NoError(t, err)
	defer conn.Close(t.Context())
	for key, warns := range map[string]bool{"Default": true, "Default-low-2": true, "Defaulted": false} {
		warning := ts.Post("/api/v1/enqueue", `{"queue":"q","jobs":[{"payload":1,"partition":"`+key+`"}]}`).Header.Get("Regent-Warning")
		require.Equal(t, warns, strings.HasPrefix(warning, `the key "`+key+`" names a partition`), warning)
		raised = ""
		_, err := conn.Exec(t.Context(), `SELECT queen.enqueue_v2('q', '1', jsonb_build_object('partition', $1::text))`, key)
		require.NoError(t, err)
		require.Equal(t, warning, raised, "the warning in SQL")
	}
}
