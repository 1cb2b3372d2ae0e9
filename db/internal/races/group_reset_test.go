package races

import (
	"fmt"
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	seekInSteps   = `SELECT queen.seek_consumer_group_v1('q', 'g', false, '2000-01-01', p_in_steps => true)::text`
	deleteInSteps = `SELECT queen.delete_consumer_group_v1('g', p_in_steps => true)::text`
	popEverything = `SELECT count(*) FROM queen.pop_v1('q', 100, 'g', p_max_partitions => 100, p_auto_ack => true)`
)

// consumedQueue returns a database in which g has consumed the one message of each of ten partitions, and a step of a
// reset has three partitions.
func consumedQueue(t *testing.T, setup ...string) enginetest.Race {
	t.Helper()
	return enginetest.NewRace(t, append([]string{enginetest.ResetStepSize(3), enginetest.FillPartitions(10), popEverything}, setup...)...)
}

func continueReset(r enginetest.Race, result string) string {
	r.T.Helper()
	return enginetest.Scalar[string](r.T, r.DB, `SELECT queen.continue_group_reset_v1($1::text::json)::text`, result)
}

// finishReset runs the remaining steps, and returns a member of the last result.
func finishReset(r enginetest.Race, result, member string) string {
	r.T.Helper()
	for enginetest.Scalar[bool](r.T, r.DB, `SELECT $1::text::jsonb ? 'inProgress'`, result) {
		result = continueReset(r, result)
	}
	return enginetest.Scalar[string](r.T, r.DB, `SELECT $1::text::json ->> $2`, result, member)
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
			result := enginetest.Scalar[string](t, r.DB, change[0])
			for range 3 {
				result = continueReset(r, result)
				r.Exec(`SELECT queen.push_v1('q', '1', 'p' || i) FROM generate_series(1, 10) i`)
				r.Wants(r.A, popEverything, int64(0))
				r.Wants(r.A, `SELECT count(*) FROM generate_series(1, 10) i,
					queen.pop_v1('q', 1, 'g', 'p' || i, p_subscription_mode => 'new')`, int64(0))
				r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q', 1, 'g', p_subscription_mode => 'new')`, int64(0))
				r.Wants(r.A, `SELECT count(*) FROM queen.pop_discovery_v1(p_namespace => 'n', p_group => 'g')`, int64(0))
			}
			r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q', 1, 'other')`, int64(1))
			for _, dryRun := range []bool{true, false} {
				r.A.Go(fmt.Sprintf(`SELECT queen.seek_consumer_group_v1('q', 'g', true, NULL, 'p1', p_dry_run => %t)`, dryRun))
				r.Fails(r.A, "QN409")
			}
			require.Equal(t, "10", finishReset(r, result, change[1]))
			r.Wants(r.A, popEverything, int64(40))
			r.Wants(r.A, `SELECT has_controls FROM queen.queues`, false)
			r.Check()
		})
	}
}

func TestSeekInStepsKeepsLaterAndOpenPushes(t *testing.T) {
	r := consumedQueue(t, enginetest.FillPartitions(10))
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, `SELECT queen.push_v1('q', '"open"', 'late')`)
	result := enginetest.Scalar[string](t, r.DB, `SELECT queen.seek_consumer_group_v1('q', 'g', true, p_in_steps => true)::text`)
	r.Exec(`SELECT queen.push_v1('q', '"after"', p) FROM unnest('{p1,p10,new}'::text[]) p`)
	finishReset(r, result, "success")
	r.B.Exec(t, enginetest.Commit)
	r.Wants(r.A, popAsNew, `late:"open"`, `new:"after"`, `p10:"after"`, `p1:"after"`)
	r.Check()
}

// Consumers continue until the first transaction of the seek commits, and may complete messages from after its end.
func TestSeekToTheEndRepeatsNoCompletedMessage(t *testing.T) {
	r := consumedQueue(t, `DELETE FROM queen.consumer_watermarks`)
	r.B.Exec(t, enginetest.Begin)
	r.B.Exec(t, `SELECT queen.seek_consumer_group_v1('q', 'g', true, p_in_steps => true)::text`)
	result := r.B.Rows()[0][0].(string)
	r.Exec(`SELECT queen.push_v1('q', '2', p) FROM unnest('{p1,p2}'::text[]) p`)
	r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q', 1, 'g', 'p1', p_auto_ack => true)`, int64(1))
	r.Wants(r.A, `SELECT count(*) FROM queen.pop_v1('q', 1, 'g', 'p2')`, int64(1))
	r.Exec(`SELECT queen.push_v1('q', '3', 'p1')`)
	r.B.Exec(t, enginetest.Commit)
	finishReset(r, result, "success")
	r.Wants(r.A, popAsNew, "p1:3", "p2:2")
	r.Check()
}

