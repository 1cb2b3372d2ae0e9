/*
 * Returns the message at an offset with its delivery state, or no row if it has been deleted. state refers to p_group,
 * or to the whole queue if that is NULL.
 *
 * Isolation: any; one statement.
 * Bounds:    one segment lookup, the consumers of the partition, its dead letters at the offset.
 */
CREATE OR REPLACE FUNCTION queen._message_at(
    r_queue queen.queues,
    p_partition_id uuid,
    p_partition text,
    p_offset bigint,
    p_group text
) RETURNS SETOF queen.message_row
LANGUAGE sql STABLE AS $$
    SELECT
        f.id, coalesce(f.txn, f.id::text) AS transaction_id,
        hashtextextended(coalesce(f.txn, f.id::text) COLLATE "C", queen._id_seed(p_partition_id)) AS txn_hash,
        p_partition_id, r_queue.name, p_partition, coalesce(r_queue.namespace, ''), coalesce(r_queue.task, ''),
        CASE WHEN d.id IS NOT NULL THEN 'dead_letter' ELSE c.queue_status END AS status,
        c.queue_status, c.consumed_by, c.total_groups,
        f.trace_id, f.producer_sub, f.base_offset AS segment_base, p_offset, f.created_at, c.lease_expires_at,
        f.payload, d.error, coalesce(d.retry_count, 0), c.has_queue_mode, 'null'::json AS groups, 'null'::json AS options,
        (SELECT s.state FROM queen._state_at(p_partition_id, r_queue.id, p_offset, p_group) s) AS state
    FROM ( -- f is the frame
        SELECT s.base_offset, s.created_at, queen._message_id(s.id_base, s.message_ids, p_offset - s.base_offset) AS id,
               s.payloads[p.pos] AS payload, s.transaction_ids[p.pos] AS txn, s.trace_ids[p.pos]::text AS trace_id,
               s.producer_subs[p.pos] AS producer_sub
        FROM (
            SELECT x.* FROM queen.log_segments x
            WHERE x.partition_id = p_partition_id AND x.base_offset <= p_offset
            ORDER BY x.base_offset DESC
            LIMIT 1
        ) s
        CROSS JOIN LATERAL (
            SELECT CASE WHEN s.offsets IS NULL THEN (p_offset - s.base_offset + 1)::integer
                ELSE array_position(s.offsets, p_offset) END AS pos
        ) p
        WHERE s.end_offset >= p_offset AND p.pos IS NOT NULL
    ) f
    -- c sums up the groups that read the partition. __QUEUE_MODE__ is the group of the consumers that name none, and its lease is the
    -- one shown if there are several.
    CROSS JOIN LATERAL (
        SELECT
            (SELECT queen._queue_status(s.state) FROM queen._state_at(p_partition_id, r_queue.id, p_offset, '__QUEUE_MODE__') s) AS queue_status,
            (count(*) FILTER (WHERE k.consumer_group <> '__QUEUE_MODE__'
                AND k.committed >= p_offset))::integer AS consumed_by,
            (count(*) FILTER (WHERE k.consumer_group <> '__QUEUE_MODE__'))::integer AS total_groups,
            coalesce(bool_or(k.consumer_group = '__QUEUE_MODE__'), false) AS has_queue_mode,
            coalesce(max(k.lease_expires_at) FILTER (WHERE k.leased AND k.consumer_group = '__QUEUE_MODE__'),
                     max(k.lease_expires_at) FILTER (WHERE k.leased)) AS lease_expires_at
        FROM (
            SELECT l.consumer_group, coalesce((u.c).committed, l.committed) AS committed, (u.c).lease_expires_at,
                   coalesce(p_offset > (u.c).committed AND p_offset <= (u.c).batch_end
                       AND (u.c).lease_expires_at > statement_timestamp(), false) AS leased
            FROM queen._read_positions(p_partition_id, r_queue.id) l
            LEFT JOIN LATERAL (
                -- If the group has a lease or open messages, u.c has the message's lease: its open row as a cursor, or the cursor
                -- itself.
                SELECT queen._cursor_at(x, p_offset) AS c FROM queen.log_consumers x
                WHERE x.partition_id = p_partition_id AND x.consumer_group = l.consumer_group
                  AND (l.lease_expires_at IS NOT NULL OR l.next_due IS NOT NULL)
                OFFSET 0 -- one key lookup
            ) u ON true
        ) k
    ) c
    -- d is the latest dead letter.
    LEFT JOIN LATERAL (
        SELECT x.id, x.error, x.retry_count FROM queen.log_dlq x
        WHERE x.partition_id = p_partition_id AND x."offset" = p_offset
        ORDER BY x.failed_at DESC, x.id DESC
        LIMIT 1
    ) d ON true
$$;
