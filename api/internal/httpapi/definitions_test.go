package httpapi_test

import (
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

const definitionPath = "/api/v1/resources/queues/q/definition"

func define(t *testing.T, ts *apitest.Server, body string) wire.DefineJobQueueResponse {
	t.Helper()
	return apitest.DecodeOK[wire.DefineJobQueueResponse](t, ts.Send("PUT", definitionPath, body))
}

func TestOnlyAnAdministratorChangesTheLimitsOfATask(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.APIKeys = true })
	as := func(role string) *apitest.Server {
		return ts.WithToken(ts.CreateAPIKey(role, role, ""))
	}
	producer, worker := as("write-only"), as("read-write")
	require.True(t, apitest.DecodeOK[wire.EnsureJobQueueResponse](t, producer.Post(definitionPath, `{"maxConcurrency":1}`)).Created)
	require.Equal(t, http.StatusForbidden, producer.Send("PUT", definitionPath, `{}`).Status)

	got := define(t, worker, `{"maxConcurrency":9,"retryLimit":1}`)
	require.Equal(t, []string{"retryLimit"}, got.Changed)
	require.Equal(t, []string{`maxConcurrency of queue "q" is null instead of the task's 9, because changing a limit needs the role admin`}, got.Warnings)
	require.Equal(t, []string{"maxConcurrency"}, define(t, as("admin"), `{"maxConcurrency":9,"retryLimit":1}`).Changed)
	require.Empty(t, define(t, worker, `{"maxConcurrency":9,"retryLimit":1}`).Warnings)
}

func TestATasksScheduleHasTheSizeLimitOfOtherSchedules(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(c *api.Config) { c.TimerMaxPayloadBytes = 100 })
	definition := func(bytes int) string {
		return `{"schedules":[{"name":"cron","cron":"@yearly","payload":"` + strings.Repeat("x", bytes-2) + `"}]}`
	}
	require.Equal(t, http.StatusRequestEntityTooLarge, ts.Send("PUT", definitionPath, definition(101)).Status)
	require.Equal(t, http.StatusRequestEntityTooLarge, ts.Post(definitionPath, definition(101)).Status)
	require.Equal(t, http.StatusRequestEntityTooLarge, ts.Send("PUT", "/api/v1/workers/0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70",
		`{"name":"w","schedules":[],"tasks":[{"queue":"q","running":0,"definition":`+definition(101)+`}]}`).Status)
	require.True(t, define(t, ts, definition(100)).Created)
}

func TestWorkersAndProducersThatStartTogetherCreateOneQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongAcquireWait, func(c *api.Config) { c.TenancyHeader, c.TrustedProxy = true, true })
	const body = `{"retryLimit":1,"maxConcurrency":1}`
	responses := make([]apitest.Response, 12)
	var all sync.WaitGroup
	for i := range responses {
		all.Go(func() { responses[i] = ts.Send([]string{"PUT", "POST"}[i%2], definitionPath, body) })
	}
	all.Wait()
	created := 0
	for _, r := range responses {
		got := apitest.DecodeOK[wire.DefineJobQueueResponse](t, r)
		assert.Empty(t, got.Changed)
		assert.Empty(t, got.Warnings)
		if got.Created {
			created++
		}
	}
	require.Equal(t, 1, created)
	require.Equal(t, []string{"maxConcurrency"}, define(t, ts, `{"retryLimit":1}`).Changed, "no credential is required")

	for body, field := range map[string]string{`{"retries":1}`: "retries", `{"retryLimit":-1}`: "retryLimit", `{"ordered":1}`: "ordered", ``: "body"} {
		for _, method := range []string{"PUT", "POST"} {
			r := ts.Send(method, "/api/v1/resources/queues/other/definition", body)
			require.Equal(t, http.StatusBadRequest, r.Status, "%s: %s", body, r.Body)
			require.Contains(t, r.Failure(t).Text, field)
		}
	}
}

func TestJobsStayIndependentAfterTheirQueueIsDeleted(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	define(t, ts, `{"maxConcurrency":2}`)
	const pop = "/api/v1/pop/queue/q?batch=1&wait=true&timeout=60000"
	ts.PopNothing("q", "")
	require.Equal(t, http.StatusOK, ts.Send("DELETE", "/api/v1/resources/queues/q", "").Status)
	waiting := ts.PopLater(pop)
	ts.WaitForWaiters(1)
	const item = `{"queue":"q","partition":"customer","payload":1}`
	ts.Push(apitest.Items(item, item, item))
	require.Equal(t, http.StatusOK, (<-waiting).Status)
	require.Equal(t, http.StatusOK, ts.Get(pop).Status, "the second job starts beside the first")
	require.Equal(t, http.StatusNoContent, ts.Get("/api/v1/pop/queue/q?batch=1&wait=false").Status, "the limit still applies")
}

func TestAReportRestoresDefinitionsAndExplainsRefusals(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const path = "/api/v1/workers/0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70"
	ts.Configure(`{"queue":"unordered","options":{"ordered":false}}`)
	reported := apitest.DecodeOK[wire.WorkerReportResponse](t, ts.Send("PUT", path, `{"name":"a","schedules":[],"tasks":[
		{"queue":"unordered","definition":{"ordered":true},"running":0}, {"queue":"q","definition":{"retryLimit":1},"running":2}]}`))
	require.Len(t, reported.Warnings, 1)
	require.Contains(t, reported.Warnings[0], "needs order")
	listed := apitest.DecodeOK[wire.WorkerList](t, ts.Get("/api/v1/workers")).Workers
	require.Len(t, listed, 1)
	require.Equal(t, []wire.WorkerTask{{Queue: "unordered"}, {Queue: "q", Running: 2}}, listed[0].Tasks)

	require.Empty(t, define(t, ts, `{"retryLimit":2}`).Changed, "a worker that does not report itself cannot undo it")
	changed := apitest.DecodeOK[wire.DefineJobQueueResponse](t, ts.Send("PUT", definitionPath+"?reports=true", `{"retryLimit":3}`)).Changed
	require.Equal(t, []string{"retryLimit"}, changed)
	retired := apitest.DecodeOK[wire.TaskDefinitions](t, ts.Post(definitionPath+"s/retire", `{"number":3}`))
	require.Equal(t, retired, apitest.DecodeOK[wire.TaskDefinitions](t, ts.Get(definitionPath+"s")))
	require.Equal(t, []string{"retired", "active", "in_force"}, []string{retired.Definitions[0].State, retired.Definitions[1].State, retired.Definitions[2].State})
	require.Equal(t, http.StatusNotFound, ts.Post(definitionPath+"s/retire", `{"number":4}`).Status)

	require.True(t, apitest.DecodeOK[wire.WorkerRemoval](t, ts.Send("DELETE", path, "")).Removed)
	require.Empty(t, apitest.DecodeOK[wire.WorkerList](t, ts.Get("/api/v1/workers")).Workers)
	require.Equal(t, http.StatusBadRequest, ts.Send("DELETE", "/api/v1/workers/1", "").Status)
}
