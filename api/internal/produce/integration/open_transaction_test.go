package integration

import (
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
)

// generatedID returns an id such as a client generates for a job of queue q.
func generatedID(n int) string { return fmt.Sprintf("01900000-0000-8000-8000-%09x8e3", n) }

func itemWithID(id string) string {
	return fmt.Sprintf(`{"queue":"q","payload":1,"transactionId":%q}`, id)
}

// awaitLongLockWait returns when a call has waited for longer than its first attempt may.
func awaitLongLockWait(ts *apitest.Server) {
	require.Eventually(ts.T, func() bool {
		return ts.QueryInt(`SELECT count(*) FROM pg_locks l JOIN pg_stat_activity a USING (pid)
			WHERE a.datname = current_database() AND l.waitstart < clock_timestamp() - interval '200 ms'`) > 0
	}, time.Minute, 5*time.Millisecond)
}

func TestPlainJobsPassAnOpenTransaction(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.Exec(`SELECT queen.define_job_queue_v1('q', '{}')`)
	ts.Exec(`UPDATE queen.queues SET ids_recorded_from = now()`) // ids still select their partitions, as after an upgrade
	var blocked sync.WaitGroup
	defer blocked.Wait()
	for n := range 4 {
		defer ts.LockPartition("q", fmt.Sprint("Default-", n))()
	}
	ts.Exec(`SELECT FROM queen.enqueue_v1('q', '1', p_transaction_id => 'own', p_deliver_at => now()),
		queen.enqueue_v2('q', '1', '{"delayMs": 0}'), queen.schedule_v1('q', '1', now()),
		queen.set_schedule_v1('q', 'yearly', '0 0 29 2 *', '1')`)
	ts.Exec(`SELECT queen.fire_schedule_v1('q', 'yearly')`)
	require.Eventually(t, func() bool {
		ts.Exec(`SELECT queen.log_fire_timers_step_v1()`)
		return ts.QueryInt(`SELECT count(*) FROM queen.log_timers`) == 1
	}, time.Minute, 5*time.Millisecond, "only the timer with an id of its own waits")

	blocked.Go(func() { ts.Push(apitest.Items(itemWithID("invoice-7"), itemWithID(generatedID(0)))) })
	awaitLongLockWait(ts)
	for _, status := range []string{"queued", "duplicate"} {
		require.Equal(t, status, ts.Push(apitest.Items(itemWithID(generatedID(1))))[0].Status)
	}
	require.Len(t, ts.StoredByPartition("q"), 4)
}

func TestAPushThatWaitsDelaysOnlyItsOwnSpreadPartition(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.Exec(unorderedQueue)
	var blocked sync.WaitGroup
	defer blocked.Wait()
	defer ts.LockPartition("q", "Default-2")()
	var free []string
	for n := range 30 { // ids of every length that the hash treats differently
		id := fmt.Sprintf("%0*d", n, n)
		if ts.QueryInt(`SELECT queen._spread_number($1, 4)`, id) != 2 {
			free = append(free, id)
			continue
		}
		blocked.Go(func() { ts.Push(apitest.Items(itemWithID(id))) })
		awaitLongLockWait(ts)
	}
	for _, id := range free {
		require.Equal(t, "queued", ts.Push(apitest.Items(itemWithID(id)))[0].Status)
	}
	require.Len(t, ts.StoredByPartition("q"), len(free))
}

