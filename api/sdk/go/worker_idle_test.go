package regent_test

import (
	"context"
	"encoding/json"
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
	var old atomic.Bool // the server is of an earlier release
	c := must(regent.New(startServer(t, dbtest.Reused(t), func(w http.ResponseWriter, r *http.Request) bool {
		switch path := r.URL.Path; {
		case old.Load() && (path == "/api/v1/wait" || strings.HasPrefix(path, "/api/v1/workers/")):
			if path == "/api/v1/wait" {
				rejections.Add(1)
			}
			w.WriteHeader(http.StatusNotFound)
			return json.NewEncoder(w).Encode(map[string]string{"code": "no_such_route"}) == nil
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

	old.Store(true)
	log := new(lockedLog)
	hooked := regent.NewTaskWithOutput("hooked", orderOptions{OnFailure: func(context.Context, regent.Failure[order]) error { return nil }}, double)
	startWorker(t, c, slog.New(slog.NewTextHandler(log, nil)), last, hooked)
	require.Eventually(t, func() bool {
		return rejections.Load() > 0 && strings.Contains(log.String(), "too old to run OnFailure")
	}, 2*time.Minute, 10*time.Millisecond)
	runJob(2)
	require.EqualValues(t, 1, rejections.Load())
}
