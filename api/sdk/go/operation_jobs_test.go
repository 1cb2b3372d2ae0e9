package regent_test

import (
	"net/http"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/db/dbtest"
)

func TestJobs(t *testing.T) {
	t.Parallel()
	ctx, database := t.Context(), dbtest.Reused(t)
	transport := &http.Transport{}
	c := must(regent.New(startServer(t, database, nil), regent.WithHTTPClient(&http.Client{Transport: transport})))
	defer transport.CloseIdleConnections()
	urgent := regent.Item[any]{Value: 1, ID: "é", Priority: regent.PriorityHigh}
	_, err := regent.Push(ctx, c, "q", urgent)
	require.ErrorContains(t, err, "unordered queue")
	must(database.Pool.Exec(ctx, `SELECT queen.configure_queue_v1('q', '{"ordered": false}')`))

	pushed := must(regent.Push(ctx, c, "q", urgent))[0].Reference
	require.Contains(t, must(c.GetJobWithResponse(ctx, regent.JobReference("q", "", "é"), nil)).JSON200.Partition, "Default-high-")
	require.Equal(t, rest.JobPending, must(must(c.Job(pushed)).Retry(ctx)).State)
	require.Equal(t, rest.JobCanceled, must(must(c.Job(pushed)).InGroup("__QUEUE_MODE__").Cancel(ctx)).State)

	low, timers := &regent.Headers{"regent-priority": "low"}, regent.NewTimers(c, "q")
	timer := must(timers.Schedule(ctx, regent.Timer{Key: "k", Delay: time.Hour, Priority: regent.PriorityLow})).Reference
	require.Equal(t, low, must(timers.Get(ctx, "k")).Headers)
	require.Equal(t, low, must(regent.NewSchedules(c, "q").Set(ctx, regent.Schedule{Name: "s", Cron: "@yearly", Priority: regent.PriorityLow})).Headers)

	tx := must(database.Pool.Begin(ctx))
	defer tx.Rollback(ctx)
	within := regent.WithinPgx(c, tx)
	require.Equal(t, "w6k_H3A-Ph9pZB8w", must(within.Push(ctx, "é?", regent.Item[any]{Partition: "p>>", ID: "id"}))[0].Reference)
	require.Equal(t, rest.JobPending, must(within.JobStatus(ctx, "w6k_H3A-Ph9pZB8w", "")).State)
	require.Equal(t, "cR9EZWZhdWx0H2lkH0AxODkzNDU2MDAwMDAw",
		must(within.Schedule(ctx, "q", regent.Timer{Key: "l", ID: "id", At: time.Date(2030, 1, 1, 0, 0, 0, 999_000, time.UTC)})).Reference)
	require.Equal(t, rest.JobCanceled, must(within.CancelJob(ctx, timer, "")).State)
	require.NoError(t, tx.Rollback(ctx))
	require.Equal(t, rest.JobScheduled, must(must(c.Job(timer)).Status(ctx)).State)

	group := regent.NewQueue(c, "q").Group("g")
	limited := must(group.SetControls(ctx, regent.PartitionConcurrency(2), regent.PartitionRate(3, 4)))
	require.Equal(t, []int32{2, 3, 4}, []int32{*limited.PartitionConcurrency, limited.PartitionRate.Messages, limited.PartitionRate.PerSeconds})
	free := must(group.SetControls(ctx, regent.NoPartitionConcurrency(), regent.NoPartitionRate()))
	require.True(t, free.PartitionConcurrency == nil && free.PartitionRate == nil)
}
