package integration

import (
	"net/http"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

const firstJob = `{"queue":"q","payload":1,"headers":{"regent-priority":"high"},"definition":{"retryLimit":7,"maxConcurrency":2}}`

func TestADefinitionIsAppliedBeforeItsJob(t *testing.T) {
	t.Parallel()
	for _, outage := range []bool{false, true} {
		ts, link := apitest.NewSpoolServer(t, t.TempDir())
		link.SetDown(outage)
		require.Equal(t, outage, ts.Push(apitest.Items(firstJob))[0].Status == "buffered")
		link.SetDown(false)
		ts = ts.Restart()
		ts.ReplaySpool()
		require.Equal(t, []string{"1"}, ts.PopPayloads("q", ""))
		require.EqualValues(t, 7, ts.Options("q")["retryLimit"])
		require.Equal(t, 2, ts.QueryInt(`SELECT max_concurrency FROM queen.group_controls`))
	}
}

func TestAWriterSetsNoLimitWithItsJob(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), func(c *api.Config) { c.APIKeys = true })
	writer := ts.WithToken(ts.CreateAPIKey("site", "write-only", apitest.TenantA))
	writer.PushOne("other", "Default", "0")
	link.SetDown(true)
	require.Equal(t, "buffered", writer.Push(apitest.Items(firstJob))[0].Status)
	link.SetDown(false)
	ts.WithToken(ts.CreateAPIKey("operator", "admin", apitest.TenantA)).ReplaySpool()
	require.Equal(t, []string{"1"}, ts.StoredByTime("q"))
	require.Zero(t, ts.QueryInt(`SELECT count(max_concurrency) FROM queen.group_controls`))
}

func TestAnInvalidDefinitionLosesNoJob(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	invalid := apitest.Items(`{"queue":"q","payload":1,"definition":{"retryLimit":-1}}`)
	require.Contains(t, ts.Post("/api/v1/push", invalid).Failure(t).Text, "retryLimit")
	require.Contains(t, ts.Post("/api/v1/push", apitest.Items(`{"queue":"q","payload":1,"definition":[]}`)).Failure(t).Text, "items[0].definition")
	link.SetDown(true)
	require.Equal(t, "buffered", ts.Push(invalid)[0].Status)
	link.SetDown(false)
	ts.ReplaySpool()
	require.Equal(t, []string{"1"}, ts.StoredByTime("q"))
}

func skipOrdered(c *api.Config) { c.BufferSkipOrdered = true }

func TestOrderedMessagesCanBeKeptOutOfTheSpool(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir(), skipOrdered)
	ts.PushOne("q", "anna", `"before"`)
	link.SetDown(true)
	for _, item := range []string{apitest.Item("q", "anna", "1"), `{"queue":"q","key":"anna","payload":2}`} {
		refused := ts.Post("/api/v1/push", apitest.Items(item))
		require.Equal(t, http.StatusServiceUnavailable, refused.Status)
		require.Contains(t, refused.Failure(t).Text, "REGENT_FILE_BUFFER_SKIP_ORDERED")
	}
	ts.PushBuffered("q", "Default", `"independent"`)
	link.SetDown(false)
	ts.ReplaySpool()
	require.Equal(t, []string{`"before"`, `"independent"`}, ts.StoredByTime("q"))
}

func TestAnOrderedPushWithAnUnknownOutcomeSaysSo(t *testing.T) {
	t.Parallel()
	ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait, skipOrdered, func(c *api.Config) { c.BufferDir = t.TempDir() })
	ts.PushOne("q", "anna", "0")
	faults.DropNext(apitest.CallResponse, func() { faults.SetDown(true) })
	require.Contains(t, string(ts.Post("/api/v1/push", apitest.Items(apitest.Item("q", "anna", "1"))).Body), "outcome_unknown")
}

func TestTheDoctorAdvisesKeepingOrderedJobsOutOfSeveralSpools(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	advises := func(port int, change ...func(*api.Config)) bool {
		server := apitest.NewServerOn(t, ts.DB, append(change, func(c *api.Config) { c.BufferDir = t.TempDir() })...)
		server.Collector.SetPort(port)
		server.FlushMetrics()
		return ts.QueryInt(`SELECT count(*) FROM queen.doctor_v1() WHERE finding LIKE '%REGENT_FILE_BUFFER_SKIP_ORDERED%'`) > 0
	}
	ts.Do("PUT", "/api/v1/resources/queues/q/definition", `{"ordered":true}`)
	require.False(t, advises(1))
	require.True(t, advises(2))
	require.True(t, advises(1, skipOrdered))
	require.False(t, advises(2, skipOrdered))
}
