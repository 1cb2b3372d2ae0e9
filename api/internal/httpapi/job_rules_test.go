package httpapi_test

import (
	"crypto/rand"
	"net/http"
	"regexp"
	"strings"
	"sync"
	"testing"

	"github.com/stretchr/testify/assert"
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
	r := ts.Post("/api/v1/jobs", `{"queue":"q","jobs":[{"payload":1},{"payload":2}]}`)
	jobs := apitest.DecodeOK[wire.EnqueueResponse](t, r).Jobs
	require.Equal(t, ofClient.Reference, jobs[0].Reference)
	require.NotNil(t, jobOf(ts, jobs[1].Reference).ExpiresAt)
	refused := ts.Post("/api/v1/push", apitest.Items(`{"queue":"q","payload":1}`))
	require.Contains(t, refused.Failure(t).Text, "an encrypted message cannot be compared")
}

// jobRoutes has a request with the payload 1 for each route that can create a job. MORE stands for further members of the job.
var jobRoutes = map[string]string{
	"push":        `{"items":[{"queue":"q","payload":1MORE}]}`,
	"jobs":        `{"queue":"q","jobs":[{"payload":1MORE}]}`,
	"enqueue":     `{"queue":"q","jobs":[{"payload":1MORE}]}`,
	"timers":      `{"operations":[{"op":"schedule","queue":"q","timerKey":"KEY","delayMs":60000,"payload":"MQ=="MORE}]}`,
	"transaction": `{"operations":[{"type":"push","items":[{"queue":"q","payload":1MORE}]}]}`,
}

var referenceMember = regexp.MustCompile(`"reference":"([^"]+)"`)

func TestEachItemThatGetsTheRulesOfATaskHasItsOwnReference(t *testing.T) {
	t.Parallel()
	const items = `{"items":[{"queue":"q","payload":1},{"queue":"q","payload":1},{"queue":"q","payload":2},
		{"queue":"q","payload":3,"priority":"high"},{"queue":"q","payload":4}]`
	for route, body := range map[string]string{"push": items + `}`, "transaction": `{"operations":[` + items + `,"type":"push"}]}`} {
		ts := apitest.NewServer(t)
		define(t, ts, `{"jobs":{"unique":true}}`)
		var payloads []int
		for _, m := range referenceMember.FindAllStringSubmatch(string(ts.Post("/api/v1/"+route, body).Body), -1) {
			id := jobOf(ts, m[1]).TransactionID
			payloads = append(payloads, ts.QueryInt(`SELECT payload::text::integer FROM queen.jobs WHERE id = $1`, id))
		}
		require.Equal(t, []int{1, 1, 2, 3, 4}, payloads, route)
	}
}

