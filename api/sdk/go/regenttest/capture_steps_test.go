package regenttest_test

import (
	"context"
	"database/sql"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
)

var (
	withSteps = regent.TaskOptions[int]{Steps: true}
	scheduled = regenttest.RunOptions{Scheduled: true}
)

func errorOf[T any](_ T, err error) error { return err }

func TestCaptureRetriesUndoesAndRewindsASaga(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	var ran, keys []string
	failures := map[string]int{"hotel": 1, "car": 4, "undo-hotel": 1}
	step := func(ctx context.Context, name string, options ...regent.StepOption) error {
		return errorOf(regent.Step(ctx, name, func(ctx context.Context) (any, error) {
			ran, failures[name] = append(ran, name), failures[name]-1
			if name == "hotel" {
				keys = append(keys, regent.StepKey(ctx))
			}
			if failures[name] >= 0 {
				return nil, errors.New("sold out")
			}
			return nil, nil
		}, options...))
	}
	task := regent.NewTask("trip", regent.TaskOptions[int]{Steps: true, RetryLimit: new(1)}, func(ctx context.Context, _ regent.Message[int]) error {
		step(ctx, "hotel")
		if err := step(ctx, "car", regent.StepRetryLimit(3)); err != nil {
			step(ctx, "undo-hotel")
			return err
		}
		return nil
	})
	job, o := must(task.Enqueue(ctx, c, 0)), regenttest.RunOptions{OnError: func(error) {}}
	jobs.RunWith(t, o, task)
	require.Equal(t, "hotel hotel car car car car undo-hotel undo-hotel", strings.Join(ran, " "))
	require.ErrorContains(t, errorOf(job.Wait(ctx)), `step "car" has failed: sold out (later steps have run`)
	require.Empty(t, must(job.Redrive(ctx, regent.JobRedriveOptions{DryRun: true})).Forgotten)
	require.Len(t, must(job.Redrive(ctx, regent.JobRedriveOptions{FromStep: "hotel"})).Forgotten, 3)
	ran = nil
	require.Equal(t, 1, jobs.Run(t, task))
	require.Equal(t, []string{"hotel", "car"}, ran)
	require.Len(t, slices.Compact(keys), 2)
}

func TestCaptureRunsTheHookOfACancellation(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	var released []string
	task := regent.NewTask("trip", regent.TaskOptions[int]{Steps: true, OnCancel: func(ctx context.Context, c regent.Cancellation[int]) error {
		released = append(released, fmt.Sprint(*c.Payload, " ", must(c.Job.Journal(ctx))[0].Name))
		return nil
	}}, func(ctx context.Context, _ regent.Message[int]) error { return regent.Sleep(ctx, "nap", time.Hour) })
	must(must(task.Enqueue(t.Context(), c, 1)).Cancel(t.Context()))
	job := must(task.Enqueue(t.Context(), c, 2))
	jobs.Run(t, task)
	must(job.Cancel(t.Context()))
	jobs.Run(t, task)
	jobs.Run(t, task)
	require.Equal(t, []string{"2 nap"}, released, "a job that has never started has nothing to release")
}

func TestCaptureChangesSagasByFilters(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	refund := regent.NewTask("refund", withSteps, func(ctx context.Context, _ regent.Message[int]) error { return regent.Sleep(ctx, "nap", time.Hour) })
	task := regent.NewTask("trip", regent.TaskOptions[int]{Steps: true, OnCancel: func(ctx context.Context, _ regent.Cancellation[int]) error {
		must(refund.Spawn(ctx, "refund", 1))
		return regent.Sleep(ctx, "nap", time.Hour)
	}}, func(ctx context.Context, _ regent.Message[int]) error {
		_, err := regent.Step(ctx, "car", func(context.Context) (int, error) { return 0, regent.ErrDead })
		must(regent.Step(ctx, "undo", func(context.Context) (int, error) { return 0, nil }))
		return err
	})
	job, o := must(task.Enqueue(ctx, c, 1)), regenttest.RunOptions{OnError: func(error) {}}
	jobs.RunWith(t, o, task)
	trips, all := task.Jobs(c, regent.JobFilter{States: []rest.JobState{rest.JobDeadLetter}}), c.Jobs(regent.JobFilter{Match: 1})
	for step, reason := range map[string]string{"": "fail again", "undo": "fail again", "bus": "no step"} {
		require.Contains(t, must(trips.RedriveWith(ctx, regent.JobsRedriveOptions{FromStep: step})).Reason, reason)
	}
	require.EqualValues(t, 1, must(trips.RedriveWith(ctx, regent.JobsRedriveOptions{FromStep: "car"})).Changed)
	require.Empty(t, must(job.Journal(ctx)))
	jobs.RunWith(t, o, task)

	require.Zero(t, must(all.Cancel(ctx)))
	require.Equal(t, regent.JobChanges{Matched: 1, Changed: 1, Canceling: 1}, must(trips.Cancel(ctx)))
	jobs.Run(t, task)
	require.EqualValues(t, 1, must(all.Cancel(ctx)).Matched, "neither the hook nor its child")
	require.EqualValues(t, 1, must(refund.Jobs(c, regent.JobFilter{}).Cancel(ctx)).Changed)
}

