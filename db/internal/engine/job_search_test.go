package engine

import (
	"cmp"
	"fmt"
	"os"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// withOutage returns a connection to a database with the task t, as testdata/scale/jobs.sql fills it with these arguments.
func withOutage(t *testing.T, arguments string) *pgx.Conn {
	t.Helper()
	conn := dbtest.New(t).Conn(t)
	script, err := os.ReadFile("../../../testdata/scale/jobs.sql")
	require.NoError(t, err)
	for _, statement := range []string{
		fmt.Sprintf("%s SELECT pg_temp.outage('t', %s)", script, arguments),
		`VACUUM ANALYZE queen.log_dlq, queen.log_outcomes, queen.log_open_messages, queen.log_segments`,
	} {
		_, err = conn.Exec(t.Context(), statement)
		require.NoError(t, err)
	}
	return conn
}

// The flag -v shows the counts.
//
//test:slow
func TestAPageOfJobsCostsTheSameInALargeQueue(t *testing.T) {
	t.Parallel()
	large := enginetest.Sized(5000, 100_000)
	few, many := withOutage(t, "300, 300, 2400"), withOutage(t, fmt.Sprintf("%d, %[1]d, %d", large, 8*large))
	for _, call := range []string{
		`search_jobs_v1('{"state": "pending"}')`, `search_jobs_v1('{"state": "retrying"}')`, `search_jobs_v1('{"state": "dead_letter"}')`,
		`search_jobs_v1('{"state": "dead_letter", "error": "refused", "match": {"template": "t1"}}')`,
		`list_jobs_v1('t', 'retrying')`, `list_jobs_v1('t', 'dead_letter')`,
	} {
		base, got := enginetest.Buffers(t, few, "SELECT queen."+call), enginetest.Buffers(t, many, "SELECT queen."+call)
		t.Logf("%-90s %7d %7d", call, base, got)
		assert.LessOrEqual(t, got, 3*base, call)
	}
}

// The flag -v shows the times, which should each be below a minute on a quiet machine. REGENT_BULK_JOBS sets another size.
func TestBulkActionsOnManyJobs(t *testing.T) {
	dbtest.Long(t)
	jobs, err := strconv.Atoi(cmp.Or(os.Getenv("REGENT_BULK_JOBS"), enginetest.Sized("25000", "250000")))
	require.NoError(t, err)
	for _, shape := range []struct {
		name, partitions string
		ordered          bool
	}{
		{"unordered", "NULL", false},
		{"one_partition", "1", true},
		{"2000_partitions", "2000", false},
		{"partition_per_job", strconv.Itoa(jobs), true},
	} {
		t.Run(shape.name+"/dead", func(t *testing.T) {
			conn := withOutage(t, fmt.Sprintf("%d, 0, 0, %s, %t", jobs, shape.partitions, shape.ordered))
			runBulkAction(t, conn, "redrive", `{"task": "t"}`, jobs)
			runBulkAction(t, conn, "cancel", `{"task": "t", "text": "user"}`, jobs)
		})
		if shape.partitions == "1" {
			continue // only its first job can be retrying
		}
		t.Run(shape.name+"/retrying", func(t *testing.T) {
			conn := withOutage(t, fmt.Sprintf("0, %d, 0, %s, %t", jobs, shape.partitions, shape.ordered))
			running := map[bool]int{false: 10}[shape.ordered]
			runBulkAction(t, conn, "retry", `{"task": "t", "error": "refused"}`, jobs-running)
			runBulkAction(t, conn, "cancel", `{"task": "t"}`, jobs)
		})
	}
}

// runBulkAction runs the preview and then the action, and logs the time of both and that of their longest step.
func runBulkAction(t *testing.T, conn *pgx.Conn, action, filter string, want int) {
	t.Helper()
	// Only Linux reports the backend's CPU time; elsewhere it is 0.
	cpuTime := func() (nanoseconds time.Duration) {
		const query = `SELECT coalesce(split_part(pg_read_file('/proc/self/schedstat', 0, 100, true), ' ', 1), '0')::bigint`
		require.NoError(t, conn.QueryRow(t.Context(), query).Scan((*int64)(&nanoseconds)))
		return nanoseconds
	}
	for _, dryRun := range []bool{true, false} {
		began, cpuBefore := time.Now(), cpuTime()
		var matched, changed int
		var longest time.Duration
		var after *string
		for more := true; more; more = after != nil {
			var step struct {
				Matched, Changed int
				Next             *string
			}
			stepBefore := cpuTime()
			require.NoError(t, conn.QueryRow(t.Context(), "SELECT queen."+action+"_jobs_step_v1($1, $2, $3)", filter, after, dryRun).Scan(&step))
			longest = max(longest, cpuTime()-stepBefore)
			matched, changed, after = matched+step.Matched, changed+step.Changed, step.Next
		}
		t.Logf("%-7s dry run %-5t elapsed %5.1f s, CPU %5.1f s, longest step %3d ms of CPU",
			action, dryRun, time.Since(began).Seconds(), (cpuTime() - cpuBefore).Seconds(), longest.Milliseconds())
		require.Equal(t, want, matched, action)
		require.Equal(t, map[bool]int{false: want}[dryRun], changed, action)
	}
}

const cancelStep = `SELECT concat_ws(' ', s ->> 'changed', s ->> 'canceling', s ->> 'next' IS NULL) FROM queen.cancel_jobs_step_v1('%s') s`

// The step has selected all five jobs before the pop commits. In the first round, the pop has also created the cursor.
func TestBulkCancellationWaitsForAPopThatHasAJob(t *testing.T) {
	t.Parallel()
	for _, ordered := range []bool{true, false} {
		for _, autoAck := range []bool{true, false} {
			t.Run(fmt.Sprint("ordered=", ordered, ",autoAck=", autoAck), func(t *testing.T) {
				r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, ordered), `SELECT queen.log_subscribe_v1('q', 'g', 'all')`, enginetest.PushFive)
				if autoAck {
					r.Exec(enginetest.TakeFirst)
				}
				r.A.Exec(t, enginetest.Begin)
				r.A.Exec(t, `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => $1)`, autoAck)
				r.Blocked(r.B, fmt.Sprintf(cancelStep, `{"queue": "q"}`))
				r.A.Exec(t, enginetest.Commit)
				r.Done(r.B)
				r.Got(r.B, map[bool]string{true: "3 0 t", false: "5 1 t"}[autoAck])
				r.Wants(r.B, enginetest.TakeRest)
				r.Wants(r.B, `SELECT state FROM queen.get_job_v1(queen.reference_v1('q', 'p', '1', 1))`,
					map[bool]string{true: "completed", false: "canceled"}[autoAck])
				r.Check()
			})
		}
	}
}

