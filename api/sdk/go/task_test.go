package regent_test

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/regentserver"
	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest"
)

type orderOptions = regent.TaskOptions[order]

var quiet = slog.New(slog.DiscardHandler)

func city(o order) string { return o.City }

func double(_ context.Context, m regent.Message[order]) (int, error) { return 2 * m.Value.Number, nil }

// startWorker runs tasks until the returned function is called or the test ends.
func startWorker(t *testing.T, c *regent.Client, logger *slog.Logger, tasks ...regent.AnyTask) (stop func()) {
	w := regent.NewWorker(c)
	w.NoSignals, w.Logger = true, logger
	for _, task := range tasks {
		w.Add(task, regent.Consumer{Wait: 50 * time.Millisecond})
	}
	ctx, cancel := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- w.Run(ctx) }()
	stop = sync.OnceFunc(func() {
		cancel()
		require.NoError(t, <-ended)
	})
	t.Cleanup(stop)
	return stop
}

func wait[R any](t *testing.T, job *regent.Job[R]) (R, error) {
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Minute)
	defer cancel()
	return job.Wait(ctx)
}

func requireFailure[R any](t *testing.T, job *regent.Job[R], state rest.JobState, lastError string) {
	t.Helper()
	_, err := wait(t, job)
	var failure *regent.JobFailedError
	require.ErrorAs(t, err, &failure)
	require.Equal(t, state, failure.State)
	require.Contains(t, failure.LastError, lastError)
}

func awaitState[R any](t *testing.T, job *regent.Job[R], state rest.JobState) {
	t.Helper()
	require.Eventually(t, func() bool { return must(job.Status(t.Context())).State == state }, 2*time.Minute, 10*time.Millisecond)
}

// recordCalls returns a task that records the number of each payload, and a function that returns them.
func recordCalls(name string, o orderOptions) (*regent.Task[order, regent.NoOutput], func() []int) {
	var mu sync.Mutex
	var numbers []int
	task := regent.NewTask(name, o, func(_ context.Context, m regent.Message[order]) error {
		mu.Lock()
		defer mu.Unlock()
		numbers = append(numbers, m.Value.Number)
		return nil
	})
	return task, func() []int {
		mu.Lock()
		defer mu.Unlock()
		return slices.Clone(numbers)
	}
}

// taskFixture is an embedded server, which also fires timers.
type taskFixture struct {
	*dbtest.Database
	c *regent.Client
}