func TestEveryRouteAppliesTheRulesOfATask(t *testing.T) {
	t.Parallel()
	for route, body := range jobRoutes {
		t.Run(route, func(t *testing.T) {
			t.Parallel()
			ts := apitest.NewServer(t)
			send := func(route, more string) wire.Job {
				answer := string(ts.Post("/api/v1/"+route, strings.NewReplacer("MORE", more, "KEY", rand.Text()).Replace(jobRoutes[route])).Body)
				require.Regexp(t, referenceMember, answer)
				return jobOf(ts, referenceMember.FindStringSubmatch(answer)[1])
			}
			define(t, ts, `{"jobs":{"unique":true,"priority":"low","expiresMs":3600000}}`)
			first := send(route, "")
			require.NotNil(t, first.ExpiresAt)
			for other := range jobRoutes {
				require.Equal(t, first.TransactionID, send(other, "").TransactionID, "a duplicate by %s", other)
			}
			require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.jobs WHERE priority = 'low'`))

			define(t, ts, `{"jobs":{"needsPartition":true}}`)
			refused := ts.Post("/api/v1/"+route, strings.Replace(body, "MORE", "", 1))
			require.Equal(t, http.StatusBadRequest, refused.Status)
			require.Contains(t, string(refused.Body), "partition is required")
			require.Contains(t, []string{"pending", "scheduled"}, send(route, `,"partition":"anna"`).State)
		})
	}
}

func TestARefusedPushDoesNotFailThoseThatShareItsCommit(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	define(t, ts, `{"jobs":{"needsUniqueKey":true}}`)
	items := map[string]int{
		`{"queue":"q","payload":1}`:                                     http.StatusBadRequest,
		`{"queue":"q","payload":2,"applyDefinition":false}`:             http.StatusCreated,
		`{"queue":"q","payload":3,"headers":{"regent-unique-key":"k"}}`: http.StatusCreated,
		`{"queue":"q","payload":4,"headers":{"regent-unique-key":"k"}}`: http.StatusCreated,
		`{"queue":"log","payload":5}`:                                   http.StatusCreated,
	}
	queued, resume := ts.Producer.SuspendPushes()
	var all sync.WaitGroup
	for item, status := range items {
		all.Go(func() { assert.Equal(t, status, ts.Post("/api/v1/push", apitest.Items(item)).Status, item) })
	}
	ts.Await("all pushes wait", func() bool { return queued() == len(items) })
	resume()
	all.Wait()
	require.Equal(t, 2, ts.QueryInt(`SELECT count(*) FROM queen.jobs WHERE task = 'q'`))
}

func TestALoadedCopyStaysItsGroupsAmongOtherPushes(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	queued, resume := ts.Producer.SuspendPushes()
	var all sync.WaitGroup
	for i, headers := range []string{``, `"regent-for-group":"billing"`, ``} {
		item := `{"queue":"log","payload":1,"headers":{` + headers + `}}`
		all.Go(func() { assert.Equal(t, http.StatusCreated, ts.Post("/api/v1/push", apitest.Items(item)).Status) })
		ts.Await("the push waits", func() bool { return queued() == i+1 })
	}
	resume()
	all.Wait()
	require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM queen.log_redrives WHERE consumer_group = 'billing'`))
}

func TestAPushThatWaitsForAUniqueKeyHoldsUpNoOther(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	define(t, ts, `{"jobs":{"unique":true}}`)
	ts.PushOne("q", "Default", "0")
	tx, err := ts.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer tx.Rollback(t.Context())
	_, err = tx.Exec(t.Context(), `SELECT queen.enqueue_v2('q', '1')`)
	require.NoError(t, err)
	status := make(chan string)
	go func() { status <- ts.Push(apitest.Items(`{"queue":"q","payload":1}`))[0].Status }()
	ts.Await("the push waits", func() bool {
		return ts.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`) > 0
	})
	require.Equal(t, "queued", ts.Push(apitest.Items(`{"queue":"q","payload":2}`))[0].Status)
	require.NoError(t, tx.Commit(t.Context()))
	require.Equal(t, "duplicate", <-status)
}

func TestAPushWithRulesIsStoredOnceIfItsResponseIsLost(t *testing.T) {
	t.Parallel()
	ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait)
	define(t, ts, `{"jobs":{"priority":"high","expiresMs":3600000}}`)
	faults.DropNext(apitest.CallResponse, func() {})
	for _, result := range ts.Push(apitest.Items(`{"queue":"q","payload":1}`, `{"queue":"q","payload":2}`)) {
		require.NotNil(t, jobOf(ts, result.Reference).ExpiresAt)
	}
	require.ElementsMatch(t, []string{"1", "2"}, ts.StoredByTime("q"))
}

func TestEnqueueWithAPriorityWhileADeploymentAddsOrder(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	define(t, ts, `{"jobs":{"priority":"high"}}`)
	define(t, ts, `{"ordered":true,"jobs":{"needsPartition":true}}`)
	pushed := ts.Push(apitest.Items(`{"queue":"q","payload":1,"headers":{"regent-priority":"high"},"applyDefinition":false}`))
	require.Equal(t, "pending", jobOf(ts, pushed[0].Reference).State)
}
