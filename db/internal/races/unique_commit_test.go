package races

import (
	"fmt"
	"maps"
	"slices"
	"testing"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	defineUnique = `SELECT queen.define_job_queue_v1('q', '{"jobs": {"unique": true}}')`
	enqueueOne   = `SELECT duplicate FROM queen.enqueue_v2('q', '1')`
	startJobs    = `SELECT count(*) FROM queen.pop_v1('q', 2000, p_max_partitions => 0)`
	finishJobs   = `SELECT queen.ack_lease_v1(l.lease_id) FROM (SELECT DISTINCT lease_id FROM queen.log_open_messages WHERE lease_id IS NOT NULL) l`
	cancelHolder = `SELECT j.state FROM queen.unique_keys k, queen.cancel_job_v1(k.reference) j`
	countTimers  = `SELECT count(*) FROM queen.log_timers`
)

var isolationLevels = []string{"READ COMMITTED", "REPEATABLE READ", "SERIALIZABLE"}

// uniqueWays has the ways in which an application's transaction enqueues the payload 1 for the unique task q.
var uniqueWays = map[string]string{
	"enqueue_v2":      enqueueOne,
	"a client":        `SELECT queen.enqueue_v2('q', '1', '{"unique": true}', '{"jobs": {"unique": true}}')`,
	"with an id":      `SELECT queen.enqueue_v2('q', '1', jsonb_build_object('transactionId', random()::text))`,
	"with a key":      `SELECT queen.enqueue_v2('q', '1', '{"partition": "p"}')`,
	"delayed":         `SELECT queen.enqueue_v2('q', '1', '{"delayMs": 0}')`,
	"debounced":       `SELECT queen.enqueue_v2('q', '1', '{"delayMs": 0, "debounceKey": "d"}')`,
	"enqueue_many_v2": `SELECT queen.enqueue_many_v2('q', '{1,1}')`,
	"enqueue_many_v1": `SELECT queen.enqueue_many_v1('q', '{1,1}', '{"unique": true}')`,
	"enqueue_v1":      `SELECT queen.enqueue_v1('q', '1', p_unique => true)`,
}

func begin(t *testing.T, s *dbtest.Session, level string) {
	t.Helper()
	s.Exec(t, "BEGIN ISOLATION LEVEL "+level)
	s.Exec(t, "SELECT 1")
}

// wantsRuns fires the timers without their back-off, and checks how many jobs then start. It leaves them running.
func wantsRuns(r enginetest.Race, runs int64) {
	r.T.Helper()
	r.Exec(`UPDATE queen.log_timers SET fire_at = now() WHERE deliver_at <= now()`)
	r.B.Exec(r.T, fireDue)
	r.Wants(r.B, startJobs, runs)
}

// wantsLastRuns checks that so many runs follow one another, and that nothing is left afterward.
func wantsLastRuns(r enginetest.Race, runs int) {
	r.T.Helper()
	for range runs {
		wantsRuns(r, 1)
		r.B.Exec(r.T, finishJobs)
	}
	wantsRuns(r, 0)
	r.Wants(r.B, countTimers, int64(0))
}

func TestARunStartsAfterTheCommitOfADuplicate(t *testing.T) {
	t.Parallel()
	for _, level := range isolationLevels {
		t.Run(level, func(t *testing.T) {
			r := enginetest.NewRace(t, defineUnique)
			r.B.Exec(t, enginetest.FailOnWait)
			for _, name := range slices.Sorted(maps.Keys(uniqueWays)) {
				for _, holder := range []string{"waits", "runs", "has finished"} {
					t.Logf("%s; at the commit, the first job %s", name, holder)
					r.Wants(r.B, enqueueOne, false)
					begin(t, r.A, level)
					r.A.Exec(t, uniqueWays[name])
					if holder != "waits" {
						wantsRuns(r, 1)
					}
					if holder == "has finished" {
						r.B.Exec(t, finishJobs)
					}
					r.A.Exec(t, enginetest.Commit)
					if holder == "runs" {
						wantsRuns(r, 0)
						r.B.Exec(t, finishJobs)
					}
					wantsLastRuns(r, 1)
				}
			}
			r.Check()
		})
	}
}

func TestASnapshotDoesNotDecideThatAJobIsUnfinished(t *testing.T) {
	r := enginetest.NewRace(t, defineUnique)
	for _, level := range isolationLevels {
		for _, end := range []string{"finish", "finish, having started", "cancel", "cancel, having started"} {
			t.Log(level, end)
			r.Wants(r.B, enqueueOne, false)
			if end == "finish, having started" || end == "cancel, having started" {
				wantsRuns(r, 1)
			}
			begin(t, r.A, level)
			switch end {
			case "finish":
				wantsLastRuns(r, 1)
			case "finish, having started":
				r.B.Exec(t, finishJobs)
			default:
				r.B.Exec(t, cancelHolder)
			}
			r.A.Exec(t, `SELECT queen.enqueue_v2('q', '1')`)
			r.A.Exec(t, enginetest.Commit)
			if end == "cancel, having started" {
				wantsRuns(r, 0)
				r.B.Exec(t, finishJobs)
			}
			wantsLastRuns(r, 1)
		}
	}
}

