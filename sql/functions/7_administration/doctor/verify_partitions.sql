-- Checks the cursors of a partition. The function is inlined.
CREATE OR REPLACE FUNCTION queen._verify_cursors(p_partition_id uuid, p_head bigint)
RETURNS TABLE (check_name text, "offset" bigint, finding text)
LANGUAGE sql STABLE AS $$
    SELECT 'cursor', c.committed,
        format('group %s: committed %s, batch end %s, holder %s until %s, head %s', c.consumer_group, c.committed,
            coalesce(c.batch_end::text, 'none'), coalesce(c.worker_id, 'nobody'),
            coalesce(c.lease_expires_at::text, 'never'), p_head)
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND (
       c.committed > p_head OR c.committed < -1 OR c.batch_end > p_head -- the cursor or its batch is outside the log
       -- When the log is emptied, the cursor may advance past an expired lease, but never past an active one.
       OR (c.batch_end <= c.committed AND c.lease_expires_at > statement_timestamp())
       OR num_nulls(c.batch_end, c.worker_id, c.lease_expires_at) NOT IN (0, 3) -- a lease sets all three
       OR c.batch_retry_count < 0 OR c.attempt_count < 0
       OR (c.attempt_offset IS NULL AND c.attempt_count > 0)) -- attempts without their message
$$;

-- Checks the open messages of a partition. It has one finding for each group and rule, because a wrong cursor can affect a
-- million messages. The function is inlined.
CREATE OR REPLACE FUNCTION queen._verify_open_messages(p_partition_id uuid)
RETURNS TABLE (check_name text, "offset" bigint, finding text)
LANGUAGE sql STABLE AS $$
    SELECT 'open message', min(checked."offset"),
        format('group %s has %s %s', checked.consumer_group, queen._pluralize(count(*), 'open message'), checked.fault)
    FROM (
        SELECT m.consumer_group, m."offset", CASE
            WHEN c.committed IS NULL THEN 'but no cursor'
            WHEN m."offset" NOT BETWEEN 0 AND c.committed THEN format('beyond its cursor at %s', c.committed)
            WHEN (c.next_due <= m.due_at) IS NOT TRUE THEN format('that pops do not find, because next_due is %s',
                coalesce(c.next_due::text, 'null'))
            WHEN least(m.attempts, m.failures, m.expiries) < 0 THEN 'with a negative counter'
            WHEN m.lease_id IS NULL THEN NULL
            WHEN m.leased_at IS NULL OR NOT queen._is_open_lease(m.lease_id) THEN 'with an invalid lease'
            -- The id of a lease encodes its first offset and its length, which is 0 if its offsets are not consecutive.
            WHEN queen._lease_length(m.lease_id) > 0
                AND m."offset" - queen._lease_first(m.lease_id) NOT BETWEEN 0 AND queen._lease_length(m.lease_id) - 1
                THEN 'with the lease of other offsets' END AS fault
        FROM queen.log_open_messages m
        LEFT JOIN queen.log_consumers c ON c.partition_id = p_partition_id AND c.consumer_group = m.consumer_group
        WHERE m.partition_id = p_partition_id
        OFFSET 0
    ) checked
    WHERE checked.fault IS NOT NULL
    GROUP BY checked.consumer_group, checked.fault
$$;

/*
 * Checks the invariants of whole partitions: head, watermarks, totals and cursors. The checks deliberately avoid the
 * helpers that write the data.
 *
 * Isolation: any; one statement.
 * Bounds:    the segment rows of the partitions, without payloads; their cursors, open messages and dead letters.
 */