func TestCaptureGivesEachParentItsOwnChildren(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	options := regent.TaskOptions[int]{Steps: true, UniqueBy: func(int) string { return "same" }}
	child := regent.NewTaskWithOutput("child", options, func(ctx context.Context, m regent.Message[int]) (int, error) {
		if m.Value == 3 {
			return 0, regent.ErrDead
		}
		return m.Value, regent.Sleep(ctx, "nap", time.Hour)
	})
	parent := regent.NewTaskWithOutput("parent", withSteps, func(ctx context.Context, m regent.Message[int]) (int, error) {
		output, _ := must(child.SpawnWith(ctx, "page", m.Value, regent.EnqueueOptions{ID: "page-0"})).Result(ctx, 0)
		return output, nil
	})
	parents := must(parent.EnqueueMany(ctx, c, slices.Values([]int{1, 2, 3})))
	jobs.Run(t, parent)
	require.EqualValues(t, 2, must(child.Counts(ctx, c)).Pending, "they wait for the key")
	jobs.RunWith(t, regenttest.RunOptions{Scheduled: true, OnError: func(error) {}}, parent)
	for i, want := range []int{1, 2, 0} {
		require.Equal(t, want, must(parents[i].Wait(ctx)))
	}
	failed := child.Jobs(c, regent.JobFilter{})
	require.EqualValues(t, 1, must(failed.Redrive(ctx)).Kept)
	require.EqualValues(t, 1, must(failed.RedriveWith(ctx, regent.JobsRedriveOptions{IncludeCaught: true})).Changed)
}

func TestCaptureReplaysStepsSignalsAndChildren(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	var keys []string
	pack := regent.NewTaskWithOutput("pack", regent.TaskOptions[int]{}, func(_ context.Context, m regent.Message[int]) (int, error) { return 2 * m.Value, nil })
	fulfill := regent.NewTaskWithOutput("fulfill", withSteps, func(ctx context.Context, m regent.Message[int]) ([]int, error) {
		charged, _ := regent.Step(ctx, "charge", func(ctx context.Context) (int, error) {
			keys = append(keys, regent.StepKey(ctx))
			return m.Value, nil
		})
		regent.Sleep(ctx, "cool-off", time.Hour)
		approved, _ := regent.WaitForSignal[int](ctx, "approved", 0)
		children, err := pack.SpawnMany(ctx, "pack", []int{charged, approved, approved})
		if err != nil {
			return nil, err
		}
		return children.Results(ctx, time.Minute)
	})
	job := must(fulfill.EnqueueWith(ctx, c, 1, regent.EnqueueOptions{Priority: regent.PriorityHigh, Expires: time.Minute}))
	require.Zero(t, jobs.Run(t, fulfill))
	require.WithinDuration(t, time.Now().Add(time.Hour), must(job.Status(ctx)).RunAt, time.Minute)
	require.Zero(t, jobs.RunWith(t, scheduled, fulfill), "a wait without a timeout does not end")
	require.False(t, must(regent.WithinSQL(c, (*sql.Tx)(nil)).SendSignal(ctx, job.Reference(), "approved", 5)))
	require.True(t, must(job.SendSignal(ctx, "approved", 6)))
	require.Equal(t, 4, jobs.RunWith(t, scheduled, fulfill), "the children run before the timeout")
	require.Equal(t, []int{2, 10, 10}, must(job.Wait(ctx)))
	require.Len(t, keys, 1)
	require.ErrorContains(t, errorOf(job.SendSignal(ctx, "other", nil)), "409")
	require.Equal(t, regent.PriorityHigh, regenttest.Enqueued(jobs, pack)[0].Options.Priority)
	var course []string
	for _, e := range must(job.Journal(ctx)) {
		course = append(course, e.Kind+" "+e.State)
	}
	require.Equal(t, []string{"step completed", "sleep completed", "signal_wait completed", "signal completed", "spawn completed", "child_wait completed"}, course)

	other := must(fulfill.Enqueue(ctx, c, 1))
	must(other.SendSignal(ctx, "approved", 0))
	fake := regent.NewTaskWithOutput("pack", regent.TaskOptions[int]{}, func(context.Context, regent.Message[int]) (int, error) { return 7, nil })
	jobs.RunWith(t, scheduled, fulfill, fake)
	require.Equal(t, []int{7, 7, 7}, must(other.Wait(ctx)), "a task that is given replaces that of the children")
	require.NotEqual(t, keys[0], keys[1])
}

