package engine

import (
	"testing"
	"time"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	refreshDue     = `SELECT (queen.log_refresh_all_stats_v1(p_due_only => true) ->> 'queuesUpdated')::integer`
	measureChanged = `SELECT (queen.log_refresh_retained_bytes_v1(p_changed_only => true) ->> 'queuesUpdated')::integer`

	// quietQueue is large enough, and the refresh interval long enough, that it is not recounted unless it changes.
	// Partition p has two messages with the same key; group g has consumed the first.
	quietQueue = `
		SELECT queen.log_register_task_v1('stats_refresh', 3600000), queen.push_v1('q', '1', 'p', 'a', 'k');
		SELECT queen.push_v1('q', '2', 'p', 'b', 'k');
		SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true, p_subscription_mode => 'all');
		INSERT INTO queen.log_partitions (queue_id, name) SELECT id, 'empty' || i FROM queen.queues, generate_series(1, 1000) i;`

	// anHourPasses moves the traces of earlier changes into the past.
	anHourPasses = `
		UPDATE queen.log_partitions SET last_write_at = last_write_at - interval '1 hour';
		UPDATE queen.group_activity SET last_active_at = last_active_at - interval '1 hour';
		UPDATE queen.queue_changes SET changed_at = changed_at - interval '1 hour';
		UPDATE queen.log_dlq SET failed_at = failed_at - interval '1 hour';
		UPDATE queen.retention_history SET executed_at = executed_at - interval '1 hour';`

	// storedGroupsDiffer compares the stored counts of the groups with those of the live list.
	storedGroupsDiffer = `
		SELECT concat(w, ' is stored as ', s)
		FROM (SELECT to_jsonb(g) - 'consumed_per_second' FROM queen._count_groups(NULL, clock_timestamp()) g) a (w)
		FULL JOIN (SELECT to_jsonb(g) - 'consumed_per_second' FROM queen.group_stats g) b (s) ON s = w
		WHERE s IS NULL OR w IS NULL`

	leaseB  = `SELECT queen.pop_v1('q', 1, 'g', p_lease_seconds => 600);`
	ackB    = `SELECT queen.ack_v1(partition_id, '{b}', worker_id, 'g') FROM queen.log_consumers WHERE worker_id IS NOT NULL;`
	rejectB = `SELECT queen.ack_v1(partition_id, '{b}', worker_id, 'g', 'dlq') FROM queen.log_consumers WHERE worker_id IS NOT NULL;`
)

