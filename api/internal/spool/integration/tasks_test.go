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

func skipOrdered(c *api.Config) { c.BufferSkipOrdered = new(true) }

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

func TestAnOrderedJobIsNeverSpooled(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	link.SetDown(true)
	refused := ts.Post("/api/v1/push", apitest.Items(`{"queue":"q","partition":"anna","payload":1,"applyDefinition":false,"ordered":true}`))
	require.Equal(t, http.StatusServiceUnavailable, refused.Status)
	require.Contains(t, refused.Failure(t).Text, "never spooled")
	require.Zero(t, ts.Maintenance().BufferedMessages)
}

func TestOnlyAServerThatIsAloneSpoolsOrderedEvents(t *testing.T) {
	t.Parallel()
	byDefault := func(c *api.Config) { c.BufferDir, c.BufferSkipOrdered = t.TempDir(), nil }
	one := apitest.NewServer(t, byDefault)
	one.Do("POST", "/api/v1/system/maintenance", `{"enabled":true}`)
	one.Await("the server is alone", one.Notifier.IsAlone)
	one.PushBuffered("q", "anna", "1")

	two := apitest.NewServerOn(t, one.DB, byDefault)
	one.Await("the servers know each other", func() bool { return one.Notifier.Peers() == 1 && two.Notifier.Peers() == 1 })
	deaf := apitest.NewServerOn(t, one.DB, byDefault, apitest.WithoutListener)
	for _, ts := range []*apitest.Server{one, two, deaf} {
		require.Equal(t, http.StatusServiceUnavailable, ts.Post("/api/v1/push", apitest.Items(apitest.Item("q", "anna", "2"))).Status)
		ts.PushBuffered("q", "Default", "3")
		ofPartitionBy := `{"queue":"jobs","partition":"anna","payload":4,"applyDefinition":false}`
		require.Equal(t, "buffered", ts.Push(apitest.Items(ofPartitionBy))[0].Status)
	}
	two.Shutdown()
	one.Await("the server is alone again", one.Notifier.IsAlone)
	one.PushBuffered("q", "anna", "5")
}

func TestASpooledJobGetsTheRulesOfItsTaskUnlessItHasItsOwn(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	ts.Do("PUT", "/api/v1/resources/queues/q/definition", `{"jobs":{"unique":true,"needsPartition":true}}`)
	link.SetDown(true)
	ts.PushBuffered("q", "Default", "1", "1")
	require.Equal(t, "buffered", ts.Push(apitest.Items(`{"queue":"q","payload":1,"applyDefinition":false}`))[0].Status)
	link.SetDown(false)
	ts = ts.Restart()
	ts.ReplaySpool()
	require.Equal(t, []string{"1", "1"}, ts.StoredByTime("q"))
}
