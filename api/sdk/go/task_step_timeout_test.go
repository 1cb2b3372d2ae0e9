package regent_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest"
)

//test:slow
func TestTimeoutsOfSteps(t *testing.T) {
	t.Parallel()
	runStepTests(t, func(f stepFixture) map[string]func(*testing.T) {
		return map[string]func(*testing.T){
			"hung step": f.hungStep, "retries": f.timeoutRetries, "late result": f.lateResult, "very late result": f.veryLateResult,
			"outside a step": f.timeoutOutsideSteps, "branches": f.timeoutInBranches, "own timeout": f.ownTimeout,
			"transactions": f.timeoutInTransactions, "unstored values": f.unstoredLateValues,
		}
	})
}

// jobTimeout leaves a run enough time to reach the step that is to outlast it.
var jobTimeout = dbtest.Scaled(2 * time.Second)

func hang(ctx context.Context) (any, error) {
	<-ctx.Done()
	return nil, ctx.Err()
}

func returnLate(ctx context.Context) (string, error) {
	<-ctx.Done()
	return "late", nil
}

func (f stepFixture) hungStep(t *testing.T) {
	var ran trail
	o := intOptions{Timeout: jobTimeout, RetryLimit: new(3)}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		_, err := regent.Step(ctx, "charge", func(ctx context.Context) (any, error) {
			ran.add("charge")
			return hang(ctx)
		}, regent.StepRetryLimit(0))
		failed, hasFailed := errors.AsType[*regent.StepFailedError](err)
		if !hasFailed {
			ran.add(fmt.Sprint("suspended: ", errors.Is(err, regent.ErrSuspended)))
			return "", err
		}
		_, err = ran.step(ctx, "undo", nil)
		return failed.ErrorType + ": " + failed.Text, err
	}))
	require.Equal(t, fmt.Sprint("regent.ErrTimeout: the handler timed out after ", jobTimeout), must(wait(t, job)))
	require.Equal(t, []string{"charge", "suspended: true", "undo"}, ran.all())
}

// The task has no retry, and the first job's RetryOn allows those of the step.
func (f stepFixture) timeoutRetries(t *testing.T) {
	var allows atomic.Bool
	var ran trail
	o := intOptions{Timeout: jobTimeout, RetryLimit: new(0), RetryOn: func(err error) bool { return errors.Is(err, regent.ErrTimeout) && allows.Load() }}
	task := stepTask(t, o, func(ctx context.Context, m regent.Message[int]) (any, error) {
		return regent.Step(ctx, "charge", func(ctx context.Context) (any, error) {
			ran.add(fmt.Sprint(m.Value, " ", regent.LastAttempt(ctx)))
			return hang(ctx)
		}, regent.StepRetryLimit(1))
	})
	allows.Store(true)
	requireFailure(t, start(t, f.c, task), rest.JobDeadLetter, `step "charge" has failed: the handler timed out`)
	allows.Store(false)
	requireFailure(t, must(task.Enqueue(t.Context(), f.c, 1)), rest.JobDeadLetter, `step "charge" has failed: the handler timed out`)
	require.Equal(t, []string{"0 false", "0 true", "1 false"}, ran.all())
}

// The job has no retry. Each run ends after its late step, whether or not a call follows.
func (f stepFixture) lateResult(t *testing.T) {
	var ran trail
	o := intOptions{Timeout: jobTimeout, RetryLimit: new(0)}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		first, _ := regent.Step(ctx, "first", returnLate)
		ran.add("after " + first)
		if _, err := ran.step(context.WithoutCancel(ctx), "next", nil); err != nil {
			return "", err
		}
		return regent.Step(ctx, "last", returnLate)
	}))
	require.Equal(t, "late", must(wait(t, job)))
	require.Equal(t, []string{"after late", "after late", "next", "after late"}, ran.all())
}

func (f stepFixture) veryLateResult(t *testing.T) {
	var calls atomic.Int32
	o := intOptions{Timeout: jobTimeout, RetryLimit: new(0)}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (int32, error) {
		return regent.Step(ctx, "slow", func(ctx context.Context) (int32, error) {
			<-ctx.Done()
			time.Sleep(5500 * time.Millisecond) // longer than a request may outlast the handler's context
			return calls.Add(1), nil
		})
	}))
	require.EqualValues(t, 1, must(wait(t, job)))
}

func (f stepFixture) timeoutOutsideSteps(t *testing.T) {
	var ran trail
	o := intOptions{Timeout: jobTimeout, RetryLimit: new(0)}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		ran.step(ctx, "before", nil)
		<-ctx.Done()
		ran.step(context.WithoutCancel(ctx), "after", nil)
		return nil, nil
	}))
	requireFailure(t, job, rest.JobDeadLetter, "timed out")
	require.Equal(t, []string{"before"}, ran.all())
}

