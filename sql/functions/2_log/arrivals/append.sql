-- The two ways in which a move stores arrivals. The caller has locked the partitions of their targets.
--
-- Both end with _follow_arrivals, for the jobs that need more than a segment: those that have a cancellation or signals, and the *late*
-- ones. A job is late if its segment's time is too far from the time in its reference for a search to find it.

-- Returns when a job must have been enqueued to be found by that time in a shared segment with this timestamp. The function is inlined.
CREATE OR REPLACE FUNCTION queen._prompt_arrivals(p_stamp timestamptz) RETURNS tstzrange
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT tstzrange(p_stamp - interval '250 ms', p_stamp, '[]')
$$;

-- Appends arrivals to one partition, as a push would do now.
CREATE OR REPLACE FUNCTION queen._append_arrivals(r_queue queen.queues, p_arrivals queen.arrivals[], r_target queen._arrival_target)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._push_group := ROW(0, r_target.partition_id, 1, r_target.jobs, -- grp, partition_id, first_item, last_item
        r_queue.dedup_window_seconds, false, NULL, NULL); -- dedup_window_seconds, encrypted, nonce, task_id
    r_items record;
    r_first queen.push_row;
BEGIN
    SELECT array_agg(a.payload) AS payloads, array_agg(a.id::text) AS ids, array_agg(a.headers) AS headers INTO r_items FROM unnest(p_arrivals) a;
    -- The ids are unique, so they need no deduplication.
    r_first := (queen._append_groups(ARRAY[r_group], ARRAY[r_target.partition_tid], queen._new_append_options(p_deduplicates => false),
        r_items.payloads, r_items.ids, p_headers => queen._unless_all_null(r_items.headers)))[1];
    PERFORM queen._follow_arrivals(r_queue, array_agg(ROW(moved.arrival, r_target.partition_id, r_first.base_offset + moved.number - 1,
        moved.is_late)::queen._moved_arrival))
    FROM (
        SELECT a AS arrival, row_number() OVER () AS number,
            r_queue.numbered_partitions > 0 OR NOT a.enqueued_at <@ queen._prompt_arrivals(r_first.created_at) AS is_late
        FROM unnest(p_arrivals) a) moved
    WHERE moved.is_late OR num_nonnulls((moved.arrival).canceled_at, (moved.arrival).signal_hash) > 0;
END $$;

/*
 * Appends each arrival as a segment with the time of its enqueue. The result is that of a push at that time which commits only
 * now; see _arrivals_since. A job is stamped later if its partition has a later message, and earlier if the clock has been repaired.
 * _arrivals_since may have missed a restored job. That gets the present time if its cluster had higher transaction ids, and the time
 * of _reveal_arrivals if the bounds had hidden it.
 */
CREATE OR REPLACE FUNCTION queen._append_with_times(r_queue queen.queues, p_arrivals queen.arrivals[], p_targets queen._arrival_target[])
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_tick CONSTANT interval := '1 microsecond';
    v_now timestamptz := greatest(clock_timestamp(), now(), queen._latest_clock());
    v_last_xid xid8 := greatest(pg_snapshot_xmax(pg_current_snapshot()), pg_current_xact_id()); -- a higher one is from another cluster
    v_nonce bigint := queen._draw_nonce();
    v_heads queen._new_head[]; -- the partition rows to update
    v_followed queen._moved_arrival[]; -- for _follow_arrivals
    v_last_offset bigint;
