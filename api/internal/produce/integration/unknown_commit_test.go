package integration

import (
	"context"
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
)

// A push whose response is lost after the commit is recognized, also if it created its queue and partition or had
// duplicates.
func TestPushWithLostResponseIsStoredOnce(t *testing.T) {
	t.Parallel()
	ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait)
	first := ts.Push(`{"items":[{"queue":"known","payload":0,"transactionId":"old"}]}`)
	for _, queue := range []string{"known", "new"} {
		committed := 0
		faults.DropNext(apitest.CallResponse, func() {
			committed = ts.QueryInt(`SELECT count(*) FROM queen.log_segments s JOIN queen.log_partitions l ON l.id = s.partition_id WHERE l.name = 'q-` + queue + `'`)
		})
		part := `"queue":"` + queue + `","partition":"q-` + queue + `"`
		results := ts.Push(`{"items":[{` + part + `,"payload":1},{` + part + `,"payload":2,"transactionId":"a"},{` + part + `,"payload":3}]}`)
		require.Equal(t, 1, committed, "the response was lost after the commit")
		require.Equal(t, []string{"1", "2", "3"}, ts.StoredByPartition(queue)[len(ts.StoredByPartition(queue))-3:])
		popped := ts.PopPartition(queue, "q-"+queue)
		require.Len(t, popped, 3)
		for i, m := range popped {
			require.Equal(t, results[i].MessageID, m.ID)
			require.Equal(t, results[i].TransactionID, m.TransactionID)
			require.Equal(t, "queued", results[i].Status)
		}
	}

	faults.DropNext(apitest.CallResponse, nil)
	results := ts.Push(`{"items":[{"queue":"known","payload":7,"transactionId":"b"},{"queue":"known","payload":8,"transactionId":"old"},{"queue":"known","payload":9}]}`)
	statuses := []string{results[0].Status, results[1].Status, results[2].Status}
	require.Equal(t, []string{"queued", "duplicate", "queued"}, statuses)
	require.Equal(t, first[0].MessageID, results[1].MessageID, "a repeat names the original")
	require.Equal(t, []string{"0", "7", "9", "1", "2", "3"}, ts.StoredByPartition("known"))
}

// A push that never reached the database is retried, and so is one on a connection that was closed while idle.
func TestPushThatNeverArrivedIsStoredOnce(t *testing.T) {
	t.Parallel()
	ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait)
	for i, payload := range []string{"1", "2", "3"} {
		dropped := false
		faults.DropNext(apitest.CallRequest, func() { dropped = true })
		ts.PushOne("q", "p", payload)
		require.True(t, dropped)
		require.Equal(t, []string{"1", "2", "3"}[:i+1], ts.StoredByPartition("q"))
	}
	ts.Exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND application_name = 'regent'`)
	ts.PushOne("q", "p", "4")
	require.Equal(t, []string{"1", "2", "3", "4"}, ts.StoredByPartition("q"))
}

// A push that waits for a lock when its connection fails could still commit, so its backend is terminated before
// the retry.
func TestRunningPushIsTerminatedBeforeItIsRetried(t *testing.T) {
	t.Parallel()
	for name, cut := range map[string]func(*apitest.Server, *apitest.Link){
		"connection lost": func(ts *apitest.Server, link *apitest.Link) {
			link.SetDown(true)
			// Not before the driver's own attempt to cancel the call has failed.
			require.Eventually(ts.T, func() bool { return link.Refused() > 5 }, time.Minute, 5*time.Millisecond)
			link.SetDown(false)
		},
		"backend terminated": func(ts *apitest.Server, _ *apitest.Link) {
			ts.Exec(`SELECT pg_terminate_backend(pid) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`)
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			ts, link := apitest.NewServerWithLink(t, apitest.WithLongLockWait)
			ts.PushOne("q", "p", "0")
			release := ts.LockPartition("q", "p")
			response := make(chan apitest.Response)
			go func() {
				r, _ := ts.Try(context.Background(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1}]}`)
				response <- r
			}()
			awaitLongLockWait(ts)
			first := ts.WaitForBlockedSession()
			cut(ts, link)
			require.Eventually(t, func() bool { now := ts.WaitForBlockedSession(); return now != 0 && now != first }, time.Minute, 5*time.Millisecond, "it is sent again")
			awaitLongLockWait(ts)
			require.Equal(t, 1, ts.QueryInt(`SELECT count(*) FROM pg_stat_activity WHERE datname = current_database() AND wait_event_type = 'Lock'`), "and only that is under way")
			release()
			require.Equal(t, http.StatusCreated, (<-response).Status)
			require.Equal(t, []string{"0", `"held"`, "1"}, ts.StoredByPartition("q"))
		})
	}
}

// While the outcome cannot be determined, the response is 503.
//
//test:slow
func TestPushWithUnknownOutcomeIs503WhileTheDatabaseIsUnavailable(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewServerWithLink(t, func(c *api.Config) { c.LockTimeout = time.Minute })
	ts.PushOne("q", "p", "0")
	release := ts.LockPartition("q", "p")
	response := make(chan apitest.Response)
	go func() {
		r, _ := ts.Try(context.Background(), "POST", "/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1,"transactionId":"x"}]}`)
		response <- r
	}()
	ts.WaitForBlockedSession()
	link.SetDown(true)
	r := <-response
	require.Equal(t, http.StatusServiceUnavailable, r.Status, "%s", r.Body)
	require.Equal(t, "1", r.Header.Get("Retry-After"))
	release()
	link.SetDown(false)
	require.Eventually(t, func() bool {
		return ts.Post("/api/v1/push", `{"items":[{"queue":"q","partition":"p","payload":1,"transactionId":"x"}]}`).Status == http.StatusCreated
	}, 20*time.Second, 50*time.Millisecond)
	require.Equal(t, []string{"0", `"held"`, "1"}, ts.StoredByPartition("q"))
}
