package regent_test

import (
	"context"
	"net/http"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

// The backlog is large enough for pops that overlap. Afterward the worker must still notice a single job.
//
//test:slow
func TestBacklogOfFastJobsRunsEachOnceAndEndsInOneIdleRequest(t *testing.T) {
	t.Parallel()
	const jobs = 12_000
	var pops, waits atomic.Int32
	c := must(regent.New(startServer(t, dbtest.Reused(t), func(_ http.ResponseWriter, r *http.Request) bool {
		if r.URL.Path == "/api/v1/wait" {
			waits.Add(1)
		} else if strings.HasPrefix(r.URL.Path, "/api/v1/pop/") {
			pops.Add(1)
		}
		return false
	})))
	var mu sync.Mutex
	var ran, want []int
	task := regent.NewTask("backlog", regent.TaskOptions[int]{Concurrency: 500}, func(_ context.Context, m regent.Message[int]) error {
		mu.Lock()
		defer mu.Unlock()
		ran = append(ran, m.Value)
		return nil
	})
	for i := range jobs + 1 {
		want = append(want, i)
	}
	must(task.EnqueueMany(t.Context(), c, slices.Values(want[:jobs])))
	stop := startWorker(t, c, quiet, task, regent.NewTaskWithOutput("idle", orderOptions{}, double))
	require.Eventually(t, func() bool {
		mu.Lock()
		defer mu.Unlock()
		return len(ran) >= jobs
	}, 2*time.Minute, 10*time.Millisecond)
	popped, waited := pops.Load(), waits.Load()
	require.Eventually(t, func() bool {
		if pops.Load() != popped {
			popped, waited = pops.Load(), waits.Load()
		}
		return waits.Load() >= waited+2
	}, 2*time.Minute, 10*time.Millisecond, "a whole wait passes without a pop")

	must(wait(t, must(task.Enqueue(t.Context(), c, jobs))))
	stop()
	slices.Sort(ran)
	require.Equal(t, want, ran)
}
