package regent_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"sync/atomic"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

func requireStatus(t *testing.T, status int, err error) {
	t.Helper()
	var response *regent.Error
	require.ErrorAs(t, err, &response)
	require.Equal(t, status, response.Status)
}

func (f stepFixture) signals(t *testing.T) {
	ctx := t.Context()
	task := stepTask(t, intOptions{Rollout: -1}, func(ctx context.Context, _ regent.Message[int]) (order, error) {
		return regent.WaitForSignal[order](ctx, "go", time.Hour)
	})
	early := must(task.Enqueue(ctx, f.c, 0))
	require.False(t, must(early.SendSignal(ctx, "go", order{1<<53 + 1, "<Köln>"})))
	require.True(t, must(early.SendSignal(ctx, "go", order{Number: 2})))
	job := start(t, f.c, task)
	require.Equal(t, order{1<<53 + 1, "<Köln>"}, must(wait(t, early)))
	require.True(t, must(early.SendSignal(ctx, "go", nil)))
	requireStatus(t, http.StatusConflict, errorOf(early.SendSignal(ctx, "other", nil)))
	unknown := must(task.Job(f.c, regent.JobReference(task.Name(), "", "none")))
	requireStatus(t, http.StatusNotFound, errorOf(unknown.SendSignal(ctx, "go", nil)))
	require.ErrorContains(t, errorOf(job.SendSignal(ctx, "", nil)), "name must have")
	require.ErrorContains(t, errorOf(job.SendSignal(ctx, "go", errDeclined)), "no exported field")

	awaitEntry(t, job, "go")
	tx := must(f.Pool.Begin(ctx))
	require.False(t, must(regent.WithinPgx(nil, tx).SendSignal(ctx, job.Reference(), "go", order{Number: 3})))
	require.NoError(t, tx.Rollback(ctx))
	other := must(f.openSQL(t).BeginTx(ctx, nil))
	require.False(t, must(regent.WithinSQL(nil, other).SendSignal(ctx, job.Reference(), "go", order{Number: 4})))
	require.True(t, must(regent.WithinSQL(nil, other).SendSignal(ctx, job.Reference(), "go", order{Number: 5})))
	require.NoError(t, other.Commit())
	require.Equal(t, order{Number: 4}, must(wait(t, job)))

	mistyped := must(task.Enqueue(ctx, f.c, 0))
	must(mistyped.SendSignal(ctx, "go", "secret"))
	requireFailure(t, mistyped, rest.JobDeadLetter, `the value of signal "go" cannot be decoded`)
	require.NotContains(t, must(mistyped.Status(ctx)).LastError, "secret")
}

// The job catches two timeouts, and fails with the third until it is redriven.
func (f stepFixture) signalTimeouts(t *testing.T) {
	var ran trail
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (value int, err error) {
		for i, timeout := range []time.Duration{-time.Second, 200 * time.Millisecond} {
			if _, err = regent.WaitForSignal[int](ctx, "go", timeout); !errors.Is(err, regent.ErrSignalTimeout) {
				return 0, fmt.Errorf("a recorded timeout must stay one: %w", err)
			}
			ran.step(ctx, fmt.Sprint("remind ", i), nil)
		}
		if value, err = regent.WaitForSignal[int](ctx, "go", time.Millisecond); err != nil {
			return 0, fmt.Errorf("give up: %w", err)
		}
		return value, nil
	})
	job := start(t, f.c, task)
	requireFailure(t, job, rest.JobDeadLetter, `give up: the signal has not arrived in time: "go"`)
	require.Equal(t, 1, must(job.Status(t.Context())).Attempts)
	must(job.SendSignal(t.Context(), "go", 7))
	redrive(t, f.c, task)
	require.Equal(t, 7, must(wait(t, job)))
	require.Equal(t, []string{"remind 0", "remind 1"}, ran.all())
}

// Only the signal that a job waits for delivers it early.
func (f stepFixture) signalDuringBackoff(t *testing.T) {
	const century = 100 * 365 * 24 * time.Hour
	var calls atomic.Int32
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		calls.Add(1)
		switch m.Value {
		case 0:
			return nil, regent.RetryAfter(time.Hour, errDeclined)
		case 1:
			return nil, regent.Sleep(ctx, "go", century)
		}
		return regent.WaitForSignal[any](ctx, "go", century)
	})
	startWorker(t, f.c, quiet, task)
	jobs := must(task.EnqueueMany(t.Context(), f.c, slices.Values([]int{0, 1, 2})))
	for i, job := range jobs {
		awaitState(t, job, []rest.JobState{rest.JobRetrying, regent.JobPostponed, regent.JobPostponed}[i])
		must(job.SendSignal(t.Context(), "go", nil))
	}
	must(wait(t, jobs[2]))
	require.EqualValues(t, 4, calls.Load())
	require.WithinDuration(t, time.Now().Add(time.Hour), must(jobs[0].Status(t.Context())).RunAt, 10*time.Minute)
	require.WithinDuration(t, time.Now().Add(365*24*time.Hour), must(jobs[1].Status(t.Context())).RunAt, 10*time.Minute)
}

// The status inside a transaction has all members of the one from the server.
func (f stepFixture) statusInATransaction(t *testing.T) {
	job := start(t, f.c, stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		regent.SetProgress(ctx, "half")
		return regent.WaitForSignal[int](ctx, "go", time.Hour)
	}))
	requireSame := func(state rest.JobState) {
		tx := must(f.Pool.Begin(t.Context()))
		defer tx.Rollback(t.Context())
		inside := must(regent.WithinPgx(nil, tx).JobStatus(t.Context(), job.Reference(), ""))
		outside := must(must(f.c.Job(job.Reference())).Status(t.Context()))
		require.WithinDuration(t, outside.RunAt, inside.RunAt, time.Millisecond)
		require.WithinDuration(t, outside.StartedAt, inside.StartedAt, time.Millisecond)
		require.WithinDuration(t, outside.FinishedAt, inside.FinishedAt, time.Millisecond)
		outside.RunAt, outside.StartedAt, outside.FinishedAt = inside.RunAt, inside.StartedAt, inside.FinishedAt
		require.Equal(t, outside, inside)
		require.Equal(t, []any{state, `"half"`}, []any{inside.State, inside.Progress})
	}
	awaitEntry(t, job, "go")
	requireSame(regent.JobPostponed)
	must(job.SendSignal(t.Context(), "go", 7))
	require.Equal(t, 7, must(job.Wait(t.Context())))
	requireSame(rest.JobCompleted)
}
