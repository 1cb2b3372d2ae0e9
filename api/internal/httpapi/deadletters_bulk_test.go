package httpapi_test

import (
	"fmt"
	"net/url"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

// withDeadLetters starts a server whose queue q has the dead letters t0 to t5, with three causes.
func withDeadLetters(t *testing.T) *apitest.Server {
	ts := apitest.NewServer(t)
	for i, reason := range []string{"card 1 declined", "timeout after 5 s", "card 22 declined", " ", "card 3 declined", "timeout after 9 s"} {
		ts.PushDeadLetter("q", fmt.Sprint("p", i%2), fmt.Sprint("t", i), fmt.Sprint(i), "g", reason)
	}
	return ts
}

func matchingDeadLetters(ts *apitest.Server, query string) string {
	ts.T.Helper()
	return pagedColumn(ts, "/api/v1/dlq/search?"+query, "messages", "data")
}

func TestDeadLetterSearchAgreesWithItsSummary(t *testing.T) {
	t.Parallel()
	ts := withDeadLetters(t)
	summary := apitest.DecodeOK[wire.DeadLetterSummary](t, ts.Get("/api/v1/dlq/summary"))
	var causes []string
	for _, c := range summary.Causes {
		causes = append(causes, fmt.Sprintf("%d %s %v", c.Count, c.Signature, c.Queues))
	}
	require.Equal(t, []string{"3 card <n> declined [q]", "2 timeout after <n> s [q]", "1 <none> [q]"}, causes)
	late := ts.PushDeadLetter("r", "p", "t6", "6", "h", "card 4 declined")
	for query, want := range map[string]string{
		"": "6 5 4 3 2 1 0", "queue=r": "6", "consumerGroup=h": "6", "partition=p1": "5 3 1", "transactionId=t2": "2", "error=after": "5 1",
		"signature=" + url.QueryEscape("card <n> declined") + "&to=" + summary.At: "4 2 0", "signature=%3Cnone%3E": "3", "from=" + summary.At: "6", "error=%25": "",
	} {
		require.Equal(t, want, matchingDeadLetters(ts, query), query)
		require.EqualValues(t, len(strings.Fields(want)), apitest.DecodeOK[wire.DeadLetterSummary](t, ts.Get("/api/v1/dlq/summary?"+query)).Total, query)
	}
	late.Offset = new(int64(0))
	require.Equal(t, late, apitest.DecodeOK[wire.DeadLetter](t, ts.Get("/api/v1/dlq/"+late.ID)))
	require.Equal(t, 200, ts.Send("DELETE", "/api/v1/dlq/"+late.ID, "").Status)
	require.Equal(t, 404, ts.Send("DELETE", "/api/v1/dlq/"+late.ID, "").Status)
	require.Equal(t, "5 4 3 2 1 0", matchingDeadLetters(ts, ""))
}

func TestRedriveEndsAlthoughMessagesFailAgain(t *testing.T) {
	t.Parallel()
	ts := withDeadLetters(t)
	step := func(after string) wire.RedriveResponse {
		return apitest.DecodeOK[wire.RedriveResponse](t, ts.Post("/api/v1/dlq/redrive", `{"queue":"q","signature":"card <n> declined","limit":2,"after":"`+after+`"}`))
	}
	first := step("")
	ts.DeadLetterNext("q", "g", "card 1 declined")
	second := step(first.Next)
	last := step(second.Next)
	require.Equal(t, []int{2, 1, 0}, []int{first.Moved, second.Moved, last.Moved})
	require.Empty(t, last.Next)
	require.Equal(t, "0 5 3 1", matchingDeadLetters(ts, ""))
	require.Equal(t, "0 2 4 0 2 4", pagedColumn(ts, "/api/v1/messages/search?partition=p0&order=oldest", "messages", "data"))
}

func TestRedriveWaitsForABusyPartitionAndReportsWhatItKeeps(t *testing.T) {
	t.Parallel()
	ts := withDeadLetters(t)
	ts.Exec(`UPDATE queen.log_dlq SET payload = NULL WHERE transaction_id = 't1'`)
	release := ts.LockPartition("q", "p0")
	replies := make(chan apitest.Response, 1)
	go func() {
		r, _ := ts.Try(t.Context(), "POST", "/api/v1/dlq/redrive", `{"all":true}`)
		replies <- r
	}()
	ts.WaitForBlockedSession()
	release()
	result := apitest.DecodeOK[wire.RedriveResponse](t, <-replies)
	require.Equal(t, []int{5, 1, 0}, []int{result.Moved, result.Failed, result.Busy})
	require.Contains(t, result.Kept[0].Error, "payload is lost")
}

func TestRedriveEncryptsForAnEncryptedQueue(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithKeys(apitest.KeyA, ""))
	ts.PushDeadLetter("q", "p", "t", `"secret"`, "g", "failed")
	ts.SetEncryption("q", true)
	require.Equal(t, 1, apitest.DecodeOK[wire.RedriveResponse](t, ts.Post("/api/v1/dlq/redrive", `{"queue":"q"}`)).Moved)
	require.Equal(t, "true false", pagedColumn(ts, "/api/v1/messages/search?", "messages", "isEncrypted"))
	require.Equal(t, "secret secret", pagedColumn(ts, "/api/v1/messages/search?", "messages", "data"))
	require.Equal(t, "0", pagedColumn(ts, "/api/v1/messages/search?text=e", "messages", "offset"), "text does not match an envelope")
}

func TestPurgeDeletesOnlyWhatItsFilterMatches(t *testing.T) {
	t.Parallel()
	ts := withDeadLetters(t)
	for _, body := range []string{
		`{}`, `null`, `[]`, `{"error":"card"}`, `{"queue":"q","eror":"card"}`, `{"queue":"q","error":""}`, `{"queue":"q","error":null}`,
		`{"queue":"q","dryRun":true}`, `{"queue":"q","limit":0}`, `{"queue":"q","to":"x"}`, `{"queue":"q","after":"x"}`,
	} {
		require.Equal(t, 400, ts.Post("/api/v1/dlq/purge", body).Status, body)
		require.Equal(t, 400, ts.Post("/api/v1/dlq/redrive", body).Status, body)
	}
	first := apitest.DecodeOK[wire.PurgeResponse](t, ts.Post("/api/v1/dlq/purge", `{"queue":"q","error":"card","limit":2}`))
	require.Equal(t, 2, first.Deleted)
	ts.PushDeadLetter("q", "p", "t6", "6", "g", "card 4 declined")
	last := apitest.DecodeOK[wire.PurgeResponse](t, ts.Post("/api/v1/dlq/purge", `{"queue":"q","error":"card","limit":2,"after":"`+first.Next+`"}`))
	require.Equal(t, wire.PurgeResponse{Deleted: 1}, last)
	require.Equal(t, "6 5 3 1", matchingDeadLetters(ts, ""))
}