// A step that holds one partition does not wait for another, and while it is open, the others are delivered.
func TestBulkCancellationHoldsOnlyThePartitionsOfItsJobs(t *testing.T) {
	r := enginetest.NewRace(t, `SELECT queen.push_v1('q', CASE p WHEN 'c' THEN '2' ELSE '1' END::json, p) FROM unnest('{a,a,b,b,b,c,c}'::text[]) p`,
		`SELECT queen.pop_v1('q', 1, 'g', p, p_auto_ack => true) FROM unnest('{a,b,c}'::text[]) p`)
	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `SELECT queen.pop_v1('q', 1, 'g', 'b', p_auto_ack => true)`)
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, fmt.Sprintf(cancelStep, `{"queue": "q", "match": 1}`), "1 0 f")
	r.Wants(r.A, `SELECT partition FROM queen.pop_v1('q', 1, 'g', 'c', p_auto_ack => true)`, "c")
	r.Wants(r.A, `SELECT partition FROM queen.pop_v1('q', 1, 'g', 'a', p_auto_ack => true)`)
	r.A.Exec(t, enginetest.Commit)
	r.B.Exec(t, enginetest.Commit)
	r.Wants(r.B, fmt.Sprintf(cancelStep, `{"queue": "q", "match": 1}`), "1 0 t")
	r.Wants(r.B, enginetest.TakeRest)
	r.Check()
}

