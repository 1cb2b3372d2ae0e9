package regent_test

import (
	"fmt"
	"log/slog"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

func TestIdleTasksShareOneRequest(t *testing.T) {
	t.Parallel()
	var pops, waits, rejections atomic.Int32
	var refusing atomic.Bool // a proxy does not pass all routes
	c := must(regent.New(startServer(t, dbtest.Reused(t), func(w http.ResponseWriter, r *http.Request) bool {
		switch path := r.URL.Path; {
		case refusing.Load() && (path == "/api/v1/wait" || strings.HasPrefix(path, "/api/v1/workers/")):
			if path == "/api/v1/wait" {
				rejections.Add(1)
			}
			http.NotFound(w, r)
			return true
		case path == "/api/v1/wait":
			waits.Add(1)
		case strings.HasPrefix(path, "/api/v1/pop/"):
			pops.Add(1)
		}
		return false
	})))
	var tasks []regent.AnyTask
	var last *regent.Task[order, int]
	for i, o := range []orderOptions{{}, {OrderBy: city}, {}, {OneRunPer: city}} {
		last = regent.NewTaskWithOutput(fmt.Sprint("task", i), o, double)
		tasks = append(tasks, last)
	}
	awaitQuiet := func() {
		require.Eventually(t, func() bool {
			popped, waited := pops.Load(), waits.Load()
			for deadline := time.Now().Add(time.Minute); waits.Load() < waited+2 && time.Now().Before(deadline); {
				time.Sleep(10 * time.Millisecond)
			}
			return pops.Load() == popped && waits.Load() > waited
		}, 2*time.Minute, time.Millisecond, "a whole wait passes without a pop")
	}
	runJob := func(number int) {
		require.Equal(t, 2*number, must(wait(t, must(last.Enqueue(t.Context(), c, order{Number: number, City: "Oslo"})))))
	}

	stop := startWorker(t, c, quiet, tasks...)
	awaitQuiet()
	runJob(1)
	awaitQuiet()
	stop()

	refusing.Store(true)
	log := new(lockedLog)
	startWorker(t, c, slog.New(slog.NewTextHandler(log, nil)), last, tasks[0])
	require.Eventually(t, func() bool {
		return rejections.Load() > 0 && strings.Contains(log.String(), "it cannot report itself")
	}, 2*time.Minute, 10*time.Millisecond)
	runJob(2)
	require.EqualValues(t, 1, rejections.Load())
}
