package engine

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

const (
	// largeQueue has three finished ranges. The second has p, with two messages of one key and a dead letter. Group g has
	// consumed everything. The other partitions are empty, and have ids of their number.
	largeQueue = `
		SELECT queen.configure_queue_v1('q');
		INSERT INTO queen.log_partitions (id, queue_id, name)
		SELECT lpad(i::text, 32, '0')::uuid, id, CASE i WHEN 1500 THEN 'p' ELSE 'e' || i END FROM queen.queues, generate_series(1, 3000) i;
		SELECT queen.push_v1('q', '1', 'p', 'a', 'k');
		SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true, p_subscription_mode => 'all');
		SELECT queen.push_v1('q', '2', 'p', 'b', 'k');` + leaseB + rejectB

	// rangesDiffer compares the counts and lists that use the ranges with those that read every partition.
	rangesDiffer = `
		WITH counted AS (
			SELECT 1 AS side, * FROM queen._current_counts(ARRAY(SELECT id FROM queen.queues), now())
			UNION ALL SELECT -1, * FROM queen._count_whole_queues(ARRAY(SELECT id FROM queen.queues), now())
		), fact AS (
			SELECT side, unnest(queues)::text AS what FROM counted
			UNION ALL SELECT side, unnest(groups)::text FROM counted
			UNION ALL SELECT 1, concat_ws(' ', partitions, total) FROM queen.log_queue_stats_all_v1()
			UNION ALL SELECT -1, concat_ws(' ', count(*), sum(head_offset - log_start + 1 - removed_frames)) FROM queen.partition_head
			UNION ALL SELECT 1, l ->> 'partition_name' FROM json_array_elements(queen.list_lagging_partitions_v1(0)) l
			UNION ALL SELECT -1, h.name FROM queen.partition_head h, queen._read_positions(h.id, h.queue_id) g
				WHERE h.head_offset > greatest(g.finished_to, h.log_start - 1))
		SELECT concat_ws(' ', sum(side), what) FROM fact GROUP BY what HAVING sum(side) <> 0`

	storedCountsDiffer = `
		WITH counted AS (SELECT * FROM queen._count_whole_queues(ARRAY(SELECT id FROM queen.queues), now()))
		SELECT concat(c, s) FROM counted, unnest(queues) c, queen.stats s, queen._measure_queues(ARRAY[c.queue_id], true) m
		WHERE s.queue_id = c.queue_id AND (c.partitions, c.total, c.pending, c.processing, c.completed, c.dead, c.size_bytes, m.bytes, m.segments)
			<> (s.child_count, s.total_messages, s.pending_messages, s.processing_messages, s.completed_messages, s.dead_letter_messages,
				s.size_bytes, s.retained_bytes, s.segment_count)`

	reportsOfQ = `
		SELECT concat(queen.count_jobs_v1('q', 'g'), queen.get_status_v1() -> 'queues', queen.get_status_v1() -> 'leases',
			queen.get_workload_v1() #> '{tenant,now}', (SELECT (messages, size_bytes) FROM queen.retention_status))`

	currentRanges = `SELECT count(*) FILTER (WHERE r.is_current) || ' of ' || count(*) FROM queen.queues q, queen._ranges(q.id) r`
)

