package db

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

const (
	seekInSteps   = `SELECT queen.seek_consumer_group_v1('q', 'g', false, '2000-01-01', p_in_steps => true)::text`
	deleteInSteps = `SELECT queen.delete_consumer_group_v1('g', p_in_steps => true)::text`
	popEverything = `SELECT count(*) FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 100, p_auto_ack => true)`
	countResets   = `SELECT count(*) FROM queen.group_resets`
	abandonResets = `UPDATE queen.group_resets SET continued_at = continued_at - interval '1 minute'`
)

func resetStepSize(partitions int) string {
	return fmt.Sprintf(`CREATE OR REPLACE FUNCTION queen._reset_step_size() RETURNS integer LANGUAGE sql AS 'SELECT %d'`, partitions)
}

// consumedQueue returns a database in which g has consumed the one message of each of ten partitions, and a step of a
// reset has three partitions.
func consumedQueue(t *testing.T, setup ...string) race {
	t.Helper()
	return newRace(t, append([]string{resetStepSize(3), fillPartitions(10), popEverything}, setup...)...)
}

func (r race) continueReset(result string) string {
	r.t.Helper()
	return scalar[string](r.t, r.db, `SELECT queen.continue_group_reset_v1($1::text::json)::text`, result)
}

// finishReset runs the remaining steps, and returns a member of the last result.
func (r race) finishReset(result, member string) string {
	r.t.Helper()
	for scalar[bool](r.t, r.db, `SELECT $1::text::jsonb ? 'inProgress'`, result) {
		result = r.continueReset(result)
	}
	return scalar[string](r.t, r.db, `SELECT $1::text::json ->> $2`, result, member)
}

func TestConsumersNeverSeeAPartialReset(t *testing.T) {
	t.Parallel()
	for name, change := range map[string][2]string{
		"seek":              {seekInSteps, "partitionsUpdated"},
		"deletion":          {deleteInSteps, "deletedPartitions"},
		"deletion, cursors": {`SELECT queen.delete_consumer_group_v1('g', 'q', false, p_in_steps => true)::text`, "deletedPartitions"},
	} {
		t.Run(name, func(t *testing.T) {
			r := consumedQueue(t, `SELECT queen.configure_queue_v1('q', '{"namespace": "n"}')`)
			result := scalar[string](t, r.db, change[0])
			for range 3 {
				result = r.continueReset(result)
				r.exec(`SELECT queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 10) i`)
				r.wants(r.a, popEverything, int64(0))
				r.wants(r.a, `SELECT count(*) FROM generate_series(1, 10) i,
					queen.pop_v1('q', 1, 'g', 'p' || i, p_subscription_mode => 'new')`, int64(0))
				r.wants(r.a, `SELECT count(*) FROM queen.pop_v1('q', 1, 'g', p_subscription_mode => 'new')`, int64(0))
				r.wants(r.a, `SELECT count(*) FROM queen.pop_discovery_v1(p_namespace => 'n', p_group => 'g')`, int64(0))
			}
			r.wants(r.a, `SELECT count(*) FROM queen.pop_v1('q', 1, 'other')`, int64(1))
			for _, dryRun := range []bool{true, false} {
				r.a.Go(fmt.Sprintf(`SELECT queen.seek_consumer_group_v1('q', 'g', true, NULL, 'p1', p_dry_run => %t)`, dryRun))
				r.fails(r.a, "QN409")
			}
			require.Equal(t, "10", r.finishReset(result, change[1]))
			r.wants(r.a, popEverything, int64(40))
			r.wants(r.a, `SELECT has_controls FROM queen.queues`, false)
			r.check()
		})
	}
}

func TestSeekInStepsKeepsLaterAndOpenPushes(t *testing.T) {
	r := consumedQueue(t, fillPartitions(10))
	r.b.Exec(t, begin)
	r.b.Exec(t, `SELECT queen.push_v1('q', '"open"', 'late')`)
	result := scalar[string](t, r.db, `SELECT queen.seek_consumer_group_v1('q', 'g', true, p_in_steps => true)::text`)
	r.exec(`SELECT queen.push_v1('q', '"after"', p) FROM unnest('{p1,p10,new}'::text[]) p`)
	r.finishReset(result, "success")
	r.b.Exec(t, commit)
	r.wants(r.a, popAsNew, `late:"open"`, `new:"after"`, `p10:"after"`, `p1:"after"`)
	r.check()
}

