package regent_test

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/uuid"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest"
)

// stepFixture is an embedded server with an encryption key, and a table for the writes of steps.
type stepFixture struct {
	taskFixture
	server *regentserver.Server
}

func runStepTests(t *testing.T, tests func(stepFixture) map[string]func(*testing.T)) {
	database := dbtest.New(t)
	server := must(regentserver.Start(t.Context(), regentserver.Options{DSN: database.DSN, Logger: quiet, Configure: func(c *api.Config) {
		c.EncryptionKey = strings.Repeat("ab", 32)
	}}))
	t.Cleanup(func() { require.NoError(t, server.Close()) })
	must(database.Pool.Exec(t.Context(), `CREATE TABLE effects (test text, name text)`))
	for name, test := range tests(stepFixture{taskFixture{database, server.Client()}, server}) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			test(t)
		})
	}
}

func TestSteps(t *testing.T) {
	t.Parallel()
	runStepTests(t, func(f stepFixture) map[string]func(*testing.T) {
		return map[string]func(*testing.T){
			"replay": f.replay, "ignored suspension": f.ignoredSuspension, "misuse": f.misuse, "transactions": f.stepTransactions,
			"signals": f.signals, "children": f.children, "status in a transaction": f.statusInATransaction,
		}
	})
}

//test:slow
func TestStepsInUnusualSituations(t *testing.T) {
	t.Parallel()
	runStepTests(t, func(f stepFixture) map[string]func(*testing.T) {
		return map[string]func(*testing.T){
			"failed steps": f.failedSteps, "changed code": f.changedCode, "errgroup": f.errgroup, "late goroutines": f.lateGoroutines,
			"two waits": f.twoWaits, "abandoned wait": f.abandonedWait, "final failure in an errgroup": f.failureInErrgroup,
			"step options": f.stepOptions, "rewind": f.rewind, "cancel hook": f.cancelHook,
			"journal errors": f.journalErrors, "middleware": f.stepMiddleware, "refusal": f.refusal,
			"hook": f.hookWithSteps, "stop": f.stopBetweenSteps, "cancel": f.cancelBetweenSteps,
			"no requests": f.noRequestsWithoutSteps, "lost commit": f.lostCommit, "earlier record": f.earlierRecord,
			"misused transactions": f.misusedTransactions, "encryption": f.encryptedSteps, "encrypted transactions": f.encryptedTransactions,
			"signal timeouts": f.signalTimeouts, "order of branches": f.orderOfBranches, "undecodable entries": f.undecodableEntries,
			"transaction settings": f.transactionSettings,
			"failed children":      f.failedChildren, "child timeout": f.childTimeout, "lost outputs": f.lostChildOutputs,
			"interrupted spawn": f.interruptedSpawn, "crawl": f.crawl, "chunks": f.spawnChunks, "ignored add error": f.ignoredAddError,
			"tree": f.tree, "children in turn": f.childrenInTurn, "duplicate children": f.duplicateChildren, "end of grace": f.endOfGrace,
			"signal during a back-off": f.signalDuringBackoff, "long journal": f.longJournal,
			"mistyped signal": f.mistypedSignal, "step after a timeout": f.stepAfterTimeout,
			"waits inside a spawn": f.waitsInsideSpawn, "slow return": f.slowReturn, "dead letter during a stop": f.deadDuringStop,
		}
	})
}

// through returns a client whose requests pass through intercept.
func (f stepFixture) through(t *testing.T, intercept func(http.ResponseWriter, *http.Request, http.Handler), options ...regent.Option) *regent.Client {
	handler := f.server.Handler("")
	web := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) { intercept(w, r, handler) }))
	t.Cleanup(web.Close)
	return must(regent.New(web.URL, append(options, regent.WithHTTPClient(web.Client()))...))
}

// journalAction returns what a request to a journal does, such as open, record or await, and "" for any other request.
func journalAction(r *http.Request) string {
	action, found := strings.CutPrefix(r.URL.Path, "/api/v1/journal/")
	if !found {
		return ""
	}
	body := must(io.ReadAll(r.Body))
	r.Body = io.NopCloser(bytes.NewReader(body))
	if call, isBatch := strings.CutPrefix(string(body), `{"calls":[{"`); isBatch {
		action, _, _ = strings.Cut(call, `"`)
	}
	return action
}

