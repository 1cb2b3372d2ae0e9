package regenttest_test

import (
	"context"
	"database/sql"
	"encoding/json"
	"errors"
	"slices"
	"testing"
	"testing/synctest"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
)

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

func TestCapturedJobsAreListedAndRun(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	var handled int
	c, jobs := regenttest.Capture(t, regent.WithPushMiddleware(func(ctx context.Context, messages []regent.Outgoing, next func(context.Context) error) error {
		messages[0].Headers["h"] = "v"
		return next(ctx)
	}), regent.WithHandlerMiddleware(func(ctx context.Context, _ regent.Delivery, next func(context.Context) error) error {
		handled++
		return next(ctx)
	}))
	var calls []int
	var references []string
	double := regent.NewTaskWithOutput("double", regent.TaskOptions[int]{Expires: time.Hour}, func(ctx context.Context, m regent.Message[int]) (int, error) {
		calls, references = append(calls, m.Value), append(references, m.Reference())
		regent.SetProgress(ctx, m.Headers["h"])
		return 2 * m.Value, nil
	})
	parent := regent.NewTaskWithOutput("parent", regent.TaskOptions[regent.NoPayload]{}, func(ctx context.Context, _ regent.Message[regent.NoPayload]) (int, error) {
		return must(double.EnqueueMany(ctx, c, slices.Values([]int{7, 8})))[1].Wait(ctx)
	})
	plain := must(double.Enqueue(ctx, c, 1))
	must(double.EnqueueWith(ctx, regent.WithinPgx(c, pgx.Tx(nil)), 2, regent.EnqueueOptions{Priority: regent.PriorityHigh}))
	later := must(double.EnqueueWith(ctx, regent.WithinSQL(c, (*sql.Tx)(nil)), 3, regent.EnqueueOptions{Delay: 2 * time.Hour}))
	must(double.EnqueueWith(ctx, c, 4, regent.EnqueueOptions{Delay: time.Hour}))
	require.Equal(t, rest.JobCanceled, must(must(double.Enqueue(ctx, c, 5)).Cancel(ctx)).State)
	expiring := must(double.EnqueueWith(ctx, c, 6, regent.EnqueueOptions{Delay: 2 * time.Hour, ExpiresAt: time.Now().Add(time.Hour)}))
	waiting := must(parent.Enqueue(ctx, c, regent.NoPayload{}))

	enqueued := regenttest.Enqueued(jobs, double)
	require.Len(t, enqueued, 6)
	require.Equal(t, regenttest.EnqueuedJob[int]{
		Payload: 3, Reference: later.Reference(), Options: regent.EnqueueOptions{Delay: 2 * time.Hour, Expires: time.Hour, Headers: regent.Headers{"h": "v"}},
	}, enqueued[2])
	require.Equal(t, rest.JobPending, must(plain.Status(ctx)).State)

	require.Equal(t, 5, jobs.Run(t, double, parent))
	require.Equal(t, []any{[]int{2, 1, 8, 7}, 5, plain.Reference()}, []any{calls, handled, references[1]})
	require.Equal(t, []any{2, `"v"`, 16}, []any{must(plain.Wait(ctx)), must(plain.Status(ctx)).Progress, must(waiting.Wait(ctx))})
	require.Equal(t, rest.JobScheduled, must(later.Status(ctx)).State)
	require.Equal(t, 2, jobs.RunWith(t, regenttest.RunOptions{Scheduled: true}, double))
	require.Equal(t, []int{4, 3}, calls[4:])
	require.True(t, must(expiring.Status(ctx)).Expired)

	must(parent.Enqueue(ctx, c, regent.NoPayload{}))
	require.Contains(t, failure(t, func(t testing.TB) { jobs.Run(t, parent) }), `the job of task "double" cannot end`)
}

func TestCaptureFindsDuplicates(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	var calls []string
	handle := func(_ context.Context, m regent.Message[json.RawMessage]) error {
		calls = append(calls, string(m.Value))
		return nil
	}
	unique := regent.NewTask("unique", regent.TaskOptions[json.RawMessage]{Unique: true}, handle)
	newest := regent.NewTask("newest", regent.TaskOptions[json.RawMessage]{OneRunPer: func(json.RawMessage) string { return "k" }}, handle)
	duplicate := func(payload string, o regent.EnqueueOptions) bool {
		return must(unique.EnqueueWith(ctx, c, json.RawMessage(payload), o)).Duplicate()
	}
	timer := regent.EnqueueOptions{ID: "timer", Delay: time.Hour}
	require.Equal(t, []bool{false, true, false, false, true, false, true, false}, []bool{
		duplicate(`{"a":1,"b":2}`, regent.EnqueueOptions{}), duplicate(`{"b":2.0,"a":1}`, regent.EnqueueOptions{}), duplicate(`{"a":"1","b":2}`, regent.EnqueueOptions{}),
		duplicate(`1`, regent.EnqueueOptions{ID: "id"}), duplicate(`2`, regent.EnqueueOptions{ID: "id"}),
		duplicate(`3`, timer), duplicate(`4`, timer), duplicate(`3`, regent.EnqueueOptions{}),
	})
	must(newest.EnqueueMany(ctx, c, slices.Values([]json.RawMessage{[]byte("5"), []byte("6")})))
	jobs.RunWith(t, regenttest.RunOptions{Scheduled: true}, unique, newest)
	require.Equal(t, []string{`{"a":1,"b":2}`, `{"a":"1","b":2}`, "1", "3", "6", "4"}, calls)
	require.False(t, duplicate(`{"a":1,"b":2}`, regent.EnqueueOptions{}))
}