func TestCaptureEndsWaitsInTheOrderOfTheirTimes(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	child := regent.NewTask("child", withSteps, func(ctx context.Context, _ regent.Message[int]) error {
		return errors.Join(regent.Sleep(ctx, "first", time.Hour), regent.Sleep(ctx, "second", time.Hour))
	})
	parent := regent.NewTaskWithOutput("parent", withSteps, func(ctx context.Context, m regent.Message[int]) (bool, error) {
		err := must(child.SpawnMany(ctx, "parts", make([]int, 600))).Wait(ctx, time.Duration(m.Value)*time.Minute)
		return errors.Is(err, regent.ErrChildTimeout), nil
	})
	hasty, patient := must(parent.Enqueue(ctx, c, 90)), must(parent.Enqueue(ctx, c, 150))
	require.Equal(t, 1202, jobs.RunWith(t, scheduled, parent))
	require.Equal(t, []bool{true, false}, []bool{must(hasty.Wait(ctx)), must(patient.Wait(ctx))})
}

//test:slow
func TestCaptureEndsATestWhoseJobNeverStopsSleeping(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	endless := regent.NewTask("endless", withSteps, func(ctx context.Context, _ regent.Message[int]) (err error) {
		for i := 0; err == nil; i++ {
			err = regent.Sleep(ctx, fmt.Sprint(i), time.Hour)
		}
		return err
	})
	must(endless.Enqueue(t.Context(), c, 0))
	require.Contains(t, failure(t, func(t testing.TB) { jobs.RunWith(t, scheduled, endless) }), "still waits")
}

func TestCaptureRetriesRedrivesAndCancelsJobsWithSteps(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	c, jobs := regenttest.Capture(t)
	isBroken, readings := true, 0
	child := regent.NewTaskWithOutput("child", withSteps, func(ctx context.Context, m regent.Message[int]) (int, error) {
		if m.Value == 2 && isBroken {
			return 0, regent.ErrDead
		} else if m.Value > 2 {
			return regent.WaitForSignal[int](ctx, "never", 0)
		}
		return m.Value, nil
	})
	parent := regent.NewTaskWithOutput("parent", withSteps, func(ctx context.Context, m regent.Message[int]) ([]int, error) {
		children, err := child.SpawnFrom(ctx, "parts", func(add func(int, regent.EnqueueOptions) error) error {
			readings++
			add(1, regent.EnqueueOptions{})
			regent.Sleep(ctx, "polite", time.Hour)
			return add(m.Value, regent.EnqueueOptions{})
		})
		if err != nil {
			return nil, err
		}
		return children.Results(ctx, 0)
	})
	var failures []error
	o := regenttest.RunOptions{Scheduled: true, OnError: func(err error) { failures = append(failures, err) }}
	job := must(parent.Enqueue(ctx, c, 2))
	jobs.RunWith(t, o, parent)
	require.Len(t, failures, 2, "neither is retried")
	failed, _ := errors.AsType[*regent.ChildFailedError](failures[1])
	require.Equal(t, &regent.ChildFailedError{Name: "parts", Task: "child", Text: regent.ErrDead.Error(), Completed: 1, Failed: 1}, failed)
	isBroken = false
	must(job.Redrive(ctx, regent.JobRedriveOptions{}))
	jobs.Run(t, parent)
	require.Equal(t, []int{1, 2}, must(job.Wait(ctx)))
	require.Equal(t, 2, readings)

	job = must(parent.Enqueue(ctx, c, 3))
	jobs.RunWith(t, scheduled, parent)
	must(job.Cancel(ctx))
	require.Equal(t, &rest.ChildCounts{Task: "child", Total: 2, Completed: 1, Failed: 1}, spawnOf(must(job.Journal(ctx))).Children)
}