type intOptions = regent.TaskOptions[int]

// stepTask returns a task with steps and without a back-off, which is named after the test.
func stepTask[R any](t *testing.T, o intOptions, handle func(context.Context, regent.Message[int]) (R, error)) *regent.Task[int, R] {
	o.Steps, o.Backoff = true, -1
	return regent.NewTaskWithOutput(t.Name(), o, handle)
}

// start runs a worker for a task and for others, and enqueues a job.
func start[R any](t *testing.T, c *regent.Client, task *regent.Task[int, R], others ...regent.AnyTask) *regent.Job[R] {
	startWorker(t, c, quiet, append(others, task)...)
	return must(task.Enqueue(t.Context(), c, 0))
}

// awaitEntry returns when a job is postponed by the wait with a name.
func awaitEntry[R any](t *testing.T, job *regent.Job[R], name string) {
	t.Helper()
	require.Eventually(t, func() bool {
		return slices.ContainsFunc(must(job.Journal(t.Context())), func(e rest.JournalEntry) bool { return e.Name == name && e.State == "waiting" })
	}, 2*time.Minute, 20*time.Millisecond)
	awaitState(t, job, regent.JobPostponed)
}

// course lists the entries of a job's journal.
func course[R any](t *testing.T, job *regent.Job[R]) (entries []string) {
	for _, e := range must(job.Journal(t.Context())) {
		entries = append(entries, fmt.Sprint(e.Kind, " ", e.Name, " ", e.State))
	}
	return entries
}

func redrive[P, R any](t *testing.T, c *regent.Client, task *regent.Task[P, R]) {
	require.EqualValues(t, 1, must(task.Jobs(c, regent.JobFilter{}).Redrive(t.Context())).Changed)
}

// trail records what has run.
type trail struct {
	mu    sync.Mutex
	names []string
}

func (l *trail) add(name string) {
	l.mu.Lock()
	defer l.mu.Unlock()
	l.names = append(l.names, name)
}

func (l *trail) all() []string {
	l.mu.Lock()
	defer l.mu.Unlock()
	return slices.Clone(l.names)
}

// step runs a step that returns its name and err.
func (l *trail) step(ctx context.Context, name string, err error) (string, error) {
	return regent.Step(ctx, name, func(context.Context) (string, error) {
		l.add(name)
		return name, err
	})
}

func errorOf[T any](_ T, err error) error { return err }

func nothing(context.Context) (any, error) { return nil, nil }

var errDeclined = errors.New("declined")

func (f stepFixture) replay(t *testing.T) {
	type receipt struct {
		Number int64
		Extra  any
		Secret string `json:"-"`
	}
	var keys, seen trail
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (int, error) {
		r, err := regent.Step(ctx, "charge", func(ctx context.Context) (receipt, error) {
			keys.add(regent.StepKey(ctx))
			if m.Attempt == 1 {
				panic("unreachable bank")
			}
			return receipt{1<<53 + 1, 7, "left out"}, nil
		})
		if err != nil {
			_, panicked := errors.AsType[*regent.PanicError](err)
			seen.add(fmt.Sprint(panicked, errors.Is(err, regent.ErrSuspended)))
			return 0, err
		}
		seen.add(fmt.Sprintf("%d %T %q", r.Number, r.Extra, r.Secret))
		if _, err := regent.WaitForSignal[any](ctx, "go", 0); err != nil {
			return 0, fmt.Errorf("wait for approval: %w", err)
		}
		return regent.Step(ctx, "ship", func(ctx context.Context) (int, error) {
			keys.add(regent.StepKey(ctx))
			return m.Attempt, nil
		})
	})
	job := start(t, f.c, task)
	awaitEntry(t, job, "go")
	require.False(t, must(job.SendSignal(t.Context(), "go", nil)))
	require.Equal(t, 1, must(wait(t, job)), "attempts count anew after a wait")
	require.Equal(t, []string{"false true", `9007199254740993 float64 ""`, `9007199254740993 float64 ""`}, seen.all())
	require.Equal(t, []string{"step charge completed", "signal_wait go completed", "signal go completed", "step ship completed"}, course(t, job))
	k := keys.all()
	require.Len(t, k, 3)
	require.Equal(t, k[0], k[1])
	require.NotEqual(t, k[0], k[2])
	require.EqualValues(t, 5, uuid.MustParse(k[0]).Version())
}

