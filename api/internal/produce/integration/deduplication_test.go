package integration

import (
	"fmt"
	"net/http"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

func TestRepeatedIDInOneRequestIsADuplicate(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	results := ts.Push(`{"items":[
		{"queue":"q","payload":1,"transactionId":"X"},
		{"queue":"q","payload":2,"transactionId":"Y"},
		{"queue":"q","payload":3,"transactionId":"X"}]}`)
	require.Equal(t, "queued", results[0].Status)
	require.Equal(t, "queued", results[1].Status)
	require.Equal(t, "duplicate", results[2].Status)
	require.Equal(t, results[0].MessageID, results[2].MessageID)
	require.Equal(t, []string{"1", "2"}, apitest.Payloads(ts.Pop("q", "subscriptionMode=all")))

	again := ts.Push(`{"items":[{"queue":"q","payload":4,"transactionId":"X"},{"queue":"q","payload":5,"transactionId":"X"}]}`)
	for _, result := range again {
		require.Equal(t, "duplicate", result.Status)
		require.Equal(t, results[0].MessageID, result.MessageID, "the follower of a duplicate names the original")
	}
}

func TestDuplicateReturnsTheOriginalMessageID(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	first := ts.Push(`{"items":[{"queue":"q","payload":"A","transactionId":"X"}]}`)
	second := ts.Push(`{"items":[{"queue":"q","payload":"B","transactionId":"X"}]}`)
	require.Equal(t, "duplicate", second[0].Status)
	require.Equal(t, first[0].MessageID, second[0].MessageID)
	got := ts.Pop("q", "subscriptionMode=all")
	require.Equal(t, []string{"A"}, apitest.Payloads(got))
	require.Equal(t, first[0].MessageID, got.Messages[0].ID)

	ts.Exec(`DELETE FROM queen.log_segments`)
	third := ts.Push(`{"items":[{"queue":"q","payload":"C","transactionId":"X"}]}`)
	require.Equal(t, "duplicate", third[0].Status)
	require.Equal(t, "00000000-0000-0000-0000-000000000000", third[0].MessageID, "the original is unreadable")
}

func TestDuplicateDoesNotExtendTheDedupWindow(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q","options":{"dedupWindowSeconds":3000}}`).Status)
	push := func() string {
		return ts.Push(`{"items":[{"queue":"q","payload":1,"transactionId":"X"}]}`)[0].Status
	}
	age := func(seconds int) {
		ts.Exec(`UPDATE queen.log_segments SET created_at = created_at - make_interval(secs => $1)`, seconds)
		ts.Exec(`UPDATE queen.log_txns SET created_at = created_at - make_interval(secs => $1)`, seconds)
	}
	require.Equal(t, "queued", push())
	age(2000)
	require.Equal(t, "duplicate", push(), "2000 s")
	age(2000)
	require.Equal(t, "queued", push(), "4000 s after the first: the duplicate did not refresh the window")
	age(2000)
	require.Equal(t, "duplicate", push(), "6000 s")
}

func TestDedupScopeIsThePartition(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	one := func(queue, partition string) string {
		return fmt.Sprintf(`{"queue":%q,"partition":%q,"payload":1,"transactionId":"X"}`, queue, partition)
	}
	for _, result := range ts.Push(`{"items":[` + one("q", "A") + `,` + one("q", "B") + `,` + one("r", "A") + `]}`) {
		require.Equal(t, "queued", result.Status)
	}
	for _, part := range [][2]string{{"q", "A"}, {"q", "B"}, {"r", "A"}} {
		require.Equal(t, "duplicate", ts.Push(`{"items":[` + one(part[0], part[1]) + `]}`)[0].Status, "single pushes, too")
		r := ts.Post("/api/v1/transaction", `{"operations":[{"type":"push","items":[`+one(part[0], part[1])+`]}]}`)
		require.Contains(t, string(r.Body), `"success":false`, "in a transaction, too")
		require.Contains(t, string(r.Body), "QDUP", "in a transaction, too")
	}
}

func concurrentRepeats(t *testing.T, ts *apitest.Server, queue string) (statuses map[string]int, ids map[string]bool) {
	t.Helper()
	var mu sync.Mutex
	var calls sync.WaitGroup
	statuses, ids = map[string]int{}, map[string]bool{}
	for range 40 {
		calls.Go(func() {
			result := ts.Push(fmt.Sprintf(`{"items":[{"queue":%q,"payload":1,"transactionId":"same"}]}`, queue))[0]
			mu.Lock()
			defer mu.Unlock()
			statuses[result.Status]++
			ids[result.MessageID] = true
		})
	}
	calls.Wait()
	return statuses, ids
}

func TestConcurrentPushesOfOneIDStoreItOnce(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	statuses, ids := concurrentRepeats(t, ts, "q")
	require.Equal(t, 1, statuses["queued"])
	require.Equal(t, 39, statuses["duplicate"])
	require.Len(t, ids, 1, "every response names the same message")
	require.Equal(t, 1, ts.StoredCount())
}

func TestConcurrentPushesWithoutADedupWindowAreAllStored(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	require.Equal(t, http.StatusOK, ts.Post("/api/v1/configure", `{"queue":"q","options":{"dedupWindowSeconds":0}}`).Status)
	statuses, ids := concurrentRepeats(t, ts, "q")
	require.Equal(t, 40, statuses["queued"], "coalescing must not dedup across requests")
	require.Len(t, ids, 40)
}