func TestTasks(t *testing.T) {
	t.Parallel()
	database := dbtest.Reused(t)
	server := must(regentserver.Start(t.Context(), regentserver.Options{DSN: database.DSN, Logger: quiet}))
	t.Cleanup(func() { require.NoError(t, server.Close()) })
	f := taskFixture{database, server.Client()}
	for name, test := range map[string]func(*testing.T){
		"outputs": f.outputs, "failures": f.failures, "unstorable outputs": f.unstorableOutputs, "cancel and retry": f.cancelAndRetry,
		"own acks":   f.ownAcks,
		"priorities": f.priorities, "keys": f.keys, "ids": f.ids, "transaction": f.transaction, "definition": f.definition,
		"drain": f.drain, "invalid jobs": f.invalidJobs, "rollout": f.rollout, "last failure": f.lastFailure, "long delays": f.longDelays,
		"payloads": f.payloadsArriveOrAreRefused, "undecodable secrets": f.undecodableSecrets, "varying encoding": f.varyingEncoding,
		"max running": f.maxRunning, "waiting handlers": f.waitingHandlers, "held slots": f.heldSlots, "hung slots": f.hungSlots,
		"retry on": f.retryOn, "max backoff": f.maxBackoff, "unique": f.unique, "duplicate ids": f.duplicateIDs, "expiry": f.expiry,
		"cron": f.cron, "progress": f.progress, "many with options": f.manyWithOptions, "many in chunks": f.manyInChunks,
		"debounce": f.debounce, "concurrent debounce": f.concurrentDebounce, "polling": f.polling, "set schedule": f.setSchedule,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func (f taskFixture) query(t *testing.T, sql string, args ...any) (text string) {
	require.NoError(t, f.Pool.QueryRow(t.Context(), sql, args...).Scan(&text))
	return text
}

func (f taskFixture) outputs(t *testing.T) {
	ctx := t.Context()
	doubling := regent.NewTaskWithOutput(t.Name(), orderOptions{}, double)
	require.Equal(t, 6, must(doubling.Call(ctx, order{Number: 3})))
	job := must(doubling.Enqueue(ctx, f.c, order{Number: 0}))
	require.Equal(t, regent.JobStatus[int]{State: rest.JobPending}, must(job.Status(ctx)))
	brief, cancel := context.WithTimeout(ctx, dbtest.Scaled(50*time.Millisecond))
	defer cancel()
	_, err := job.Wait(brief)
	require.ErrorIs(t, err, context.DeadlineExceeded)

	optional := regent.NewTaskWithOutput(t.Name()+" nil", orderOptions{}, func(context.Context, regent.Message[order]) (*order, error) { return nil, nil })
	plain, _ := recordCalls(t.Name()+" none", orderOptions{})
	startWorker(t, f.c, quiet, doubling, optional, plain)
	require.Equal(t, 0, must(wait(t, job)))
	status := must(must(doubling.Job(f.c, job.Reference())).Status(ctx))
	require.Equal(t, []any{rest.JobCompleted, 1, new(0)}, []any{status.State, status.Attempts, status.Output})
	require.Nil(t, must(wait(t, must(optional.Enqueue(ctx, f.c, order{})))))
	without := must(plain.Enqueue(ctx, f.c, order{}))
	must(wait(t, without))
	require.Nil(t, must(f.c.GetJobWithResponse(ctx, without.Reference(), nil)).JSON200.Output)

	_, err = doubling.Job(f.c, without.Reference())
	require.ErrorContains(t, err, "not that of a job of task")
	_, err = wait(t, must(regent.NewTaskWithOutput[order, int](plain.Name(), orderOptions{}, nil).Job(f.c, without.Reference())))
	require.ErrorIs(t, err, regent.ErrNoOutput)
	_, err = wait(t, must(regent.NewTaskWithOutput[order, string](t.Name(), orderOptions{}, nil).Job(f.c, job.Reference())))
	require.ErrorContains(t, err, "the output does not match")
	require.ErrorContains(t, err, "returns: cannot unmarshal number into a value of type string", "the decoder's own text can quote the output")
	requireFailure(t, must(doubling.Job(f.c, regent.JobReference(t.Name(), "", "none"))), rest.JobUnknown, "")
}

func (f taskFixture) failures(t *testing.T) {
	var calls atomic.Int32
	task := regent.NewTask(t.Name(), orderOptions{RetryLimit: new(2), Backoff: -1, Rollout: -1}, func(context.Context, regent.Message[order]) error {
		return fmt.Errorf("call %d", calls.Add(1))
	})
	slow := regent.NewTask(t.Name()+" slow", orderOptions{RetryLimit: new(0), Timeout: time.Millisecond}, func(ctx context.Context, _ regent.Message[order]) error {
		<-ctx.Done()
		return nil
	})
	startWorker(t, f.c, quiet, task, slow)
	requireFailure(t, must(task.Enqueue(t.Context(), f.c, order{})), rest.JobDeadLetter, "call 3")
	requireFailure(t, must(slow.Enqueue(t.Context(), f.c, order{})), rest.JobDeadLetter, "timed out")
	other := regent.NewTask[string](t.Name(), regent.TaskOptions[string]{}, nil)
	requireFailure(t, must(other.Enqueue(t.Context(), f.c, "text")), rest.JobDeadLetter, "the payload cannot be decoded")
}

func (f taskFixture) undecodableSecrets(t *testing.T) {
	type login struct {
		Code  int8
		At    time.Time
		Tries map[string]int
		Pin   int `json:"pin,string"`
		Seen  map[int8]bool
		Cards []*struct {
			Limits map[string]struct{ Day int } `json:"by_shop"`
		}
	}
	task := regent.NewTask(t.Name(), regent.TaskOptions[login]{Rollout: -1}, func(context.Context, regent.Message[login]) error { return nil })
	other := regent.NewTask[map[string]any](t.Name(), regent.TaskOptions[map[string]any]{}, nil)
	startWorker(t, f.c, quiet, task)
	for named, payload := range map[string]map[string]any{
		"Code": {"Code": 493817}, "time.ParseError": {"At": "493817"}, "Tries": {"Tries": map[string]string{"493817": ""}},
		"pin": {"pin": "x493817"}, "Seen": {"Seen": map[string]bool{"493817": true}},
		"Cards.by_shop of type int": {"Cards": json.RawMessage(`[{"by_shop": {"a.493817": {"Day": ""}}}]`)},
	} {
		job := must(other.Enqueue(t.Context(), f.c, payload))
		requireFailure(t, job, rest.JobDeadLetter, named)
		require.NotContains(t, must(job.Status(t.Context())).LastError, "493817")
	}
}

func (f taskFixture) cancelAndRetry(t *testing.T) {
	ctx := t.Context()
	task := regent.NewTaskWithOutput(t.Name(), orderOptions{Backoff: time.Hour}, func(_ context.Context, m regent.Message[order]) (int, error) {
		if m.Attempt == 1 {
			return 0, errors.New("first")
		}
		return m.Attempt, nil
	})
	startWorker(t, f.c, quiet, task)
	retried, canceled := must(task.Enqueue(ctx, f.c, order{})), must(task.Enqueue(ctx, f.c, order{}))
	awaitState(t, retried, rest.JobRetrying)
	status := must(retried.Status(ctx))
	require.Equal(t, "first", status.LastError)
	require.Greater(t, time.Until(status.RunAt), 30*time.Minute, "the queue's back-off applies")
	must(retried.Retry(ctx))
	require.Equal(t, 2, must(wait(t, retried)))
	awaitState(t, canceled, rest.JobRetrying)
	require.Equal(t, rest.JobCanceled, must(canceled.Cancel(ctx)).State)
	requireFailure(t, canceled, rest.JobCanceled, "")
}

func (f taskFixture) priorities(t *testing.T) {
	task, numbers := recordCalls(t.Name(), orderOptions{Priority: regent.PriorityLow, Concurrency: 1, MaxConcurrency: 1})
	for n, priority := range []regent.Priority{"", regent.PriorityNormal, regent.PriorityHigh} {
		must(task.EnqueueWith(t.Context(), f.c, order{Number: n}, regent.EnqueueOptions{Priority: priority}))
	}
	regenttest.DrainTask(t, f.c, task, regenttest.DrainOptions{})
	require.Equal(t, []int{2, 1, 0}, numbers())
}

func (f taskFixture) keys(t *testing.T) {
	for name, test := range map[string]struct {
		options orderOptions
		ordered string
		want    []int
	}{
		"OrderBy":     {orderOptions{OrderBy: city, MaxConcurrency: 3}, "true", []int{0, 1, 2}},
		"OneRunPer":   {orderOptions{OneRunPer: city, MaxConcurrency: 3}, "true", []int{2}},
		"PartitionBy": {orderOptions{PartitionBy: city, PartitionConcurrency: 1, MaxConcurrency: 3}, "false", []int{0, 1, 2}},
	} {
		task, numbers := recordCalls(t.Name()+name, test.options)
		first := must(task.Enqueue(t.Context(), f.c, order{0, "Oslo"}))
		for n := range 2 {
			must(task.Enqueue(t.Context(), f.c, order{n + 1, "Oslo"}))
		}
		regenttest.RequirePushed(t, f.c, task.Name(), order{2, "Oslo"}, "Oslo")
		regenttest.DrainTask(t, f.c, task, regenttest.DrainOptions{})
		require.Equal(t, test.want, numbers(), name)
		must(wait(t, first))
		require.Equal(t, test.ordered, f.query(t, `SELECT ordered::text FROM queen.queues WHERE name = $1`, task.Name()), name)
		require.Equal(t, new(int32(3)), must(regent.NewQueue(f.c, task.Name()).Group(task.Group()).Controls(t.Context())).MaxConcurrency, name)
	}
}

func (f taskFixture) ids(t *testing.T) {
	ctx := t.Context()
	task, numbers := recordCalls(t.Name(), orderOptions{PartitionBy: city})
	enqueue := func(n int, city string, o regent.EnqueueOptions) *regent.Job[regent.NoOutput] {
		return must(task.EnqueueWith(ctx, f.c, order{n, city}, o))
	}
	require.Equal(t, enqueue(1, "a", regent.EnqueueOptions{ID: "now"}).Reference(), enqueue(-1, "a", regent.EnqueueOptions{ID: "now"}).Reference())
	later, soon := regent.EnqueueOptions{ID: "timer", Delay: time.Hour}, regent.EnqueueOptions{ID: "timer", At: time.Now()}
	require.Equal(t, rest.JobScheduled, must(enqueue(-2, "a", later).Status(ctx)).State)
	require.Equal(t, rest.JobCanceled, must(enqueue(-3, "b", later).Cancel(ctx)).State)
	slashed := enqueue(-5, "a/b", regent.EnqueueOptions{ID: "c", Delay: time.Hour})
	enqueue(-6, "a", regent.EnqueueOptions{ID: "b/c", Delay: time.Hour})
	require.Equal(t, rest.JobScheduled, must(slashed.Status(ctx)).State, "another job has not replaced it")
	jobs := []*regent.Job[regent.NoOutput]{enqueue(2, "a", soon), enqueue(3, "b", soon)}
	want := []int{1, 2, 3}
	for n := 4; n < 14; n++ {
		jobs, want = append(jobs, enqueue(n, "c", regent.EnqueueOptions{Delay: time.Millisecond})), append(want, n)
	}
	stops := []func(){startWorker(t, f.c, quiet, task), startWorker(t, f.c, quiet, task)}
	for _, job := range jobs {
		must(wait(t, job))
	}
	must(wait(t, enqueue(-4, "a", soon)))
	for _, stop := range stops {
		stop()
	}
	require.ElementsMatch(t, want, numbers())
}

func (f taskFixture) transaction(t *testing.T) {
	ctx := t.Context()
	task := regent.NewTaskWithOutput(t.Name(), orderOptions{}, func(_ context.Context, m regent.Message[order]) (string, error) { return m.Headers["h"], nil })
	startWorker(t, f.c, quiet, task)
	tx := must(f.Pool.BeginTx(ctx, pgx.TxOptions{}))
	defer tx.Rollback(ctx)
	job := must(task.EnqueueWith(ctx, regent.WithinPgx(f.c, tx), order{}, regent.EnqueueOptions{Headers: regent.Headers{"h": "value"}}))
	require.Equal(t, rest.JobUnknown, must(job.Status(ctx)).State)
	brief, cancel := context.WithTimeout(ctx, dbtest.Scaled(100*time.Millisecond))
	defer cancel()
	_, err := job.Wait(brief)
	require.ErrorIs(t, err, context.DeadlineExceeded, "the commit is still expected")
	require.NoError(t, tx.Commit(ctx))
	require.Equal(t, "value", must(wait(t, job)))

	open := must(f.Pool.BeginTx(ctx, pgx.TxOptions{}))
	defer open.Rollback(ctx)
	for range 40 { // with ids, they would lock every partition
		must(task.Enqueue(ctx, regent.WithinPgx(f.c, open), order{}))
	}
	require.NoError(t, pgx.BeginFunc(ctx, f.Pool, func(other pgx.Tx) error {
		_, err := task.Enqueue(ctx, regent.WithinPgx(f.c, other), order{})
		return err
	}), "another transaction does not wait")
}

// lockedLog is a log that a test can read while a worker writes.
type lockedLog struct {
	mu   sync.Mutex
	text strings.Builder
}

func (l *lockedLog) Write(p []byte) (int, error) {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.Write(p)
}

func (l *lockedLog) String() string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return l.text.String()
}

// workOnce runs a worker until it has handled one job, and returns its log.
func workOnce(t *testing.T, c *regent.Client, name string, o orderOptions) string {
	task, log := regent.NewTaskWithOutput(name, o, double), new(lockedLog)
	stop := startWorker(t, c, slog.New(slog.NewTextHandler(log, nil)), task)
	must(wait(t, must(task.Enqueue(t.Context(), c, order{City: "Oslo"}))))
	stop()
	return log.text.String()
}

func (f taskFixture) definition(t *testing.T) {
	ctx := t.Context()
	settings := func() string {
		return f.query(t, `SELECT concat_ws(' ', retry_limit, retry_backoff_ms, max_deliveries, ordered) FROM queen.queues WHERE name = $1`, t.Name())
	}
	o := orderOptions{RetryLimit: new(5), PartitionBy: city, RateLimit: regent.Rate{Messages: 100, PerSeconds: 2}, PartitionRate: regent.Rate{Messages: 50, PerSeconds: 3}}
	require.Empty(t, workOnce(t, f.c, t.Name(), o))
	require.Equal(t, "5 5000 3 f", settings())
	queue := regent.NewQueue(f.c, t.Name())
	controls := must(queue.Group("").Controls(ctx))
	require.Equal(t, []*rest.RateLimit{{Messages: 100, PerSeconds: 2}, {Messages: 50, PerSeconds: 3}}, []*rest.RateLimit{controls.RateLimit, controls.PartitionRate})

	f.query(t, `SELECT queen.configure_queue_v1($1, '{"retryLimit": 9}')::text`, t.Name())
	o.Backoff = time.Second
	require.Contains(t, workOnce(t, f.c, t.Name(), o), "retryLimit")
	require.Equal(t, "9 1000 3 f", settings())
	o.RetryLimit = new(0)
	require.Empty(t, workOnce(t, f.c, t.Name(), o))
	require.Equal(t, "0 1000 3 f", settings())
	o.RetryLimit = new(5)
	require.Contains(t, workOnce(t, f.c, t.Name(), o), "has the options of definition 3")
	require.Equal(t, "0 1000 3 f", settings(), "the restart of an earlier release changes nothing")

	f.query(t, `SELECT queen.configure_queue_v1('unordered', '{"ordered": false}')::text`)
	require.ErrorContains(t, regent.Work(ctx, f.c, regent.NewTaskWithOutput("unordered", orderOptions{OrderBy: city}, double)), "needs order")
}

func (f taskFixture) drain(t *testing.T) {
	task := regent.NewTask(t.Name(), orderOptions{RetryLimit: new(2), Backoff: time.Hour}, func(_ context.Context, m regent.Message[order]) error {
		if m.Attempt <= m.Value.Number {
			return errors.New("not yet")
		}
		return nil
	})
	must(task.Enqueue(t.Context(), f.c, order{Number: 2}))
	dead := must(task.Enqueue(t.Context(), f.c, order{Number: 3}))
	ignore := regent.Consumer{Logger: quiet, OnError: regent.ErrorHandlerFunc(func(error, *rest.PoppedMessage) {})}
	require.Equal(t, 1, regenttest.DrainTask(t, f.c, task, regenttest.DrainOptions{Consumer: ignore}))
	requireFailure(t, dead, rest.JobDeadLetter, "not yet")
}

func (f taskFixture) invalidJobs(t *testing.T) {
	task := regent.NewTaskWithOutput(t.Name(), orderOptions{OrderBy: city}, double)
	for want, test := range map[string]struct {
		city string
		regent.EnqueueOptions
	}{
		"the key from OrderBy must not be empty":    {},
		"Partition is not valid UTF-8":              {"\xff", regent.EnqueueOptions{Delay: time.Hour}},
		"Priority cannot be combined with OrderBy":  {"a", regent.EnqueueOptions{Priority: regent.PriorityHigh}},
		"Delay cannot be combined with At":          {"a", regent.EnqueueOptions{Delay: 1, At: time.Now()}},
		"Expires cannot be combined with ExpiresAt": {"a", regent.EnqueueOptions{Expires: 1, ExpiresAt: time.Now()}},
		"Expires is less than a millisecond":        {"a", regent.EnqueueOptions{Expires: 300}},
		"UniqueKey must have from 1 to 1024 bytes":  {"a", regent.EnqueueOptions{UniqueKey: strings.Repeat("k", 1025)}},
		"UniqueKey must be UTF-8 without control":   {"a", regent.EnqueueOptions{UniqueKey: "a\nb"}},
	} {
		_, err := task.EnqueueWith(t.Context(), f.c, order{City: test.city}, test.EnqueueOptions)
		require.ErrorContains(t, err, want)
	}
	require.Equal(t, "0", f.query(t, `SELECT count(*)::text FROM queen.queues WHERE name = $1`, t.Name()))
}

func TestInvalidTasks(t *testing.T) {
	t.Parallel()
	for want, o := range map[string]orderOptions{
		"OrderBy cannot be combined with PartitionBy":                      {OrderBy: city, PartitionBy: city},
		"OneRunPer cannot be combined with PartitionBy":                    {OneRunPer: city, PartitionBy: city},
		`Priority must be high, normal or low, not "urgent"`:               {Priority: "urgent"},
		"PartitionConcurrency needs PartitionBy":                           {OrderBy: city, PartitionConcurrency: 1},
		"PartitionRate needs OrderBy, OneRunPer or PartitionBy":            {PartitionRate: regent.Rate{Messages: 1, PerSeconds: 1}},
		"RetryLimit must be from 0 to 2147483647, not -1":                  {RetryLimit: new(-1)},
		"Concurrency must be from 1 to 1000000, not -1":                    {Concurrency: -1},
		"PartitionConcurrency must be from 1 to 1000, not 1001":            {PartitionBy: city, PartitionConcurrency: 1001},
		"RateLimit.PerSeconds must be from 1 to 31536000, not 0":           {RateLimit: regent.Rate{Messages: 1}},
		"Backoff, in milliseconds, must be from 1 to 2147483647, not 0":    {Backoff: 5},
		"the option Timeout must not be negative, but is -1s":              {Timeout: -time.Second},
		"the option Expires must not be negative, but is -1s":              {Expires: -time.Second},
		"the option Timezone needs Cron":                                   {Timezone: "UTC"},
		"MaxBackoff, in milliseconds, must be from 1 to 2147483647, not 0": {MaxBackoff: 600},

		"the option Cron enqueues the zero value of the payload: the key from OrderBy must not be empty": {Cron: "@daily", OrderBy: city},
	} {
		require.PanicsWithError(t, `regent: task "t": `+want, func() { regent.NewTask("t", o, nil) })
	}
	for option, o := range map[string]orderOptions{"Expires": {Expires: 300}, "Timeout": {Timeout: 300}, "Rollout": {Rollout: 300}} {
		const remedy = "a time.Duration counts nanoseconds, so give it a unit, as in 300 * time.Second"
		require.PanicsWithError(t, `regent: task "t": the option `+option+" is less than a millisecond; "+remedy, func() { regent.NewTask("t", o, nil) })
	}
	require.Panics(t, func() { regent.NewTask("", orderOptions{}, nil) })

	c, task := must(regent.New("http://127.0.0.1:1")), regent.NewTaskWithOutput("t", orderOptions{}, double)
	require.ErrorContains(t, regent.Work(t.Context(), c, task, regent.NewTaskWithOutput("t", orderOptions{OneRunPer: city}, double)), `already has a task "t"`)
	require.EqualError(t, regent.Work(t.Context(), c, regent.NewTask("t", orderOptions{}, nil)), `task "t": it has no handler`)
	w := regent.NewWorker(c)
	w.Add(task, regent.Consumer{Group: "g"})
	require.ErrorContains(t, w.Run(t.Context()), "Group, From and Conflation cannot be set")
}

func TestTasksDuringAnOutage(t *testing.T) {
	t.Parallel()
	var mu sync.Mutex
	failures := map[string]int{"PUT definition": 2, "POST outputs": 2, "GET jobs": 2}
	var defined, poppedEarly atomic.Bool
	c := serve(t, func(w http.ResponseWriter, r *http.Request) bool {
		mu.Lock()
		defer mu.Unlock()
		for route := range failures {
			if method, part, _ := strings.Cut(route, " "); r.Method == method && strings.Contains(r.URL.Path, part) && failures[route] > 0 {
				failures[route]--
				http.Error(w, "", http.StatusServiceUnavailable)
				return true
			}
		}
		defined.CompareAndSwap(false, r.Method == http.MethodPut)
		poppedEarly.CompareAndSwap(false, strings.Contains(r.URL.Path, "/pop/") && !defined.Load())
		return false
	})
	task := regent.NewTaskWithOutput("t", orderOptions{Backoff: -1}, func(_ context.Context, m regent.Message[order]) (int, error) { return m.Attempt, nil })
	startWorker(t, c, quiet, task)
	require.Equal(t, 1, must(wait(t, must(task.Enqueue(t.Context(), c, order{})))), "the job has not run again")
	require.False(t, poppedEarly.Load())
}

func TestAProducerSendsItsDefinitionOnce(t *testing.T) {
	t.Parallel()
	var posts atomic.Int32
	c := serve(t, func(_ http.ResponseWriter, r *http.Request) bool {
		if strings.HasSuffix(r.URL.Path, "/definition") {
			posts.Add(1)
		}
		return false
	})
	task := regent.NewTaskWithOutput("t", orderOptions{}, double)
	must(task.Enqueue(t.Context(), c, order{}))
	must(task.Enqueue(t.Context(), c, order{}))
	require.EqualValues(t, 1, posts.Load())
}

func TestAProducerRepeatsADefinitionAfterAProxys503(t *testing.T) {
	t.Parallel()
	var posts atomic.Int32
	c := serve(t, func(w http.ResponseWriter, r *http.Request) bool {
		refuses := strings.HasSuffix(r.URL.Path, "/definition") && posts.Add(1) == 1
		if refuses {
			http.Error(w, "", http.StatusServiceUnavailable)
		}
		return refuses
	})
	must(regent.NewTask("t", orderOptions{}, nil).Enqueue(t.Context(), c, order{}))
	require.EqualValues(t, 2, posts.Load())
}

func TestAMissingSchemaOrFunctionAsksForAMigration(t *testing.T) {
	t.Parallel()
	ctx, pool, task := t.Context(), dbtest.Reused(t).Pool, regent.NewTask("t", orderOptions{}, nil)
	for _, removal := range []string{
		`ALTER SCHEMA queen RENAME TO absent`,
		`DROP FUNCTION queen.enqueue_v2, queen.push_v2, queen.schedule_v2, queen.signal_job_v1`,
	} {
		for name, call := range map[string]func(*regent.DatabaseTransaction) error{
			"Enqueue": func(tx *regent.DatabaseTransaction) error { return errorOf(task.Enqueue(ctx, tx, order{})) },
			"Push":    func(tx *regent.DatabaseTransaction) error { return errorOf(tx.Push(ctx, "q", regent.Item[any]{})) },
			"Schedule": func(tx *regent.DatabaseTransaction) error {
				return errorOf(tx.Schedule(ctx, "q", regent.Timer{Key: "k"}))
			},
			"SendSignal": func(tx *regent.DatabaseTransaction) error { return errorOf(tx.SendSignal(ctx, "r", "go", nil)) },
		} {
			err := pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
				must(tx.Exec(ctx, removal))
				return call(regent.WithinPgx(nil, tx))
			})
			require.ErrorContains(t, err, "regent migrate up", name)
			require.ErrorAs(t, err, new(*pgconn.PgError), name)
		}
	}
}

