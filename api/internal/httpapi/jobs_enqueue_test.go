package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func postJobs(ts *apitest.Server, jobs string) apitest.Response {
	return ts.Post("/api/v1/jobs", `{"queue":"q","jobs":[`+jobs+`]}`)
}

func enqueueJobs(ts *apitest.Server, jobs string) []wire.EnqueuedJob {
	ts.T.Helper()
	return apitest.DecodeOK[wire.EnqueueResponse](ts.T, postJobs(ts, jobs)).Jobs
}

func TestEnqueueIsSafeToRepeat(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	const jobs = `{"payload":{"b": 1.0,  "a":"\u0000"},"transactionId":"a","unique":true},{"payload":null,"transactionId":"b","delayMs":0},
		{"payload":3,"transactionId":"c","expiresAt":"2020-01-01T00:00:00+02:00"}`
	first := enqueueJobs(ts, jobs)
	ts.FireTimers()
	require.Contains(t, string(ts.Get("/api/v1/pop/queue/q").Body), `{"b": 1.0,  "a":"\u0000"}`)
	ts.Exec(`SELECT queen.ack_lease_v1(worker_id) FROM queen.log_consumers WHERE worker_id IS NOT NULL`)
	for i, again := range enqueueJobs(ts, jobs) {
		require.Equal(t, []any{false, true, first[i].TransactionID}, []any{first[i].Duplicate, again.Duplicate, again.TransactionID})
		require.Equal(t, jobOf(ts, first[i].Reference).Offset, jobOf(ts, again.Reference).Offset)
	}
	expired := jobOf(ts, first[2].Reference)
	require.Equal(t, []any{"canceled", true, "2019-12-31 22:00:00 +0000 UTC"}, []any{expired.State, expired.Expired, expired.ExpiresAt.String()})
	require.Equal(t, []string{"<nil>"}, apitest.Payloads(ts.Take("q", "batch=10")))

	const unique = `{"payload":1,"uniqueKey":"k"}`
	require.False(t, enqueueJobs(ts, unique)[0].Duplicate)
	require.False(t, enqueueJobs(ts.WithHeader("x-queen-tenant", apitest.TenantB), unique)[0].Duplicate, "each tenant has its own keys")
}

func TestEnqueueStoresNothingOfAnInvalidRequest(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for job, field := range map[string]string{
		`{}`: "", `{"payload":1,"uniqe":true}`: ".uniqe", `{"payload":1,"uniqueKey":"\u0000"}`: ".uniqueKey", `{"payload":1,"expiresMs":0}`: ".expiresMs",
		`{"payload":1,"headers":{"a":"\u0000"}}`: ".headers", `{"payload":1,"priority":"urgent"}`: ".priority",
		`{"payload":1,"delayMs":9000000000000000000}`: ".delayMs", `{"payload":1,"delayMs":1,"deliverAt":"2020-01-01T00:00:00Z"}`: ".delayMs",
	} {
		r := postJobs(ts, `{"payload":0},`+job)
		require.Equal(t, "jobs[1]"+field, r.Failure(t).Invalid, "%s: %s", job, r.Body)
	}
	ts.SetQuota("p_max_timers => 1")
	require.Contains(t, string(postJobs(ts, `{"payload":1,"delayMs":1},{"payload":2,"delayMs":1},{"payload":3}`).Body), "timers_quota_exceeded")
	require.Zero(t, ts.StoredCount()+ts.QueryInt(`SELECT count(*) FROM queen.log_timers`))
}

// The server computes the default key of a payload that it encrypts, and the database that of any other.
func TestEnqueueIsRefusedWhilePushesArePaused(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const delayed, immediate = `{"payload":1,"transactionId":"a","delayMs":60000}`, `{"payload":2,"unique":true}`
	ts.SetPaused(apitest.PushSwitch, true)
	refused := postJobs(ts, delayed+","+immediate)
	require.Equal(t, http.StatusServiceUnavailable, refused.Status)
	require.Contains(t, string(refused.Body), "pushes are paused")
	require.False(t, enqueueJobs(ts, delayed)[0].Duplicate, "timers can be set")
	ts.SetPaused(apitest.PushSwitch, false)
	require.False(t, enqueueJobs(ts, immediate)[0].Duplicate)
}

func TestUniqueJobsAndProgressOfAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	const jobs = `{"unique":true,"payload":null},{"unique":true,"payload":{"bb":[true,{}],"c":[],"é":"\"\\\/\b\f\n\r\t\u001f\u007f😀 1.0<"}},
		{"unique":true,"payload":[0,-0,-0.0,1.50,-1.05,100,100.0,1e2,1.5E+3,12e-5,120e-1,0.0e5,123456789012345678901234567890.10]},
		{"unique":true,"payload":{"\u0000":"\\u0000","\u0001":"\u0000\u0001","a":1}}`
	plain := enqueueJobs(ts, jobs)
	ts.SetEncryption("q", true)
	for i, sealed := range enqueueJobs(ts, jobs) {
		require.Equal(t, plain[i].Reference, sealed.Reference, "job %d", i)
	}
	require.Equal(t, "completed", ts.CompleteAll(ts.Take("q", "batch=10")))

	job := enqueueJobs(ts, `{"payload":"secret","unique":true},{"payload":"secret too","delayMs":60000}`)[0]
	m := ts.Take("q", "").Messages[0]
	require.Equal(t, "secret", m.Data)
	require.Equal(t, http.StatusNoContent, ts.Post("/api/v1/progress",
		fmt.Sprintf(`{"partitionId":%q,"offset":%d,"leaseId":%q,"progress":{"secret":1}}`, m.PartitionID, m.Offset, m.LeaseID)).Status)
	require.Equal(t, `{"secret":1}`, string(jobOf(ts, job.Reference).Progress))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM (SELECT k::text FROM queen.kv k UNION ALL SELECT t::text FROM queen.log_timers t
		UNION ALL SELECT s::text FROM queen.log_segments s) x (row) WHERE x.row LIKE '%secret%'`))
}

// A report encodes the definition again, which must not turn it into another one.
func TestAWorkerReportsTheSchedulesThatItHasDefined(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	const definition = `{"retryBackoffMaxMs":9000,"schedules":[{"name":"b","cron":"@daily","payload":null,"unique":false,"headers":{}},
		{"name":"a","cron":"@daily","timezone":null,"payload":{"k":null,"n":9007199254740993},"unique":true,"expiresMs":5}]}`
	ts.Do(http.MethodPut, "/api/v1/resources/queues/q/definition?reports=true", definition)
	ts.Do(http.MethodDelete, "/api/v1/schedules/q/a", "")
	ts.Do(http.MethodPut, "/api/v1/workers/0199c2f4-6d1e-7b3a-9c55-2f1f4e6a8b70",
		`{"name":"w","schedules":[],"tasks":[{"queue":"q","running":0,"definition":`+definition+`}]}`)
	require.Len(t, apitest.DecodeOK[wire.TaskDefinitions](t, ts.Get("/api/v1/resources/queues/q/definitions")).Definitions, 1)
	require.Equal(t, `{"k": null, "n": 9007199254740993}`, string(apitest.DecodeOK[wire.PeriodicSchedule](t, ts.Get("/api/v1/schedules/q/a")).Payload))
}
