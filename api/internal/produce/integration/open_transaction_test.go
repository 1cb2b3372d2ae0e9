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
