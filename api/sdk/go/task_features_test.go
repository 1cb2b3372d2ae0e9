package regent_test

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net/http"
	"path"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
)

var errBusy = errors.New("busy")

func (f taskFixture) retryOn(t *testing.T) {
	failures := make(chan string, 10)
	o := regent.TaskOptions[string]{
		RetryLimit: new(1), Backoff: -1,
		RetryOn: func(err error) bool {
			if err.Error() == "confusing" {
				panic(err)
			}
			return errors.Is(err, errBusy)
		},
		OnFailure: func(_ context.Context, failure regent.Failure[string]) error {
			failures <- *failure.Payload
			return nil
		},
	}
	var postponed atomic.Bool
	handle := func(ctx context.Context, m regent.Message[string]) error {
		switch m.Value {
		case "listed":
			return fmt.Errorf("listed: %w", errBusy)
		case "explicit":
			return regent.RetryAfter(0, errors.New("explicit"))
		case "postponed":
			if !postponed.Swap(true) {
				return regent.Postpone(0)
			}
			return fmt.Errorf("postponed: %w", errBusy)
		case "panic":
			panic("broken")
		case "timed out":
			<-ctx.Done()
		}
		return errors.New(m.Value)
	}
	task := regent.NewTask(t.Name(), o, handle)
	o.Timeout = time.Millisecond
	slow := regent.NewTask(t.Name()+" slow", o, handle)
	startWorker(t, f.c, quiet, task, slow)
	attempts := map[string]int{"listed": 2, "explicit": 2, "postponed": 2, "confusing": 2, "other": 1, "panic": 1, "timed out": 1}
	jobs := map[string]*regent.Job[regent.NoOutput]{"timed out": must(slow.Enqueue(t.Context(), f.c, "timed out"))}
	for payload := range attempts {
		if jobs[payload] == nil {
			jobs[payload] = must(task.Enqueue(t.Context(), f.c, payload))
		}
	}
	for range attempts {
		payload := <-failures
		requireFailure(t, jobs[payload], rest.JobDeadLetter, payload)
		require.Equal(t, attempts[payload], must(jobs[payload].Status(t.Context())).Attempts, payload)
	}
}

func (f taskFixture) maxBackoff(t *testing.T) {
	for _, first := range []time.Duration{3 * time.Hour, 9 * time.Hour} {
		o := orderOptions{Backoff: first, MaxBackoff: 4 * time.Hour}
		task := regent.NewTask(fmt.Sprint(t.Name(), first), o, func(context.Context, regent.Message[order]) error { return errBusy })
		startWorker(t, f.c, quiet, task)
		job := must(task.Enqueue(t.Context(), f.c, order{}))
		awaitState(t, job, rest.JobRetrying)
		require.WithinRange(t, must(job.Status(t.Context())).RunAt, time.Now().Add(70*time.Minute), time.Now().Add(4*time.Hour), "the default limit is an hour")
	}
	must(regent.NewTask(t.Name(), orderOptions{MaxBackoff: time.Second}, nil).Enqueue(t.Context(), f.c, order{}))
	require.Equal(t, "1000", f.query(t, `SELECT retry_backoff_ms::text FROM queen.queues WHERE name = $1`, t.Name()), "it lowers the default too")
}

func (f taskFixture) unique(t *testing.T) {
	ctx := t.Context()
	task := regent.NewTask(t.Name(), orderOptions{Unique: true, RetryLimit: new(1), Backoff: time.Hour}, func(_ context.Context, m regent.Message[order]) error {
		if m.Value.City == "failing" {
			return errBusy
		}
		return nil
	})
	enqueue := func(to regent.Enqueuer, city string, o regent.EnqueueOptions) *regent.Job[regent.NoOutput] {
		t.Helper()
		job := must(task.EnqueueWith(ctx, to, order{City: city}, o))
		require.False(t, job.Duplicate())
		return job
	}
	requireHeld := func(city string, first *regent.Job[regent.NoOutput]) {
		t.Helper()
		for _, o := range []regent.EnqueueOptions{{}, {Priority: regent.PriorityHigh}, {Delay: time.Hour}} {
			job := must(task.EnqueueWith(ctx, f.c, order{City: city}, o))
			require.Equal(t, []any{true, first.Reference()}, []any{job.Duplicate(), job.Reference()})
		}
	}

	delayed := enqueue(f.c, "delayed", regent.EnqueueOptions{Delay: time.Hour})
	requireHeld("delayed", delayed)
	enqueue(f.c, "delayed", regent.EnqueueOptions{UniqueKey: "own"})
	require.True(t, must(task.EnqueueWith(ctx, f.c, order{Number: 9}, regent.EnqueueOptions{UniqueKey: "own"})).Duplicate())
	must(delayed.Cancel(ctx))
	enqueue(f.c, "delayed", regent.EnqueueOptions{})

	require.ErrorIs(t, pgx.BeginFunc(ctx, f.Pool, func(tx pgx.Tx) error {
		enqueue(regent.WithinPgx(f.c, tx), "failing", regent.EnqueueOptions{})
		return errBusy
	}), errBusy)
	failing, completing := enqueue(f.c, "failing", regent.EnqueueOptions{}), enqueue(f.c, "completing", regent.EnqueueOptions{Priority: regent.PriorityLow})
	requireHeld("completing", completing)
	startWorker(t, f.c, quiet, task)
	must(wait(t, completing))
	enqueue(f.c, "completing", regent.EnqueueOptions{})
	awaitState(t, failing, rest.JobRetrying)
	requireHeld("failing", failing)
	must(failing.Retry(ctx))
	requireFailure(t, failing, rest.JobDeadLetter, "busy")
	enqueue(f.c, "failing", regent.EnqueueOptions{})

	byCity := regent.NewTask(t.Name()+" by", orderOptions{UniqueBy: city, OrderBy: func(o order) string { return fmt.Sprint(o.Number) }}, nil)
	for n, want := range []bool{false, true} {
		require.Equal(t, want, must(byCity.Enqueue(ctx, f.c, order{n, "Oslo"})).Duplicate())
	}
}