func (f stepFixture) ignoredSuspension(t *testing.T) {
	var ran trail
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, m regent.Message[int]) (string, error) {
		defer ran.step(ctx, fmt.Sprint("deferred ", m.Value), nil)
		value, err := regent.WaitForSignal[*string](ctx, "go", 0)
		switch {
		case err != nil && !(errors.Is(err, regent.ErrSuspended) && regent.IsPostponed(err)):
			return "", err
		case err != nil && m.Value == 0:
			return "swallowed", nil
		case err != nil && m.Value == 1:
			return "", fmt.Errorf("%w: %v", regent.ErrDead, err)
		}
		return *value, nil // which panics during the wait
	})
	startWorker(t, f.c, quiet, task)
	jobs := must(task.EnqueueMany(t.Context(), f.c, slices.Values([]int{0, 1, 2})))
	for i, job := range jobs {
		awaitEntry(t, job, "go")
		require.Len(t, ran.all(), i, "no step starts after a suspension")
		must(job.SendSignal(t.Context(), "go", "sent"))
		require.Equal(t, "sent", must(wait(t, job)))
	}
	require.Equal(t, []string{"deferred 0", "deferred 1", "deferred 2"}, ran.all())
}

// unreadable can be encoded, but not decoded.
type unreadable struct{ Reader fmt.Stringer }

