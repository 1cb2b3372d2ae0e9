package regentserver

import (
	"context"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/db/dbtest"
)

func TestAWaitingJobContinuesBeforeTheNextRunOfMaintenance(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	s := start(t, Options{DSN: db.DSN, Configure: func(c *api.Config) { c.TimerEvery = time.Hour }})
	child := regent.NewTask("child", regent.TaskOptions[int]{}, func(context.Context, regent.Message[int]) error { return nil })
	parent := regent.NewTask("parent", regent.TaskOptions[int]{Steps: true}, func(ctx context.Context, _ regent.Message[int]) error {
		if _, err := regent.WaitForSignal[int](ctx, "go", 0); err != nil {
			return err
		}
		part, err := child.Spawn(ctx, "part", 1)
		if err != nil {
			return err
		}
		return part.Wait(ctx, 0)
	})
	work := func(task regent.AnyTask) {
		ctx, cancel := context.WithCancel(t.Context())
		done := make(chan error)
		go func() { done <- regent.Work(ctx, s.Client(), task) }()
		t.Cleanup(func() {
			cancel()
			require.NoError(t, <-done)
		})
	}
	// The feed reports a check only within 250 ms of its due time, which a slow machine can miss.
	await := func(condition string) {
		t.Helper()
		awaitTrue(t, db, `WITH missed AS (
			UPDATE queen.job_checks SET due_at = clock_timestamp() WHERE due_at < clock_timestamp() - interval '250 ms') `+condition)
	}
	work(parent)
	job, err := parent.Enqueue(t.Context(), s.Client(), 1)
	require.NoError(t, err)
	const isWaiting = `SELECT EXISTS (SELECT FROM queen.jobs WHERE task = 'parent' AND state = 'postponed')`
	await(isWaiting)

	_, err = db.Pool.Exec(t.Context(), `SELECT queen.signal_job_v1($1, 'go', '1')`, job.Reference())
	require.NoError(t, err)
	await(isWaiting + ` AND EXISTS (SELECT FROM queen.jobs WHERE task = 'child')`)

	work(child)
	await(`SELECT EXISTS (SELECT FROM queen.jobs WHERE task = 'parent' AND state = 'completed')`)
}
