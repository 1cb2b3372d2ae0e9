package cost

import (
	"testing"

	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

// backlog has five ranges. In each of the partitions p1 to p5000, which have ids of their number, one message is pending
// for group g. The oldest is that of p1900. Queue other has a lease of the same group between them.
const backlog = `
	ALTER TABLE queen.log_partitions SET (autovacuum_enabled = off);
	ALTER TABLE queen.log_consumers SET (autovacuum_enabled = off);
	SELECT queen.configure_queue_v1(q), queen.pop_v1(q, 1, 'g', p_subscription_mode => 'all') FROM unnest('{q,other}'::text[]) q;
	SELECT queen.set_group_controls_v1(q, 'g', '{"partitionRate": {"messages": 1, "perSeconds": 3600}}') FROM unnest('{q,other}'::text[]) q;
	INSERT INTO queen.log_partitions (id, queue_id, name, last_offset, last_stamp, last_write_at, oldest_live_at, last_cum)
	SELECT lpad(i::text, 32, '0')::uuid, q.id, 'p' || i, 0, at, at, at, 1
	FROM queen.queues q, generate_series(1, 5000) i, LATERAL (SELECT now() - interval '1 day' + abs(i - 1900) * interval '1 s') t (at)
	WHERE q.name = 'q';
	INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes, payloads)
	SELECT id, 0, 0, last_stamp, queen._draw_id_base(last_stamp), 1, 1, 1, 1, '{1}' FROM queen.log_partitions;
	INSERT INTO queen.log_consumers (partition_id, consumer_group, committed) SELECT id, 'g', -1 FROM queen.log_partitions ORDER BY id;
	ANALYZE queen.log_partitions, queen.log_consumers, queen.log_segments;
	INSERT INTO queen.log_partitions (id, queue_id, name) SELECT lpad('350a', 32, '0')::uuid, id, 'p3500' FROM queen.queues WHERE name = 'other';
	SELECT queen.push_v1(q, '1', 'p3500') FROM unnest('{q,other,other}'::text[]) q;
	SELECT queen.pop_v1(q, 1, 'g', p_partition => 'p3500', p_lease_seconds => 3600) FROM unnest('{q,other}'::text[]) q;
	DELETE FROM queen.queue_changes;
	SELECT queen.log_refresh_all_stats_v1(p_wait => true) FROM generate_series(1, 2)`

// What an operator asks for during an incident does not look up every pending partition, which takes three buffers each.
func TestReportsOnABacklogAreBounded(t *testing.T) {
	d := dbtest.New(t)
	enginetest.RunScript(t, d, backlog)
	conn := d.Conn(t)
	const names = `string_agg(coalesce(p ->> 'name', p ->> 'partition'), ' ') || ' ' || coalesce(min(l ->> 'partial'), 'whole')`
	list := func(call string) string {
		return `SELECT ` + names + ` FROM queen.` + call + ` l, json_array_elements(l -> 'partitions') p`
	}
	for query, want := range map[string]string{
		`SELECT concat_ws(' ', c -> 'pending', c -> 'partial') FROM queen.count_jobs_v1('q', 'g', p_max_partitions => 50) c`: "51 true",

		`SELECT concat(j #>> '{jobs,0,partition}', j ->> 'next') FROM queen.search_jobs_v1('{"queue": "q", "state": "running"}') j`: "p3500",

		list(`list_partitions_v1('q', 'g', NULL, NULL, 'pending', 1, p_max_partitions => 50)`):     "p1001 true",
		list(`list_partitions_v1('q', NULL, NULL, NULL, 'age', 1, p_max_partitions => 50)`):        "p1051 true",
		list(`list_partitions_v1('q', 'g', NULL, 'p300', 'age', 2, p_max_partitions => 50)`):       "p3000 p3001 whole",
		list(`list_partitions_v1('q', 'g', 'p7', NULL, 'age', p_max_partitions => 1)`):             "p7 whole",
		list(`list_partitions_v1('q', 'g', p_sort => 'leased', p_max_partitions => 1)`):            "p3500 whole",
		list(`list_limited_partitions_v1('q', 'g')`):                                               "p3500 whole",
		`SELECT count(*)::text FROM queen._busy_cursors(now()) c WHERE c.lease_expires_at > now()`: "2",
	} {
		assert.Equal(t, want, enginetest.Scalar[string](t, d, query), query)
		assert.Less(t, enginetest.Buffers(t, conn, query), 5000, query)
	}

	// Workers have finished the oldest range since it was counted. The newest comes next.
	enginetest.RunScript(t, d, `UPDATE queen.log_consumers SET committed = 0 WHERE partition_id BETWEEN lpad('1001', 32, '0')::uuid AND lpad('2000', 32, '0')::uuid`)
	require.Equal(t, "p4001 true", enginetest.Scalar[string](t, d, list(`list_partitions_v1('q', 'g', NULL, NULL, 'age', 1, p_max_partitions => 1010)`)))

	enginetest.RunScript(t, d, `UPDATE queen.counted_ranges SET groups = jsonb_set(groups, '{0,stuck_partitions}', '1') WHERE first_id = lpad('3001', 32, '0')::uuid`)
	require.Equal(t, "p3001 true", enginetest.Scalar[string](t, d, list(`list_partitions_v1('q', 'g', NULL, NULL, 'age', 1, p_max_partitions => 5)`)), "stuck comes first")
}
