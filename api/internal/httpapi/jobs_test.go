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

func jobOf(ts *apitest.Server, reference string) wire.Job {
	ts.T.Helper()
	return jobIn(ts, ts.Get("/api/v1/jobs/"+reference))
}

func jobIn(ts *apitest.Server, r apitest.Response) (job wire.Job) {
	ts.T.Helper()
	require.Equal(ts.T, http.StatusOK, r.Status, "%s", r.Body)
	r.Decode(ts.T, &job)
	return job
}

func postOutput(ts *apitest.Server, m wire.PoppedMessage, output string) apitest.Response {
	return ts.Post("/api/v1/outputs", fmt.Sprintf(`{"partitionId":%q,"offset":%d,"leaseId":%q,"consumerGroup":%q,"output":%s}`,
		m.PartitionID, m.Offset, m.LeaseID, m.ConsumerGroup, output))
}

func TestJobFromPushToCompletion(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	reference := ts.Push(`{"items":[{"queue":"q","partition":"p","transactionId":"a/é","payload":1}]}`)[0].Reference
	require.Equal(t, "pending", jobOf(ts, reference).State)
	got := ts.Pop("q", "consumerGroup=g&subscriptionMode=all")
	require.Equal(t, "running", jobOf(ts, reference).State)

	ts.AckWith(`,"status":"failed","error":"why","retryAfterMs":3600000`, got.Messages[0])
	failed := jobIn(ts, ts.Get("/api/v1/jobs?queue=q&partition=p&transactionId=a%2F%C3%A9&consumerGroup=g"))
	require.Equal(t, []any{"retrying", "why", int32(1)}, []any{failed.State, *failed.LastError, *failed.Attempts})
	require.NotNil(t, failed.RunAt)
	waiting := ts.PopLater("/api/v1/pop/queue/q?consumerGroup=g&wait=true&timeout=60000")
	ts.WaitForWaiters(1)
	require.Nil(t, jobIn(ts, ts.Post("/api/v1/jobs/"+failed.Reference+"/retry", "")).RunAt)
	again := apitest.DecodeOK[wire.PopResponse](t, (<-waiting).Response).Messages[0]

	for _, output := range []string{`null`, `{"b":1.50,"a":9007199254740993}`} {
		require.Equal(t, http.StatusNoContent, postOutput(ts, again, output).Status)
		require.Equal(t, output, string(jobOf(ts, reference).Output))
	}
	require.Equal(t, http.StatusConflict, postOutput(ts, got.Messages[0], "1").Status, "the first lease has ended")
	require.Equal(t, http.StatusRequestEntityTooLarge, postOutput(ts, again, apitest.Quote(strings.Repeat("x", 65535))).Status)
	ts.AckWith(`,"status":"completed"`, again)
	require.Equal(t, "completed", jobIn(ts, ts.Post("/api/v1/jobs/"+reference+"/cancel", "")).State)
}

func TestCancelReachesTheConsumer(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	pushed := ts.Push(apitest.Items(apitest.Item("q", "p", "0"), apitest.Item("q", "p", "1"), apitest.Item("q", "p", "2")))
	m := ts.Pop("q", "consumerGroup=g&subscriptionMode=all&batch=1").Messages[0]
	canceled := func() []wire.CanceledMessage {
		return apitest.DecodeOK[wire.CancellationsResponse](t, ts.Post("/api/v1/cancellations",
			fmt.Sprintf(`{"consumerGroup":"g","ranges":[{"partitionId":%q,"firstOffset":0,"lastOffset":0}]}`, m.PartitionID))).Canceled
	}
	require.Empty(t, canceled())
	require.Equal(t, "canceling", jobIn(ts, ts.Post("/api/v1/jobs/"+pushed[0].Reference+"/cancel", "")).State)
	require.Equal(t, "canceled", jobIn(ts, ts.Post("/api/v1/jobs/"+pushed[1].Reference+"/cancel", "")).State)
	require.Equal(t, []wire.CanceledMessage{{PartitionID: m.PartitionID, Offset: 0}}, canceled())
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/cancellations", `{"ranges":[]}`).Status)
	ts.AckWith(`,"status":"failed"`, m)
	next := ts.Pop("q", "consumerGroup=g&wait=true&timeout=60000&batch=10")
	require.Len(t, next.Messages, 1)
	require.Equal(t, 2.0, next.Messages[0].Data)
}