func (f stepFixture) misuse(t *testing.T) {
	child := regent.NewTask[int](t.Name()+" child", intOptions{}, nil)
	inStep := func(ctx context.Context, call func(context.Context)) {
		regent.Step(ctx, "outer", func(ctx context.Context) (any, error) {
			call(ctx)
			return nil, nil
		})
	}
	const nested = `step "outer" cannot contain another step, a wait or a spawn`
	const badName = "name must have 1 to 255 characters and no control character"
	cases := []struct {
		want string
		call func(context.Context, regent.Message[int])
	}{
		{`the name "a" is used for more than one step`, func(ctx context.Context, _ regent.Message[int]) {
			regent.Step(ctx, "a", nothing)
			regent.Step(ctx, "a", nothing)
		}},
		{`the name "a" is used for more than one sleep`, func(ctx context.Context, _ regent.Message[int]) {
			regent.Sleep(ctx, "a", -time.Hour)
			regent.Sleep(ctx, "a", 0)
		}},
		{badName, func(ctx context.Context, _ regent.Message[int]) { regent.Step(ctx, "", nothing) }},
		{badName, func(ctx context.Context, _ regent.Message[int]) { regent.Sleep(ctx, strings.Repeat("é", 256), 0) }},
		{badName, func(ctx context.Context, _ regent.Message[int]) { child.Spawn(ctx, "a\nb", 1) }},
		{nested, func(ctx context.Context, _ regent.Message[int]) {
			inStep(ctx, func(context.Context) { regent.Sleep(ctx, "outer context", 0) })
		}},
		{nested, func(ctx context.Context, _ regent.Message[int]) {
			inStep(ctx, func(ctx context.Context) {
				var other sync.WaitGroup
				other.Go(func() { regent.Step(ctx, "other goroutine", nothing) })
				other.Wait()
			})
		}},
		{nested, func(ctx context.Context, _ regent.Message[int]) {
			child.SpawnFrom(ctx, "pages", func(add func(int, regent.EnqueueOptions) error) error {
				inStep(ctx, func(context.Context) { add(1, regent.EnqueueOptions{}) })
				return nil
			})
		}},
		{"StepRetryLimit must be from 0", func(ctx context.Context, _ regent.Message[int]) {
			regent.Step(ctx, "outer", nothing, regent.StepRetryLimit(-1))
		}},
		{"StepTimeout must not be negative", func(ctx context.Context, _ regent.Message[int]) {
			regent.Step(ctx, "outer", nothing, regent.StepTimeout(-time.Second))
		}},
		{"StepTimeout is less than a millisecond", func(ctx context.Context, _ regent.Message[int]) {
			regent.Step(ctx, "outer", nothing, regent.StepTimeout(30))
		}},
		{"StepKey needs the context", func(ctx context.Context, _ regent.Message[int]) { regent.StepKey(ctx) }},
		{`the result of step "outer" cannot be encoded`, func(ctx context.Context, _ regent.Message[int]) {
			regent.Step(ctx, "outer", func(context.Context) (chan int, error) { return make(chan int), nil })
		}},
		{`the result of step "outer" cannot be decoded`, func(ctx context.Context, _ regent.Message[int]) {
			regent.Step(ctx, "outer", func(context.Context) (unreadable, error) { return unreadable{time.Second}, nil })
		}},
		{"413", func(ctx context.Context, _ regent.Message[int]) {
			regent.Step(ctx, "outer", func(context.Context) (string, error) { return strings.Repeat("x", 1<<20), nil })
		}},
		{`spawn "a": jobs[0]: the option Delay cannot be combined with At`, func(ctx context.Context, _ regent.Message[int]) {
			child.SpawnWith(ctx, "a", 1, regent.EnqueueOptions{Delay: time.Hour, At: time.Now()})
		}},
		{"cannot acknowledge its own job", func(_ context.Context, m regent.Message[int]) {
			var tx regent.Transaction
			tx.Ack(m.PoppedMessage)
			f.c.Commit(context.Background(), &tx)
		}},
		{"cannot acknowledge its own job", func(ctx context.Context, m regent.Message[int]) {
			tx := must(f.Pool.Begin(ctx))
			regent.WithinPgx(nil, tx).Ack(ctx, m.PoppedMessage)
			tx.Commit(ctx)
		}},
	}
	var ran trail
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		cases[m.Value].call(ctx, m)
		ran.step(ctx, "later", nil)
		return nil, nil
	})
	plain := regent.NewTask(t.Name()+" plain", intOptions{}, func(ctx context.Context, _ regent.Message[int]) error {
		ran.step(ctx, "plain", nil)
		return nil
	})
	detached := regent.NewTask(t.Name()+" detached", intOptions{Steps: true}, func(context.Context, regent.Message[int]) error {
		return errorOf(ran.step(context.Background(), "detached", nil))
	})
	inGoroutine := regent.NewTask(t.Name()+" goroutine", intOptions{Steps: true}, func(context.Context, regent.Message[int]) error {
		var g errgroup.Group
		g.Go(func() error { return errorOf(ran.step(context.Background(), "in a goroutine", nil)) })
		return g.Wait()
	})
	requireFailure(t, start(t, f.c, inGoroutine), rest.JobDeadLetter, "need the handler's context")
	requireFailure(t, start(t, f.c, plain, task, detached), rest.JobDeadLetter, "need a task with the option Steps")
	requireFailure(t, must(detached.Enqueue(t.Context(), f.c, 0)), rest.JobDeadLetter, "need the handler's context")
	for i, c := range cases {
		job := must(task.Enqueue(t.Context(), f.c, i))
		requireFailure(t, job, rest.JobDeadLetter, c.want)
		require.Equal(t, 1, must(job.Status(t.Context())).Attempts, c.want)
		require.NotContains(t, course(t, job), "step outer completed", c.want)
	}
	require.Empty(t, ran.all())
}