// Consumers continue until the first transaction of the seek commits, and may complete messages from after its end.
func TestSeekToTheEndRepeatsNoCompletedMessage(t *testing.T) {
	r := consumedQueue(t, `DELETE FROM queen.consumer_watermarks`)
	r.b.Exec(t, begin)
	r.b.Exec(t, `SELECT queen.seek_consumer_group_v1('q', 'g', true, p_in_steps => true)::text`)
	result := r.b.Rows()[0][0].(string)
	r.exec(`SELECT queen.push_v1('q', '2', p) FROM unnest('{p1,p2}'::text[]) p`)
	r.wants(r.a, `SELECT count(*) FROM queen.pop_v1('q', 1, 'g', 'p1', p_auto_ack => true)`, int64(1))
	r.wants(r.a, `SELECT count(*) FROM queen.pop_v1('q', 1, 'g', 'p2')`, int64(1))
	r.exec(`SELECT queen.push_v1('q', '3', 'p1')`)
	r.b.Exec(t, commit)
	r.finishReset(result, "success")
	r.wants(r.a, popAsNew, "p1:3", "p2:2")
	r.check()
}

func TestMaintenanceFinishesAnAbandonedReset(t *testing.T) {
	const reclaim = `SELECT done FROM queen.log_reclaim_step_v1(100)`
	r := consumedQueue(t, `SELECT queen.push_v1('q', '1', 'p5')`)
	r.b.Exec(t, begin)
	r.wants(r.b, popEverything, int64(1))
	r.exec(seekInSteps)
	r.exec(abandonResets)
	r.wants(r.a, reclaim, true) // the open pop holds a cursor
	r.wants(r.a, `SELECT count(*) FROM queen.doctor_v1() d WHERE d::text LIKE '%group g on %seek or deletion is in progress%'`, int64(1))
	r.b.Exec(t, commit)

	r.a.Exec(t, begin)
	r.a.Exec(t, `UPDATE queen.group_resets SET continued_at = now() - interval '9.999 seconds'`)
	r.wants(r.a, reclaim, true) // the caller is still at work
	r.a.Exec(t, commit)
	r.exec(abandonResets)
	r.wants(r.a, reclaim, false)
	r.wants(r.a, reclaim, false)
	r.wants(r.a, reclaim, true)
	r.wants(r.a, popEverything, int64(11))
	r.check()
}

func TestFailingResetHoldsUpNothingElse(t *testing.T) {
	r := consumedQueue(t, `SELECT count(*) FROM queen.pop_v1('q', 100, 'h', p_max_partitions => 100, p_auto_ack => true)`,
		`SELECT queen.push_v1('deleted', '1'), queen.delete_queue_v1('deleted')`,
		seekInSteps, `SELECT queen.delete_consumer_group_v1('h', p_in_steps => true)`, abandonResets,
		`ALTER TABLE queen.log_consumers ADD CONSTRAINT broken CHECK (consumer_group <> 'g') NOT VALID`)
	r.exec(`CALL queen.run_maintenance_v1()`)
	r.wants(r.a, `SELECT name FROM queen.queues`, "q")
	r.wants(r.a, `SELECT consumer_group FROM queen.group_resets`, "g")
	r.wants(r.a, `SELECT runs FROM queen.maintenance_leases WHERE task = 'retention'`, int64(1))

	r.a.Go(`SELECT queen.log_reclaim_step_v1()`)
	require.Regexp(t, `group g on queue q failed: .*"broken"`, r.a.Wait(t))
	r.exec(`ALTER TABLE queen.log_consumers DROP CONSTRAINT broken`)
	r.exec(`SELECT queen.log_reclaim_step_v1() FROM generate_series(1, 2)`)
	r.wants(r.a, popEverything, int64(10))
}

