package regent_test

import (
	"context"
	"io"
	"net/http"
	"net/http/httptest"
	"slices"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

// behindProxy returns a client that receives the status 200 and the same body for every request.
func behindProxy(t *testing.T, body string) *regent.Client {
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { _, _ = io.WriteString(w, body) }))
	t.Cleanup(proxy.Close)
	return must(regent.New(proxy.URL, regent.WithTries(1)))
}

func TestAProxysSuccessIsAnError(t *testing.T) {
	t.Parallel()
	for _, body := range []string{"", "\n", "<h1>Please log in</h1>", "null", "{}", "[]", `{"status": "maintenance", "success": true}`} {
		queue := regent.NewQueue(behindProxy(t, body), "q")
		require.ErrorContains(t, errorOf(queue.Pause(t.Context())), "the response is not from Regent", "%q", body)
		require.ErrorContains(t, errorOf(queue.Configure(t.Context(), rest.ConfigureOptions{})), "the response is not from Regent", "%q", body)
	}
}

func TestAProxysNoContentConfirmsNoRouteWithAResult(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusNoContent) }))
	defer proxy.Close()
	queue := regent.NewQueue(must(regent.New(proxy.URL, regent.WithTries(1))), "q")
	require.ErrorContains(t, errorOf(queue.Pause(t.Context())), "the response is not from Regent")
}

func TestNothingCountsAsStoredWithoutItsResult(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	task := regent.NewTask("t", regent.TaskOptions[int]{}, func(context.Context, regent.Message[int]) error { return nil })
	for _, body := range []string{"", `{"status": "maintenance"}`} {
		c := behindProxy(t, body)
		job := must(c.Job("cR9EZWZhdWx0H2EfMA"))
		for name, err := range map[string]error{
			"push":        errorOf(regent.Push(ctx, c, "q", orders(1)...)),
			"job":         errorOf(task.Enqueue(ctx, c, 1)),
			"jobs":        errorOf(task.EnqueueMany(ctx, c, slices.Values([]int{1, 2}))),
			"timer":       errorOf(regent.NewTimers(c, "q").Schedule(ctx, regent.Timer{Key: "k"})),
			"key":         errorOf(regent.NewKV[int](c, "n").Put(ctx, "k", 1)),
			"signal":      errorOf(job.SendSignal(ctx, "approved", nil)),
			"schedule":    errorOf(regent.NewSchedules(c, "q").Set(ctx, regent.Schedule{Name: "daily", Cron: "@daily"})),
			"firing":      errorOf(regent.NewSchedules(c, "q").Fire(ctx, "daily")),
			"embedded":    errorOf(c.PauseQueueWithResponse(ctx, "q")),
			"delayed job": errorOf(task.EnqueueWith(ctx, c, 1, regent.EnqueueOptions{Delay: time.Hour})),
		} {
			require.ErrorContains(t, err, "the response is not from Regent", "%s, %q", name, body)
		}
	}
}

func TestAProxysNotFoundDoesNotMeanThatAScheduleIsMissing(t *testing.T) {
	t.Parallel()
	proxy := httptest.NewServer(http.NotFoundHandler())
	defer proxy.Close()
	require.Error(t, errorOf(regent.NewSchedules(must(regent.New(proxy.URL)), "q").Get(t.Context(), "daily")))
}