func TestEveryWayToPushReturnsAReference(t *testing.T) {
	t.Parallel()
	ts, _ := apitest.NewSpoolServer(t, t.TempDir())
	ts.Configure(`{"queue":"q","options":{"ordered":false}}`)
	const items = `{"queue":"q","payload":1},{"queue":"q","payload":2,"transactionId":"%[1]s"},
		{"queue":"q","partition":"p","payload":3},{"queue":"q","payload":4,"headers":{"regent-priority":"high"}}`
	const timer = `{"op":"schedule","queue":"q","timerKey":"%[1]s","partition":"t","delayMs":0,"payload":"MQ=="}`
	var references []string
	for _, r := range ts.Push(fmt.Sprintf(`{"items":[`+items+`]}`, "a")) {
		references = append(references, r.Reference)
	}
	duplicate := ts.Push(`{"items":[{"queue":"q","payload":0,"transactionId":"a"}]}`)[0]
	require.Equal(t, []string{"duplicate", references[1]}, []string{duplicate.Status, duplicate.Reference})
	for _, r := range ts.Transact(fmt.Sprintf(`{"operations":[{"type":"push","items":[`+items+`]}],"timers":[`+timer+`]}`, "b")).Results {
		references = append(references, r.Reference)
	}
	scheduled := apitest.DecodeOK[wire.TimersResponse](t, ts.Post("/api/v1/timers", fmt.Sprintf(`[`+timer+`]`, "c"))).Results[0].Reference
	require.Equal(t, "scheduled", jobOf(ts, scheduled).State)
	ts.FireTimers()
	ts.SetPaused(apitest.PushSwitch, true)
	for _, r := range ts.Push(fmt.Sprintf(`{"items":[`+items+`]}`, "d")) {
		require.Equal(t, "buffered", r.Status)
		references = append(references, r.Reference)
	}
	ts.SetPaused(apitest.PushSwitch, false)
	ts.ReplaySpool()

	messages := map[string]bool{}
	for i, reference := range append(references, scheduled) {
		job := jobOf(ts, reference)
		require.Equal(t, "pending", job.State, i)
		messages[fmt.Sprint(*job.PartitionID, *job.Offset)] = true
	}
	require.Len(t, messages, 14)
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) WHERE $1 = queen.reference_v1('q', 'p', $2, 0)`,
		references[2], jobOf(ts, references[2]).TransactionID), "the server and SQL build the same text")
}

func TestOutputOfAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	ts.SetEncryption("q", true)
	reference := ts.PushOne("q", "p", "1").Reference
	m := ts.Pop("q", "").Messages[0]
	secret := apitest.Quote(strings.Repeat("secret", 10922) + "ab") // exactly 64 KiB
	require.Equal(t, http.StatusNoContent, postOutput(ts, m, secret).Status)
	require.Equal(t, secret, string(jobOf(ts, reference).Output))
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.kv WHERE value::text LIKE '%secret%'`))

	keyless := apitest.NewServerOn(t, ts.DB)
	require.Equal(t, http.StatusServiceUnavailable, postOutput(keyless, m, `"secret"`).Status)
	require.NotContains(t, string(jobOf(keyless, reference).Output), "secret")
}