// The periodic tasks skip a quiet queue, and notice every kind of change to it.
//
//test:slow
func TestPeriodicRefreshNoticesChanges(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ before, change string }{
		"push":                  {change: `SELECT queen.push_v1('q', '3', 'p')`},
		"new partition":         {change: `SELECT queen.push_v1('q', '3', 'new')`},
		"new queue":             {change: `SELECT queen.push_v1('r', '3')`},
		"pop":                   {change: leaseB},
		"automatic ack":         {change: `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true)`},
		"ack":                   {before: leaseB, change: ackB},
		"expired lease":         {before: leaseB, change: enginetest.EndLeases},
		"new group":             {change: `SELECT queen.pop_v1('q', 1, 'h', p_subscription_mode => 'new')`},
		"queue mode":            {change: `SELECT queen.pop_v1('q', 1)`},
		"seek":                  {change: `SELECT queen.seek_consumer_group_v1('q', 'g', true)`},
		"seek after the end":    {before: `SELECT queen.seek_consumer_group_v1('q', 'g', true);`, change: `SELECT queen.seek_consumer_group_v1('q', 'g', false, '2020-01-01T00:00:00Z')`},
		"deleted group":         {change: `SELECT queen.delete_consumer_group_v1('g')`},
		"deleted cursors":       {change: `SELECT queen.delete_consumer_group_v1('g', 'q', false)`},
		"deleted subscription":  {before: `SELECT queen.delete_consumer_group_v1('g', 'q', false);`, change: `SELECT queen.delete_consumer_group_v1('g')`},
		"changed subscription":  {before: `SELECT queen.delete_consumer_group_v1('g', 'q', false);`, change: `SELECT queen.update_subscription_v1('g', '2100-01-01T00:00:00Z')`},
		"deleted dead letter":   {before: leaseB + rejectB, change: `SELECT queen.delete_dead_letter_v1(id) FROM queen.log_dlq`},
		"dead letter of timer":  {change: `INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id) SELECT queue_id, id, '__timer__', -1, gen_random_uuid(), 't' FROM queen.log_partitions WHERE id = ` + enginetest.PartitionP},
		"retention":             {change: `SELECT queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(clock_timestamp()))`},
		"compaction":            {before: `SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact"}');`, change: `SELECT queen.log_compact_step_v1(` + enginetest.PartitionP + `) FROM generate_series(1, 3)`},
		"partition cleanup":     {change: `SELECT queen.log_cleanup_partitions_step_v1(1, 5, now() + interval '2 days')`},
		"new label":             {change: `SELECT queen.configure_queue_v1('q', '{"namespace": "other"}')`},
		"deleted queue":         {change: `SELECT queen.delete_queue_v1('q')`},
		"clock that steps back": {change: `UPDATE queen.log_partitions SET last_offset = 1, log_start = 2, settled = true WHERE name = 'p'; UPDATE queen.maintenance_scans SET started_at = now() + interval '1 hour'`},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			d := dbtest.Reused(t)
			enginetest.RunScript(t, d, quietQueue+c.before+anHourPasses)
			enginetest.RunScript(t, d, refreshNow+";"+measureNow)
			if c.before != leaseB {
				require.Zero(t, enginetest.Scalar[int](t, d, refreshDue), "a quiet queue is not counted")
			}
			require.Zero(t, enginetest.Scalar[int](t, d, measureChanged), "or measured")
			require.Empty(t, enginetest.Column[string](t, d, numbersRecount))

			enginetest.RunScript(t, d, c.change)
			require.NotEmpty(t, append(enginetest.Column[string](t, d, numbersRecount), enginetest.Column[string](t, d, storedGroupsDiffer)...), "the change shows")
			enginetest.RunScript(t, d, refreshDue+";"+measureChanged)
			require.Empty(t, enginetest.Column[string](t, d, numbersRecount))
			require.Empty(t, enginetest.Column[string](t, d, storedGroupsDiffer))
		})
	}
}

// No periodic task passes a transaction that commits long after it has written.
//
//test:slow
func TestPeriodicTasksNoticeALateCommit(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	const due = `SELECT (SELECT count(*) FROM queen.log_retention_due_v1(p_resume => true) WHERE phase = 1)
		|| ' ' || (SELECT count(*) FROM queen.log_advance_compaction_step_v1() a, queen.log_compact_due_v1(a.worked + 10))`
	enginetest.RunScript(t, d, quietQueue+`
		SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact,delete", "retentionEnabled": true, "retentionMessages": 2}');
		SELECT queen.log_compact_step_v1(id) FROM queen.log_partitions, generate_series(1, 3) WHERE name = 'p';`+anHourPasses)
	late := d.Session(t, "late")
	late.Exec(t, enginetest.Begin)
	late.Exec(t, `SELECT queen.push_v1('q', '3', 'p') FROM generate_series(1, 2)`)
	// The tasks allow seven seconds for any transaction.
	start := enginetest.Scalar[time.Time](t, d, `SELECT clock_timestamp()`)
	require.Eventually(t, func() bool {
		return enginetest.Scalar[bool](t, d, `SELECT clock_timestamp() > $1::timestamptz + interval '8 seconds'`, start)
	}, time.Minute, 100*time.Millisecond)
	enginetest.RunScript(t, d, refreshDue+";"+measureChanged)
	require.Equal(t, "0 0", enginetest.Scalar[string](t, d, due))
	require.Zero(t, enginetest.Scalar[int](t, d, refreshDue))

	late.Exec(t, enginetest.Commit)
	enginetest.RunScript(t, d, refreshDue+";"+measureChanged)
	require.Empty(t, enginetest.Column[string](t, d, numbersRecount))
	require.Equal(t, "1 1", enginetest.Scalar[string](t, d, due))
}
