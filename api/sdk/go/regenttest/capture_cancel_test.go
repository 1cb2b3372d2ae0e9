package regenttest_test

import (
	"context"
	"errors"
	"fmt"
	"io"
	"strings"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/api/sdk/go/rest"
)

var ignoringErrors = regenttest.RunOptions{OnError: func(error) {}}

// bookings logs what the steps and hooks of a test do.
type bookings []string

func (b *bookings) step(ctx context.Context, name string) error {
	return errorOf(regent.Step(ctx, name, func(context.Context) (any, error) {
		*b = append(*b, name)
		return nil, nil
	}))
}

// options have a hook that logs a name.
func (b *bookings) options(name string) regent.TaskOptions[int] {
	return regent.TaskOptions[int]{Steps: true, OnCancel: func(ctx context.Context, _ regent.Cancellation[int]) error { return b.step(ctx, name) }}
}

func (b *bookings) reserveAndWait(ctx context.Context, _ regent.Message[int]) error {
	return errors.Join(b.step(ctx, "reserve"), errorOf(regent.WaitForSignal[any](ctx, "never", 0)))
}

func stateOf[R any](t *testing.T, job *regent.Job[R]) rest.JobState {
	return must(job.Status(t.Context())).State
}

func TestCaptureKeepsTheKeysOfACanceledJobUntilItsHookHasRun(t *testing.T) {
	t.Parallel()
	for _, isUnique := range []bool{true, false} {
		c, jobs := regenttest.Capture(t)
		var log bookings
		o := log.options("free")
		o.Unique = isUnique
		if !isUnique {
			o.OrderBy = func(int) string { return "seat" }
		}
		task := regent.NewTask("seat", o, log.reserveAndWait)
		job := must(task.Enqueue(t.Context(), c, 1))
		jobs.Run(t, task)
		require.Equal(t, rest.JobCanceling, must(job.Cancel(t.Context())).State)
		require.False(t, must(task.Enqueue(t.Context(), c, 1)).Duplicate())
		jobs.Run(t, task)
		require.Equal(t, bookings{"reserve", "free", "reserve"}, log)
		require.Equal(t, rest.JobCanceled, stateOf(t, job))
	}
}

func TestCaptureLetsARunningChildEndBeforeTheHook(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	var log bookings
	var job *regent.Job[regent.NoOutput]
	charge := regent.NewTaskWithOutput("charge", regent.TaskOptions[int]{}, func(ctx context.Context, _ regent.Message[int]) (string, error) {
		must(job.Cancel(ctx))
		return fmt.Sprint(regent.JobCanceled(ctx), " ", ctx.Err() == nil), nil
	})
	seat := regent.NewTask("seat", log.options("free"), log.reserveAndWait)
	trip := regent.NewTask("trip", regent.TaskOptions[int]{Steps: true, OnCancel: func(ctx context.Context, c regent.Cancellation[int]) error {
		require.Empty(t, must(c.Job.Children(ctx, "not reached")))
		for _, child := range must(c.Job.Children(ctx, "charges")) {
			log = append(log, fmt.Sprint(child.State, " ", child.Output != nil && string(*child.Output) == `"true true"`))
		}
		return nil
	}}, func(ctx context.Context, _ regent.Message[int]) error {
		must(seat.Spawn(ctx, "seat", 0))
		return must(charge.SpawnMany(ctx, "charges", []int{1, 2})).Wait(ctx, 0)
	})
	job = must(trip.Enqueue(t.Context(), c, 0))
	jobs.Run(t, trip)
	require.Equal(t, bookings{"reserve", "free", "completed true", "canceled false"}, log)
	require.Equal(t, rest.JobCanceled, stateOf(t, job))
}

// Each job cancels itself in a step: plainly and with a further call, plainly without one, and by force.
func TestCaptureInterruptsAJobWithAHookOnlyByForce(t *testing.T) {
	t.Parallel()
	for i, want := range []struct {
		state rest.JobState
		log   bookings
	}{
		{rest.JobCanceled, bookings{"<nil>", "free"}}, {rest.JobCompleted, bookings{"<nil>"}}, {rest.JobCanceled, bookings{"the job was canceled"}},
	} {
		c, jobs := regenttest.Capture(t)
		var log bookings
		task := regent.NewTask("seat", log.options("free"), func(ctx context.Context, m regent.Message[int]) error {
			_, err := regent.Step(ctx, "a", func(ctx context.Context) (any, error) {
				must(must(c.Job(m.Reference())).Cancel(t.Context(), map[int][]regent.CancelOption{2: {regent.Force()}}[i]...))
				log = append(log, fmt.Sprint(context.Cause(ctx)))
				return nil, ctx.Err()
			})
			if i == 0 {
				return log.step(ctx, "never")
			}
			return err
		})
		job := must(task.Enqueue(t.Context(), c, 0))
		jobs.Run(t, task)
		require.Equal(t, want.log, log)
		require.Equal(t, want.state, stateOf(t, job))
	}
}

// loggingTest keeps what is written to its output.
type loggingTest struct {
	testing.TB
	log strings.Builder
}

func (l *loggingTest) Output() io.Writer { return &l.log }

func TestCaptureLogsNoFailureForACanceledJob(t *testing.T) {
	t.Parallel()
	var log bookings
	for _, o := range []regent.TaskOptions[int]{withSteps, log.options("free")} {
		c, jobs := regenttest.Capture(t)
		task := regent.NewTask("seat", o, func(ctx context.Context, m regent.Message[int]) error {
			must(must(c.Job(m.Reference())).Cancel(t.Context()))
			return log.step(ctx, "never")
		})
		job, output := must(task.Enqueue(t.Context(), c, 0)), &loggingTest{TB: t}
		jobs.Run(output, task)
		require.Equal(t, rest.JobCanceled, stateOf(t, job))
		require.Empty(t, output.log.String())
	}
}

