/*
 * Gives the segments from the future the timestamps p_now + 1 microsecond, + 2 and so on, and returns their number.
 * Within a queue they keep their order, also relative to the pointers of sinks, so each is still archived exactly once.
 * Updating a segment takes longer than a microsecond, so the clock has passed these times by the commit.
 *
 * Locks:     the caller has called _stop_writers, and holds the pointers.
 */
CREATE OR REPLACE FUNCTION queen._repair_message_times(p_now timestamptz) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The partitions that may have a time in the future.
    v_ids uuid[] := ARRAY(
        SELECT p.id FROM queen.log_partitions p
        -- The partition row can be two seconds behind its last segment.
        WHERE greatest(p.last_write_at + interval '2 seconds', p.last_stamp, p.oldest_live_at, p.created_at) > p_now);
    v_segments bigint;
BEGIN
    -- 1. Update what depends on the old timestamps.
    PERFORM queen._repair_sink_pointers(v_ids, p_now), queen._record_future_arrivals(v_ids, p_now);
    -- 2. Change the segments. original_created_at keeps the time that their ids encode.
    UPDATE queen.log_segments s
    SET created_at = p_now + f.rank * interval '1 microsecond',
        original_created_at = coalesce(s.original_created_at, s.created_at)
    FROM queen._future_segments(v_ids, p_now) f
    WHERE s.partition_id = f.partition_id AND s.base_offset = f.base_offset;
    GET DIAGNOSTICS v_segments = ROW_COUNT;
    -- 3. Change the copies of their times: in the deduplication index, in compaction's tables and in the partition rows.
    UPDATE queen.log_txns t
    SET created_at = coalesce((
        SELECT s.created_at FROM queen.log_segments s
        JOIN queen.log_partitions p ON p.id = s.partition_id AND s.base_offset >= p.log_start
        WHERE s.partition_id = t.partition_id AND s.base_offset = t.base_offset), p_now)
    WHERE t.partition_id = ANY (v_ids) AND t.created_at > p_now;
    UPDATE queen.log_dirty d SET created_at = p_now WHERE d.partition_id = ANY (v_ids) AND d.created_at > p_now;
    UPDATE queen.log_compaction c SET due_at = p_now WHERE c.partition_id = ANY (v_ids) AND c.due_at > p_now;
    UPDATE queen.log_partitions p
    -- A scan watermark may lie between the last push and a last_write_at that was set ahead.
    SET last_stamp = h.stamp, last_write_at = date_trunc('second', greatest(h.stamp, least(p.last_write_at, p_now))),
        oldest_live_at = w.live_at, oldest_txn_at = w.txn_at, created_at = least(p.created_at, p_now)
    FROM queen.log_partitions o
    CROSS JOIN LATERAL queen._oldest_times(o.id, o.log_start, o.txns_start) w
    CROSS JOIN LATERAL (
        SELECT coalesce((
            SELECT s.created_at FROM queen.log_segments s
            WHERE s.partition_id = o.id AND s.base_offset >= o.log_start
            ORDER BY s.base_offset DESC LIMIT 1), CASE WHEN o.last_stamp > p_now THEN p_now ELSE o.last_stamp END) AS stamp
    ) h
    WHERE o.id = ANY (v_ids) AND p.id = o.id;
    PERFORM queen._record_queue_changes(ARRAY(
        SELECT DISTINCT p.queue_id FROM queen.log_partitions p WHERE p.id = ANY (v_ids)));
    RETURN v_segments;
END $$;

-- Returns the visible segments of the given partitions that are stamped after p_now, with the rank of each timestamp. A
-- sink follows a queue's name, so a deleted queue and its successor are ranked together.
CREATE OR REPLACE FUNCTION queen._future_segments(p_partition_ids uuid[], p_now timestamptz)
RETURNS TABLE (tenant_id uuid, queue text, partition_id uuid, base_offset bigint, created_at timestamptz, rank bigint)
LANGUAGE sql STABLE AS $$
    SELECT q.tenant_id, q.name, h.id, s.base_offset, s.created_at,
           dense_rank() OVER (PARTITION BY q.tenant_id, q.name ORDER BY s.created_at)
    FROM queen.partition_head h
    JOIN queen.queues q ON q.id = h.queue_id
    CROSS JOIN LATERAL (
        SELECT x.base_offset, x.created_at FROM queen.log_segments x
        WHERE x.partition_id = h.id AND x.created_at > p_now AND x.base_offset >= (
            SELECT CASE WHEN h.oldest_live_at > p_now THEN h.log_start
                ELSE queen._first_base_since(h.id, h.log_start, h.head_offset, p_now) END)
        OFFSET 0
    ) s
    WHERE h.id = ANY (p_partition_ids)