func TestADuplicateThatNeedsNoRunGetsNone(t *testing.T) {
	r := enginetest.NewRace(t, defineUnique)
	for _, level := range isolationLevels {
		t.Log(level, "during a run")
		r.Wants(r.B, enqueueOne, false)
		wantsRuns(r, 1)
		begin(t, r.A, level)
		r.Wants(r.A, enqueueOne, true)
		r.B.Exec(t, finishJobs)
		r.A.Exec(t, enginetest.Commit)
		wantsLastRuns(r, 0)

		t.Log(level, "of the transaction's own job")
		begin(t, r.A, level)
		r.Wants(r.A, enqueueOne, false)
		r.Wants(r.A, enqueueOne, true)
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, countTimers, int64(0))
		wantsLastRuns(r, 1)

		for end, then := range map[string]string{enginetest.RollBack: startJobs + ";" + finishJobs, enginetest.Commit: cancelHolder} {
			t.Log(level, end, then)
			r.Wants(r.B, enqueueOne, false)
			begin(t, r.A, level)
			r.Wants(r.A, enqueueOne, true)
			r.A.Exec(t, end)
			r.Exec(then)
			wantsLastRuns(r, 0)
		}
	}
}

// At every moment some transaction with a duplicate is open. The job runs all the same, and once more for all of them.
func TestConstantDuplicatesDoNotStarveTheJob(t *testing.T) {
	r := enginetest.NewRace(t, defineUnique, enqueueOne)
	var sessions []*dbtest.Session
	for _, level := range []string{"READ COMMITTED", "REPEATABLE READ", "READ COMMITTED"} {
		sessions = append(sessions, r.Impatient("BEGIN ISOLATION LEVEL "+level))
	}
	for range 3 {
		for _, s := range sessions {
			r.Wants(s, enqueueOne, true)
		}
		wantsRuns(r, 1)
		for _, s := range sessions {
			s.Exec(t, "COMMIT AND CHAIN")
		}
		wantsRuns(r, 0)
		r.Wants(r.B, countTimers, int64(1))
		r.B.Exec(t, finishJobs)
	}
	wantsLastRuns(r, 1)
}

func TestManyDuplicatesHoldUpNoJob(t *testing.T) {
	const all = `SELECT count(*) FILTER (WHERE duplicate) FROM queen.enqueue_many_v2('q', ARRAY(SELECT to_json(i) FROM generate_series(1, %d) i))`
	jobs := int64(enginetest.Sized(150, 1000))
	r := enginetest.NewRace(t, defineUnique, fmt.Sprintf(all, jobs))
	r.A.Exec(t, enginetest.Begin)
	r.Wants(r.A, fmt.Sprintf(all, jobs), jobs)
	r.Wants(r.A, fmt.Sprintf(all, jobs), jobs)
	r.Wants(r.A, countTimers, jobs)
	r.B.Exec(t, enginetest.FailOnWait)
	r.Wants(r.B, fmt.Sprintf(all, jobs+1), jobs)
	wantsRuns(r, jobs+1)
	r.B.Exec(t, finishJobs)
	r.A.Exec(t, enginetest.Commit)
	wantsRuns(r, jobs)
}

// A consumer in SQL runs its job inside the transaction that has popped it, while others still see the job waiting.
func TestAnUncommittedPopDoesNotServeADuplicate(t *testing.T) {
	r := enginetest.NewRace(t, defineUnique)
	for range 2 { // the first pop creates the cursor
		r.Wants(r.B, enqueueOne, false)
		r.A.Exec(t, enginetest.Begin)
		r.Wants(r.A, startJobs, int64(1))
		r.A.Exec(t, finishJobs)
		r.Wants(r.B, enqueueOne, true)
		r.B.Exec(t, fireDue)
		r.A.Exec(t, enginetest.Commit)
		wantsLastRuns(r, 1)
	}
}

// The request in the transaction holds the key of one_run_per, so the later one is stored behind it and runs last.
func TestOneRunPerFollowsTheCommitOfADuplicate(t *testing.T) {
	const (
		request = `SELECT queen.enqueue_v2('q', $1::text::json, '{"unique": true, "partition": "p"}')`
		run     = `WITH p AS (SELECT * FROM queen.pop_v2('q', 10, 'tasks', p_conflation => true))
			SELECT p.payload::text FROM p, queen.ack_lease_v1(p.lease_id, 'tasks')`
	)
	r := enginetest.NewRace(t, `SELECT queen.define_job_queue_v1('q', '{"ordered": true, "conflation": true}')`)
	for _, level := range isolationLevels {
		r.Exec(request, "1")
		begin(t, r.A, level)
		r.A.Exec(t, request, "1")
		r.Wants(r.B, run, "1")
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, run, "1")

		r.Exec(request, "1")
		begin(t, r.A, level)
		r.A.Exec(t, request, "1")
		r.A.Exec(t, request, "2")
		r.A.Exec(t, enginetest.Commit)
		r.Wants(r.B, run, "2")
		r.B.Exec(t, fireDue)
		r.Wants(r.B, run)
	}
}

func TestOneJobFollowsACanceledOne(t *testing.T) {
	r := enginetest.NewRace(t, defineUnique)
	ways := maps.Clone(uniqueWays)
	ways["a server"] = `SELECT queen.log_enqueue_v2('q', '{1}', '{"unique": true}', false, NULL, -1, NULL)`
	for i, name := range slices.Sorted(maps.Keys(ways)) {
		t.Log(name)
		r.Wants(r.B, enqueueOne, false)
		wantsRuns(r, 1)
		r.Wants(r.B, cancelHolder, "canceling")
		begin(t, r.A, isolationLevels[i%3])
		r.A.Exec(t, ways[name])
		r.Blocked(r.B, enqueueOne)
		r.A.Exec(t, []string{enginetest.Commit, enginetest.RollBack}[i%2])
		r.Done(r.B)
		r.Got(r.B, i%2 == 0)
		wantsRuns(r, 0)
		r.B.Exec(t, finishJobs)
		wantsLastRuns(r, 1)
	}
	r.Check()
}
