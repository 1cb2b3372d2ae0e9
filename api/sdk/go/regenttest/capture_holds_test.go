package regenttest_test

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

func TestHoldOfAStepLastsUntilAScheduledRun(t *testing.T) {
	t.Parallel()
	client, jobs := regenttest.Capture(t)
	calls := 0
	task := regent.NewTask("calls", regent.TaskOptions[int]{Steps: true}, func(ctx context.Context, _ regent.Message[int]) error {
		_, err := regent.Step(ctx, "call", func(context.Context) (int, error) {
			if calls++; calls == 1 {
				return 0, regent.Postpone(time.Hour, regent.HoldTask)
			}
			return calls, nil
		})
		return err
	})
	for n := range 3 {
		must(task.Enqueue(t.Context(), client, n))
	}
	require.Zero(t, jobs.Run(t, task))
	require.Zero(t, jobs.Run(t, task))
	require.Equal(t, 1, calls)
	require.Equal(t, 3, jobs.RunWith(t, regenttest.RunOptions{Scheduled: true}, task))
}
