package regent_test

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest"
)

// Queries give the same answers from a server and from a captured client.
func TestQueries(t *testing.T) {
	t.Parallel()
	t.Run("server", func(t *testing.T) {
		c := must(regent.New(startServer(t, dbtest.New(t), nil)))
		checkQueries(t, c, func(task regent.AnyTask, isSettled func() bool) {
			defer startWorker(t, c, quiet, task)()
			require.Eventually(t, isSettled, 2*time.Minute, 10*time.Millisecond)
		})
	})
	t.Run("captured", func(t *testing.T) {
		c, captured := regenttest.Capture(t)
		checkQueries(t, c, func(task regent.AnyTask, isSettled func() bool) {
			captured.RunWith(t, regenttest.RunOptions{OnError: func(error) {}}, task)
			require.True(t, isSettled())
		})
	})
}

// The job fails again before the client repeats its first request.
func TestARedriveThatLosesItsResponseMovesEachJobOnce(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	server := startServer(t, dbtest.New(t), nil)
	c := must(regent.New(server))
	var runs atomic.Int32
	task := regent.NewTask("t", regent.TaskOptions[int]{}, func(context.Context, regent.Message[int]) error {
		runs.Add(1)
		return regent.ErrDead
	})
	hasFailed := func(times int32) func() bool {
		return func() bool { return runs.Load() == times && must(task.Counts(ctx, c)).DeadLetter == 1 }
	}
	defer startWorker(t, c, quiet, task)()
	must(task.Enqueue(ctx, c, 1))
	require.Eventually(t, hasFailed(1), time.Minute, 10*time.Millisecond)

	var isLost atomic.Bool
	proxy := httputil.NewSingleHostReverseProxy(must(url.Parse(server)))
	proxy.ModifyResponse = func(r *http.Response) error {
		if strings.HasSuffix(r.Request.URL.Path, "/redrive") && !isLost.Swap(true) {
			assert.Eventually(t, hasFailed(2), time.Minute, 10*time.Millisecond)
			r.StatusCode = http.StatusBadGateway
		}
		return nil
	}
	front := httptest.NewServer(proxy)
	defer front.Close()
	require.Equal(t, regent.JobChanges{Matched: 1, Changed: 1}, must(task.Jobs(must(regent.New(front.URL)), regent.JobFilter{}).Redrive(ctx)))
	require.True(t, hasFailed(2)())
}

func checkQueries(t *testing.T, c *regent.Client, settle func(regent.AnyTask, func() bool)) {
	ctx := t.Context()
	task := regent.NewTaskWithOutput("orders", orderOptions{RetryLimit: new(0), OneRunPer: city}, func(ctx context.Context, m regent.Message[order]) (int, error) {
		regent.SetProgress(ctx, m.Value.City)
		return 2 * m.Value.Number, map[string]error{"dead": errors.New("refused"), "wait": regent.Postpone(time.Hour)}[m.Value.City]
	})
	jobs := func(states ...rest.JobState) *regent.Jobs[order, int] {
		return task.Jobs(c, regent.JobFilter{States: states})
	}
	cities := func(f regent.JobFilter) (names []string) {
		for _, job := range collect(task.Jobs(c, f).All(ctx)) {
			names = append(names, job.Payload.City)
		}
		return names
	}
	require.Zero(t, must(task.Counts(ctx, c)))
	require.Nil(t, must(task.Find(ctx, c, "none")))
	for i, name := range []string{"ok", "dead", "wait"} {
		must(task.EnqueueWith(ctx, c, order{Number: i + 1, City: name}, regent.EnqueueOptions{ID: "id " + name, UniqueKey: "key " + name}))
	}
	must(task.EnqueueWith(ctx, c, order{City: "later"}, regent.EnqueueOptions{Delay: time.Hour}))
	enqueued := time.Now()
	settle(task, func() bool {
		return must(task.Counts(ctx, c)) == regent.JobCounts{Scheduled: 1, Postponed: 1, DeadLetter: 1, Completed: 1}
	})

	require.Equal(t, []string{"later", "wait", "dead", "ok"}, cities(regent.JobFilter{}))
	require.Equal(t, []string{"wait", "ok"}, cities(regent.JobFilter{States: []rest.JobState{regent.JobPostponed, rest.JobCompleted}}))
	for _, f := range []regent.JobFilter{{Error: "refused"}, {Key: "dead"}, {Match: order{Number: 2, City: "dead"}}} {
		require.Equal(t, []string{"dead"}, cities(f), "%+v", f)
	}
	first := must(jobs().Page(ctx, 3, ""))
	last := must(jobs().Page(ctx, 3, first.Next))
	require.Len(t, first.Jobs, 3)
	require.Len(t, last.Jobs, 1)
	require.Empty(t, last.Next)
	require.Equal(t, []any{new(2), `"ok"`}, []any{last.Jobs[0].Output, last.Jobs[0].Progress})
	require.Equal(t, "2", string(must(must(c.Job(last.Jobs[0].Reference())).Wait(ctx))))
	_, err := jobs().Page(ctx, 3, "damaged")
	require.ErrorContains(t, err, "after is not a cursor")
	require.Equal(t, []string{"dead", "ok"}, cities(regent.JobFilter{Since: enqueued}), "they have finished since")
	require.Equal(t, []string{"later", "wait"}, cities(regent.JobFilter{Until: enqueued}))
	require.Zero(t, must(c.Jobs(regent.JobFilter{Since: enqueued}).Cancel(ctx)))
	require.Zero(t, must(jobs(rest.JobRetrying).Count(ctx)))
	require.Zero(t, must(jobs().Retry(ctx)), "the postponed job has not failed")
	require.Equal(t, 2, must(must(task.Find(ctx, c, "id ok")).Wait(ctx)))

	var states []rest.JobState
	for status, err := range must(task.FindUnique(ctx, c, "key wait")).Watch(ctx) {
		states = append(states, must(status, err).State)
		must(c.Jobs(regent.JobFilter{States: []rest.JobState{regent.JobPostponed}}).Cancel(ctx))
	}
	require.Equal(t, []rest.JobState{regent.JobPostponed, rest.JobCanceled}, states)
	require.Equal(t, regent.JobChanges{Matched: 1, Changed: 1}, must(jobs().Redrive(ctx)))
	require.Equal(t, rest.JobPending, must(task.Find(ctx, c, "id dead")).State)

	for text, refused := range map[string]interface {
		Cancel(context.Context) (regent.JobChanges, error)
	}{"failed": jobs("failed"), "completed": jobs(rest.JobCompleted), "needs a filter": c.Jobs(regent.JobFilter{}),
		"match must not be empty": c.Jobs(regent.JobFilter{Match: map[string]int{}})} {
		_, err := refused.Cancel(ctx)
		require.ErrorContains(t, err, text)
	}
	require.EqualValues(t, 1, must(jobs(rest.JobPending).Count(ctx)))

	// All pages are read, and a payload that cannot be decoded does not end the list.
	must(regent.NewTask[any]("numbers", regent.TaskOptions[any]{}, nil).Enqueue(ctx, c, "text"))
	numbers := regent.NewTask[int]("numbers", regent.TaskOptions[int]{}, nil)
	must(numbers.EnqueueMany(ctx, c, slices.Values(make([]int, 1100))))
	found := collect(numbers.Jobs(c, regent.JobFilter{}).All(ctx))
	require.Len(t, found, 1101)
	require.Equal(t, `"text"`, found[1100].PayloadText)
	require.Error(t, found[1100].PayloadError)
	require.EqualValues(t, 1101, must(numbers.Jobs(c, regent.JobFilter{}).Cancel(ctx)).Changed)
}
