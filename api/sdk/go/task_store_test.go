package regent_test

import (
	"context"
	"log"
	"net/http"
	"slices"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
	"regent.local/regent/db/dbtest"
)

func (f taskFixture) debounce(t *testing.T) {
	ctx := t.Context()
	task, numbers := recordCalls(t.Name(), orderOptions{OneRunPer: city, Unique: true, Priority: regent.PriorityHigh})
	later := regent.EnqueueOptions{Delay: time.Hour}
	first := must(task.Debounce(ctx, f.c, "k", order{1, "a"}, later))
	require.NoError(t, pgx.BeginFunc(ctx, f.Pool, func(tx pgx.Tx) error {
		require.True(t, must(task.Debounce(ctx, regent.WithinPgx(nil, tx), "k", order{2, "a"}, later)).Duplicate())
		return nil
	}))
	must(task.Debounce(ctx, f.c, "k", order{3, "a"}, regent.EnqueueOptions{Delay: time.Millisecond}))
	other := must(task.Debounce(ctx, f.c, "k", order{4, "b"}, regent.EnqueueOptions{Delay: time.Millisecond}))
	startWorker(t, f.c, quiet, task)
	must(wait(t, first))
	must(wait(t, other))
	require.ElementsMatch(t, []int{3, 4}, numbers())
	_, err := task.Debounce(ctx, f.c, "k", order{5, "a"}, regent.EnqueueOptions{})
	require.ErrorContains(t, err, "Delay or At")
}

// However concurrent calls replace each other, only the payload that remains keeps its unique key.
func (f taskFixture) concurrentDebounce(t *testing.T) {
	ctx, task := t.Context(), regent.NewTask(t.Name(), orderOptions{Unique: true}, nil)
	var all sync.WaitGroup
	for i := range 8 {
		all.Go(func() {
			_, err := task.Debounce(ctx, f.c, "k", order{Number: i % 4}, regent.EnqueueOptions{Delay: time.Hour})
			assert.NoError(t, err)
		})
	}
	all.Wait()
	must(task.EnqueueManyWith(ctx, f.c, numbered(4, "", noOptions)))
	require.Len(t, regenttest.Pushed[order](t, f.c, t.Name()), 3)
}

func (f taskFixture) polling(t *testing.T) {
	var runs atomic.Int32
	var task *regent.Task[order, regent.NoOutput]
	task = regent.NewTask(t.Name(), orderOptions{Unique: true, RetryLimit: new(0)}, func(ctx context.Context, m regent.Message[order]) error {
		assert.True(t, must(task.Enqueue(ctx, f.c, m.Value)).Duplicate())
		if runs.Add(1) < 5 {
			return regent.Postpone(time.Millisecond)
		}
		return nil
	})
	startWorker(t, f.c, quiet, task)
	must(wait(t, must(task.Enqueue(t.Context(), f.c, order{}))))
	require.EqualValues(t, 5, runs.Load())
}

func (f taskFixture) setSchedule(t *testing.T) {
	ctx := t.Context()
	task := regent.NewTask(t.Name(), orderOptions{PartitionBy: city, Unique: true, Expires: time.Hour}, nil)
	must(task.SetSchedule(ctx, f.c, "often", "@every 1s", order{1, "a"}, regent.TaskScheduleOptions{}))
	require.Eventually(t, func() bool { return len(regenttest.Pushed[order](t, f.c, t.Name())) > 0 }, 2*time.Minute, 50*time.Millisecond)
	job := must(task.Enqueue(ctx, f.c, order{1, "a"}))
	require.True(t, job.Duplicate())
	require.NotZero(t, must(job.Status(ctx)).ExpiresAt)
	regenttest.RequirePushed(t, f.c, t.Name(), order{1, "a"}, "a")
	require.True(t, must(regent.NewSchedules(f.c, t.Name()).Delete(ctx, "often")))
	_, err := task.SetSchedule(ctx, f.c, "cron", "@daily", order{1, "a"}, regent.TaskScheduleOptions{})
	require.ErrorContains(t, err, "the option Cron")
}