func spawnOf(entries []rest.JournalEntry) (spawn rest.JournalEntry) {
	for _, e := range entries {
		if e.Kind == "spawn" {
			spawn = e
		}
	}
	return spawn
}

func TestCaptureRefusesWhatTheServerRefusesOfSteps(t *testing.T) {
	t.Parallel()
	key := func(int) string { return "k" }
	for _, c := range []struct {
		options regent.TaskOptions[int]
		want    string
	}{
		{regent.TaskOptions[int]{Steps: true, OrderBy: key}, "could never run"},
		{regent.TaskOptions[int]{Steps: true, Unique: true}, "could never run"},
		{regent.TaskOptions[int]{}, "need a task with the option Steps"},
	} {
		client, jobs := regenttest.Capture(t)
		var task *regent.Task[int, regent.NoOutput]
		task = regent.NewTask("task", c.options, func(ctx context.Context, _ regent.Message[int]) error {
			regent.Sleep(ctx, "nap", time.Hour)
			task.Spawn(ctx, "itself", 0)
			return nil
		})
		must(task.Enqueue(t.Context(), client, 0))
		require.Contains(t, failure(t, func(t testing.TB) { jobs.RunWith(t, scheduled, task) }), c.want)
	}
}

func TestCaptureRefusesAWaitThatEndsAfterTheYear2199(t *testing.T) {
	t.Parallel()
	client, jobs := regenttest.Capture(t)
	task := regent.NewTask("task", withSteps, func(ctx context.Context, _ regent.Message[int]) error {
		return regent.Sleep(ctx, "nap", time.Until(time.Date(2300, 1, 1, 0, 0, 0, 0, time.UTC)))
	})
	must(task.Enqueue(t.Context(), client, 0))
	require.Contains(t, failure(t, func(t testing.TB) { jobs.Run(t, task) }), `"nap" must end before the year 2200`)
}

func TestCaptureKeeps16MiBOfTheOutputsOfASpawn(t *testing.T) {
	t.Parallel()
	client, jobs := regenttest.Capture(t)
	child := regent.NewTaskWithOutput("child", regent.TaskOptions[int]{}, func(_ context.Context, m regent.Message[int]) (string, error) {
		return strings.Repeat("x", m.Value), nil
	})
	sizes := append(slices.Repeat([]int{1<<16 - 2}, 255), 1<<16-5, 2, 1) // the first 256 leave three bytes
	parent := regent.NewTaskWithOutput("parent", withSteps, func(ctx context.Context, _ regent.Message[int]) (lost int, _ error) {
		children := must(child.SpawnMany(ctx, "a", sizes))
		if err := children.Wait(ctx, 0); err != nil {
			return 0, err
		}
		for outcome, err := range children.Outcomes(ctx) {
			if must(outcome, err).OutputLost {
				lost++
			}
		}
		return lost, nil
	})
	job := must(parent.Enqueue(t.Context(), client, 0))
	jobs.Run(t, parent, child)
	require.Equal(t, 2, must(job.Wait(t.Context())))
}

// Under capture, a step that waits for a job runs its handler, with its own context and in its own goroutine.
func TestCaptureKeepsAnAwaitedJobApartFromTheStepThatRunsIt(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	inner := regent.NewTaskWithOutput("inner", withSteps, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		return regent.Step(ctx, "same name", func(context.Context) (int, error) { return 7, nil })
	})
	outer := regent.NewTaskWithOutput("outer", withSteps, func(ctx context.Context, _ regent.Message[int]) (int, error) {
		return regent.Step(ctx, "same name", func(ctx context.Context) (int, error) { return must(inner.Enqueue(ctx, c, 0)).Wait(ctx) })
	})
	job := must(outer.Enqueue(t.Context(), c, 0))
	require.Equal(t, 2, jobs.Run(t, outer, inner))
	require.Equal(t, 7, must(job.Wait(t.Context())))
}
