package regent_test

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

func TestOptionsThatStepsExcludeOrNeed(t *testing.T) {
	t.Parallel()
	require.PanicsWithError(t, `regent: task "a": the option OnCancel needs Steps`, func() {
		regent.NewTask("a", intOptions{OnCancel: func(context.Context, regent.Cancellation[int]) error { return nil }}, nil)
	})
	defer func() { require.ErrorContains(t, recover().(error), "Steps cannot be combined with OneRunPer") }()
	regent.NewTask("a", intOptions{Steps: true, OneRunPer: strconv.Itoa}, nil)
}

func (f stepFixture) failedSteps(t *testing.T) {
	var ran, seen trail
	o := intOptions{RetryOn: func(err error) bool { return !errors.Is(err, strconv.ErrSyntax) }}
	task := stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		for name, err := range map[string]error{"card": fmt.Errorf("%w \xff\x00", errorOf(strconv.Atoi("x"))), "silent": errors.Join(regent.ErrDead)} {
			failed, _ := errors.AsType[*regent.StepFailedError](errorOf(ran.step(ctx, name, err)))
			if name == "card" {
				seen.add(fmt.Sprint(failed.Name, " ", failed.ErrorType, " ", failed.Text, " ", errors.Is(failed, strconv.ErrSyntax)))
			}
		}
		if _, err := regent.WaitForSignal[any](ctx, "go", 0); err != nil {
			return nil, err
		}
		return regent.Step(ctx, "last", func(context.Context) (any, error) { panic("broken") }, regent.StepRetryLimit(0))
	})
	job := start(t, f.c, task)
	awaitEntry(t, job, "go")
	must(job.SendSignal(t.Context(), "go", nil))
	requireFailure(t, job, rest.JobDeadLetter, `step "last" has failed: panic: broken`)
	const card = "card strconv.NumError strconv.Atoi: parsing \"x\": invalid syntax \uFFFD\uFFFD false"
	require.Equal(t, []string{card, card}, seen.all())
	require.ElementsMatch(t, []string{"card", "silent"}, ran.all())
	require.Contains(t, f.query(t, `SELECT d::text FROM queen.log_dlq d WHERE error LIKE '%step "last"%'`), "task_step_failure_test.go", "the stack trace")
}

// The job must neither pass its wait nor run a step without its journal, so the request is repeated.
func TestAProxysJSONDoesNotAnswerForTheJournal(t *testing.T) {
	t.Parallel()
	for _, route := range []string{"open", "record", "await"} {
		var requests atomic.Int32
		c := serve(t, func(w http.ResponseWriter, r *http.Request) bool {
			answers := journalAction(r) == route && requests.Add(1) == 1
			if answers {
				fmt.Fprint(w, `{}`)
			}
			return answers
		})
		var ran trail
		job := start(t, c, stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (string, error) {
			if _, err := ran.step(ctx, "before", nil); err != nil {
				return "", err
			}
			if _, err := regent.WaitForSignal[any](ctx, "approved", 0); err != nil {
				return "", err
			}
			return ran.step(ctx, "after", nil)
		}))
		awaitEntry(t, job, "approved")
		require.EqualValues(t, 2, requests.Load(), route)
		require.Equal(t, []string{"before"}, ran.all(), route)
	}
}

// Postpone uses no retry, and RetryAfter has its own delay, also in a step with a limit.
func (f stepFixture) stepOptions(t *testing.T) {
	var calls atomic.Int32
	job := start(t, f.c, stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		regent.Step(ctx, "a", func(context.Context) (any, error) {
			return nil, []error{regent.Postpone(0), regent.Postpone(0), regent.RetryAfter(time.Hour, errDeclined), nil}[calls.Add(1)-1]
		}, regent.StepRetryLimit(1))
		return nil, nil
	}))
	require.Eventually(t, func() bool { return must(job.Status(t.Context())).LastError == "declined" }, 2*time.Minute, 20*time.Millisecond)
	require.WithinDuration(t, time.Now().Add(time.Hour), must(job.Status(t.Context())).RunAt, 10*time.Minute)
	must(job.Retry(t.Context()))
	must(wait(t, job))
	require.EqualValues(t, 4, calls.Load())
}

