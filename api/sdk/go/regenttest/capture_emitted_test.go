package regenttest_test

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

// readEmitted returns the items of a job that has ended, and the cursor of the last.
func readEmitted(t *testing.T, job *regent.Job[regent.NoOutput], after string) (items []string, cursor string) {
	for item, err := range job.Emitted(t.Context(), after) {
		require.NoError(t, err)
		notice := map[bool]string{true: "retracted"}[item.Retracted] + map[bool]string{true: "truncated"}[item.Truncated]
		items, cursor = append(items, fmt.Sprintf("%s:%.5s%s", item.Step, string(item.Value), notice)), item.Cursor
	}
	return items, cursor
}

func TestCaptureRetractsTheValuesOfAnEarlierRun(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	runs := 0
	task := regent.NewTask("answers", regent.TaskOptions[int]{}, func(ctx context.Context, _ regent.Message[int]) error {
		if runs++; runs == 1 {
			return errors.Join(regent.Emit(ctx, "a"), regent.ErrDead)
		}
		return nil
	})
	job := must(task.Enqueue(t.Context(), c, 0))
	jobs.RunWith(t, ignoringErrors, task)
	items, cursor := readEmitted(t, job, "")
	require.Equal(t, []string{`:"a"`}, items)

	must(job.Redrive(t.Context(), regent.JobRedriveOptions{}))
	jobs.Run(t, task)
	items, _ = readEmitted(t, job, cursor)
	require.Equal(t, []string{":retracted"}, items)
	items, _ = readEmitted(t, job, "")
	require.Empty(t, items)
}

func TestCaptureRetractsTheValuesOfRepeatedAndForgottenSteps(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	calls, isRepaired := 0, false
	task := regent.NewTask("agent", withSteps, func(ctx context.Context, _ regent.Message[int]) error {
		for _, name := range []string{"a", "b", "c"} {
			_, err := regent.Step(ctx, name, func(ctx context.Context) (int, error) {
				if calls++; calls == 2 {
					return 0, errors.Join(regent.Emit(ctx, calls), errors.New("it has failed"))
				} else if calls == 3 { // the second run of b
					return 0, nil
				}
				return 0, regent.Emit(ctx, calls)
			})
			if err != nil || isRepaired && name == "b" {
				return err
			}
		}
		return regent.ErrDead
	})
	job := must(task.Enqueue(t.Context(), c, 0))
	jobs.RunWith(t, ignoringErrors, task)
	items, cursor := readEmitted(t, job, "")
	require.Equal(t, []string{"a:1", "c:4"}, items)

	isRepaired = true
	must(job.Redrive(t.Context(), regent.JobRedriveOptions{FromStep: "b"}))
	jobs.Run(t, task)
	items, _ = readEmitted(t, job, cursor)
	require.Equal(t, []string{"c:retracted", "b:5"}, items)
}

func TestCaptureKeepsOnly16MiBOfValues(t *testing.T) {
	t.Parallel()
	c, jobs := regenttest.Capture(t)
	task := regent.NewTask("large", regent.TaskOptions[int]{}, func(ctx context.Context, _ regent.Message[int]) (err error) {
		for range 20 {
			err = errors.Join(err, regent.Emit(ctx, strings.Repeat("x", 1<<20-2)))
		}
		return err
	})
	job := must(task.Enqueue(t.Context(), c, 0))
	jobs.Run(t, task)
	items, _ := readEmitted(t, job, "")
	require.Equal(t, []string{`:"xxxx`, ":truncated"}, items[15:])
}

func TestEmitChecksItsValueAndItsCaller(t *testing.T) {
	t.Parallel()
	require.NoError(t, regent.Emit(t.Context(), 1))
	require.ErrorContains(t, regent.Emit(t.Context(), func() {}), "cannot be encoded")
	require.ErrorContains(t, regent.Emit(t.Context(), strings.Repeat("x", 1<<20)), "larger than 1 MiB")

	c, jobs := regenttest.Capture(t)
	emitLate := func() error { return nil }
	task := regent.NewTask("late", regent.TaskOptions[int]{}, func(ctx context.Context, _ regent.Message[int]) error {
		emitLate = func() error { return regent.Emit(ctx, 1) }
		return nil
	})
	job := must(task.Enqueue(t.Context(), c, 0))
	jobs.Run(t, task)
	require.ErrorContains(t, emitLate(), "after its step or handler has returned")

	errorsOf := func(job *regent.Job[regent.NoOutput], after string) (all error) {
		for _, err := range job.Emitted(t.Context(), after) {
			all = errors.Join(all, err)
		}
		return all
	}
	require.ErrorContains(t, errorsOf(job, "x"), "after is not the cursor")
	require.ErrorContains(t, errorsOf(must(task.Job(c, regent.JobReference("late", "Default", "missing"))), ""), "unknown")
}
