package httpapi_test

import (
	"fmt"
	"net/http"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func TestBulkActionsReachWaitingConsumers(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	step := func(action, body string) wire.JobStep {
		return apitest.DecodeOK[wire.JobStep](t, ts.Post("/api/v1/jobs/"+action, body))
	}
	reference := ts.PushOne("q", "p", "1").Reference
	ts.AckWith(`,"status":"failed","error":"timeout","retryAfterMs":3600000`, ts.Pop("q", "consumerGroup=g&subscriptionMode=all").Messages[0])
	require.Nil(t, jobOf(ts, reference).Why)
	require.Equal(t, "backoff", jobOf(ts, reference+"?explain=true").Why.Cause)

	require.Zero(t, step("retry", `{"all":true,"error":"timeout"}`).Matched, "all means tasks")
	preview := step("retry", `{"queue":"q","error":"timeout","dryRun":true}`)
	require.Equal(t, []wire.JobStateCount{{Queue: "q", State: "retrying", Jobs: 1, Events: 1}}, preview.Queues)
	require.Zero(t, preview.Changed)
	for _, c := range []struct{ action, body, then string }{
		{"retry", fmt.Sprintf(`{"queue":"q","error":"timeout","before":%q}`, preview.Before), "dlq"},
		{"redrive", `{"queue":"q","from":"1h ago"}`, "retry"},
	} {
		waiting := ts.PopLater("/api/v1/pop/queue/q?consumerGroup=g&wait=true&timeout=60000")
		ts.WaitForWaiters(1)
		require.EqualValues(t, 1, step(c.action, c.body).Changed, c.action)
		ts.AckWith(`,"status":"`+c.then+`"`, apitest.DecodeOK[wire.PopResponse](t, (<-waiting).Response).Messages[0])
	}

	for body, field := range map[string]string{
		`{}`: "all", `{"all":true,"tsak":"a"}`: "tsak", `{"all":true,"task":null}`: "task", `{"all":true,"error":""}`: "error",
		`{"all":true,"match":"{"}`: "match", `{"all":true,"limit":0}`: "limit", `{"all":true,"before":"soon"}`: "before",
		`{"all":true,"after":"abc"}`: "after", `{"all":true,"state":"completed"}`: "state",
	} {
		refused := ts.Post("/api/v1/jobs/cancel", body)
		require.Equal(t, http.StatusBadRequest, refused.Status, body)
		require.Contains(t, string(refused.Body), field, body)
	}
	require.EqualValues(t, 1, step("cancel", `{"queue":"q","match":"1"}`).Changed)
	require.Equal(t, "canceled", jobOf(ts, reference).State)
}

func TestJobsOfAnEncryptedQueueAreShownOnlyWithTheKey(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	ts.SetEncryption("q", true)
	payload := `{"task":"shop.send","args":["secret` + strings.Repeat("é", 200) + `"]}`
	enqueueJobs(ts, `{"payload":`+payload+`},{"payload":"secret","delayMs":60000}`)
	jobs := apitest.DecodeOK[wire.JobSearchPage](t, ts.Get("/api/v1/jobs/search")).Jobs
	require.Len(t, jobs, 2)
	require.Equal(t, []any{"q", `"secret"`, false}, []any{jobs[0].Task, *jobs[0].PayloadPreview, jobs[0].PayloadTruncated})
	require.Equal(t, []any{"shop.send", string([]rune(payload)[:200]), true}, []any{jobs[1].Task, *jobs[1].PayloadPreview, jobs[1].PayloadTruncated})
	require.Empty(t, apitest.DecodeOK[wire.JobSearchPage](t, ts.Get("/api/v1/jobs/search?text=e")).Jobs)

	for _, job := range apitest.DecodeOK[wire.JobSearchPage](t, apitest.NewServerOn(t, ts.DB).Get("/api/v1/jobs/search")).Jobs {
		require.True(t, job.IsEncrypted)
		require.Nil(t, job.PayloadPreview)
	}
}

func TestAUniqueKeyFromBeforeEncryptionIsFound(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	enqueueJobs(ts, `{"payload":1,"uniqueKey":"customer-7"}`)
	ts.SetEncryption("q", true)
	require.Len(t, apitest.DecodeOK[wire.StoredJobPage](t, ts.Post("/api/v1/jobs/query", `{"queue":"q","uniqueKey":"customer-7"}`)).Jobs, 1)
}

func TestQueriesOfAnEncryptedTask(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(strings.Repeat("ab", 32), ""))
	ts.SetEncryption("q", true)
	payload := `"secret` + strings.Repeat("é", 20000) + `"`
	enqueueJobs(ts, `{"payload":`+payload+`,"uniqueKey":"customer-7"}`)
	for _, body := range []string{`{"queue":"q"}`, `{"queue":"q","uniqueKey":"customer-7"}`} {
		jobs := apitest.DecodeOK[wire.StoredJobPage](t, ts.Post("/api/v1/jobs/query", body)).Jobs
		require.Len(t, jobs, 1, body)
		require.Equal(t, []string{payload, ""}, []string{jobs[0].PayloadText, jobs[0].PayloadError}, body)
	}
	for queue, task := range map[string]string{"shared": "shop.mail", "shared.on_failure": "shared.on_failure"} {
		ts.SetEncryption(queue, true)
		require.Equal(t, http.StatusCreated, ts.Post("/api/v1/push", `{"items":[{"queue":"`+queue+`","payload":{"task":"shop.mail","args":[]}}]}`).Status)
		require.Equal(t, task, apitest.DecodeOK[wire.StoredJobPage](t, ts.Post("/api/v1/jobs/query", `{"queue":"`+queue+`"}`)).Jobs[0].Task)
	}
	keyless := apitest.NewServerOn(t, ts.DB)
	job := apitest.DecodeOK[wire.StoredJobPage](t, keyless.Post("/api/v1/jobs/query", `{"queue":"q"}`)).Jobs[0]
	require.Empty(t, job.PayloadText)
	require.Contains(t, job.PayloadError, "encrypted")
	require.Equal(t, http.StatusServiceUnavailable, keyless.Post("/api/v1/jobs/query", `{"queue":"q","uniqueKey":"customer-7"}`).Status)

	for body, field := range map[string]string{
		`{"queue":"q","match":"1"}`: "match", `{"queue":"q","state":"failed"}`: "failed", `{"queue":"q","stat":"pending"}`: "stat",
		`{"queue":"q","error":""}`: "error", `{"queue":"q","parameters":"{"}`: "parameters", `{"queue":"q","after":"abc"}`: "after",
	} {
		for route, members := range map[string]string{"query": "{", "count": "{", "cancel": `{"strict":true,`} {
			refused := ts.Post("/api/v1/jobs/"+route, members+body[1:])
			require.Equal(t, http.StatusBadRequest, refused.Status, "%s %s", route, body)
			require.Contains(t, string(refused.Body), field, "%s %s", route, body)
		}
	}
	require.EqualValues(t, 1, apitest.DecodeOK[wire.JobCountStep](t, ts.Post("/api/v1/jobs/count", `{"queue":"q"}`)).Counts["pending"])
}