func (f stepFixture) deadDuringStop(t *testing.T) {
	ctx, stop := context.WithCancel(t.Context())
	defer stop()
	var calls atomic.Int32
	task := stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (int32, error) {
		return regent.Step(ctx, "a", func(context.Context) (int32, error) {
			if calls.Add(1) == 1 {
				stop()
				return 0, regent.ErrDead
			}
			return calls.Load(), nil
		})
	})
	job := must(task.Enqueue(t.Context(), f.c, 0))
	w := regent.NewWorker(f.c)
	w.NoSignals, w.Logger = true, quiet
	w.Add(task, regent.Consumer{Wait: 50 * time.Millisecond})
	require.NoError(t, w.Run(ctx))
	require.Empty(t, course(t, job))
	startWorker(t, f.c, quiet, task)
	require.EqualValues(t, 2, must(wait(t, job)))
}

func (f stepFixture) errgroup(t *testing.T) {
	f.failBesideAStep(t, errDeclined, "fails", "slow", "fails")
}

func (f stepFixture) failureInErrgroup(t *testing.T) {
	f.failBesideAStep(t, regent.ErrDead, "fails", "slow")
}

// failBesideAStep checks that a step's error does not make an errgroup cancel the step that runs beside it.
func (f stepFixture) failBesideAStep(t *testing.T, failure error, want ...string) {
	var ran trail
	started, recorded := make(chan struct{}), make(chan struct{})
	record := sync.OnceFunc(func() { close(recorded) })
	c := f.through(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		action := journalAction(r)
		next.ServeHTTP(w, r)
		if action == "record" {
			record()
		}
	})
	job := start(t, c, stepTask(t, intOptions{RetryLimit: new(1)}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		g, ctx := errgroup.WithContext(ctx)
		g.Go(func() error {
			return errorOf(regent.Step(ctx, "slow", func(ctx context.Context) (any, error) {
				close(started)
				<-recorded
				time.Sleep(200 * time.Millisecond) // lets the other step return, if it does so too early
				ran.add("slow")
				return nil, ctx.Err()
			}))
		})
		g.Go(func() error {
			<-started
			return errorOf(ran.step(ctx, "fails", map[int]error{0: failure}[len(ran.all())]))
		})
		return g.Wait() != nil, nil
	}))
	require.Equal(t, failure == regent.ErrDead, must(wait(t, job)))
	require.Equal(t, want, ran.all())
	require.Contains(t, course(t, job), "step slow completed")
}

func (f stepFixture) rewind(t *testing.T) {
	ctx := t.Context()
	var ran trail
	job := start(t, f.c, stepTask(t, intOptions{Rollout: -1}, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		ran.step(ctx, "a", nil)
		ran.step(ctx, "b", nil)
		return regent.WaitForSignal[int](ctx, "go", 0)
	}))
	awaitEntry(t, job, "go")
	requireStatus(t, http.StatusConflict, errorOf(job.Redrive(ctx, regent.JobRedriveOptions{})))
	must(job.SendSignal(ctx, "go", "seven"))
	requireFailure(t, job, rest.JobDeadLetter, "cannot be decoded")
	plan := must(job.Redrive(ctx, regent.JobRedriveOptions{FromStep: "b", DryRun: true}))
	require.Equal(t, []string{"a", "b"}, []string{plan.Kept[0].Name, plan.Forgotten[0].Name})
	require.Equal(t, rest.JobDeadLetter, must(job.Status(ctx)).State)

	must(job.Redrive(ctx, regent.JobRedriveOptions{}))
	require.False(t, must(job.SendSignal(ctx, "go", 7)), "a signal of the wrong type can be sent again")
	require.Equal(t, 7, must(wait(t, job)))
	require.Equal(t, []string{"a", "b"}, ran.all())
}