$$;

/*
 * Records the places of the former arrivals that are stamped after p_now, as _follow_arrivals does for late ones. The time in
 * their references will no longer lead to their segments. Call it before the segments are changed.
 */
CREATE OR REPLACE FUNCTION queen._record_future_arrivals(p_partition_ids uuid[], p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.log_timer_outcomes (job_hash, deliver_at, state, partition_id, "offset")
    SELECT queen._job_hash(future.tenant_id, future.queue,
        CASE WHEN queen._is_default_or_spread(part.name) THEN 'Default' ELSE part.name END, job.id),
        queen._id_time(job.id) AS deliver_at, 'fired' AS state, future.partition_id, future.base_offset + job.number - 1 AS "offset"
    FROM queen._future_segments(p_partition_ids, p_now) future
    JOIN queen.log_partitions part ON part.id = future.partition_id
    JOIN queen.log_segments segment
        ON segment.partition_id = future.partition_id AND segment.base_offset = future.base_offset AND segment.offsets IS NULL
    CROSS JOIN LATERAL unnest(segment.transaction_ids) WITH ORDINALITY job (id, number)
    -- The id of an arrival begins with its time and ends with its position, which derives from its transaction's id.
    -- Other UUIDs have random bits in place of the position, which are almost never so low.
    WHERE queen._id_position(job.id) < queen._first_position(pg_current_xact_id()) AND queen._id_time(job.id) > p_now
    ORDER BY future.created_at -- a redriven job has its id again
    ON CONFLICT DO NOTHING;
END $$;

/*
 * Moves each sink's pointer that lies in the future to just after the new timestamp of the last segment before it. Call
 * it before the segments are changed. This includes the pointers of other programs that hold a queue's messages.
 *
 * The next window of such a sink can begin before the previous one ended. The pointer notes that for its manifest, as rewound.
 * ../sink/README.md describes pointers and windows.
 */
CREATE OR REPLACE FUNCTION queen._repair_sink_pointers(p_partition_ids uuid[], p_now timestamptz) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    WITH pointer AS MATERIALIZED (
        SELECT s.tenant_id, s.queue, s.sink, k.key, queen._sink_time(k.value -> 'tEnd') AS at
        FROM (
            SELECT queen._sink_tenant() AS tenant_id, a.queue, a.sink FROM queen.sink_queues a
            UNION
            SELECT q.tenant_id, q.name, q.retention_sink_hold FROM queen.queues q WHERE q.retention_sink_hold <> ''
        ) s
        JOIN queen.kv k ON k.tenant_id = s.tenant_id AND k.namespace = 'queen-s3'
            AND k.key = queen._sink_key(s.sink, s.queue, 'committed')
    ),
    moved AS MATERIALIZED (
        SELECT p.tenant_id, p.queue, p.sink, p.key, p_now + (coalesce(max(f.rank), 0) + 1) * interval '1 microsecond' AS at
        FROM pointer p
        LEFT JOIN queen._future_segments(p_partition_ids, p_now) f
            ON f.tenant_id = p.tenant_id AND f.queue = p.queue AND f.created_at < p.at
        WHERE p.at > p_now
        GROUP BY p.tenant_id, p.queue, p.sink, p.key
    )
    -- tEnd keeps its form: microseconds since the epoch, or text.
    UPDATE queen.kv k
    SET value = k.value || jsonb_build_object('rewound', true, 'tEnd', CASE jsonb_typeof(k.value -> 'tEnd')
            WHEN 'number' THEN to_jsonb((extract(epoch FROM m.at) * 1000000)::bigint)
            ELSE to_jsonb(queen._utc(m.at)) END),
        version = DEFAULT
    FROM moved m
    WHERE k.tenant_id = m.tenant_id AND k.namespace = 'queen-s3' AND k.key = m.key;
    UPDATE queen.sink_queues a
    SET planned_end = NULL, registered_at = least(a.registered_at, p_now),
        archived_until = coalesce(queen._sink_time((queen._sink_value(a.sink, a.queue, 'committed')).value -> 'tEnd'),
            least(a.archived_until, p_now))
    WHERE greatest(a.archived_until, a.planned_end, a.registered_at) > p_now;
    UPDATE queen.sink_losses l SET first_at = least(l.first_at, p_now), last_at = p_now WHERE l.last_at > p_now;
END $$;