func TestStepEndsFewOpenMessages(t *testing.T) {
	t.Parallel()
	const countOpen = `SELECT count(*) FROM queen.log_open_messages WHERE consumer_group = 'g'`
	for name, c := range map[string]struct {
		change, member string
		pending        int64
	}{
		"seek":            {seekInSteps, "partitionsUpdated", 37},
		"seek to the end": {`SELECT queen.seek_consumer_group_v1('q', 'g', true, p_in_steps => true)::text`, "partitionsUpdated", 0},
		"deletion":        {deleteInSteps, "deletedPartitions", 37},
	} {
		t.Run(name, func(t *testing.T) {
			r := consumedQueue(t, `SELECT queen.configure_queue_v1('q', '{"ordered": false}')`, fillPartitions(10), fillPartitions(10),
				`SELECT queen.push_v1('q', '1', 'p5') FROM generate_series(1, 7)`,
				`SELECT queen.pop_v1('q', 100, g, p_max_partitions => 100) FROM unnest('{g,other}'::text[]) g`)
			result, open := scalar[string](t, r.db, c.change), int64(27)
			for open > 0 {
				require.Contains(t, result, "inProgress")
				result = r.continueReset(result)
				left := scalar[int64](t, r.db, countOpen)
				require.LessOrEqual(t, open-left, int64(3))
				open = left
			}
			require.Equal(t, "10", r.finishReset(result, c.member))
			r.wants(r.a, `SELECT count(*) FROM queen.log_open_messages`, int64(37))
			r.wants(r.a, popEverything, c.pending)
			r.check()
		})
	}
}

func TestResetAndOtherChanges(t *testing.T) {
	t.Parallel()
	t.Run("a pause outlasts a seek, and resuming does not end one", func(t *testing.T) {
		r := consumedQueue(t, `SELECT queen.set_group_controls_v1('q', 'g', '{"paused": true}')`)
		result := r.continueReset(scalar[string](t, r.db, seekInSteps))
		r.exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"paused": false}'), queen.resume_queue_v1('q')`)
		r.wants(r.a, popEverything, int64(0))
		r.exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"paused": true}')`)
		r.finishReset(result, "success")
		r.wants(r.a, popEverything, int64(0))
		r.exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"paused": false}')`)
		r.wants(r.a, popEverything, int64(10))
	})
	for name, deletion := range map[string]string{"in steps": deleteInSteps, "at once": `SELECT queen.delete_consumer_group_v1('g', 'q')::text`} {
		t.Run("a deletion replaces a seek/"+name, func(t *testing.T) {
			r := consumedQueue(t)
			r.continueReset(scalar[string](t, r.db, seekInSteps))
			require.Equal(t, "10", r.finishReset(scalar[string](t, r.db, deletion), "deletedPartitions"))
			r.wants(r.a, `SELECT json_array_length(queen.list_consumer_groups_v1())
				+ (SELECT count(*) FROM queen.group_activity) + (`+countResets+`)`, int64(0))
			r.wants(r.a, popAsNew)
			r.exec(`SELECT queen.push_v1('q', '2', 'p1')`)
			r.wants(r.a, popAsNew, "p1:2")
		})
	}
	t.Run("the queue is deleted", func(t *testing.T) {
		r := consumedQueue(t)
		result := r.continueReset(scalar[string](t, r.db, seekInSteps))
		r.exec(`SELECT queen.delete_queue_v1('q')`)
		r.exec(`SELECT queen.push_v1('q', '1')`)
		r.finishReset(result, "success")
		r.wants(r.a, popEverything, int64(1))
		r.exec(abandonResets)
		r.exec(`CALL queen.run_maintenance_v1()`)
		r.wants(r.a, countResets, int64(0))
	})
	t.Run("several queues and tenants", func(t *testing.T) {
		const tenant = `'00000000-0000-0000-0000-000000000007'`
		r := consumedQueue(t, `SELECT queen.push_v1(q, '1', 'p' || i) FROM (VALUES ('large', 5), ('small', 2)) v (q, n), generate_series(1, n) i`,
			`SELECT queen.pop_v1('large', 1, 'g'), queen.pop_v1('small', 1, 'g')`,
			`SELECT queen.log_push_v1('{q}', ARRAY['p' || i], '{1}', '{1}', p_tenant_id => `+tenant+`) FROM generate_series(1, 4) i`,
			`SELECT queen.log_subscribe_v1('q', 'g', p_tenant_id => `+tenant+`)`,
			`SELECT queen.delete_consumer_group_v1('g', p_tenant_id => `+tenant+`, p_in_steps => true)`)
		require.Equal(t, "17", r.finishReset(scalar[string](t, r.db, deleteInSteps), "deletedPartitions"))
		r.wants(r.a, countCursors, int64(4))
	})
	t.Run("not a result", func(t *testing.T) {
		r := consumedQueue(t)
		for _, result := range []string{`NULL`, `'[]'`, `'{"consumerGroup": "g", "deletedPartitions": "x"}'`} {
			r.a.Go(`SELECT queen.continue_group_reset_v1(` + result + `)`)
			r.fails(r.a, "QN400")
		}
	})
}

