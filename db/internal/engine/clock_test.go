package engine

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	day        = 24 * time.Hour
	maintain   = `CALL queen.run_maintenance_v1()`
	repairNow  = `SELECT queen.repair_clock_v1()`
	violations = `SELECT check_name FROM queen.verify_v1()`
	clockFix   = `SELECT statement FROM queen.doctor_v1() WHERE check_name = 'clock'`
)

// clockRace is a race on a database with an adjustable clock. Group g has read the 100 partitions of q, so its pops
// look only at recent writes.
type clockRace struct {
	enginetest.Race
	clock *dbtest.Clock
}

func newClockRace(t *testing.T) clockRace {
	t.Parallel()
	db := dbtest.New(t)
	r := clockRace{enginetest.Race{T: t, DB: db}, db.Clock(t)}
	r.A, r.B = db.Session(t, "a"), db.Session(t, "b")
	r.pass(time.Minute)
	return r
}

func (r clockRace) pop(queue string) []string {
	return enginetest.Column[string](r.T, r.DB, fmt.Sprintf(
		`SELECT payload::text FROM queen.pop_v1('%s', 1000, 'g', p_auto_ack => true, p_max_partitions => 0) ORDER BY 1`, queue))
}

// pass steps the clock, and then lets producers, maintenance and the group run for some seconds.
func (r clockRace) pass(by time.Duration) {
	r.clock.Step(r.T, by)
	r.Exec(`SELECT queen.push_v1('q', '0', 'p' || i) FROM generate_series(1, 100) i`)
	r.pop("q")
	for range 2 {
		r.clock.Step(r.T, 3*time.Second)
		r.Exec(maintain)
	}
	// No writer is open here, but those of other tests would keep the marks from counting.
	r.Exec(`UPDATE queen.clock_marks SET xid = '3'`)
	r.pop("q")
}

func TestPushWithAnOldSnapshotAfterTheClockSteppedBack(t *testing.T) {
	r := newClockRace(t)
	r.A.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
	r.A.Exec(t, `SELECT FROM queen.queues`)
	r.pass(10 * time.Second)
	r.clock.Step(t, -15*time.Second)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'new')`)
	r.A.Exec(t, `COMMIT`)
	require.Equal(t, []string{"1"}, r.pop("q"))
}

func TestDeletingClockMarksHidesNothing(t *testing.T) {
	r := newClockRace(t)
	r.pass(day)
	r.clock.Step(t, -day)
	r.Exec(`DELETE FROM queen.clock_marks WHERE marked_at > clock_timestamp()`)
	r.Exec(`SELECT queen.push_v1('q', '1', 'new')`)
	require.Equal(t, []string{"1"}, r.pop("q"))
	require.Equal(t, []string{repairNow + ";"}, enginetest.Column[string](t, r.DB, clockFix), "the problem is still reported")
}

//test:slow
func TestMaintenanceRepairsASearchThatMissesAPartition(t *testing.T) {
	t.Parallel()
	const ofP7 = `(SELECT id FROM queen.log_partitions WHERE name = 'p7')`
	for cause, statements := range map[string][]string{
		"a cursor was moved back": {`UPDATE queen.log_consumers SET committed = -1 WHERE partition_id = ` + ofP7},
		"a cursor was deleted":    {`DELETE FROM queen.log_consumers WHERE partition_id = ` + ofP7},
		"the watermark is ahead": {
			`UPDATE queen.consumer_watermarks SET last_empty_scan_at = now() + interval '1 day'`, `SELECT queen.push_v1('q', '0', 'p7')`,
		},
		"a push has an old time": {
			`SELECT queen.push_v1('q', '0', 'new')`,
			`UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 hour' WHERE name = 'new'`,
		},
	} {
		t.Run(cause, func(t *testing.T) {
			r := newClockRace(t)
			for _, sql := range statements {
				r.Exec(sql)
			}
			require.Empty(t, r.pop("q"), "the partition is hidden")
			require.Contains(t, enginetest.Column[string](t, r.DB, violations), "hidden")
			r.Exec(maintain)
			require.NotContains(t, enginetest.Column[string](t, r.DB, violations), "hidden")
			require.Equal(t, []string{"0"}, r.pop("q"))
		})
	}
}