func TestRerunOfAnEncryptedTask(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	const enqueue = `{"queue":"q","jobs":[{"payload":"secret"}]}`
	ts.Exec(`SELECT queen.define_job_queue_v1('q', '{"jobs": {"unique": true}}')`)
	ts.SetEncryption("q", true)
	ts.Do("POST", "/api/v1/jobs", enqueue)
	ts.AckAll(ts.Take("q", ""), "completed")

	require.Contains(t, string(ts.Post("/api/v1/jobs/rerun", `{"task":"q"}`).Body), `"matched":1,"changed":1`)
	require.Contains(t, string(ts.Post("/api/v1/jobs", enqueue).Body), `"duplicate":true`, "the new job holds the hashed key")
	require.Zero(t, ts.QueryInt(`SELECT count(*) FROM queen.log_segments s WHERE s::text LIKE '%secret%'`))
	require.Equal(t, "secret", ts.Pop("q", "").Messages[0].Data)
}

func TestAReferenceGivesNoAccess(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, func(cfg *api.Config) { cfg.TenancyHeader, cfg.TrustedProxy = true, true })
	reference := ts.PushOne("q", "p", "1").Reference
	stranger := ts.WithHeader("x-queen-tenant", apitest.TenantB)
	require.Equal(t, "unknown", jobOf(stranger, reference).State)
	require.Equal(t, "unknown", jobIn(stranger, stranger.Post("/api/v1/jobs/"+reference+"/cancel", "")).State)
	require.Equal(t, "pending", jobOf(ts, reference).State)
}

func TestInvalidJobRequestsNameTheField(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	for target, field := range map[string]string{
		"/abcd": "reference", "/a%00": "reference", "/%FF": "reference", "/cR9wH2lkHw?consumerGroup=%00": "consumerGroup",
		"?queue=q": "transactionId", "?transactionId=a": "queue", "?queue=q&transactionId=a%1Fb": "transactionId",
	} {
		r := ts.Get("/api/v1/jobs" + target)
		require.Equal(t, []any{http.StatusBadRequest, field}, []any{r.Status, r.Failure(t).Invalid}, "%s: %s", target, r.Body)
	}
}

func TestCancelAndRetryApplyOnlyToTheirGroup(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	job := "/api/v1/jobs/" + ts.PushOne("q", "p", "1").Reference
	groups := []string{"canceled", "retried", "other"}
	for _, group := range groups {
		m := ts.Take("q", "subscriptionMode=all&consumerGroup="+group).Messages[0]
		require.True(t, ts.Ack(fmt.Sprintf(`{"partitionId":%q,"leaseId":%q,"transactionId":%q,"consumerGroup":%q,"status":"failed","retryAfterMs":3600000}`,
			m.PartitionID, m.LeaseID, m.TransactionID, group)).Success)
	}
	require.Equal(t, "canceled", jobIn(ts, ts.Post(job+"/cancel?consumerGroup=canceled", "")).State)
	require.Nil(t, jobIn(ts, ts.Post(job+"/retry?consumerGroup=retried", "")).RunAt)

	other := jobIn(ts, ts.Get(job+"?consumerGroup=other"))
	require.Equal(t, "retrying", other.State)
	require.NotNil(t, other.RunAt, "its back-off continues")
	for _, group := range groups {
		require.Equal(t, group == "retried", len(ts.Pop("q", "consumerGroup="+group).Messages) == 1, group)
	}
}

// Each priority has partitions of its own, so jobs with the same id can also have the same offset.
func TestReferencesTellPrioritiesApart(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Configure(`{"queue":"q","options":{"ordered":false,"dedupWindowSeconds":0}}`)
	const item = `{"queue":"q","payload":1,"transactionId":"a","headers":{"regent-priority":%q}}`
	for priority, reference := range map[string]string{
		"normal": ts.Push(fmt.Sprintf(`{"items":[`+item+`]}`, "normal"))[0].Reference,
		"high":   ts.Push(fmt.Sprintf(`{"items":[`+item+`]}`, "high"))[0].Reference,
		"low":    ts.Transact(fmt.Sprintf(`{"operations":[{"type":"push","items":[`+item+`]}]}`, "low")).Results[0].Reference,
	} {
		require.Regexp(t, `^Default(-`+priority+`)?-\d+$`, jobOf(ts, reference).Partition)
		require.Equal(t, priority != "normal", strings.Contains(jobOf(ts, reference).Partition, priority))
	}
}