func TestMaintenanceFinishesAnAbandonedReset(t *testing.T) {
	const reclaim = `SELECT done FROM queen.log_reclaim_step_v1(100)`
	r := consumedQueue(t, `SELECT queen.push_v1('q', '1', 'p5')`)
	r.B.Exec(t, enginetest.Begin)
	r.Wants(r.B, popEverything, int64(1))
	r.Exec(seekInSteps)
	r.Exec(enginetest.AbandonResets)
	r.Wants(r.A, reclaim, true) // the open pop holds a cursor
	r.Wants(r.A, `SELECT count(*) FROM queen.doctor_v1() d WHERE d::text LIKE '%group g on %seek or deletion is in progress%'`, int64(1))
	r.B.Exec(t, enginetest.Commit)

	r.A.Exec(t, enginetest.Begin)
	r.A.Exec(t, `UPDATE queen.group_resets SET continued_at = now() - interval '9.999 seconds'`)
	r.Wants(r.A, reclaim, true) // the caller is still at work
	r.A.Exec(t, enginetest.Commit)
	r.Exec(enginetest.AbandonResets)
	r.Wants(r.A, reclaim, false)
	r.Wants(r.A, reclaim, false)
	r.Wants(r.A, reclaim, true)
	r.Wants(r.A, popEverything, int64(11))
	r.Check()
}

func TestFailingResetHoldsUpNothingElse(t *testing.T) {
	r := consumedQueue(t, `SELECT count(*) FROM queen.pop_v1('q', 100, 'h', p_max_partitions => 100, p_auto_ack => true)`,
		`SELECT queen.push_v1('deleted', '1'), queen.delete_queue_v1('deleted')`,
		seekInSteps, `SELECT queen.delete_consumer_group_v1('h', p_in_steps => true)`, enginetest.AbandonResets,
		`ALTER TABLE queen.log_consumers ADD CONSTRAINT broken CHECK (consumer_group <> 'g') NOT VALID`)
	r.Exec(`CALL queen.run_maintenance_v1()`)
	r.Wants(r.A, `SELECT name FROM queen.queues`, "q")
	r.Wants(r.A, `SELECT consumer_group FROM queen.group_resets`, "g")
	r.Wants(r.A, `SELECT runs FROM queen.maintenance_leases WHERE task = 'retention'`, int64(1))

	r.A.Go(`SELECT queen.log_reclaim_step_v1()`)
	require.Regexp(t, `group g on queue q failed: .*"broken"`, r.A.Wait(t))
	r.Exec(`ALTER TABLE queen.log_consumers DROP CONSTRAINT broken`)
	r.Exec(`SELECT queen.log_reclaim_step_v1() FROM generate_series(1, 2)`)
	r.Wants(r.A, popEverything, int64(10))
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
			r := consumedQueue(t, `SELECT queen.configure_queue_v1('q', '{"ordered": false}')`, enginetest.FillPartitions(10), enginetest.FillPartitions(10),
				`SELECT queen.push_v1('q', '1', 'p5') FROM generate_series(1, 7)`,
				`SELECT queen.pop_v1('q', 100, g, p_max_partitions => 100) FROM unnest('{g,other}'::text[]) g`)
			result, open := enginetest.Scalar[string](t, r.DB, c.change), int64(27)
			for open > 0 {
				require.Contains(t, result, "inProgress")
				result = continueReset(r, result)
				left := enginetest.Scalar[int64](t, r.DB, countOpen)
				require.LessOrEqual(t, open-left, int64(3))
				open = left
			}
			require.Equal(t, "10", finishReset(r, result, c.member))
			r.Wants(r.A, `SELECT count(*) FROM queen.log_open_messages`, int64(37))
			r.Wants(r.A, popEverything, c.pending)
			r.Check()
		})
	}
}