func (f taskFixture) duplicateIDs(t *testing.T) {
	ctx, task := t.Context(), regent.NewTask(t.Name(), orderOptions{}, nil)
	check := func(to regent.Enqueuer, id string) {
		for _, delay := range []time.Duration{0, time.Hour} {
			for _, want := range []bool{false, true} {
				require.Equal(t, want, must(task.EnqueueWith(ctx, to, order{}, regent.EnqueueOptions{ID: fmt.Sprint(id, delay), Delay: delay})).Duplicate())
				require.False(t, must(task.EnqueueWith(ctx, to, order{}, regent.EnqueueOptions{Delay: delay})).Duplicate())
			}
		}
	}
	check(f.c, "client")
	require.NoError(t, pgx.BeginFunc(ctx, f.Pool, func(tx pgx.Tx) error {
		check(regent.WithinPgx(nil, tx), "transaction")
		return nil
	}))
}

func (f taskFixture) expiry(t *testing.T) {
	ctx := t.Context()
	task, numbers := recordCalls(t.Name(), orderOptions{Expires: time.Millisecond, Unique: true})
	enqueue := func(n int, o regent.EnqueueOptions) *regent.Job[regent.NoOutput] {
		return must(task.EnqueueWith(ctx, f.c, order{Number: n}, o))
	}
	past, tomorrow := time.Now().Add(-time.Hour), time.Now().Add(24*time.Hour).Truncate(time.Second)
	for _, job := range []*regent.Job[regent.NoOutput]{
		enqueue(1, regent.EnqueueOptions{}), enqueue(2, regent.EnqueueOptions{ExpiresAt: past, Priority: regent.PriorityHigh}), enqueue(3, regent.EnqueueOptions{Delay: 1}),
	} {
		requireFailure(t, job, rest.JobCanceled, "expired")
		require.True(t, must(job.Status(ctx)).Expired)
	}
	later := must(enqueue(4, regent.EnqueueOptions{At: tomorrow, Expires: time.Hour}).Status(ctx))
	require.Equal(t, []any{rest.JobScheduled, false, tomorrow.Add(time.Hour).UTC()}, []any{later.State, later.Expired, later.ExpiresAt.UTC()})
	require.False(t, enqueue(1, regent.EnqueueOptions{ExpiresAt: tomorrow}).Duplicate(), "an expired job holds no key")
	regenttest.DrainTask(t, f.c, task, regenttest.DrainOptions{})
	require.Equal(t, []int{1}, numbers())
}