// The database refuses a whole call if it cannot create one of its partitions, or lock a part of a spread push.
func TestABlockedPushDoesNotDelayTheOthersOfItsCall(t *testing.T) {
	t.Parallel()
	var spread []string
	for n := range 30 {
		spread = append(spread, itemWithID(fmt.Sprint(n)))
	}
	for name, c := range map[string]struct {
		queue, partition string // that the open transaction pushes to
		blocked          []string
	}{
		"a new queue":        {"new", "p", []string{apitest.Item("new", "a", "1"), apitest.Item("new", "b", "1")}},
		"a new partition":    {"other", "p", []string{apitest.Item("other", "p", "1")}},
		"a spread partition": {"q", "Default-2", spread},
	} {
		t.Run(name, func(t *testing.T) {
			ts := apitest.NewServer(t, apitest.WithLongLockWait)
			ts.Exec(unorderedQueue)
			ts.PushOne("other", "old", "0")
			ts.Fill("held", ts.Pool.WaitSlots(), 1)
			var blocked sync.WaitGroup
			defer blocked.Wait()
			for n := range ts.Pool.WaitSlots() {
				defer ts.LockPartition("held", fmt.Sprint("p", n))()
				blocked.Go(func() { ts.PushOne("held", fmt.Sprint("p", n), "1") })
			}
			ts.Await("every wait slot is in use", func() bool {
				return ts.QueryInt(`SELECT count(*) FROM pg_stat_activity
					WHERE datname = current_database() AND wait_event_type = 'Lock'`) == ts.Pool.WaitSlots()
			})
			defer ts.LockPartition(c.queue, c.partition)()

			blocked.Go(func() { ts.Push(apitest.Items(append(c.blocked, apitest.Item("other", "free", "1"))...)) })
			ts.Await("the message for the free partition is stored", func() bool { return len(ts.StoredByPartition("other")) == 2 })
		})
	}
}

// The requests share a call, in which only one has the id that the transaction holds.
func TestAJobWaitsOnlyForItsOwnID(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t, apitest.WithLongLockWait)
	ts.Exec(`SELECT queen.define_job_queue_v1('q', '{}')`)
	tx, err := ts.DB.Pool.Begin(t.Context())
	require.NoError(t, err)
	defer tx.Rollback(t.Context())
	var original string
	require.NoError(t, tx.QueryRow(t.Context(), `SELECT reference FROM queen.enqueue_v2('q', '1', '{"transactionId": "held"}')`).Scan(&original))

	var blocked, free sync.WaitGroup
	defer blocked.Wait()
	queued, resume := ts.Producer.SuspendPushes()
	blocked.Go(func() {
		result := ts.Push(apitest.Items(itemWithID("held")))[0]
		require.Equal(t, []string{"duplicate", original}, []string{result.Status, result.Reference})
	})
	for n := range 8 {
		free.Go(func() { ts.Push(apitest.Items(itemWithID(fmt.Sprint("together-", n)))) })
	}
	ts.Await("the requests to be queued", func() bool { return queued() == 9 })
	resume()
	free.Wait()
	awaitLongLockWait(ts)
	for n := range 8 {
		require.Equal(t, "queued", ts.Push(apitest.Items(itemWithID(fmt.Sprint("later-", n))))[0].Status)
	}
	require.NoError(t, tx.Commit(t.Context()))
	blocked.Wait()
	require.Equal(t, 17, ts.QueryInt(`SELECT sum(frames) FROM queen.log_segments`))
}

// An id that is used again can get the same offset in another partition.
func TestReferencesTellTheJobsOfOneIDApart(t *testing.T) {
	t.Parallel()
	ts := apitest.NewServer(t)
	ts.Exec(`SELECT queen.define_job_queue_v1('q', '{}'), queen.configure_queue_v1('q', '{"dedupWindowSeconds": 0}')`)
	ts.Exec(`SELECT queen.cancel_job_v1(reference) FROM queen.enqueue_v2('q', '1', '{"transactionId": "x"}')`)
	defer ts.LockPartition("q", "Default-2400")()
	pushed := ts.Push(apitest.Items(itemWithID("x")))[0].Reference
	const isPending = `SELECT count(*) FROM queen.get_job_v2($1) WHERE state = 'pending' AND "offset" = 0`
	require.Equal(t, 1, ts.QueryInt(isPending, pushed))
	ts.Exec(`SELECT queen.cancel_job_v1($1)`, pushed)
	defer ts.LockPartition("q", "Default-2401")()
	var committed struct{ Results []struct{ Reference string } }
	ts.Post("/api/v1/transaction", `{"operations":[{"type":"push","items":[`+itemWithID("x")+`]}]}`).Decode(t, &committed)
	require.Equal(t, 1, ts.QueryInt(isPending, committed.Results[0].Reference))
}