// A step reads only part of a large queue, and leaves a correct watermark alone.
func TestSearchRepairReachesEveryPartition(t *testing.T) {
	r := newClockRace(t)
	const step = `SELECT worked FROM queen.log_repair_searches_step_v1(30)`
	for range 5 {
		require.Zero(t, enginetest.Scalar[int32](t, r.DB, step))
	}
	r.Exec(`UPDATE queen.log_consumers SET committed = -1
		WHERE partition_id = (SELECT id FROM queen.log_partitions ORDER BY last_write_at, id LIMIT 1)`)
	var repaired []int32
	for range 3 {
		repaired = append(repaired, enginetest.Scalar[int32](t, r.DB, step))
	}
	require.Equal(t, []int32{0, 0, 1}, repaired)
}

//test:slow
func TestRepairAfterTheClockWasADayAhead(t *testing.T) {
	r := newClockRace(t)
	r.Exec(`SELECT queen.configure_queue_v1('delayed', '{"delayedProcessing": 60}'),
		queen.configure_queue_v1('short', '{"retentionEnabled": true, "retentionSeconds": 60}'),
		queen.configure_queue_v1('keyed', '{"cleanupPolicy": "compact", "minCompactionLagSeconds": 60}')`)
	pushAll := func(payload string) {
		r.Exec(`SELECT queen.push_v1(q, $1, p_key => 'k') FROM unnest('{delayed,short,keyed,leased}'::text[]) q`, payload)
	}
	r.pass(day)
	pushAll("1")
	r.Exec(`SELECT queen.push_v1('q', '1', 'p1', 'once')`)
	r.Exec(`SELECT queen.pop_v1('leased', 1, 'g', p_lease_seconds => 60)`)
	r.Exec(`SELECT queen.kv_put_v1('locks', 'k', '1', p_ttl_seconds => 60)`)
	r.pass(0)
	r.pass(-day)
	pushAll("2")
	r.pass(2 * time.Minute)
	require.Empty(t, r.pop("delayed"))

	const ids = `SELECT id::text || transaction_id FROM queen.read_v1('delayed')`
	before := enginetest.Column[string](t, r.DB, ids)
	fix := enginetest.Column[string](t, r.DB, clockFix)
	require.Equal(t, []string{repairNow + ";"}, fix)
	r.Exec(fix[0])
	require.Empty(t, enginetest.Column[string](t, r.DB, clockFix))
	require.Empty(t, enginetest.Column[string](t, r.DB, violations))
	require.Equal(t, before, enginetest.Column[string](t, r.DB, ids))
	require.Empty(t, append(r.pop("delayed"), r.pop("leased")...), "no delay or lease ends early")
	require.Equal(t, "duplicate", enginetest.Scalar[string](t, r.DB, `SELECT status FROM queen.push_v1('q', '1', 'p1', 'once')`))
	require.Zero(t, enginetest.Scalar[int64](t, r.DB, `SELECT count(*) FROM queen.maintenance_leases WHERE next_due_at > now() + interval '1 hour'`))

	pushAll("3")
	r.Exec(`SELECT queen.push_v1('q', '3', p) FROM unnest('{p1,p2,new}'::text[]) p`)
	require.Equal(t, []string{"3", "3", "3"}, r.pop("q"))
	r.pass(2 * time.Minute)
	require.Equal(t, []string{"1", "2", "3"}, r.pop("delayed"))
	require.Equal(t, []string{"1", "2", "3"}, r.pop("leased"))
	require.Equal(t, []string{"3"}, r.pop("keyed"))
	require.Empty(t, r.pop("short"))
	require.Zero(t, enginetest.Scalar[int64](t, r.DB, `SELECT count(*) FROM queen.kv WHERE expires_at > now()`))
	require.Empty(t, enginetest.Column[string](t, r.DB, violations))
}

// A push that is open during the repair has a time in the future too.
func TestClockRepairWaitsForOpenPushes(t *testing.T) {
	r := newClockRace(t)
	r.pass(day)
	r.clock.Step(t, -day)
	r.A.Exec(t, `BEGIN`)
	r.A.Exec(t, `SELECT queen.push_v1('q', '1', 'new')`)
	r.B.Go(repairNow)
	r.B.WaitBlocked(t)
	r.A.Exec(t, `COMMIT`)
	require.NoError(t, r.B.Wait(t))
	require.Empty(t, enginetest.Column[string](t, r.DB, clockFix))
	require.Equal(t, []string{"1"}, r.pop("q"))
}