// At the timeout, one step hangs and one is late, and a third branch makes its next call before they end.
func (f stepFixture) timeoutInBranches(t *testing.T) {
	var runs atomic.Int32
	o := intOptions{Timeout: jobTimeout, RetryLimit: new(0)}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		refused := make(chan struct{})
		var g errgroup.Group
		g.Go(func() error {
			return errorOf(regent.Step(ctx, "hung", func(ctx context.Context) (any, error) { <-refused; return hang(ctx) }))
		})
		g.Go(func() error {
			return errorOf(regent.Step(ctx, "late", func(context.Context) (any, error) { <-refused; return nil, nil }))
		})
		if runs.Add(1) == 1 {
			<-ctx.Done()
			regent.Step(ctx, "never", nothing)
		}
		close(refused)
		return nil, g.Wait()
	}))
	requireFailure(t, job, rest.JobDeadLetter, `step "hung" has failed: the handler timed out`)
	require.ElementsMatch(t, []string{"step hung failed", "step late completed"}, course(t, job))
}

func (f stepFixture) ownTimeout(t *testing.T) {
	var ran trail
	brief := regent.StepTimeout(50 * time.Millisecond)
	task := stepTask(t, intOptions{RetryLimit: new(1)}, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		ran.add("run")
		late, _ := regent.Step(ctx, "late", returnLate, brief)
		var beside sync.WaitGroup
		defer beside.Wait()
		started, ended := make(chan struct{}), make(chan struct{})
		beside.Go(func() {
			regent.Step(ctx, fmt.Sprint("beside ", len(ran.all())), func(ctx context.Context) (any, error) {
				close(started)
				<-ended
				return nil, ctx.Err()
			})
		})
		<-started
		_, err := regent.Step(ctx, "hung", func(ctx context.Context) (any, error) {
			defer close(ended)
			return hang(ctx)
		}, brief, regent.StepRetryLimit(1))
		if failed, hasFailed := errors.AsType[*regent.StepFailedError](err); hasFailed {
			return fmt.Sprint(late, ", ", failed.ErrorType, ": ", failed.Text), nil
		}
		return "", err
	})
	job := start(t, f.c, task)
	require.Equal(t, "late, regent.ErrTimeout: the step timed out after 50ms", must(wait(t, job)))
	require.Len(t, ran.all(), 2, "the final timeout is returned in the same run")
	require.Subset(t, course(t, job), []string{"step beside 1 completed", "step beside 2 completed"})
	require.EqualError(t, errorOf(regent.Step(directCall(t), "hung", hang, brief)), `step "hung" has failed: the step timed out after 50ms`)
}

// The step has no retry, so it would fail for good if the timeout counted as its error.
func (f stepFixture) unstoredLateValues(t *testing.T) {
	var hasRefused atomic.Bool
	c := f.through(t, func(w http.ResponseWriter, r *http.Request, server http.Handler) {
		if r.URL.Path == "/api/v1/emitted" && !hasRefused.Swap(true) {
			w.WriteHeader(http.StatusRequestEntityTooLarge)
			return
		}
		server.ServeHTTP(w, r)
	})
	job := start(t, c, stepTask(t, intOptions{RetryLimit: new(1)}, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		return regent.Step(ctx, "late", func(ctx context.Context) (string, error) {
			<-ctx.Done()
			return "late", regent.Emit(ctx, 1)
		}, regent.StepTimeout(50*time.Millisecond), regent.StepRetryLimit(0))
	}))
	require.Equal(t, "late", must(wait(t, job)))
	require.True(t, hasRefused.Load())
}

func (f stepFixture) timeoutInTransactions(t *testing.T) {
	db, limit := f.openSQL(t), regent.StepTimeout(jobTimeout)
	job := start(t, f.c, stepTask(t, intOptions{RetryLimit: new(0)}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		var g sync.WaitGroup
		defer g.Wait()
		for name, end := range map[string]func(context.Context) error{
			"late": func(ctx context.Context) error { return errorOf(returnLate(ctx)) },
			"hung": func(ctx context.Context) error { return errorOf(hang(ctx)) },
		} {
			g.Go(func() {
				regent.StepPgx(ctx, "pgx-"+name, f.Pool, func(ctx context.Context, tx pgx.Tx) (any, error) {
					must(tx.Exec(ctx, insertEffect, t.Name(), "pgx-"+name))
					return nil, end(ctx)
				}, limit)
			})
			g.Go(func() {
				regent.StepSQL(ctx, "sql-"+name, db, func(ctx context.Context, tx *sql.Tx) (any, error) {
					must(tx.ExecContext(ctx, insertEffect, t.Name(), "sql-"+name))
					return nil, end(ctx)
				}, limit)
			})
		}
		return nil, nil
	}))
	must(wait(t, job))
	require.Equal(t, "pgx-late sql-late", f.effects(t))
	require.ElementsMatch(t, []string{"step pgx-late completed", "step sql-late completed", "step pgx-hung failed", "step sql-hung failed"}, course(t, job))
}
