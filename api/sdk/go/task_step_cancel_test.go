package regent_test

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
)

//test:slow
func TestCancellationOfATaskWithAHook(t *testing.T) {
	t.Parallel()
	runStepTests(t, func(f stepFixture) map[string]func(*testing.T) {
		return map[string]func(*testing.T){
			"running steps": f.canceledBesideAStep, "running child": f.canceledWithAChild, "force": f.forcedCancel, "outcomes": f.jobChildren,
			"step that gives up": f.stepThatGivesUp,
		}
	})
}

// awaitCancellation returns the cause of ctx, which a client would honor, once the worker knows of the cancellation.
func awaitCancellation(ctx context.Context) error {
	for !regent.JobCanceled(ctx) && ctx.Err() == nil {
		time.Sleep(10 * time.Millisecond)
	}
	return context.Cause(ctx)
}

// The refusal of one branch's step must not make the errgroup interrupt the other branch.
func (f stepFixture) canceledBesideAStep(t *testing.T) {
	var undone trail
	started := make(chan struct{})
	o := intOptions{OnCancel: func(ctx context.Context, c regent.Cancellation[int]) error {
		undone.add(fmt.Sprint(must(c.Job.Status(ctx)).State, course(t, c.Job)))
		return nil
	}}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		g, ctx := errgroup.WithContext(ctx)
		g.Go(func() error {
			return errorOf(regent.Step(ctx, "seat", func(ctx context.Context) (any, error) {
				close(started)
				awaitCancellation(ctx)
				time.Sleep(200 * time.Millisecond) // lets the other call return, if it does so too early
				return nil, ctx.Err()
			}))
		})
		g.Go(func() error {
			awaitCancellation(ctx)
			return errorOf(regent.Step(ctx, "never", nothing))
		})
		return nil, g.Wait()
	}))
	<-started
	require.Equal(t, rest.JobCanceling, must(job.Cancel(t.Context())).State)
	requireFailure(t, job, rest.JobCanceled, "")
	require.Equal(t, []string{"canceling[step seat completed]"}, undone.all())
}

func (f stepFixture) stepThatGivesUp(t *testing.T) {
	started := make(chan struct{})
	o := intOptions{OnCancel: func(context.Context, regent.Cancellation[int]) error { return nil }}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		return regent.Step(ctx, "seat", func(ctx context.Context) (any, error) {
			close(started)
			awaitCancellation(ctx)
			return nil, errDeclined
		}, regent.StepRetryLimit(0))
	}))
	<-started
	must(job.Cancel(t.Context()))
	requireFailure(t, job, rest.JobCanceled, "")
	require.Equal(t, []string{"step seat failed"}, course(t, job))
}

func (f stepFixture) canceledWithAChild(t *testing.T) {
	var refunded trail
	started := make(chan struct{})
	charge := regent.NewTaskWithOutput(t.Name()+" charge", intOptions{}, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		close(started)
		return "receipt", awaitCancellation(ctx)
	})
	o := intOptions{OnCancel: func(ctx context.Context, c regent.Cancellation[int]) error {
		for _, child := range must(c.Job.Children(ctx, "charge")) {
			refunded.add(fmt.Sprint(child.State, " ", string(must(json.Marshal(child.Output)))))
		}
		return nil
	}}
	job := start(t, f.c, stepTask(t, o, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		child, err := charge.Spawn(ctx, "charge", 0)
		if err != nil {
			return "", err
		}
		return child.Result(ctx, 0)
	}), charge)
	<-started
	must(job.Cancel(t.Context()))
	requireFailure(t, job, rest.JobCanceled, "")
	require.Equal(t, []string{`completed "receipt"`}, refunded.all())
}

// The first job is forced by a request, and the second in a transaction.
func (f stepFixture) forcedCancel(t *testing.T) {
	ctx := t.Context()
	var hooks trail
	causes := make(chan error, 2)
	o := intOptions{OnCancel: func(context.Context, regent.Cancellation[int]) error { hooks.add("hook"); return nil }}
	task := stepTask(t, o, func(ctx context.Context, m regent.Message[int]) (any, error) {
		return regent.Step(ctx, "long", func(ctx context.Context) (any, error) {
			must(must(f.c.Job(m.Reference())).Cancel(ctx))
			causes <- awaitCancellation(ctx)
			<-ctx.Done()
			causes <- context.Cause(ctx)
			return nil, ctx.Err()
		})
	})
	startWorker(t, f.c, quiet, task)
	for i := range 2 {
		job := must(task.Enqueue(ctx, f.c, i))
		require.NoError(t, <-causes)
		if i == 0 {
			must(job.Cancel(ctx, regent.Force()))
		} else {
			tx := must(f.Pool.Begin(ctx))
			must(regent.WithinPgx(nil, tx).CancelJob(ctx, job.Reference(), "", regent.Force()))
			require.NoError(t, tx.Commit(ctx))
		}
		require.Equal(t, regent.ErrJobCanceled, <-causes)
		requireFailure(t, job, rest.JobCanceled, "")
	}
	require.Empty(t, hooks.all())
}

func (f stepFixture) jobChildren(t *testing.T) {
	ctx := t.Context()
	var pages trail
	c := f.through(t, func(w http.ResponseWriter, r *http.Request, next http.Handler) {
		if strings.HasSuffix(r.URL.Path, "/children") {
			pages.add("page")
			r.URL.RawQuery += "&limit=1"
		}
		next.ServeHTTP(w, r)
	})
	child := regent.NewTaskWithOutput(t.Name()+" child", intOptions{RetryLimit: new(0)}, func(_ context.Context, m regent.Message[int]) (int, error) {
		return m.Value, map[int]error{0: errDeclined}[m.Value]
	})
	task := stepTask(t, intOptions{}, func(ctx context.Context, _ regent.Message[int]) (any, error) {
		return nil, must(child.SpawnMany(ctx, "parts", []int{1<<53 + 1, 0})).Wait(ctx, 0)
	})
	job := start(t, c, task, child)
	requireFailure(t, job, rest.JobDeadLetter, "declined")
	children := must(job.Children(ctx, "parts"))
	require.Len(t, pages.all(), 2)
	require.Equal(t, "9007199254740993", string(*children[0].Output))
	require.Equal(t, regent.ChildOutcome[json.RawMessage]{Reference: children[1].Reference, State: rest.JobDeadLetter, Error: "declined"}, children[1])
	require.Equal(t, rest.JobCompleted, must(must(child.Job(c, children[0].Reference)).Status(ctx)).State)
	require.Empty(t, must(job.Children(ctx, "not reached")))
	require.Empty(t, must(must(task.EnqueueWith(ctx, c, 0, regent.EnqueueOptions{Delay: time.Hour})).Children(ctx, "parts")))
	_, err := must(task.Job(c, regent.JobReference(task.Name(), "", "unknown"))).Children(ctx, "parts")
	requireStatus(t, http.StatusNotFound, err)
}