CREATE OR REPLACE FUNCTION queen._verify_partitions(p_partition_ids uuid[]) RETURNS SETOF queen.verify_row
LANGUAGE sql STABLE AS $$
    -- Each partition with its head, the totals of its visible segments, and the time of its first hash row. across is the base of a
    -- segment that reaches across the log start, or NULL.
    WITH part AS (
        SELECT live.name AS queue, stored.*, head.head_offset, head.head_stamp, head.head_cum, segments.*,
            first_hash_row.first_txn_at, previous.across
        FROM queen.log_partitions stored
        JOIN queen.queues live ON live.id = stored.queue_id AND live.deleted_at IS NULL
        JOIN queen.partition_head head ON head.id = stored.id
        CROSS JOIN LATERAL (
            SELECT
                min(s.base_offset) AS first_base, max(s.end_offset) AS last_end, min(s.created_at) AS first_at,
                max(s.created_at) AS last_at, max(s.cum_bytes) AS tail_cum,
                min(s.cum_bytes - s.orig_bytes) AS cum_before, coalesce(sum(s.frames), 0) AS frames,
                coalesce(sum(s.bytes), 0) AS bytes
            FROM queen.log_segments s
            WHERE s.partition_id = stored.id AND s.base_offset >= stored.log_start
        ) segments
        LEFT JOIN LATERAL (
            SELECT x.created_at AS first_txn_at
            FROM queen.log_txns x
            WHERE x.partition_id = stored.id AND x.base_offset >= stored.txns_start
            ORDER BY x.base_offset LIMIT 1
        ) first_hash_row ON true
        LEFT JOIN LATERAL (
            SELECT s.base_offset AS below, CASE WHEN s.end_offset >= stored.log_start THEN s.base_offset END AS across
            FROM queen.log_segments s
            WHERE s.partition_id = stored.id AND s.base_offset < stored.log_start
            ORDER BY s.base_offset DESC LIMIT 1
        ) previous ON true
        WHERE stored.id = ANY (p_partition_ids)
    )
    -- LATERAL avoids a join that would scan all partitions for each finding.
    SELECT violation.check_name, part.queue, part.name, part.id, violation."offset", violation.finding
    FROM part
    CROSS JOIN LATERAL (
        SELECT 'segment range' AS check_name, part.across AS "offset",
            format('a segment begins below the log start %s and ends above it', part.log_start) AS finding
        WHERE part.across IS NOT NULL
        UNION ALL
        (SELECT 'leftover segment', x.base_offset,
            format('a segment below %s, up to where everything was removed', part.reclaimed_to)
        FROM queen.log_segments x
        WHERE x.partition_id = part.id AND x.base_offset < part.reclaimed_to
        ORDER BY x.base_offset LIMIT 1)
        UNION ALL
        SELECT 'log start', part.log_start, format('log start %s, but the first segment begins at %s (head %s)',
            part.log_start, coalesce(part.first_base::text, 'none'), part.head_offset)
        WHERE part.log_start <> coalesce(part.first_base, part.head_offset + 1)
        UNION ALL
        SELECT 'head', part.head_offset,
            format('head %s at %s with sum %s, last segment %s at %s with sum %s%s', part.head_offset, part.head_stamp,
                part.head_cum, part.last_end, part.last_at, part.tail_cum,
                CASE WHEN part.settled THEN ', and the row says that it is settled' END)
        -- The head must have the offset, time and cumulative bytes of the last segment, and the row's copy must not be ahead of it.
        WHERE part.head_offset <> coalesce(part.last_end, part.log_start - 1) OR part.last_offset > part.head_offset
           OR part.head_stamp <> coalesce(part.last_at, part.head_stamp)
           OR part.head_cum <> coalesce(part.tail_cum, part.head_cum)
           -- A settled row has the head's time. An unsettled one needs a segment from which the head can be read.
           OR (part.settled AND part.last_stamp IS DISTINCT FROM part.head_stamp) OR (NOT part.settled AND part.last_end IS NULL)
        UNION ALL
        -- Scans for pending work rely on last_write_at being accurate to one second.
        SELECT 'last write', part.head_offset,
            format('last_write_at %s, but the head is of %s', part.last_write_at, part.head_stamp)
        WHERE part.last_write_at < part.head_stamp - interval '1 second'
            OR part.last_write_at <> date_trunc('second', part.last_write_at)
        UNION ALL
        SELECT 'watermarks', part.log_start,
            format('reclaimed_to %s, log_start %s, txns_start %s, head %s are not in order', part.reclaimed_to,
                part.log_start, part.txns_start, part.head_offset)
        WHERE part.reclaimed_to > part.log_start OR part.log_start > part.head_offset + 1
           OR part.txns_start > part.head_offset + 1
        UNION ALL
        -- Avoid subtracting the two timestamps, because a corrupt one may be infinite. If either is NULL, both must be.
        SELECT 'oldest timestamp', part.log_start, format('oldest_live_at %s, but the first segment is of %s',
            coalesce(part.oldest_live_at::text, 'none'), coalesce(part.first_at::text, 'none'))
        WHERE coalesce(part.oldest_live_at NOT BETWEEN part.first_at - interval '1 ms' AND part.first_at + interval '1 ms',
            (part.oldest_live_at IS NULL) <> (part.first_at IS NULL))
        UNION ALL
        SELECT 'oldest hash row', part.txns_start, format('oldest_txn_at %s, but the first row is of %s',
            coalesce(part.oldest_txn_at::text, 'none'), coalesce(part.first_txn_at::text, 'none'))
        WHERE coalesce(part.oldest_txn_at NOT BETWEEN part.first_txn_at - interval '1 ms'
            AND part.first_txn_at + interval '1 ms', (part.oldest_txn_at IS NULL) <> (part.first_txn_at IS NULL))
        UNION ALL
        -- The counts and sizes that Regent reports are computed by these two formulas, without reading the segments.
        SELECT 'total', NULL,
            format('%s by the formula, %s counted', part.head_offset - part.log_start + 1 - part.removed_frames, part.frames)
        WHERE part.head_offset - part.log_start + 1 - part.removed_frames <> part.frames
        UNION ALL
        SELECT 'size', NULL,
            format('%s by the formula, %s counted', coalesce(part.head_cum - part.cum_before - part.removed_bytes, 0), part.bytes)
        WHERE coalesce(part.head_cum - part.cum_before - part.removed_bytes, 0) <> part.bytes
        UNION ALL
        SELECT * FROM queen._verify_cursors(part.id, part.head_offset)
        UNION ALL
        SELECT * FROM queen._verify_open_messages(part.id)
        UNION ALL
        SELECT 'dead letter', d."offset",
            format('dead letter %s is of an offset above the head %s', d.id, part.head_offset)
        FROM queen.log_dlq d
        WHERE d.partition_id = part.id AND d."offset" > part.head_offset
    ) violation
$$;
