package regent_test

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
)

func TestSchedules(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), serve(t, nil)
	schedules := regent.NewSchedules(c, "reports")
	yearly := regent.Schedule{Name: "a/1", Cron: "@yearly", Timezone: "Asia/Tokyo", Value: []int{1}, Headers: map[string]string{"h": "v"}, CatchUp: "all"}
	created := must(schedules.Set(ctx, yearly))
	require.EqualValues(t, "created all 12-31 15:00", fmt.Sprint(*created.Status, " ", created.CatchUp, " ", created.Next[0].Format("01-02 15:04")))
	require.True(t, must(schedules.Pause(ctx, "a/1")).Paused)
	require.EqualValues(t, "unchanged", *must(schedules.Set(ctx, yearly)).Status)
	require.Equal(t, created.Next, must(schedules.Resume(ctx, "a/1")).Next)
	stored := must(schedules.Get(ctx, "a/1"))
	require.Equal(t, []any{"[1]", yearly.Headers}, []any{string(*stored.Payload), *stored.Headers})
	fired := must(schedules.Fire(ctx, "a/1"))
	require.Equal(t, "a/1@"+fired.ScheduledAt.Format("2006-01-02T15:04:05"), fired.TransactionID[:len("a/1@")+len(time.DateTime)])

	for n := range 100 {
		must(schedules.Set(ctx, regent.Schedule{Name: fmt.Sprint("b", n), Cron: "@yearly"}))
	}
	must(regent.NewSchedules(c, "other").Set(ctx, yearly))
	require.Len(t, collect(schedules.List(ctx)), 101)
	require.True(t, must(schedules.Delete(ctx, "a/1")))
	require.False(t, must(schedules.Delete(ctx, "a/1")))
	require.Nil(t, must(schedules.Get(ctx, "a/1")))
	_, err := schedules.Set(ctx, regent.Schedule{Name: "never", Cron: "0 0 30 2 *"})
	require.ErrorContains(t, err, "never fires")
	_, err = schedules.Set(ctx, regent.Schedule{Name: "odd", Cron: "0 0 */2 * 1-5"})
	require.ErrorContains(t, err, "crontab")
}
