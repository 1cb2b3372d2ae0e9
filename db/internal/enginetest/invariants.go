package enginetest

import (
	"context"
	"fmt"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// invariant is a named query that returns one text row per violation.
type invariant struct {
	name  string
	query string
}

// liveParts are the partitions with their heads.
const liveParts = `
WITH part AS (
    SELECT p.*, h.head_offset FROM queen.log_partitions p JOIN queen.partition_head h USING (id)
) `

// logInvariants hold after any sequence of committed calls. The storage checks are those of regent verify, which are
// written independently of the engine's helper functions.
var logInvariants = []invariant{
	{"verify", `
		SELECT concat_ws(' ', v.check_name, v.queue, v.partition, v."offset", v.finding)
		FROM (SELECT array_agg(id) AS ids FROM (SELECT id, row_number() OVER () / 50 AS share FROM queen.log_partitions) x GROUP BY share) s
		CROSS JOIN LATERAL queen.verify_partitions_v1(s.ids) v -- in batches, as regent verify does
		UNION ALL
		SELECT concat_ws(' ', check_name, partition_id, finding) FROM queen.verify_orphans_v1()`},
	{"scan watermark: pending partitions below it are listed in held", `
		SELECT concat_ws(' ', p.id, w.consumer_group, p.last_write_at, w.last_empty_scan_at)
		FROM queen.consumer_watermarks w JOIN queen.queues q ON q.id = w.queue_id AND q.deleted_at IS NULL JOIN part p ON p.queue_id = q.id
		LEFT JOIN queen.log_consumers c ON c.partition_id = p.id AND c.consumer_group = w.consumer_group
		WHERE (p.last_write_at, p.id) <= (w.last_empty_scan_at - interval '1 second', w.last_empty_scan_id)
		  AND (p.head_offset > coalesce(c.committed, (SELECT p.head_offset FROM queen.consumer_groups_metadata m
		          WHERE m.queue_id = q.id AND m.consumer_group = w.consumer_group AND p.last_write_at < m.passed_before - interval '1 second'), p.log_start - 1)
		      OR EXISTS (SELECT FROM queen.log_open_messages m WHERE m.partition_id = p.id AND m.consumer_group = w.consumer_group))
		  AND p.id <> ALL (w.held)`},
	{"pending state: the scan agrees with the partition head", `
		SELECT concat_ws(' ', g.consumer_group, o.id, o.head_offset, o.committed, h.head_offset, c.committed)
		FROM (SELECT DISTINCT c.consumer_group FROM queen.log_consumers c) g
		CROSS JOIN LATERAL queen._partition_states(g.consumer_group) o
		JOIN queen.partition_head h ON h.id = o.id
		LEFT JOIN queen.log_consumers c ON c.partition_id = o.id AND c.consumer_group = g.consumer_group
		WHERE o.head_offset <> h.head_offset OR o.committed IS DISTINCT FROM c.committed
		   OR o.blocked_until IS DISTINCT FROM coalesce(c.lease_expires_at, c.retry_at)
		      AND c.rate_tokens IS NULL AND c.counted_leases IS NULL`},
	{"outcomes: each is for messages that its group has finished, and none overlaps another", `
		SELECT concat_ws(' ', o.partition_id, o.consumer_group, o.first_offset, o."offset", o.state, c.committed)
		FROM (SELECT *, lag("offset") OVER (PARTITION BY partition_id, consumer_group ORDER BY "offset") AS previous FROM queen.log_outcomes) o
		LEFT JOIN queen.log_consumers c USING (partition_id, consumer_group)
		WHERE (o."offset" <= c.committed) IS NOT TRUE OR o.first_offset <= o.previous OR EXISTS (
		    SELECT FROM queen.log_open_messages m WHERE (m.partition_id, m.consumer_group) = (o.partition_id, o.consumer_group)
		    AND m."offset" BETWEEN coalesce(o.first_offset, o."offset") AND o."offset")`},
	{"open messages: each is at or below its cursor, and not due before next_due", `
		SELECT concat_ws(' ', m.partition_id, m.consumer_group, m."offset", m.due_at, c.committed, c.next_due)
		FROM queen.log_open_messages m LEFT JOIN queen.log_consumers c USING (partition_id, consumer_group)
		WHERE (m."offset" <= c.committed AND m.due_at >= c.next_due) IS NOT TRUE`},
	{"lease ownership: a lease id belongs to one group", `
		SELECT worker_id FROM queen.log_consumers WHERE worker_id IS NOT NULL
		GROUP BY worker_id HAVING count(DISTINCT consumer_group) > 1`},
	{"no orphans: every row has its partition or queue", `
		SELECT concat_ws(' ', o.what, o.partition_id) FROM (
		    SELECT 'segment' AS what, partition_id FROM queen.log_segments UNION ALL SELECT 'sidecar', partition_id FROM queen.log_txns
		    UNION ALL SELECT 'dead letter', partition_id FROM queen.log_dlq UNION ALL SELECT 'consumer', partition_id FROM queen.log_consumers) o
		WHERE NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = o.partition_id)
		UNION ALL
		SELECT concat_ws(' ', 'hash', h.partition_id, h."offset") FROM queen.log_hashes h
		WHERE NOT EXISTS (SELECT FROM queen.log_txns t
		    WHERE t.partition_id = h.partition_id AND t.out_of_order AND h."offset" BETWEEN t.base_offset AND t.end_offset)
		UNION ALL
		SELECT concat_ws(' ', 'partition', p.id) FROM queen.log_partitions p
		WHERE NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = p.queue_id)
		UNION ALL
		SELECT concat_ws(' ', 'subscription', m.id) FROM queen.consumer_groups_metadata m
		WHERE NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = m.queue_id)`},
	{"lease lookup: the id suffix or the member row identifies the partitions", `
		SELECT concat_ws(' ', c.worker_id, c.partition_id) FROM queen.log_consumers c
		LEFT JOIN queen.log_lease_members m ON m.lease_id = c.worker_id
		WHERE c.worker_id IS NOT NULL AND NOT coalesce(c.partition_id = ANY (m.partition_ids),
		    right(c.worker_id, 10) = left(replace(c.partition_id::text, '-', ''), 10))
		UNION ALL
		SELECT concat_ws(' ', 'members', m.lease_id) FROM queen.log_lease_members m
		WHERE CASE WHEN m.spans IS NOT NULL THEN cardinality(m.spans) <> cardinality(m.partition_ids)
		      ELSE cardinality(m.partition_ids) < 2
		          OR cardinality(m.partition_ids) <> (SELECT count(DISTINCT i) FROM unnest(m.partition_ids) i) END
		   OR m.expires_at < (SELECT max(c.lease_expires_at) FROM queen.log_consumers c WHERE c.worker_id = m.lease_id) - interval '1 second'`},
}

// CheckInvariants asserts every invariant that SQL can see, in one snapshot.
func CheckInvariants(t testing.TB, conn *pgx.Conn) {
	t.Helper()
	require.NoError(t, InvariantViolations(context.Background(), conn))
}

// InvariantViolations returns an error that lists up to five violations of each invariant, or nil.
func InvariantViolations(ctx context.Context, conn *pgx.Conn) error {
	tx, err := conn.BeginTx(ctx, pgx.TxOptions{IsoLevel: pgx.RepeatableRead, AccessMode: pgx.ReadOnly})
	if err != nil {
		return err
	}
	defer func() { _ = tx.Rollback(ctx) }()
	return ViolationsIn(ctx, tx)
}

// ViolationsIn is invariantViolations inside a snapshot that the caller holds.
func ViolationsIn(ctx context.Context, tx pgx.Tx) error {
	// Without statistics these queries look expensive, and compiling them would take longer than running them.
	if _, err := tx.Exec(ctx, "SET LOCAL jit = off"); err != nil {
		return err
	}
	var batch pgx.Batch
	for _, i := range logInvariants {
		batch.Queue(liveParts + "SELECT b FROM (" + i.query + ") x (b) LIMIT 5")
	}
	results := tx.SendBatch(ctx, &batch)
	defer func() { _ = results.Close() }()
	var broken []string
	for _, i := range logInvariants {
		rows, err := results.Query()
		if err != nil {
			return fmt.Errorf("%s: %w", i.name, err)
		}
		found, err := pgx.CollectRows(rows, pgx.RowTo[string])
		if err != nil {
			return fmt.Errorf("%s: %w", i.name, err)
		}
		if len(found) > 0 {
			broken = append(broken, i.name+":\n  "+strings.Join(found, "\n  "))
		}
	}
	if len(broken) > 0 {
		return fmt.Errorf("broken: %s", strings.Join(broken, "\n"))
	}
	return nil
}

// recount lists differences between the status views and a message-by-message count. Of the engine it uses only the
// partition head and the positions of the groups.
const recount = `
WITH part AS (
    SELECT p.queue_id, p.id, p.log_start, h.head_offset,
           coalesce((SELECT min(c.committed) FROM queen._read_positions(p.id, p.queue_id) c WHERE c.consumer_group <> '__QUEUE_MODE__'),
               (SELECT min(c.committed) FROM queen.log_consumers c WHERE c.partition_id = p.id), -1) AS worst
    FROM queen.log_partitions p JOIN queen.partition_head h USING (id) JOIN queen.queues q ON q.id = p.queue_id AND q.deleted_at IS NULL
), frame AS (
    SELECT p.id, s.created_at, coalesce(f."offset", s.base_offset + f.ord - 1) AS at,
           octet_length(f.payload) + coalesce(octet_length(f.txn), 0) + coalesce(octet_length(f.key), 0) + coalesce(octet_length(f.headers), 0) AS bytes
    FROM part p JOIN queen.log_segments s ON s.partition_id = p.id AND s.base_offset >= p.log_start
    CROSS JOIN unnest(s.payloads, s.transaction_ids, s.keys, s.headers, s.offsets) WITH ORDINALITY f (payload, txn, key, headers, "offset", ord)
), owed AS (
    SELECT p.*, f.*
    FROM part p CROSS JOIN LATERAL (
        SELECT count(*) AS messages, coalesce(sum(x.bytes), 0) AS size_bytes, max(x.created_at) AS newest_at,
               count(*) FILTER (WHERE x.at > p.worst) AS pending, min(x.created_at) FILTER (WHERE x.at > p.worst) AS oldest_at
        FROM frame x WHERE x.id = p.id) f
), counted AS (
    SELECT o.*,
           least(o.pending, (SELECT count(*) FROM queen.log_consumers c JOIN frame f ON f.id = c.partition_id AND f.at > c.committed AND f.at <= c.batch_end
               WHERE c.partition_id = o.id AND c.lease_expires_at > statement_timestamp())) AS processing,
           (SELECT count(*) FROM queen.log_dlq d WHERE d.partition_id = o.id) AS dead_letters
    FROM owed o
)
SELECT concat_ws(' ', 'partition', s.queue, s.partition, 'shows', s.messages, s.pending, s.processing, s.ready, s.completed, s.dead_letters, s.size_bytes, s.oldest_pending_at, s.newest_message_at,
    'counted', c.messages, c.pending, c.processing, c.dead_letters, c.size_bytes, c.oldest_at, c.newest_at)
FROM counted c FULL JOIN queen.list_partition_status_v1() s ON s.partition_id = c.id
WHERE (s.messages, s.pending, s.processing, s.ready, s.completed, s.dead_letters, s.size_bytes, s.oldest_pending_at, s.newest_message_at) IS DISTINCT FROM
    (c.messages, c.pending, c.processing, c.pending - c.processing, greatest(c.messages - c.pending - c.dead_letters, 0), c.dead_letters, c.size_bytes, c.oldest_at, c.newest_at)
UNION ALL
SELECT concat_ws(' ', 'queue', s.queue, s.partitions, s.messages, s.pending, s.processing, s.dead_letters, s.size_bytes, s.oldest_pending_at)
FROM queen.list_queue_status_v1() s
LEFT JOIN (
    SELECT c.queue_id, count(*) AS partitions, sum(c.messages) AS messages, sum(c.pending) AS pending, sum(c.processing) AS processing, sum(c.dead_letters) AS dead_letters,
           sum(greatest(c.messages - c.pending - c.dead_letters, 0)) AS completed, sum(c.size_bytes) AS size_bytes, min(c.oldest_at) AS oldest_at
    FROM counted c GROUP BY c.queue_id) c USING (queue_id)
WHERE (s.partitions, s.messages, s.pending, s.processing, s.completed, s.dead_letters, s.size_bytes, s.oldest_pending_at) IS DISTINCT FROM
    (coalesce(c.partitions, 0), coalesce(c.messages, 0), coalesce(c.pending, 0), coalesce(c.processing, 0), coalesce(c.completed, 0), coalesce(c.dead_letters, 0), coalesce(c.size_bytes, 0), c.oldest_at)
UNION ALL
SELECT concat_ws(' ', 'group', s.queue, s.consumer_group, s.partitions, s.behind, s.consumed, g.*)
FROM queen.list_group_status_v1() s
JOIN (
    SELECT p.queue_id, c.consumer_group, count(*) AS partitions, sum(c.total_consumed) AS consumed,
           sum((SELECT count(*) FROM frame f WHERE f.id = p.id AND f.at > c.committed)) AS behind
    FROM part p JOIN queen.log_consumers c ON c.partition_id = p.id GROUP BY p.queue_id, c.consumer_group) g USING (queue_id, consumer_group)
WHERE (s.partitions, s.consumed) <> (g.partitions, g.consumed) OR s.behind < g.behind
   OR (s.behind > g.behind AND NOT EXISTS (SELECT FROM queen.consumer_groups_metadata m WHERE m.queue_id = s.queue_id AND m.consumer_group = s.consumer_group))`

// StatusMismatches returns an error if a view differs from the recount.
func StatusMismatches(ctx context.Context, conn *pgx.Conn) error {
	rows, err := conn.Query(ctx, recount)
	if err != nil {
		return fmt.Errorf("recount: %w", err)
	}
	found, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return fmt.Errorf("recount: %w", err)
	}
	if len(found) > 0 {
		return fmt.Errorf("views and recount differ: %s", strings.Join(found, "\n"))
	}
	return nil
}