func TestCapturedFailures(t *testing.T) {
	t.Parallel()
	ctx, errBusy := t.Context(), errors.New("busy")
	c, jobs := regenttest.Capture(t)
	var events []string
	task := regent.NewTask("t", regent.TaskOptions[string]{
		RetryLimit: new(1), RetryOn: func(err error) bool { return err == errBusy },
		OnFailure: func(_ context.Context, f regent.Failure[string]) error {
			events = append(events, "hook "+*f.Payload+": "+f.Error)
			return nil
		},
	}, func(ctx context.Context, m regent.Message[string]) error {
		switch m.Value {
		case "busy":
			return errBusy
		case "later":
			return regent.Postpone(time.Hour)
		case "own ack":
			unusable := new(sql.Tx) // a statement would panic
			return errors.Join(regent.WithinPgx(c, pgx.Tx(nil)).Ack(ctx, m.PoppedMessage), regent.WithinSQL(nil, unusable).Ack(ctx, m.PoppedMessage))
		}
		panic("broken")
	})
	enqueued := must(task.EnqueueMany(ctx, c, slices.Values([]string{"busy", "later", "own ack", "other"})))
	jobs.RunWith(t, regenttest.RunOptions{Scheduled: true, OnError: func(err error) { events = append(events, err.Error()) }}, task)
	require.Equal(t, []string{"busy", "busy", "panic: broken", "hook busy: busy", "hook other: panic: broken"}, events)
	for i, want := range []rest.JobState{rest.JobDeadLetter, regent.JobPostponed, rest.JobCompleted, rest.JobDeadLetter} {
		require.Equal(t, want, must(enqueued[i].Status(ctx)).State)
	}

	must(task.Enqueue(ctx, c, "busy"))
	require.Equal(t, `run the captured jobs: task "t" has failed for payload "busy": busy`, failure(t, func(t testing.TB) { jobs.Run(t, task) }))
	var endless *regent.Task[int, regent.NoOutput]
	endless = regent.NewTask("endless", regent.TaskOptions[int]{}, func(ctx context.Context, _ regent.Message[int]) error {
		_, err := endless.Enqueue(ctx, c, 0)
		return err
	})
	must(endless.Enqueue(ctx, c, 0))
	require.Contains(t, failure(t, func(t testing.TB) { jobs.Run(t, endless) }), "still enqueue jobs")
}

func TestCaptureRefusesWhatItCannotStore(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	task := regent.NewTask("t", regent.TaskOptions[any]{}, func(context.Context, regent.Message[any]) error { return nil })
	_, err := task.Enqueue(ctx, c, int64(1<<53+1))
	require.ErrorContains(t, err, "would arrive with another value")
	require.Empty(t, regenttest.Enqueued(jobs, task))
	_, err = regent.Push(ctx, c, "q", regent.Item[int]{Headers: &regent.Headers{"h": "v"}})
	require.ErrorContains(t, err, "use regenttest.Start")
	_, err = regent.WithinPgx(c, pgx.Tx(nil)).Push(ctx, "q", regent.Item[any]{})
	require.ErrorContains(t, err, "use regenttest.Start")
	w := regent.NewWorker(c)
	w.NoSignals = true
	w.Add(task, regent.Consumer{})
	require.ErrorContains(t, w.Run(ctx), "use regenttest.Start")
}

func TestNoCapturedAttemptStartsAfterTheExpiry(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c, jobs := regenttest.Capture(t)
		task := regent.NewTask("code", regent.TaskOptions[int]{Expires: 90 * time.Second}, func(context.Context, regent.Message[int]) error {
			time.Sleep(time.Minute)
			return errors.New("no signal")
		})
		job := must(task.Enqueue(t.Context(), c, 1))
		var failures int
		jobs.RunWith(t, regenttest.RunOptions{OnError: func(error) { failures++ }}, task)
		require.Equal(t, 2, failures)
		require.EqualValues(t, rest.JobDeadLetter, must(job.Status(t.Context())).State)
	})
}