func TestAPushWithoutItsResultIsRepeated(t *testing.T) {
	t.Parallel()
	var answered atomic.Bool
	c := serve(t, func(w http.ResponseWriter, _ *http.Request) bool {
		if answered.Swap(true) {
			return false
		}
		must(io.WriteString(w, "[]"))
		return true
	})
	must(regent.Push(t.Context(), c, "q", regent.Item[int]{Value: 1}))
	regenttest.RequirePushed(t, c, "q", 1, "")
}

//test:slow
func TestWrongTypesDoNotCompile(t *testing.T) {
	const file = "testdata/wrongtypes/main.go"
	out, _ := exec.CommandContext(t.Context(), "go", "build", "-gcflags=-e", "-o", os.DevNull, file).CombinedOutput()
	for i, line := range strings.Split(string(must(os.ReadFile(file))), "\n") {
		require.Equal(t, strings.HasSuffix(line, "// wrong"), strings.Contains(string(out), fmt.Sprintf("main.go:%d:", i+1)), "%s\n%s", line, out)
	}
}

func TestAWorkerIsListedUntilItStops(t *testing.T) {
	alive := filepath.Join(t.TempDir(), "alive")
	t.Setenv("REGENT_WORKER_NAME", "first")
	t.Setenv("REGENT_WORKER_ALIVE_FILE", alive)
	server := must(regentserver.Start(t.Context(), regentserver.Options{DSN: dbtest.Reused(t).DSN, Logger: quiet}))
	t.Cleanup(func() { require.NoError(t, server.Close()) })
	// A stop allows only a second each for the last report and the removal.
	c := taskFixture{c: server.Client()}.clientThrough("/api/v1/workers/*", func(r *http.Request, send roundTripper) (*http.Response, error) {
		return send(r.WithContext(context.WithoutCancel(r.Context())))
	})
	list := func() []rest.ListedWorker { return must(c.ListWorkersWithResponse(t.Context())).JSON200.Workers }
	stop := startWorker(t, c, quiet, regent.NewTaskWithOutput("doubling", orderOptions{}, double))
	require.Eventually(t, func() bool { return len(list()) > 0 }, 2*time.Minute, 10*time.Millisecond)
	require.Equal(t, "first", list()[0].Name)
	require.Equal(t, []rest.WorkerTask{{Queue: "doubling"}}, list()[0].Tasks)
	job := must(regent.NewTaskWithOutput("doubling", orderOptions{}, double).Enqueue(t.Context(), c, order{}))
	must(wait(t, job))
	require.Equal(t, "first", must(job.Status(t.Context())).Worker, "its jobs have the same name for it")
	stop()
	require.Empty(t, list())
	require.FileExists(t, alive)
}