// Every kind of change to a finished partition shows at once in the live counts, and in the next refresh.
//
//test:slow
func TestFinishedRangesNoticeChanges(t *testing.T) {
	t.Parallel()
	d := dbtest.Reused(t)
	enginetest.RunScript(t, d, largeQueue+`SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "compact,delete"}');`+anHourPasses+
		`SELECT queen.log_settle_heads_step_v1(); ANALYZE queen.log_partitions, queen.log_consumers`)
	enginetest.RunScript(t, d, refreshNow+";"+refreshDue+";"+measureChanged)
	// The rotation must not reach the range of p.
	enginetest.RunScript(t, d, `UPDATE queen.counted_ranges SET counted_at = 'epoch' WHERE counts -> 'total' = '0'`)
	require.Equal(t, "3 of 3", enginetest.Scalar[string](t, d, currentRanges))

	const (
		push      = `SELECT queen.push_v1('q', '3', 'p');`
		seekP     = `SELECT queen.seek_consumer_group_v1('q', 'g', p_partition => 'p', p_offset => 0);`
		popByName = `SELECT queen.pop_v1('q', 1, 'h', p_partition => 'p', p_subscription_mode => 'all');`
		// Group h has no subscription, and has read each partition by its name.
		everyCursor = `INSERT INTO queen.log_consumers (partition_id, consumer_group, committed) SELECT id, 'h', head_offset FROM queen.partition_head;`
	)
	for name, c := range map[string]struct{ before, change, current string }{
		"push":                             {change: push, current: "2 of 3"},
		"new partition":                    {change: `SELECT queen.push_v1('q', '3', 'new')`, current: "2 of 3"},
		"seek to the end":                  {before: push, change: `SELECT queen.seek_consumer_group_v1('q', 'g', true)`},
		"push and ack":                     {change: push + `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true)`, current: "2 of 3"},
		"pop":                              {before: push, change: leaseB, current: "2 of 3"},
		"expired lease":                    {before: push + leaseB, change: enginetest.EndLeases, current: "2 of 3"},
		"new group":                        {change: `SELECT queen.pop_v1('q', 1, 'h', p_subscription_mode => 'all')`},
		"pop of a partition":               {change: popByName},
		"pop by a group with every cursor": {before: everyCursor, change: push + popByName, current: "2 of 3"},
		"changed subscription": {before: `SELECT queen.delete_consumer_group_v1('g', 'q', false), queen.update_subscription_v1('g', '2100-01-01T00:00:00Z');
			DELETE FROM queen.queue_changes; -- a transaction records a queue only once
			`,
			change: `SELECT queen.update_subscription_v1('g', '2020-01-01T00:00:00Z')`},
		"redrive":                {change: `SELECT queen.replay_dead_letter_v1(id) FROM queen.log_dlq`, current: "2 of 3"},
		"cancellation":           {before: `SELECT queen.push_v1('q', '3', 'p', 'c');`, change: `SELECT queen.cancel_job_v1(queen.reference_v1('q', 'p', 'c', 2)); SET CONSTRAINTS ALL IMMEDIATE`, current: "2 of 3"},
		"order turned off":       {change: `SELECT queen.configure_queue_v1('q', '{"cleanupPolicy": "delete", "ordered": false}');` + push + leaseB},
		"queue mode":             {change: `SELECT queen.pop_v1('q', 1)`},
		"seek":                   {change: seekP, current: "2 of 3"},
		"seek of two partitions": {change: `SELECT queen.seek_consumer_group_v1('q', 'g', true, NULL, 'e1');` + seekP},
		"seek and deletion":      {change: `SELECT queen.seek_consumer_group_v1('q', 'g', true, NULL, 'e1'), queen.delete_consumer_group_v1('g', 'q')`},
		"deleted group":          {change: `SELECT queen.delete_consumer_group_v1('g')`},
		"deleted dead letter":    {change: `SELECT queen.delete_dead_letter_v1(id) FROM queen.log_dlq`, current: "2 of 3"},
		"dead letter of timer": {current: "2 of 3", change: `INSERT INTO queen.log_dlq (queue_id, partition_id, consumer_group, "offset", message_id, transaction_id)
			SELECT queue_id, id, '__timer__', -1, gen_random_uuid(), 't' FROM queen.log_partitions WHERE id = ` + enginetest.PartitionP},
		"retention": {change: `SELECT queen._retention_step(` + enginetest.PartitionP + `, queen._retention_rules(clock_timestamp()))`, current: "2 of 3"},
		"retention of several partitions": {
			before: `SELECT queen.push_v1('q', '3', 'e2500'); SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true);
				SELECT queen.configure_queue_v1('q', '{"retentionEnabled": true, "completedRetentionSeconds": 1}', 'merge');`,
			change: `SELECT queen.log_sweep_many_step_v1(1, id, ARRAY(SELECT id FROM queen.log_partitions WHERE name IN ('p', 'e2500')),
				p_now => now() + '1 day') FROM queen.queues`, current: "1 of 3"},
		"compaction":        {change: `SELECT queen.log_compact_step_v1(` + enginetest.PartitionP + `) FROM generate_series(1, 3)`, current: "2 of 3"},
		"partition cleanup": {change: `SELECT queen.log_cleanup_partitions_step_v1(1, 5, now() + interval '2 days')`},
		"clock that steps back": {change: `UPDATE queen.log_partitions SET last_offset = 1, log_start = 2, settled = true WHERE name = 'p';
			UPDATE queen.maintenance_scans SET started_at = now() + interval '1 hour'`},
	} {
		t.Run(name, func(t *testing.T) {
			tx, err := d.Pool.Begin(t.Context())
			require.NoError(t, err)
			defer func() { require.NoError(t, tx.Rollback(t.Context())) }()
			run := func(script string) {
				_, err := tx.Exec(t.Context(), script)
				require.NoError(t, err, script)
			}
			read := func(query string) (text string) {
				require.NoError(t, tx.QueryRow(t.Context(), "SELECT coalesce(string_agg(x, E'\\n'), '') FROM ("+query+") r (x)").Scan(&text))
				return text
			}
			if c.before != "" {
				run(c.before + anHourPasses + `UPDATE queen.maintenance_scans SET started_at = 'infinity';` + refreshDue + ";" + measureChanged)
			}
			run(c.change)
			if c.current != "" {
				require.Equal(t, c.current, read(currentRanges))
			}
			require.Empty(t, read(rangesDiffer), "before the refresh")
			require.NotEmpty(t, read(storedCountsDiffer)+read(storedGroupsDiffer), "the change shows")
			run(refreshDue + ";" + measureChanged)
			require.Empty(t, read(storedCountsDiffer)+read(storedGroupsDiffer)+read(rangesDiffer))

			run(anHourPasses + `UPDATE queen.maintenance_scans SET started_at = now(), scanned_to = now()`)
			withRanges := read(reportsOfQ)
			run(`DELETE FROM queen.counted_ranges`)
			require.Equal(t, read(reportsOfQ), withRanges)
		})
	}
}