// The cursors that a reset has not reached must not release the messages that the group is about to receive again.
func TestRetentionWaitsForAReset(t *testing.T) {
	t.Parallel()
	const removeCompleted = `SELECT sum(s.segments) FROM queen.log_partitions p,
		queen.log_retention_step_v1(p.id, NULL, clock_timestamp() + interval '1 hour') s`
	for name, change := range map[string]string{
		"seek":              seekInSteps,
		"deletion":          deleteInSteps,
		"deletion, cursors": `SELECT queen.delete_consumer_group_v1('g', 'q', false, p_in_steps => true)::text`,
	} {
		t.Run(name, func(t *testing.T) {
			r := consumedQueue(t)
			result := r.continueReset(scalar[string](t, r.db, change))
			r.exec(removeCompleted)
			r.finishReset(result, "success")
			r.wants(r.a, popEverything, int64(10))
			r.wants(r.a, removeCompleted, int64(10))
		})
	}
}

// A consumer in mode new that keeps popping cannot subscribe until a deletion is complete. It still starts at its first
// pop after the deletion began.
func TestGroupThatReturnsDuringItsDeletionMissesNothing(t *testing.T) {
	t.Parallel()
	for name, partition := range map[string]string{"queue": `NULL`, "partition": `'p1'`} {
		t.Run(name, func(t *testing.T) {
			pop := `SELECT payload::text FROM queen.pop_v1('q', 100, 'g', ` + partition + `, p_auto_ack => true, p_subscription_mode => 'new')`
			r := consumedQueue(t)
			result := scalar[string](t, r.db, deleteInSteps)
			for i := range 3 {
				r.exec(fmt.Sprintf(`SELECT queen.push_v1('q', '%d', 'p1')`, i))
				r.wants(r.a, pop)
				result = r.continueReset(result)
			}
			r.finishReset(result, "success")
			r.wants(r.a, pop, "1", "2")

			r.finishReset(scalar[string](t, r.db, deleteInSteps), "success")
			r.exec(`SELECT queen.push_v1('q', '3', 'p1')`)
			r.wants(r.a, pop)
			r.check()
		})
	}
}

// Until its last step, a seek leaves pending partitions below the scan watermark. That is no damage.
func TestResetIsNotTakenForDamage(t *testing.T) {
	r := consumedQueue(t, `UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 minute'`)
	result := r.continueReset(scalar[string](t, r.db, seekInSteps))
	r.exec(`SELECT queen._start_watermark(id, 'g', now()) FROM queen.queues`)
	r.wants(r.a, `SELECT worked FROM queen.log_repair_searches_step_v1()`, int32(0))
	r.finishReset(result, "success")
	r.wants(r.a, popEverything, int64(10))
}

// The last step leaves the partitions that retention has emptied meanwhile below the watermark, and no message with them.
func TestRetentionDuringAResetIsNotTakenForDamage(t *testing.T) {
	r := consumedQueue(t, `UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 minute'`)
	result := r.continueReset(scalar[string](t, r.db, seekInSteps))
	r.exec(`UPDATE queen.group_resets SET mark = now()`) // a transaction of another test may have prevented one
	r.exec(`SELECT queen.log_retention_step_v1(id, clock_timestamp()) FROM queen.log_partitions`)
	r.finishReset(result, "success")
	r.wants(r.a, `SELECT worked FROM queen.log_repair_searches_step_v1()`, int32(0))
}

// After the clock has stepped back, the time of a seek does not separate the stored messages from later ones.
func TestSeekToTheEndWhileTheClockIsBehind(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	clock := db.Clock(t)
	r := race{t: t, db: db, a: db.Session(t, "a")}
	for _, sql := range []string{resetStepSize(3), fillPartitions(10), popEverything, fillPartitions(10), `SELECT queen.log_mark_clock_v1()`} {
		r.exec(sql)
	}
	clock.Step(t, -time.Hour)
	r.finishReset(scalar[string](t, db, `SELECT queen.seek_consumer_group_v1('q', 'g', true, p_in_steps => true)::text`), "success")
	r.exec(pushNext)
	r.wants(r.a, popEverything, int64(1))
}