func (f stepFixture) changedCode(t *testing.T) {
	var ran trail
	version := func(names ...string) *regent.Task[int, []string] {
		return stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (values []string, err error) {
			for _, name := range names {
				var value string
				if name == "go" {
					value, err = regent.WaitForSignal[string](ctx, name, time.Hour)
				} else {
					value, err = ran.step(ctx, name, nil)
				}
				values = append(values, value)
			}
			return values, err
		})
	}
	old := version("a", "b", "gone", "go")
	stop := startWorker(t, f.c, quiet, old)
	job, other := must(old.Enqueue(t.Context(), f.c, 0)), must(old.Enqueue(t.Context(), f.c, 0))
	awaitEntry(t, job, "go")
	awaitEntry(t, other, "go")
	stop()
	stop = startWorker(t, f.c, quiet, version("b", "new", "a", "go", "z"))
	must(job.SendSignal(t.Context(), "go", "sent"))
	require.Equal(t, []string{"b", "new", "a", "sent", "z"}, must(wait(t, job)))
	require.ElementsMatch(t, []string{"a", "b", "gone", "a", "b", "gone", "new", "z"}, ran.all())
	stop()

	startWorker(t, f.c, quiet, stepTask(t, intOptions{Rollout: -1}, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		return regent.Step(ctx, "a", func(context.Context) (int, error) { return 1, nil })
	}))
	must(other.SendSignal(t.Context(), "go", nil))
	requireFailure(t, other, rest.JobDeadLetter, `the recorded result of step "a" cannot be decoded`)
}

// The step may have undone something, so a redrive must not take the path of a late signal.
func (f stepFixture) stepAfterTimeout(t *testing.T) {
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		value, err := regent.WaitForSignal[any](ctx, "go", -1)
		if errors.Is(err, regent.ErrSignalTimeout) {
			must(regent.Step(ctx, "refund", nothing))
		}
		return value, err
	})
	job := start(t, f.c, task)
	requireFailure(t, job, rest.JobDeadLetter, "has not arrived in time")
	must(job.SendSignal(t.Context(), "go", nil))
	must(job.Redrive(t.Context(), regent.JobRedriveOptions{})) // a redrive by filters would leave it
	requireFailure(t, job, rest.JobDeadLetter, "later steps have run, so a redrive needs FromStep")
}

// A sleep counts from when the job reaches it, however long its steps and deferred calls then take.
func (f stepFixture) slowReturn(t *testing.T) {
	errs := make(chan error, 1)
	c := f.server.Client(regent.WithHandlerMiddleware(func(ctx context.Context, _ regent.Delivery, next func(context.Context) error) error {
		err := next(ctx)
		errs <- err
		return err
	}))
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		defer time.Sleep(500 * time.Millisecond)
		return nil, regent.Sleep(ctx, "nap", time.Hour)
	})
	start(t, c, task)
	_, text, _ := strings.Cut((<-errs).Error(), "postponed for ")
	delay := must(time.ParseDuration(text))
	require.LessOrEqual(t, delay, time.Hour-500*time.Millisecond)
	require.Greater(t, delay, 58*time.Minute)
}

func (f stepFixture) mistypedSignal(t *testing.T) {
	job := start(t, f.c, stepTask(t, intOptions{Rollout: -1}, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		value, err := regent.WaitForSignal[int](ctx, "go", 0)
		if errors.Is(err, regent.ErrDead) {
			return -1, nil
		}
		return value, err
	}))
	must(job.SendSignal(t.Context(), "go", "seven"))
	require.Equal(t, -1, must(wait(t, job)))
}

func (f stepFixture) longJournal(t *testing.T) {
	const steps = 1001 // more than a page
	var calls atomic.Int32
	job := start(t, f.c, stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (sum int, _ error) {
		for i := range steps {
			sum += must(regent.Step(ctx, fmt.Sprint(i), func(context.Context) (int, error) { return int(calls.Add(1)), nil }))
		}
		return sum, map[int]error{1: errDeclined}[m.Attempt]
	}))
	require.Equal(t, steps*(steps+1)/2, must(wait(t, job)))
	entries := course(t, job)
	require.Len(t, entries, steps)
	require.Equal(t, "step 1000 completed", entries[steps-1])
}

func (f stepFixture) lateGoroutines(t *testing.T) {
	var ran trail
	returned, release, late := make(chan struct{}, 10), make(chan struct{}), make(chan error, 1)
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		defer func() { returned <- struct{}{} }()
		if len(ran.all()) == 0 {
			started := make(chan struct{})
			go regent.Step(ctx, "slow", func(ctx context.Context) (any, error) {
				ran.add("slow")
				close(started)
				<-release
				return nil, ctx.Err()
			})
			<-started
			return nil, regent.Postpone(0)
		}
		go func() {
			<-ctx.Done()
			late <- errorOf(ran.step(context.WithoutCancel(ctx), "late", nil))
		}()
		return ran.step(ctx, "slow", nil)
	})
	job := start(t, f.c, task)
	<-returned
	require.Never(t, func() bool { return must(job.Status(t.Context())).State != rest.JobRunning }, dbtest.Scaled(300*time.Millisecond), 50*time.Millisecond)
	close(release)
	must(wait(t, job))
	require.ErrorContains(t, <-late, "the handler of the job has returned")
	require.Equal(t, []string{"slow"}, ran.all())
}