func TestResetAndOtherChanges(t *testing.T) {
	t.Parallel()
	t.Run("a pause outlasts a seek, and resuming does not end one", func(t *testing.T) {
		r := consumedQueue(t, `SELECT queen.set_group_controls_v1('q', 'g', '{"paused": true}')`)
		result := continueReset(r, enginetest.Scalar[string](t, r.DB, seekInSteps))
		r.Exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"paused": false}'), queen.resume_queue_v1('q')`)
		r.Wants(r.A, popEverything, int64(0))
		r.Exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"paused": true}')`)
		finishReset(r, result, "success")
		r.Wants(r.A, popEverything, int64(0))
		r.Exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"paused": false}')`)
		r.Wants(r.A, popEverything, int64(10))
	})
	for name, deletion := range map[string]string{"in steps": deleteInSteps, "at once": `SELECT queen.delete_consumer_group_v1('g', 'q')::text`} {
		t.Run("a deletion replaces a seek/"+name, func(t *testing.T) {
			r := consumedQueue(t)
			continueReset(r, enginetest.Scalar[string](t, r.DB, seekInSteps))
			require.Equal(t, "10", finishReset(r, enginetest.Scalar[string](t, r.DB, deletion), "deletedPartitions"))
			r.Wants(r.A, `SELECT json_array_length(queen.list_consumer_groups_v1())
				+ (SELECT count(*) FROM queen.group_activity) + (`+enginetest.CountResets+`)`, int64(0))
			r.Wants(r.A, popAsNew)
			r.Exec(`SELECT queen.push_v1('q', '2', 'p1')`)
			r.Wants(r.A, popAsNew, "p1:2")
		})
	}
	t.Run("the queue is deleted", func(t *testing.T) {
		r := consumedQueue(t)
		result := continueReset(r, enginetest.Scalar[string](t, r.DB, seekInSteps))
		r.Exec(`SELECT queen.delete_queue_v1('q')`)
		r.Exec(`SELECT queen.push_v1('q', '1')`)
		finishReset(r, result, "success")
		r.Wants(r.A, popEverything, int64(1))
		r.Exec(enginetest.AbandonResets)
		r.Exec(`CALL queen.run_maintenance_v1()`)
		r.Wants(r.A, enginetest.CountResets, int64(0))
	})
	t.Run("several queues and tenants", func(t *testing.T) {
		const tenant = `'00000000-0000-0000-0000-000000000007'`
		r := consumedQueue(t, `SELECT queen.push_v1(q, '1', 'p' || i) FROM (VALUES ('large', 5), ('small', 2)) v (q, n), generate_series(1, n) i`,
			`SELECT queen.pop_v1('large', 1, 'g'), queen.pop_v1('small', 1, 'g')`,
			`SELECT queen.log_push_v1('{q}', ARRAY['p' || i], '{1}', '{1}', p_tenant_id => `+tenant+`) FROM generate_series(1, 4) i`,
			`SELECT queen.log_subscribe_v1('q', 'g', p_tenant_id => `+tenant+`)`,
			`SELECT queen.delete_consumer_group_v1('g', p_tenant_id => `+tenant+`, p_in_steps => true)`)
		require.Equal(t, "17", finishReset(r, enginetest.Scalar[string](t, r.DB, deleteInSteps), "deletedPartitions"))
		r.Wants(r.A, countCursors, int64(4))
	})
	t.Run("not a result", func(t *testing.T) {
		r := consumedQueue(t)
		for _, result := range []string{`NULL`, `'[]'`, `'{"consumerGroup": "g", "deletedPartitions": "x"}'`} {
			r.A.Go(`SELECT queen.continue_group_reset_v1(` + result + `)`)
			r.Fails(r.A, "QN400")
		}
	})
}

// The cursors that a reset has not reached must not release the messages that the group is about to receive again.
func TestRetentionWaitsForAReset(t *testing.T) {
	t.Parallel()
	const removeCompleted = `SELECT sum(s.segments) FROM queen.log_partitions p,
		queen._retention_step(p.id, queen._retention_rules(NULL, clock_timestamp() + interval '1 hour')) s`
	for name, change := range map[string]string{
		"seek":              seekInSteps,
		"deletion":          deleteInSteps,
		"deletion, cursors": `SELECT queen.delete_consumer_group_v1('g', 'q', false, p_in_steps => true)::text`,
	} {
		t.Run(name, func(t *testing.T) {
			r := consumedQueue(t)
			result := continueReset(r, enginetest.Scalar[string](t, r.DB, change))
			r.Exec(removeCompleted)
			finishReset(r, result, "success")
			r.Wants(r.A, popEverything, int64(10))
			r.Wants(r.A, removeCompleted, int64(10))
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
			result := enginetest.Scalar[string](t, r.DB, deleteInSteps)
			for i := range 3 {
				r.Exec(fmt.Sprintf(`SELECT queen.push_v1('q', '%d', 'p1')`, i))
				r.Wants(r.A, pop)
				result = continueReset(r, result)
			}
			finishReset(r, result, "success")
			r.Wants(r.A, pop, "1", "2")

			finishReset(r, enginetest.Scalar[string](t, r.DB, deleteInSteps), "success")
			r.Exec(`SELECT queen.push_v1('q', '3', 'p1')`)
			r.Wants(r.A, pop)
			r.Check()
		})
	}
}

// Until its last step, a seek leaves pending partitions below the scan watermark. That is no damage.
func TestResetIsNotTakenForDamage(t *testing.T) {
	r := consumedQueue(t, `UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 minute'`)
	result := continueReset(r, enginetest.Scalar[string](t, r.DB, seekInSteps))
	r.Exec(`SELECT queen._start_watermark(id, 'g', now()) FROM queen.queues`)
	r.Wants(r.A, `SELECT worked FROM queen.log_repair_searches_step_v1()`, int32(0))
	finishReset(r, result, "success")
	r.Wants(r.A, popEverything, int64(10))
}