func TestCaptureCancelsADeadLetterAndWaitsForAHookThatIsOne(t *testing.T) {
	t.Parallel()
	ctx := t.Context()
	for _, ending := range []string{"redrive", "cancel", "force"} {
		c, jobs := regenttest.Capture(t)
		var hook string
		task := regent.NewTask("seat", regent.TaskOptions[int]{Steps: true, OnCancel: func(ctx context.Context, _ regent.Cancellation[int]) error {
			if hook == "" {
				hook = must(c.Jobs(regent.JobFilter{}).Page(ctx, 1, "")).Jobs[0].Reference()
				return regent.ErrDead
			}
			return nil
		}}, func(context.Context, regent.Message[int]) error { return regent.ErrDead })
		job := must(task.Enqueue(ctx, c, 0))
		jobs.RunWith(t, ignoringErrors, task)
		require.Equal(t, rest.JobCanceling, must(job.Cancel(ctx)).State)
		jobs.RunWith(t, ignoringErrors, task)
		require.Equal(t, rest.JobCanceling, must(job.Cancel(ctx)).State)
		switch ending {
		case "redrive":
			must(must(c.Job(hook)).Redrive(ctx, regent.JobRedriveOptions{}))
			require.Equal(t, 1, jobs.Run(t, task))
		case "cancel":
			must(must(c.Job(hook)).Cancel(ctx))
		case "force":
			must(job.Cancel(ctx, regent.Force()))
		}
		require.Equal(t, rest.JobCanceled, stateOf(t, job), ending)
	}
}

func TestCaptureRunsTheHookOfAJobThatExpiresAfterItHasStarted(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	var log bookings
	task := regent.NewTask("code", log.options("free"), func(context.Context, regent.Message[int]) error { return regent.Postpone(time.Hour) })
	job := must(task.EnqueueWith(t.Context(), c, 0, regent.EnqueueOptions{Expires: time.Minute}))
	jobs.Run(t, task)
	jobs.RunWith(t, scheduled, task)
	status := must(job.Status(t.Context()))
	require.Equal(t, []any{rest.JobCanceled, true, bookings{"free"}}, []any{status.State, status.Expired, log})
}

func TestCaptureKeepsAChildThatAnEnqueueHasRepeated(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	var log bookings
	child := regent.NewTask("child", regent.TaskOptions[int]{Steps: true, Unique: true}, log.reserveAndWait)
	parent := regent.NewTask("parent", log.options("free"), func(ctx context.Context, _ regent.Message[int]) error {
		return must(child.Spawn(ctx, "part", 1)).Wait(ctx, 0)
	})
	job := must(parent.Enqueue(t.Context(), c, 0))
	jobs.Run(t, parent)
	same := must(child.Enqueue(t.Context(), c, 1))
	must(job.Cancel(t.Context()))
	jobs.Run(t, parent)
	require.Equal(t, []rest.JobState{rest.JobCanceled, regent.JobPostponed}, []rest.JobState{stateOf(t, job), stateOf(t, same)})
	require.EqualValues(t, rest.JobCanceled, must(job.Children(t.Context(), "part"))[0].State, "the parent records it as canceled")
}

func TestCaptureRewindsOnlyAfterTheForgottenChildrenHaveEnded(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	var log bookings
	child := regent.NewTask("seat", regent.TaskOptions[int]{Steps: true, OnCancel: func(ctx context.Context, _ regent.Cancellation[int]) error {
		return errors.Join(regent.Sleep(ctx, "slow", time.Hour), log.step(ctx, "free"))
	}}, log.reserveAndWait)
	parent := regent.NewTask("trip", withSteps, func(ctx context.Context, _ regent.Message[int]) error {
		child.Spawn(ctx, "seat", 0)
		return regent.ErrDead
	})
	job := must(parent.Enqueue(t.Context(), c, 0))
	jobs.RunWith(t, ignoringErrors, parent)
	must(job.Redrive(t.Context(), regent.JobRedriveOptions{FromStep: "seat"}))
	jobs.RunWith(t, regenttest.RunOptions{Scheduled: true, OnError: func(error) {}}, parent)
	require.Equal(t, bookings{"reserve", "free", "reserve"}, log)
}

// The first step times out, and ends after the second and in a later attempt.
func TestCaptureOrdersEntriesByTheirCalls(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	var lastAttempts []bool
	task := regent.NewTask("trip", withSteps, func(ctx context.Context, _ regent.Message[int]) error {
		started, ended := make(chan struct{}), make(chan struct{})
		go func() {
			defer close(ended)
			<-started
			new(bookings).step(ctx, "hotel")
		}()
		return errorOf(regent.Step(ctx, "flight", func(ctx context.Context) (any, error) {
			lastAttempts = append(lastAttempts, regent.LastAttempt(ctx))
			close(started)
			<-ended
			<-ctx.Done()
			return nil, ctx.Err()
		}, regent.StepRetryLimit(1), regent.StepTimeout(time.Millisecond)))
	})
	job := must(task.Enqueue(t.Context(), c, 0))
	jobs.RunWith(t, ignoringErrors, task)
	require.Equal(t, []bool{false, true}, lastAttempts)
	plan := must(job.Redrive(t.Context(), regent.JobRedriveOptions{FromStep: "flight", DryRun: true}))
	require.Empty(t, plan.Kept)
	require.Equal(t, []string{"flight", "hotel"}, []string{plan.Forgotten[0].Name, plan.Forgotten[1].Name})
}