func (f stepFixture) twoWaits(t *testing.T) {
	inRequest, refused := make(chan struct{}), make(chan struct{})
	c := f.through(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/journal/await") {
			close(inRequest)
			<-refused
		}
		next.ServeHTTP(w, r)
	})
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		go func() {
			defer close(refused)
			<-inRequest
			regent.WaitForSignal[any](ctx, "go", 0)
		}()
		return nil, regent.Sleep(ctx, "nap", time.Hour)
	})
	requireFailure(t, start(t, c, task), rest.JobDeadLetter, `the wait for signal "go" cannot begin while sleep "nap" is in progress`)
}

// The handler returns while its wait is in progress, or after another goroutine has received the suspension.
func (f stepFixture) abandonedWait(t *testing.T) {
	inRequest, returned := make(chan struct{}, 2), make(chan struct{}, 2)
	c := f.through(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/journal/await") {
			inRequest <- struct{}{}
			<-returned
		}
		next.ServeHTTP(w, r)
	})
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		var g sync.WaitGroup
		g.Go(func() { regent.Sleep(ctx, "nap", time.Hour) })
		<-inRequest
		returned <- struct{}{}
		if m.Value == 1 {
			g.Wait()
		}
		return nil, nil
	})
	const want = `returned without the result of sleep "nap"`
	requireFailure(t, start(t, c, task), rest.JobDeadLetter, want)
	requireFailure(t, must(task.Enqueue(t.Context(), c, 1)), rest.JobDeadLetter, want)
}

func (f stepFixture) journalErrors(t *testing.T) {
	for _, c := range []struct {
		route      string
		status     int
		code, want string
		ran        []string
	}{
		{"open", 500, "XX000", "a request to the job's journal has failed: refused", nil},
		{"record", 500, "XX000", "a request to the job's journal has failed: refused", []string{"a", "a"}},
		{"record", 409, "QN409", "lease lost", []string{"a", "a"}},
		{"record", 400, "QN400", "refused", []string{"a"}},
		{"await", 403, "QN403", "refused", []string{"a"}},
	} {
		t.Run(fmt.Sprint(c.route, c.status), func(t *testing.T) {
			client := f.through(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
				if journalAction(r) != c.route {
					next.ServeHTTP(w, r)
					return
				}
				w.WriteHeader(c.status)
				json.NewEncoder(w).Encode(map[string]any{"error": "refused", "code": c.code, "retryable": false})
			})
			var ran trail
			job := start(t, client, stepTask(t, intOptions{RetryLimit: new(1)}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
				ran.step(ctx, "a", nil)
				regent.Sleep(ctx, "nap", 0)
				ran.step(ctx, "b", nil)
				return nil, nil
			}))
			requireFailure(t, job, rest.JobDeadLetter, c.want)
			require.Equal(t, c.ran, ran.all())
			require.Equal(t, c.status == 400, must(job.Status(t.Context())).Attempts == 1, "only an invalid request is not retried")
		})
	}
}

// The handler middleware runs the handler again after an error, and then swallows it.
func (f stepFixture) stepMiddleware(t *testing.T) {
	var seen trail
	c := f.server.Client(regent.WithHandlerMiddleware(func(ctx context.Context, _ regent.Delivery, next func(context.Context) error) error {
		if err := next(ctx); err != nil {
			seen.add(fmt.Sprint(regent.IsPostponed(err), regent.IsPostponed(next(ctx))))
		}
		return nil
	}))
	var calls atomic.Int32
	job := start(t, c, stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		calls.Add(1)
		value, _ := regent.WaitForSignal[int](ctx, "go", 0)
		return value, nil
	}))
	awaitEntry(t, job, "go")
	must(job.SendSignal(t.Context(), "go", 7))
	require.Equal(t, 7, must(wait(t, job)))
	require.Equal(t, []string{"true true"}, seen.all())
	require.EqualValues(t, 2, calls.Load())
}