func (f stepFixture) cancelHook(t *testing.T) {
	released := make(chan string, 10)
	o := intOptions{OnCancel: func(ctx context.Context, c regent.Cancellation[int]) error {
		entries, err := c.Job.Journal(ctx)
		released <- fmt.Sprint(*c.Payload, c.Headers, " ", string(entries[0].Value))
		return err
	}}
	task := stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		new(trail).step(ctx, "hotel", nil)
		return regent.WaitForSignal[any](ctx, "go", 0)
	})
	startWorker(t, f.c, quiet, task)
	job := must(task.EnqueueWith(t.Context(), f.c, 7, regent.EnqueueOptions{Headers: regent.Headers{"own": "yes"}}))
	awaitEntry(t, job, "go")
	must(job.Cancel(t.Context()))
	require.Equal(t, `7 map[own:yes] "hotel"`, <-released)
}

// As in a pool, the goroutines call their steps in the reverse order of their go statements. The first step ends last, in a later attempt.
func (f stepFixture) orderOfBranches(t *testing.T) {
	var hasFailed atomic.Bool
	names := []string{"flight", "hotel", "car"}
	job := start(t, f.c, stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		regent.Step(ctx, "before", nothing)
		isFirstRun := !hasFailed.Swap(true)
		begun := make([]sync.WaitGroup, len(names)+1) // how many steps are running
		for i := range names {
			begun[i+1].Add(1)
		}
		var g sync.WaitGroup
		for i, name := range slices.Backward(names) {
			g.Go(func() {
				if isFirstRun {
					begun[i].Wait()
				}
				regent.StepPgx(ctx, name, f.Pool, func(context.Context, pgx.Tx) (any, error) {
					begun[i+1].Done()
					if isFirstRun {
						begun[len(names)].Wait()
					}
					return nil, map[bool]error{true: errDeclined}[isFirstRun && name == "flight"]
				})
			})
		}
		g.Wait()
		regent.Step(ctx, "after", nothing)
		return nil, regent.ErrDead
	}))
	requireFailure(t, job, rest.JobDeadLetter, "")
	var forgotten []string
	for _, e := range must(job.Redrive(t.Context(), regent.JobRedriveOptions{FromStep: "flight", DryRun: true})).Forgotten {
		forgotten = append(forgotten, e.Name)
	}
	require.Equal(t, append(names, "after"), forgotten)
}

// An old version cannot decode the result that the current one has recorded, or the signal that it expects.
func (f stepFixture) undecodableEntries(t *testing.T) {
	version := func(result, signal func(context.Context) error) *regent.Task[int, any] {
		return stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
			if err := result(ctx); err != nil {
				return nil, err
			}
			return nil, signal(ctx)
		})
	}
	textResult := func(ctx context.Context) error { return errorOf(new(trail).step(ctx, "a", nil)) }
	numberResult := func(ctx context.Context) error {
		return errorOf(regent.Step(ctx, "a", func(context.Context) (int, error) { return 1, nil }))
	}
	textSignal := func(ctx context.Context) error { return errorOf(regent.WaitForSignal[string](ctx, "go", 0)) }
	numberSignal := func(ctx context.Context) error {
		regent.WaitForSignal[int](ctx, "go", 0) // ignoring the error does not complete the job
		return nil
	}
	current := version(textResult, textSignal)
	for want, old := range map[string]regent.AnyTask{
		`the recorded result of step "a" cannot be decoded`: version(numberResult, textSignal),
		`the value of signal "go" cannot be decoded`:        version(textResult, numberSignal),
	} {
		stop := startWorker(t, f.c, quiet, current)
		job := must(current.Enqueue(t.Context(), f.c, 0))
		awaitEntry(t, job, "go")
		stop()
		must(job.SendSignal(t.Context(), "go", "text"))
		stop = startWorker(t, f.c, quiet, old)
		require.Eventually(t, func() bool { return strings.Contains(must(job.Status(t.Context())).LastError, want) }, 2*time.Minute, 20*time.Millisecond)
		stop()
		stop = startWorker(t, f.c, quiet, current)
		must(wait(t, job))
		stop()
	}
}
