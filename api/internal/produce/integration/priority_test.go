package integration

import (
	"fmt"
	"net/http"
	"sync"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/wire"
)

func withPriority(queue, priority string, payload int, more string) string {
	return fmt.Sprintf(`{"queue":%q,"payload":%d,"headers":{"regent-priority":%q}%s}`, queue, payload, priority, more)
}

func TestMixedPrioritiesWithLostResponseKeepTheirResults(t *testing.T) {
	t.Parallel()
	ts, faults := apitest.NewFaultyServer(t, apitest.WithLongLockWait)
	ts.Exec(unorderedQueue)
	items := make([]string, 24)
	for i := range items {
		items[i] = withPriority("q", []string{"low", "high", "normal"}[i%3], i, []string{"", `,"key":"k"`}[i%2])
	}
	committed := 0
	faults.DropNext(apitest.CallResponse, func() { committed = len(ts.StoredByPartition("q")) })

	results := ts.Push(apitest.Items(items...))

	require.Equal(t, len(items), committed, "the response was lost after the commit")
	for seen := 0; seen < len(items); {
		got := ts.Pop("q", "batch=1000&partitions=64").Messages
		require.NotEmpty(t, got)
		for _, m := range got {
			result := results[int(m.Data.(float64))]
			require.Equal(t, result.MessageID, m.ID)
			job := apitest.DecodeOK[wire.Job](t, ts.Get("/api/v1/jobs/"+result.Reference))
			require.Equal(t, []any{m.Partition, m.Offset}, []any{job.Partition, *job.Offset})
		}
		seen += len(got)
	}
}

func TestRefusedPriorityFailsOnlyItsRequest(t *testing.T) {
	t.Parallel()
	ts, _ := apitest.NewSpoolServer(t, t.TempDir(), apitest.WithLongLockWait)
	ts.PushOne("q", "Default", "0")
	release := ts.LockPartition("q", "Default")
	// The requests are combined while the first one waits for the lock.
	responses := make([]apitest.Response, 20)
	var requests sync.WaitGroup
	for i := range responses {
		requests.Go(func() {
			responses[i] = ts.Post("/api/v1/push", apitest.Items(withPriority("q", []string{"normal", "high"}[i%2], i, "")))
		})
		if i == 0 {
			ts.WaitForBlockedSession()
		}
	}
	ts.Await("the other requests wait", func() bool { return ts.Producer.Waiting() == len(responses)-1 })
	release()
	requests.Wait()

	for i, r := range responses {
		require.Equal(t, []int{http.StatusCreated, http.StatusBadRequest}[i%2], r.Status, "%s", r.Body)
		if i%2 == 1 {
			require.Equal(t, "priority", r.Failure(t).Invalid)
			require.Contains(t, r.Failure(t).Text, "unordered queue")
		}
	}
	results := ts.Push(apitest.Items(withPriority("q", "low", 0, ""), withPriority("other", "normal", 0, "")))
	require.Equal(t, []string{"failed", "", "queued"}, []string{results[0].Status, results[0].Reference, results[1].Status})
	require.Contains(t, results[0].Error, "priority")
	require.Zero(t, ts.Maintenance().BufferedMessages)
}

func TestInvalidPriorityIsNotSpooled(t *testing.T) {
	t.Parallel()
	ts, link := apitest.NewSpoolServer(t, t.TempDir())
	link.SetDown(true)
	defer link.SetDown(false)
	for _, item := range []string{withPriority("q", "urgent", 1, ""), withPriority("q", "", 1, ""), withPriority("q", "high", 1, `,"partition":"p"`)} {
		r := ts.Post("/api/v1/push", apitest.Items(withPriority("q", "normal", 0, ""), item))
		require.Equal(t, []any{http.StatusBadRequest, "priority"}, []any{r.Status, r.Failure(t).Invalid})
		require.Contains(t, r.Failure(t).Text, "items[1]")
	}
}