func (f stepFixture) refusal(t *testing.T) {
	const refused = "the job has recorded steps, but this version of the task has none"
	var ran trail
	current := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		return regent.WaitForSignal[int](ctx, "go", 0)
	})
	old := func(rollout time.Duration) regent.AnyTask {
		return regent.NewTaskWithOutput(t.Name(), intOptions{Rollout: rollout}, func(_ context.Context, m regent.Message[int]) (int, error) {
			ran.add(fmt.Sprint(m.Value))
			return m.Value, nil
		})
	}
	stop := startWorker(t, f.c, quiet, current)
	job, hopeless := must(current.Enqueue(t.Context(), f.c, 1)), must(current.Enqueue(t.Context(), f.c, 2))
	awaitEntry(t, job, "go")
	awaitEntry(t, hopeless, "go")
	stop()

	stop = startWorker(t, f.c, quiet, old(-1))
	must(hopeless.SendSignal(t.Context(), "go", 0))
	requireFailure(t, hopeless, rest.JobDeadLetter, refused)
	stop()

	signaled := must(current.Enqueue(t.Context(), f.c, 3))
	must(signaled.SendSignal(t.Context(), "go", 0))
	must(job.SendSignal(t.Context(), "go", 7))
	stop = startWorker(t, f.c, quiet, old(0))
	require.Equal(t, 3, must(wait(t, signaled)), "a signal is no recorded step")
	require.Eventually(t, func() bool { return strings.Contains(must(job.Status(t.Context())).LastError, refused) }, 2*time.Minute, 20*time.Millisecond)
	stop()
	startWorker(t, f.c, quiet, current)
	require.Equal(t, 7, must(wait(t, job)))
	require.Equal(t, []string{"3"}, ran.all())
}

func (f stepFixture) hookWithSteps(t *testing.T) {
	var ran trail
	ended := make(chan struct{})
	o := intOptions{OnFailure: func(ctx context.Context, _ regent.Failure[int]) error {
		ran.step(ctx, "same name", nil)
		if err := regent.Sleep(ctx, "nap", 200*time.Millisecond); err != nil {
			return err
		}
		close(ended)
		return nil
	}}
	start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		ran.step(ctx, "same name", nil)
		return nil, regent.ErrDead
	}))
	<-ended
	require.Equal(t, []string{"same name", "same name"}, ran.all())
}

// Each worker is stopped as soon as it has the job, which has no retry and ignores all errors.
func (f stepFixture) stopBetweenSteps(t *testing.T) {
	var ran trail
	var stop context.CancelFunc
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		stop()
		ran.step(ctx, "a", nil)
		ran.step(ctx, "b", nil)
		ran.step(ctx, "fails", map[int]error{2: errDeclined}[len(ran.all())])
		return nil, nil
	})
	job := must(task.Enqueue(t.Context(), f.c, 0))
	for _, want := range [][]string{{"a"}, {"a", "b"}, {"a", "b", "fails"}, {"a", "b", "fails", "fails"}} {
		var ctx context.Context
		ctx, stop = context.WithCancel(t.Context())
		w := regent.NewWorker(f.c)
		w.NoSignals, w.Logger = true, quiet
		w.Add(task, regent.Consumer{Wait: 50 * time.Millisecond})
		err := w.Run(ctx)
		stop()
		require.NoError(t, err)
		require.Equal(t, want, ran.all())
	}
	must(wait(t, job))
}