// A reset locks the queue after the group. A change of labels must not wait for it if its transaction holds the queue.
func TestLabelsChangeDuringAReset(t *testing.T) {
	t.Parallel()
	const (
		setTask     = `SELECT queen.configure_queue_v1('q', '{"task": "%s"}') ->> 'configured'`
		popByLabels = `SELECT count(*) FROM queen.pop_discovery_v1(p_namespace => 'n', p_group => 'g', p_auto_ack => true)`
	)
	for name, change := range map[string]string{
		"seek":     seekInSteps,
		"deletion": `SELECT queen.delete_consumer_group_v1('g', 'q', p_in_steps => true)::text`,
	} {
		t.Run(name, func(t *testing.T) {
			r := consumedQueue(t, `SELECT queen.configure_queue_v1('q', '{"namespace": "n"}')`, popByLabels)
			r.a.Exec(t, begin)
			r.a.Exec(t, `SELECT queen.configure_queue_v1('q', '{"retryLimit": 9}')`)
			r.blocked(r.b, change)
			r.wants(r.a, fmt.Sprintf(setTask, "a"), "true")
			r.a.Exec(t, commit)
			r.done(r.b)
			r.wants(r.a, fmt.Sprintf(setTask, "b"), "true")
			r.exec(abandonResets)
			r.exec(`CALL queen.run_maintenance_v1()`)
			r.wants(r.a, popByLabels, int64(1))
		})
	}
}

func TestLabelsChangeAsAResetBegins(t *testing.T) {
	t.Parallel()
	const popByLabels = `SELECT count(*) FROM queen.pop_discovery_v1(p_namespace => 'n', p_group => 'g', p_auto_ack => true)`
	for name, change := range map[string]string{
		"seek":     seekInSteps,
		"deletion": `SELECT queen.delete_consumer_group_v1('g', 'q', p_in_steps => true)::text`,
	} {
		t.Run(name, func(t *testing.T) {
			r := newRace(t, resetStepSize(3), fillPartitions(10), popByLabels)
			gate := r.db.Session(t, "gate")
			gate.Exec(t, begin)
			gate.Exec(t, `SELECT pg_advisory_xact_lock(queen._cursors_lock(id, 'g')) FROM queen.queues`)
			r.blocked(r.b, change)
			r.blocked(r.a, `SELECT queen.configure_queue_v1('q', '{"namespace": "n"}')`)
			gate.Exec(t, commit)
			r.done(r.a)
			r.done(r.b)
			r.finishReset(r.b.Rows()[0][0].(string), "success")
			r.wants(r.a, popByLabels, int64(1))
		})
	}
}

// Removing a limit does not visit the finished partitions of a wide queue, which therefore still have their buckets.
func TestPartitionRateStartsFullWhenAddedAgain(t *testing.T) {
	const (
		setRate = `SELECT queen.set_group_controls_v1('q', 'g', '{"partitionRate": {"messages": 2, "perSeconds": 86400}}')`
		push    = `SELECT queen.push_v1('q', '1', 'p') FROM generate_series(1, $1)`
	)
	r := newRace(t, `SELECT queen.configure_queue_v1('q')`, setRate, popEverything,
		`INSERT INTO queen.log_partitions (queue_id, name, last_write_at) SELECT id, 'e' || i, 'epoch' FROM queen.queues, generate_series(1, 1024) i`)
	r.exec(push, 2)
	r.wants(r.a, popEverything, int64(2))
	r.exec(`UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 minute' WHERE name = 'p';
		DELETE FROM queen.consumer_watermarks;
		SELECT queen._start_watermark(id, 'g', now() - interval '10 seconds') FROM queen.queues`)
	r.exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"partitionRate": null}')`)
	r.exec(setRate)
	r.exec(`UPDATE queen.log_partitions SET last_write_at = date_trunc('second', now()) WHERE name = 'p'`)
	r.exec(push, 3)
	r.wants(r.a, popEverything, int64(2))
	r.exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"partitionRate": {"messages": 3, "perSeconds": 86400}}')`)
	r.wants(r.a, popEverything, int64(0))
	// The limit also holds after the clock has stepped back.
	r.exec(`UPDATE queen.partition_controls SET rate_added_at = now() + interval '1 hour'`)
	r.wants(r.a, popEverything, int64(0))
}