// The last step leaves the partitions that retention has emptied meanwhile below the watermark, and no message with them.
func TestRetentionDuringAResetIsNotTakenForDamage(t *testing.T) {
	r := consumedQueue(t, `UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 minute'`)
	result := continueReset(r, enginetest.Scalar[string](t, r.DB, seekInSteps))
	r.Exec(`UPDATE queen.group_resets SET mark = now()`) // a transaction of another test may have prevented one
	r.Exec(`SELECT queen._retention_step(id, queen._retention_rules(clock_timestamp())) FROM queen.log_partitions`)
	finishReset(r, result, "success")
	r.Wants(r.A, `SELECT worked FROM queen.log_repair_searches_step_v1()`, int32(0))
}

// After the clock has stepped back, the time of a seek does not separate the stored messages from later ones.
func TestSeekToTheEndWhileTheClockIsBehind(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	clock := db.Clock(t)
	r := enginetest.Race{T: t, DB: db, A: db.Session(t, "a")}
	for _, sql := range []string{enginetest.ResetStepSize(3), enginetest.FillPartitions(10), popEverything, enginetest.FillPartitions(10), `SELECT queen.log_mark_clock_v1()`} {
		r.Exec(sql)
	}
	clock.Step(t, -time.Hour)
	finishReset(r, enginetest.Scalar[string](t, db, `SELECT queen.seek_consumer_group_v1('q', 'g', true, p_in_steps => true)::text`), "success")
	r.Exec(enginetest.PushNext)
	r.Wants(r.A, popEverything, int64(1))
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
			r.A.Exec(t, enginetest.Begin)
			r.A.Exec(t, `SELECT queen.configure_queue_v1('q', '{"retryLimit": 9}')`)
			r.Blocked(r.B, change)
			r.Wants(r.A, fmt.Sprintf(setTask, "a"), "true")
			r.A.Exec(t, enginetest.Commit)
			r.Done(r.B)
			r.Wants(r.A, fmt.Sprintf(setTask, "b"), "true")
			r.Exec(enginetest.AbandonResets)
			r.Exec(`CALL queen.run_maintenance_v1()`)
			r.Wants(r.A, popByLabels, int64(1))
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
			r := enginetest.NewRace(t, enginetest.ResetStepSize(3), enginetest.FillPartitions(10), popByLabels)
			gate := r.DB.Session(t, "gate")
			gate.Exec(t, enginetest.Begin)
			gate.Exec(t, `SELECT pg_advisory_xact_lock(queen._cursors_lock(id, 'g')) FROM queen.queues`)
			r.Blocked(r.B, change)
			r.Blocked(r.A, `SELECT queen.configure_queue_v1('q', '{"namespace": "n"}')`)
			gate.Exec(t, enginetest.Commit)
			r.Done(r.A)
			r.Done(r.B)
			finishReset(r, r.B.Rows()[0][0].(string), "success")
			r.Wants(r.A, popByLabels, int64(1))
		})
	}
}

// Removing a limit does not visit the finished partitions of a wide queue, which therefore still have their buckets.
func TestPartitionRateStartsFullWhenAddedAgain(t *testing.T) {
	const (
		setRate = `SELECT queen.set_group_controls_v1('q', 'g', '{"partitionRate": {"messages": 2, "perSeconds": 86400}}')`
		push    = `SELECT queen.push_v1('q', '1', 'p') FROM generate_series(1, $1)`
	)
	r := enginetest.NewRace(t, `SELECT queen.configure_queue_v1('q')`, setRate, popEverything,
		`INSERT INTO queen.log_partitions (queue_id, name, last_write_at) SELECT id, 'e' || i, 'epoch' FROM queen.queues, generate_series(1, 1024) i`)
	r.Exec(push, 2)
	r.Wants(r.A, popEverything, int64(2))
	r.Exec(`UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 minute' WHERE name = 'p';
		DELETE FROM queen.consumer_watermarks;
		SELECT queen._start_watermark(id, 'g', now() - interval '10 seconds') FROM queen.queues`)
	r.Exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"partitionRate": null}')`)
	r.Exec(setRate)
	r.Exec(`UPDATE queen.log_partitions SET last_write_at = date_trunc('second', now()) WHERE name = 'p'`)
	r.Exec(push, 3)
	r.Wants(r.A, popEverything, int64(2))
	r.Exec(`SELECT queen.set_group_controls_v1('q', 'g', '{"partitionRate": {"messages": 3, "perSeconds": 86400}}')`)
	r.Wants(r.A, popEverything, int64(0))
	// The limit also holds after the clock has stepped back.
	r.Exec(`UPDATE queen.partition_controls SET rate_added_at = now() + interval '1 hour'`)
	r.Wants(r.A, popEverything, int64(0))
}