// Each transaction passes its first 1,000 jobs before the other continues with those same jobs.
//
//test:slow
func TestEnqueueManyInOppositeOrdersDoesNotDeadlock(t *testing.T) {
	t.Parallel()
	const half = 1001
	ctx, pool := t.Context(), dbtest.New(t).Pool
	// On a busy machine, the wait for the other transaction may exceed the usual limit.
	must(pool.Exec(ctx, `SELECT queen.define_job_queue_v1('t');
		CREATE OR REPLACE FUNCTION queen._limit_lock_wait(p_limit text DEFAULT '5s') RETURNS text RETURN '0'`))
	task := regent.NewTask("t", regent.TaskOptions[int]{Unique: true}, nil)
	var halfway, all sync.WaitGroup
	var stored atomic.Int64
	halfway.Add(2)
	for _, start := range []int{0, half} {
		all.Go(func() {
			arrive := sync.OnceFunc(halfway.Done)
			defer arrive()
			assert.NoError(t, pgx.BeginFunc(ctx, pool, func(tx pgx.Tx) error {
				jobs, err := task.EnqueueMany(ctx, regent.WithinPgx(nil, tx), func(yield func(int) bool) {
					for i := 0; i < 2*half && yield((start+i)%(2*half)); i++ {
						if i == half {
							arrive()
							halfway.Wait()
						}
					}
				})
				stored.Add(int64(len(slices.DeleteFunc(jobs, (*regent.Job[regent.NoOutput]).Duplicate))))
				return err
			}))
		})
	}
	all.Wait()
	require.EqualValues(t, 2*half, stored.Load())
}

// It is not parallel, because it reads the default log.
func TestProducersAreWarned(t *testing.T) {
	ctx, logged := t.Context(), new(lockedLog)
	defer log.SetOutput(log.Writer())
	log.SetOutput(logged)
	c := serve(t, func(http.ResponseWriter, *http.Request) bool { return false })
	name := time.Now().Format("150405.000000") // a process logs each warning once
	task := regent.NewTask(name, orderOptions{Expires: time.Hour, UniqueBy: city}, nil)
	must(task.EnqueueWith(ctx, c, order{1, "a"}, regent.EnqueueOptions{Delay: 300}))
	require.Contains(t, logged.String(), `task "`+name+`": Delay is less than a millisecond`)
}

func TestOnlyATasksOwnCallsKeepTheirOptions(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), serve(t, func(http.ResponseWriter, *http.Request) bool { return false })
	name := time.Now().Format("150405.000000")
	must(regent.NewTask(name, orderOptions{OrderBy: city, UniqueBy: city}, nil).Enqueue(ctx, c, order{1, "a"}))
	_, err := regent.Push(ctx, c, name, regent.Item[int]{})
	require.ErrorContains(t, err, "partition is required")

	older := regent.NewTask(name, orderOptions{}, nil)
	must(older.Enqueue(ctx, c, order{2, "a"}))
	must(older.EnqueueWith(ctx, c, order{3, "a"}, regent.EnqueueOptions{Delay: time.Hour}))
	must(older.SetSchedule(ctx, c, "own", "@yearly", order{4, "a"}, regent.TaskScheduleOptions{}))
}

func TestTheKeyDefaultIsAKey(t *testing.T) {
	t.Parallel()
	ctx, c := t.Context(), serve(t, func(http.ResponseWriter, *http.Request) bool { return false })
	task := regent.NewTask(time.Now().Format("150405.000000")+" keyed", orderOptions{PartitionBy: city}, nil)
	keys := []string{"Default", "Default-2", "Defaulted"}
	for _, key := range keys {
		must(task.Enqueue(ctx, c, order{1, key}))
	}
	for _, key := range keys {
		var found []string
		for job, err := range task.Jobs(c, regent.JobFilter{Key: key}).All(ctx) {
			require.NoError(t, err)
			found = append(found, job.Key)
		}
		require.Equal(t, []string{key}, found)
	}
}