// The step has selected both timers before the other transaction replaces or fires the first.
func TestBulkCancellationWaitsForATimer(t *testing.T) {
	t.Parallel()
	const schedule = `SELECT queen.schedule_v2('q', '%s', now() - interval '1 second', p_timer_key => '%s')`
	const remaining = `SELECT j ->> 'payloadPreview'
		FROM json_array_elements(queen.search_jobs_v1('{"task": "q", "state": "scheduled,pending"}') -> 'jobs') j`
	for name, c := range map[string]struct {
		before, meanwhile string // the step begins between them
		left              []any
	}{
		"replaced by another payload": {fmt.Sprintf(schedule, "2", "a"), `SELECT`, []any{"2"}},
		"replaced by a later job":     {`SELECT FROM queen.log_timers FOR UPDATE`, fmt.Sprintf(schedule, "1", "a"), []any{"1"}},
		"fired":                       {`SELECT queen.log_fire_timers_step_v1()`, `SELECT`, nil},
	} {
		t.Run(name, func(t *testing.T) {
			r := enginetest.NewRace(t, `SELECT queen.define_job_queue_v1('q', '{}')`, fmt.Sprintf(schedule, "1", "a"), fmt.Sprintf(schedule, "1", "b"))
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, c.before)
			r.Blocked(r.B, `SELECT queen.cancel_jobs_step_v1('{"task": "q", "match": 1}') ->> 'next'`)
			r.A.Exec(t, c.meanwhile)
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			for next := r.B.Rows()[0][0]; next != nil; next = r.B.Rows()[0][0] {
				r.B.Exec(t, `SELECT queen.cancel_jobs_step_v1('{"task": "q", "match": 1}', $1) ->> 'next'`, next)
			}
			r.Wants(r.B, remaining, c.left...)
			r.Check()
		})
	}
}

// While a step is open, no enqueue, claim or completion of the task's other jobs waits for a lock.
func TestOtherJobsProceedDuringABulkStep(t *testing.T) {
	t.Parallel()
	const (
		enqueue = `SELECT queen.enqueue_v1('q', '%d', %s)`
		end     = `SELECT p.payload::text || ' ' || a.success
			FROM queen.pop_v2('q', 1) p, queen.ack_v1(p.partition_id, ARRAY[p.transaction_id], p.lease_id, NULL, '%s') a`
	)
	for action, failure := range map[string]string{"retry": "failed", "cancel": "failed", "redrive": "dlq"} {
		for _, ordered := range []bool{true, false} {
			t.Run(fmt.Sprint(action, ",ordered=", ordered), func(t *testing.T) {
				partitions := map[bool][]string{true: {"'a'", "'b'", "'c'"}, false: {"'Default'", "'Default'", "'Default'"}}[ordered]
				r := enginetest.NewRace(t, fmt.Sprintf(`SELECT queen.define_job_queue_v1('q', '{"ordered": %t, "retryBackoffMs": 3600000}')`, ordered),
					fmt.Sprintf(enqueue, 0, partitions[0]), fmt.Sprintf(end, failure), fmt.Sprintf(enqueue, 1, partitions[1]))
				r.A.Exec(t, `SELECT format('SELECT success FROM queen.ack_v1(%L, %L, %L)', partition_id, ARRAY[transaction_id], lease_id) FROM queen.pop_v2('q', 1)`)
				completeRunning := r.A.Rows()[0][0].(string)
				r.B.Exec(t, enginetest.Begin)
				r.Wants(r.B, `SELECT queen.`+action+`_jobs_step_v1('{"task": "q", "match": 0}') ->> 'changed'`, "1")
				other := r.Impatient(enginetest.Begin)
				r.Wants(other, completeRunning, true)
				other.Exec(t, fmt.Sprintf(enqueue, 2, partitions[2]))
				other.Exec(t, enginetest.Commit)
				if !ordered && action != "redrive" {
					// Both jobs are in one partition, whose cursor the step holds. A pop passes over it until the step ends.
					r.Wants(other, fmt.Sprintf(end, "completed"))
					r.B.Exec(t, enginetest.Commit)
					r.Wants(other, `SELECT payload::text FROM queen.pop_v2('q', 2) WHERE payload::text = '2'`, "2")
				} else {
					r.Wants(other, fmt.Sprintf(end, "completed"), "2 true")
					r.B.Exec(t, enginetest.Commit)
				}
				r.Check()
			})
		}
	}
}

// With a key for each job, every delivery is the first from its partition. Pops of other keys must go on while a
// step cancels jobs that no pop has seen.
func TestFirstDeliveriesProceedDuringABulkCancellation(t *testing.T) {
	const take = `SELECT partition FROM queen.pop_v1('q', 10, 'g', p_max_partitions => 0, p_auto_ack => true)`
	r := enginetest.NewRace(t, fmt.Sprintf(enginetest.ConfigureQ, true), `SELECT queen.log_subscribe_v1('q', 'g', 'all')`,
		`SELECT queen.push_v1('q', '1', p) FROM unnest('{a,b}'::text[]) p`)
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, fmt.Sprintf(cancelStep, `{"queue": "q"}`), "2 0 t")
	r.A.Exec(t, `SELECT queen.push_v1('q', '2', 'c')`)
	r.Wants(r.A, take, "c")
	r.B.Exec(t, enginetest.Commit)
	r.Wants(r.A, take)
	r.Check()
}