// StatsMismatches refreshes the statistics and returns an error if they differ from the views.
func StatsMismatches(ctx context.Context, conn *pgx.Conn) error {
	if _, err := conn.Exec(ctx, `SELECT queen.log_refresh_all_stats_v1(true)`); err != nil {
		return fmt.Errorf("count: %w", err)
	}
	rows, err := conn.Query(ctx, `
		SELECT concat_ws(' ', v.queue, 'shows', v.partitions, v.messages, v.pending, v.processing, v.completed, v.dead_letters, v.oldest_pending_at, v.size_bytes, v.held_by, 'published',
			s.child_count, s.total_messages, s.pending_messages, s.processing_messages, s.completed_messages, s.dead_letter_messages, s.oldest_pending_at, s.size_bytes, h.consumer_group)
		FROM queen.queue_status v LEFT JOIN queen.stats s ON s.stat_type = 'queue' AND s.stat_key = v.queue_id::text
		LEFT JOIN queen._held_by(ARRAY(SELECT q FROM queen.queues q), false) h ON h.queue_id = v.queue_id
		WHERE (v.partitions, v.messages, v.pending, v.processing, v.completed, v.dead_letters, v.oldest_pending_at, v.size_bytes, v.held_by) IS DISTINCT FROM
			(s.child_count, s.total_messages, s.pending_messages, s.processing_messages, s.completed_messages, s.dead_letter_messages, s.oldest_pending_at, s.size_bytes, h.consumer_group)`)
	if err != nil {
		return fmt.Errorf("compare: %w", err)
	}
	found, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err == nil && len(found) > 0 {
		err = fmt.Errorf("views and reconciler differ: %s", strings.Join(found, "\n"))
	}
	return err
}