func (f taskFixture) cron(t *testing.T) {
	ctx, started, proceed := t.Context(), make(chan string, 10), make(chan struct{})
	o := regent.TaskOptions[regent.NoPayload]{Cron: "0 6 1 1 *", Timezone: "Asia/Tokyo", Unique: true, Expires: time.Hour, Priority: regent.PriorityHigh}
	task := regent.NewTask(t.Name(), o, func(_ context.Context, m regent.Message[regent.NoPayload]) error {
		started <- m.Reference()
		<-proceed
		return nil
	})
	schedule := func(column string) string {
		return f.query(t, `SELECT coalesce((SELECT (`+column+`)::text FROM queen.schedules WHERE queue = $1), '')`, t.Name())
	}
	fire := func() {
		must(f.Pool.Exec(ctx, `UPDATE queen.schedules SET next_at = now(), fire_at = now() WHERE queue = $1`, t.Name()))
		require.Eventually(t, func() bool { return schedule("next_at > now()") == "true" }, 2*time.Minute, 10*time.Millisecond)
	}
	stops := []func(){startWorker(t, f.c, quiet, task), startWorker(t, f.c, quiet, task)}
	require.Eventually(t, func() bool { return schedule("name") != "" }, 2*time.Minute, 10*time.Millisecond)
	require.Equal(t, "12-31 21:00", schedule(`to_char(next_at AT TIME ZONE 'UTC', 'MM-DD HH24:MI')`))
	fire()
	first := must(task.Job(f.c, <-started))
	require.WithinRange(t, must(first.Status(ctx)).ExpiresAt, time.Now(), time.Now().Add(time.Hour))
	require.True(t, must(task.Enqueue(ctx, f.c, regent.NoPayload{})).Duplicate())
	fire()
	close(proceed)
	must(wait(t, first))
	fire()
	must(wait(t, must(task.Job(f.c, <-started))))
	pushed := regenttest.Pushed[any](t, f.c, t.Name())
	require.Len(t, pushed, 2, "the time during the first job was skipped")
	require.Equal(t, "null", string(pushed[0].Payload))
	require.Contains(t, pushed[0].Partition, "high")
	for _, stop := range stops {
		stop()
	}

	workOnce(t, f.c, t.Name(), orderOptions{})
	require.Empty(t, schedule("name"), "removing the option ends the schedule")
	require.ErrorContains(t, regent.Work(ctx, f.c, regent.NewTaskWithOutput(t.Name()+" bad", orderOptions{Cron: "often"}, double)), "cron")
}

// roundTripper is an http.RoundTripper.
type roundTripper func(*http.Request) (*http.Response, error)

func (f roundTripper) RoundTrip(r *http.Request) (*http.Response, error) { return f(r) }

// clientThrough returns a client of the fixture's server whose requests pass through intercept if their path matches pattern.
func (f taskFixture) clientThrough(pattern string, intercept func(r *http.Request, send roundTripper) (*http.Response, error)) *regent.Client {
	inner := f.c.ClientInterface.(*rest.Client)
	return must(regent.New(inner.Server, regent.WithHTTPClient(&http.Client{Transport: roundTripper(func(r *http.Request) (*http.Response, error) {
		if must(path.Match(pattern, r.URL.Path)) {
			return intercept(r, inner.Client.Do)
		}
		return inner.Client.Do(r)
	})})))
}

func (f taskFixture) progress(t *testing.T) {
	ctx, proceed := t.Context(), make(chan struct{})
	var requests atomic.Int64
	c := f.clientThrough("/api/v1/progress", func(r *http.Request, send roundTripper) (*http.Response, error) {
		if requests.Add(1) == 1 {
			return nil, errBusy
		}
		return send(r)
	})
	task := regent.NewTaskWithOutput(t.Name(), orderOptions{Backoff: time.Hour}, func(ctx context.Context, m regent.Message[order]) (*order, error) {
		switch {
		case m.Value.City == "unstorable":
			regent.SetProgress(ctx, func() {})
			regent.SetProgress(ctx, strings.Repeat("x", 70_000))
			return nil, nil
		case m.Value.City == "own ack":
			regent.SetProgress(ctx, 1)
			regent.SetProgress(ctx, 2)
			return nil, pgx.BeginFunc(ctx, f.Pool, func(tx pgx.Tx) error { return regent.WithinPgx(c, tx).Ack(ctx, m.PoppedMessage) })
		case m.Attempt == 2:
			return nil, regent.SetOutput(ctx, c, m.PoppedMessage, "almost", 0)
		}
		regent.SetProgress(ctx, map[string]int64{"done": 1<<53 + 1})
		err := regent.SetOutput(ctx, c, m.PoppedMessage, "half", 0)
		<-proceed
		for n := range 10_001 {
			regent.SetProgress(ctx, n)
		}
		return nil, errors.Join(err, errBusy)
	})
	log, began := new(lockedLog), time.Now()
	startWorker(t, c, slog.New(slog.NewTextHandler(log, nil)), task)
	job := must(task.Enqueue(ctx, c, order{}))
	require.Eventually(t, func() bool { return must(job.Status(ctx)).Progress == `{"done":9007199254740993}` }, 2*time.Minute, 10*time.Millisecond)
	close(proceed)
	awaitState(t, job, rest.JobRetrying)
	require.LessOrEqual(t, requests.Load(), 3+int64(4*time.Since(began).Seconds()))
	must(job.Retry(ctx))
	require.Nil(t, must(wait(t, job)), "an output of another type is not the result")
	require.Equal(t, "10000", must(job.Status(ctx)).Progress)

	for city, want := range map[string]string{"own ack": "2", "unstorable": ""} {
		job := must(task.Enqueue(ctx, c, order{City: city}))
		must(wait(t, job))
		status := must(job.Status(ctx))
		require.Equal(t, []any{1, want}, []any{status.Attempts, status.Progress})
	}
	require.Equal(t, 1, strings.Count(log.String(), "progress cannot be stored"), log)
	regent.SetProgress(ctx, "outside a handler")
}