BEGIN
    WITH ends AS MATERIALIZED (
        -- 1. Read where each target's partition ends. A write up to lazy_until need not update the partition's row.
        SELECT target.*, head.txns_start, head.head_offset, head.head_stamp, head.head_cum, queen._id_seed(head.id) AS seed,
            -- CASE rules out the partial indexes.
            (SELECT CASE WHEN NOT p.settled AND p.oldest_live_at IS NOT NULL AND p.oldest_txn_at IS NOT NULL
                THEN p.last_write_at + interval '1 second' END FROM queen.log_partitions p WHERE p.id = head.id) AS lazy_until,
            (SELECT t.high FROM queen.log_txns t WHERE t.partition_id = head.id AND t.base_offset >= head.txns_start
                ORDER BY t.base_offset DESC LIMIT 1) AS highest_id
        FROM unnest(p_targets) target
        CROSS JOIN LATERAL (SELECT * FROM queen.partition_head h WHERE h.id = target.partition_id OFFSET 0) head
    ), numbered AS (
        -- 2. Number the jobs of each partition by time, with their running size and highest id.
        -- FULL rules out a nested loop. Each arrival has exactly one target.
        SELECT ends.*, job.arrival, job.id, job.at, job.bytes, row_number() OVER by_time AS number,
            ends.head_cum + sum(job.bytes) OVER by_time AS cum_bytes, greatest(ends.highest_id, max(job.id) OVER by_time) AS high
        FROM (
            SELECT a AS arrival, coalesce(a.key, '') AS key, a.priority_base, a.id::text COLLATE "C" AS id,
                CASE WHEN a.xid <= v_last_xid THEN least(greatest(a.enqueued_at, a.began_at), v_now) ELSE v_now END AS at,
                36 + octet_length(a.payload) + coalesce(octet_length(a.headers), 0) AS bytes -- 36 is the length of the id
            FROM unnest(p_arrivals) a) job
        FULL JOIN ends ON coalesce(ends.key, '') COLLATE "C" = job.key AND ends.priority_base = job.priority_base
        WINDOW by_time AS (PARTITION BY ends.partition_id ORDER BY job.at, (job.arrival).position ROWS UNBOUNDED PRECEDING)
    ), placed AS MATERIALIZED (
        -- 3. Give each job its offset and timestamp. The running maximum makes each timestamp at least a microsecond later than the
        -- previous one: the times 5, 5 and 9 become 5, 6 and 9. An id within the range of a stored segment is out of order, and needs
        -- a row in log_hashes; see ../push/id_index.sql.
        SELECT n.*, n.head_offset + n.number AS "offset", hashtextextended(n.id, n.seed) AS hash,
            greatest(n.head_stamp, max(n.at - n.number * c_tick) OVER (PARTITION BY n.partition_id ORDER BY n.number)) + n.number * c_tick AS stamp,
            CASE WHEN n.id <= n.highest_id THEN EXISTS (SELECT FROM queen._next_range(n.partition_id, n.txns_start, n.id) t WHERE t.lo <= n.id)
                ELSE false END AS out_of_order
        FROM numbered n
    ), segments AS (
        -- 4. Write the segments and their deduplication index. XOR with the seed gives each partition a nonce of its own.
        INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes,
            payloads, transaction_ids, headers)
        SELECT p.partition_id, p."offset", p."offset", p.stamp, queen._id_base(p.stamp, v_nonce # p.seed), 1, p.bytes, p.bytes, p.cum_bytes,
            ARRAY[(p.arrival).payload], ARRAY[p.id], queen._array_of((p.arrival).headers)
        FROM placed p
    ), ranges AS (
        INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
        SELECT p.partition_id, p."offset", p."offset", p.stamp, ARRAY[p.hash], p.id, p.id, p.high, p.out_of_order FROM placed p
    ), hashes AS (
        INSERT INTO queen.log_hashes (partition_id, hash, "offset") SELECT p.partition_id, p.hash, p."offset" FROM placed p WHERE p.out_of_order
    )
    -- 5. Return the new heads of the rows that must be updated, the last offset, and the jobs for _follow_arrivals.
    SELECT array_agg(ROW(last.partition_tid, last."offset", last.first_stamp, last.stamp, last.cum_bytes)::queen._new_head)
            FILTER (WHERE (last.stamp <= last.lazy_until) IS NOT TRUE),
        max(last."offset"), (
            SELECT array_agg(ROW(job.arrival, job.partition_id, job."offset", job.is_late)::queen._moved_arrival)
            FROM (SELECT p.*, p.stamp NOT BETWEEN (p.arrival).enqueued_at AND (p.arrival).enqueued_at + interval '1 ms' AS is_late FROM placed p) job
            WHERE job.is_late OR num_nonnulls((job.arrival).canceled_at, (job.arrival).signal_hash) > 0)
    INTO v_heads, v_last_offset, v_followed
    FROM (
        SELECT p.partition_tid, p.lazy_until, max(p."offset") AS "offset", min(p.stamp) AS first_stamp, max(p.stamp) AS stamp,
            max(p.cum_bytes) AS cum_bytes
        FROM placed p GROUP BY p.partition_tid, p.lazy_until) last;
    IF queen._may_notify() THEN
        PERFORM queen._notify_push(CASE WHEN cardinality(p_targets) = 1 THEN (p_targets[1]).partition_id END, v_last_offset);
    END IF;
    IF v_heads IS NOT NULL THEN
        PERFORM queen._record_heads(v_heads);
    END IF;
    PERFORM queen._follow_arrivals(r_queue, v_followed);
END $$;