// A step fails because its worker's grace period has ended. The wait that follows must not make that failure final.
func (f stepFixture) endOfGrace(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var calls atomic.Int32
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (int32, error) {
		value, _ := regent.Step(ctx, "slow", func(ctx context.Context) (int32, error) {
			if calls.Add(1) == 1 {
				stop()
				<-ctx.Done()
			}
			return calls.Load(), ctx.Err()
		})
		return value, regent.Sleep(context.WithoutCancel(ctx), "nap", 0)
	})
	job := must(task.Enqueue(t.Context(), f.c, 0))
	w := regent.NewWorker(f.c)
	w.NoSignals, w.Logger, w.Grace = true, quiet, 10*time.Millisecond
	w.Add(task, regent.Consumer{Wait: 50 * time.Millisecond})
	require.NoError(t, w.Run(ctx))
	require.Empty(t, course(t, job))
	startWorker(t, f.c, quiet, task)
	require.EqualValues(t, 2, must(wait(t, job)))
}

func (f stepFixture) cancelBetweenSteps(t *testing.T) {
	var ran trail
	results, reports := make(chan []any, 10), new(lockedLog)
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		value, err := regent.Step(ctx, "a", func(context.Context) (int, error) {
			return 7, errorOf(must(f.c.Job(m.Reference())).Cancel(t.Context()))
		})
		results <- []any{value, err, errorOf(ran.step(ctx, "b", nil))}
		return nil, nil
	})
	stop := startWorker(t, f.c, slog.New(slog.NewTextHandler(reports, nil)), task)
	job := must(task.Enqueue(t.Context(), f.c, 0))
	requireFailure(t, job, rest.JobCanceled, "")
	stop()
	require.Equal(t, []any{7, nil, regent.ErrJobCanceled}, <-results)
	require.Empty(t, ran.all())
	require.Equal(t, []string{"step a completed"}, course(t, job))
	require.NotContains(t, reports.String(), "failed")
}

func (f stepFixture) noRequestsWithoutSteps(t *testing.T) {
	var requests trail
	c := f.through(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if action := journalAction(r); action != "" {
			requests.add(action)
		}
		next.ServeHTTP(w, r)
	})
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		if m.Value == 0 {
			return nil, nil
		}
		regent.Step(ctx, "a", nothing)
		regent.Sleep(ctx, "a", 0)
		return nil, []error{errDeclined, nil}[m.Attempt-1]
	})
	must(wait(t, start(t, c, task)))
	require.Empty(t, requests.all())
	must(wait(t, must(task.Enqueue(t.Context(), c, 1))))
	require.Equal(t, []string{"open", "record", "await", "open"}, requests.all(), "a replay needs one request")
}

// directCall returns the context that a handler gets from Task.Call.
func directCall(t *testing.T) context.Context {
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (context.Context, error) { return ctx, nil })
	return must(task.Call(t.Context(), 0))
}

func TestStepsOutsideAJob(t *testing.T) {
	t.Parallel()
	var keys []string
	task := stepTask(t, intOptions{}, func(ctx context.Context, m regent.Message[int]) (any, error) {
		value, err := regent.Step(ctx, "a", func(ctx context.Context) (any, error) {
			keys = append(keys, regent.StepKey(ctx), regent.StepKey(ctx))
			return m.Value, nil
		})
		if m.Value == 0 {
			err = regent.Sleep(ctx, "nap", 0)
		}
		return value, err
	})
	require.Equal(t, 7.0, must(task.Call(t.Context(), 7)), "the result passes through JSON")
	require.ErrorContains(t, errorOf(task.Call(t.Context(), 0)), "regenttest.Capture")
	ctx := directCall(t)
	require.ErrorContains(t, errorOf(task.Spawn(ctx, "a", 0)), "regenttest.Capture")
	require.ErrorContains(t, errorOf(regent.Step(ctx, "", nothing)), "name must have")
	require.ErrorContains(t, errorOf(regent.Step(ctx, "a", func(ctx context.Context) (any, error) {
		return regent.Step(ctx, "b", nothing)
	})), "a step cannot contain another step")
	require.ErrorContains(t, errorOf(regent.Step(ctx, "a", func(context.Context) (any, error) {
		return regent.StepKey(context.Background()), nil
	})), "StepKey needs the context")
	require.Equal(t, &regent.StepFailedError{Name: "a", Text: "declined"}, errorOf(new(trail).step(ctx, "a", errDeclined)))
	require.Equal(t, keys[0], keys[1])
	require.NotEqual(t, keys[0], keys[2])
}