// The reference of an arrival has the time of its enqueue instead of an offset.
func TestClockRepairKeepsTheReferencesOfArrivals(t *testing.T) {
	r := newClockRace(t)
	r.clock.Step(t, day)
	r.Exec(`SELECT queen.define_job_queue_v1('task', '{}')`)
	references := enginetest.Column[string](t, r.DB, `SELECT j.reference
		FROM jsonb_array_elements('[{}, {}, {"priority": "low"}, {"partition": "k"}]') o, queen.enqueue_v2('task', '1', o) j`)
	r.Exec(maintain)
	const places = `SELECT concat(j.state, j.partition, j."offset") FROM unnest($1::text[]) r, queen.get_job_v2(r) j`
	before := enginetest.Column[string](t, r.DB, places, references)
	r.clock.Step(t, -day)
	r.Exec(repairNow)
	require.Equal(t, before, enginetest.Column[string](t, r.DB, places, references))
}

// The safe time takes the first arrival for the oldest.
func TestAnArrivalFromTheFutureHidesNoLaterOne(t *testing.T) {
	r := newClockRace(t)
	r.clock.Step(t, day)
	r.Exec(`SELECT queen.define_job_queue_v1('task', '{}'), queen.enqueue_v2('task', '1')`)
	r.clock.Step(t, -day)
	r.Exec(repairNow)
	r.Exec(`SELECT queen.enqueue_v2('task', '2')`)
	r.clock.Step(t, time.Minute)
	require.Contains(t, enginetest.Scalar[string](t, r.DB, `SELECT concat(held_by) FROM queen._safe_time('epoch')`), "have not entered the log")
}

func TestRolledBackClockRepairChangesNothing(t *testing.T) {
	r := newClockRace(t)
	r.pass(day)
	r.clock.Step(t, -day)
	r.Exec(`DELETE FROM queen.clock_marks`)
	for _, sql := range []string{`BEGIN`, repairNow, `ROLLBACK`, `SELECT queen.push_v1('q', '1', 'new')`} {
		r.A.Exec(t, sql)
	}
	require.Equal(t, []string{"1"}, r.pop("q"))
}

// A dead letter from after the step is older than the time up to which the purge had searched.
func TestDeadLettersExpireAfterTheClockSteppedBack(t *testing.T) {
	r := newClockRace(t)
	r.Exec(`SELECT queen.configure_queue_v1('failing', '{"deadLetterRetentionSeconds": 60, "retryLimit": 0}'),
		queen.configure_queue_v1('kept', '{"retryLimit": 0}')`)
	const letters = `SELECT count(*) FROM queen.log_dlq d, queen._owner(d.partition_id) o, queen.queues q
		WHERE q.id = o.queue_id AND q.name = 'failing'`
	for _, step := range []time.Duration{0, -time.Hour} {
		r.pass(step)
		for _, queue := range []string{"failing", "kept"} {
			r.Exec(`SELECT queen.push_v1($1, '1')`, queue)
			r.Exec(`SELECT queen.nack_v1(partition_id, ARRAY[transaction_id], lease_id) FROM queen.pop_v1($1)`, queue)
		}
		require.EqualValues(t, 1, enginetest.Scalar[int64](t, r.DB, letters))
		r.pass(2 * time.Minute)
		require.Zero(t, enginetest.Scalar[int64](t, r.DB, letters))
	}
}

// The repair moves old messages to the present, where they could pass for new ones.
func TestRepairKeepsTheStartOfAGroupInAWideQueue(t *testing.T) {
	r := newClockRace(t)
	r.Exec(enginetest.OnlyWideIsWide)
	r.Exec(`SELECT queen.push_v1('wide', '"older"', 'p0')`)
	r.clock.Step(t, day)
	r.Exec(`SELECT queen.push_many_v1('wide', array_agg('"old"'::json), array_agg('p' || i)) FROM generate_series(1, 3) i`)
	r.pass(time.Minute)
	r.Exec(`SELECT queen.pop_v1('wide', 1, 'g', p_subscription_mode => 'new')`)
	r.Wants(r.A, `SELECT count(passed_before) FROM queen.consumer_groups_metadata`, int64(1))
	r.Exec(`SELECT queen.push_v1('wide', '"before"', 'p1')`)
	r.clock.Step(t, -day)
	r.Exec(repairNow)
	r.Exec(`SELECT queen.push_v1('wide', '"after"', 'p2')`)
	require.Equal(t, []string{`"after"`, `"before"`}, r.pop("wide"))
	require.Empty(t, r.pop("wide"))
}
