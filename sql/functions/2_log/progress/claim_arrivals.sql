/*
 * The short path of _move_arrivals and _pop for a worker that keeps up with its task. It appends all arrivals to a pooled
 * partition, and gives each a lease of its own. Returns an empty array if there are none. Returns NULL, having written nothing,
 * unless the request wants all of them, they are recent and have no key, priority, cancellation or signal, and the group has
 * received all earlier messages of that partition. The caller then runs the general code.
 *
 * A pooled partition is one of a set from which each writer takes any that is not locked. r_pop.max_partitions is the number of
 * leases that the worker wants. The result is one slice, with the lease id of its first job; see _message_lease.
 *
 * It sends no hint (a notification to the servers), because it leaves nothing for the other workers of the group.
 *
 * r_partition begins as a copy of the partition's row, which may lag behind the newest segment. Phase 2 overwrites three of its fields:
 *
 *   last_stamp  the timestamp of the newest segment
 *   last_cum    the partition's total of bytes, including the new jobs
 *   highest     the highest id that the partition has stored, from the sidecar row of that segment
 *
 * If the partition has no segment, these and v_first become NULL. If only the sidecar row is gone, highest does. The update of the
 * cursor then matches no row. It is the first write, and holds all remaining conditions, so the function can still decline after it.
 *
 * One of those conditions concerns clock marks (../log/clock_floor.sql). A group's watermark advances to such a mark, and its pops skip
 * the partitions that were last written before it. A mark after v_stamp means that the clock has stepped back, and that other groups
 * could miss the segment. The general code then gives it a later timestamp.
 *
 * Locks:     the arrivals, a pooled partition and the cursor, all SKIP LOCKED.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._claim_arrivals(r_pop queen._pop_request) RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_max_jobs integer := least(r_pop.max_partitions, 200); -- so many fit into one segment
    v_now timestamptz;
    v_until timestamptz;
    r_jobs record;
    r_partition record;
    v_first bigint; -- the jobs get the offsets from v_first to v_last
    v_last bigint;
    v_stamp timestamptz; -- the timestamp of the new segment
    v_next_due timestamptz;
    v_seed bigint;
    v_id text COLLATE "C";
    v_hashes bigint[];
    v_out_of_order boolean := false;
    v_id_base uuid;
    v_lease text;
BEGIN
    -- 1. Lock the arrivals and the partition.
    SELECT count(*)::integer AS frames, array_agg(arrived.ctid) AS tids, array_agg(arrived.id::text) AS ids,
        array_agg(arrived.payload) AS payloads,
        CASE WHEN count(arrived.headers) > 0 THEN array_agg(arrived.headers) END AS headers,
        sum(36 + octet_length(arrived.payload) + coalesce(octet_length(arrived.headers), 0)) AS bytes, -- an id has 36 characters
        min(arrived.id::text COLLATE "C") AS lowest, max(arrived.id::text COLLATE "C") AS highest,
        tstzrange(min(arrived.enqueued_at), max(arrived.enqueued_at), '[]') AS enqueued,
        -- The sum is 0 only for a job with normal priority (the base 0) and without a key, cancellation or signal.
        max(arrived.priority_base + num_nonnulls(arrived.key, arrived.canceled_at, arrived.signal_hash)) = 0 AS are_plain
    INTO r_jobs
    FROM (
        SELECT free.* FROM unnest(queen._possible_positions()) possible (positions) CROSS JOIN LATERAL (
            SELECT x.ctid, x.* FROM queen.arrivals x
            WHERE x.queue_id = r_pop.queue_id AND x.position >= lower(possible.positions) AND x.position < upper(possible.positions)
            ORDER BY x.position FOR UPDATE SKIP LOCKED) free
        LIMIT v_max_jobs + 1) arrived; -- one more shows that there are too many
    IF r_jobs.frames = 0 THEN
        PERFORM queen._touch_group(r_pop.queue_id, r_pop.consumer_group, r_pop.lease_seconds);
        RETURN '{}';
    ELSIF r_jobs.frames > v_max_jobs OR NOT r_jobs.are_plain THEN
        RETURN NULL;
    END IF;
    -- written_at is NULL if the partition row must be updated whatever its age. The pool with the base 0 is that of normal priority.
    SELECT p.id, p.name, p.log_start, p.txns_start, p.last_offset, p.last_stamp, p.last_cum,
        CASE WHEN NOT p.settled AND p.oldest_live_at IS NOT NULL AND p.oldest_txn_at IS NOT NULL THEN p.last_write_at END AS written_at,
        NULL::text COLLATE "C" AS highest
    INTO r_partition FROM queen.log_partitions p WHERE p.queue_id = r_pop.queue_id AND queen._is_pooled(p.name, 0)
    ORDER BY p.name LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;

    -- 2. Read the partition's end from its newest segment into v_first and r_partition, and move the cursor if it is at that end.
    SELECT greatest(r_partition.last_offset, s.end_offset) + 1, greatest(r_partition.last_stamp, s.created_at),
        s.cum_bytes + r_jobs.bytes, (
        SELECT t.high FROM queen.log_txns t
        WHERE t.partition_id = r_partition.id AND t.base_offset = s.base_offset AND t.base_offset >= r_partition.txns_start)
    INTO v_first, r_partition.last_stamp, r_partition.last_cum, r_partition.highest FROM queen.log_segments s
    WHERE s.partition_id = r_partition.id AND s.base_offset >= r_partition.log_start ORDER BY s.base_offset DESC LIMIT 1;
    v_now := clock_timestamp();
    v_until := v_now + r_pop.lease_seconds * interval '1 second';
    -- Timestamps must increase with the offset, and must not fall below a watermark, even if the clock has stepped back.
    v_stamp := greatest(v_now, now(), queen._clock_floor(), r_partition.last_stamp + interval '1 microsecond');
    v_last := v_first + r_jobs.frames - 1;
    UPDATE queen.log_consumers c
    SET committed = v_last, total_consumed = c.total_consumed + r_jobs.frames, claimed_at = v_now, lease_acquired_at = v_now,
        next_due = least(c.next_due, v_until)
    WHERE c.ctid = (
        SELECT x.ctid FROM queen.log_consumers x
        WHERE x.partition_id = r_partition.id AND x.consumer_group = r_pop.consumer_group AND x.committed = v_first - 1
          AND queen._is_clean(x, v_now) -- it has no lease or back-off, and no open message is due
          AND r_partition.highest IS NOT NULL -- there is a newest segment, and it still has its sidecar row
          AND r_jobs.enqueued <@ queen._prompt_arrivals(v_stamp) -- the jobs are recent enough to be found by their time
          AND NOT EXISTS (SELECT FROM queen.clock_marks m WHERE m.marked_at > v_stamp) -- the clock has not stepped back
        FOR UPDATE SKIP LOCKED)
    RETURNING c.next_due INTO v_next_due;
    IF NOT FOUND THEN
        RETURN NULL;
    END IF;

    -- 3. Store the segment and its ids.
    v_seed := queen._id_seed(r_partition.id);
    FOREACH v_id IN ARRAY r_jobs.ids LOOP
        v_hashes := array_append(v_hashes, hashtextextended(v_id, v_seed));
    END LOOP;
    -- An id is normally found by the range of its segment's ids. If that overlaps an earlier range, each id needs a row instead.
    IF r_jobs.lowest <= r_partition.highest THEN
        INSERT INTO queen.log_hashes (partition_id, hash, "offset")
        SELECT r_partition.id, unnest(v_hashes), generate_series(v_first, v_last)
        FROM queen._next_range(r_partition.id, r_partition.txns_start, r_jobs.lowest) t WHERE t.lo <= r_jobs.highest;
        v_out_of_order := FOUND;
    END IF;
    v_id_base := queen._id_base(v_stamp, queen._draw_nonce());
    INSERT INTO queen.log_segments (partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes,
        payloads, transaction_ids, headers)
    VALUES (r_partition.id, v_first, v_last, v_stamp, v_id_base, r_jobs.frames, r_jobs.bytes, r_jobs.bytes, r_partition.last_cum,
        r_jobs.payloads, r_jobs.ids, r_jobs.headers);
    INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
    VALUES (r_partition.id, v_first, v_last, v_stamp, v_hashes, r_jobs.lowest, r_jobs.highest,
        greatest(r_partition.highest, r_jobs.highest), v_out_of_order);
    DELETE FROM queen.arrivals a WHERE a.ctid = ANY (r_jobs.tids);
    IF r_partition.written_at IS NULL OR v_stamp - r_partition.written_at > interval '1 second' THEN
        PERFORM queen._record_head(r_partition.id, v_last, v_stamp, r_partition.last_cum); -- about once a second
    END IF;
    IF queen._is_announcing() THEN
        PERFORM queen._announce_change();
    END IF;

    -- 4. Lease the jobs. r_pop.workers has one name for all, or one for each lease.
    v_lease := queen._draw_open_lease_id(r_partition.id, v_first, 1);
    INSERT INTO queen.log_open_messages (partition_id, consumer_group, "offset", lease_id, due_at, leased_at,
        lease_ahead, lease_shared, worker_name)
    SELECT r_partition.id, r_pop.consumer_group, m.at, queen._message_lease(v_lease, m.at), v_until, v_now,
        r_pop.lease_ahead IS TRUE, r_pop.lease_shared,
        nullif(r_pop.workers[CASE WHEN cardinality(r_pop.workers) > 1 THEN m.at - v_first + 1 ELSE 1 END], '')
    FROM (SELECT generate_series(v_first, v_last) AS at) m;
    PERFORM queen._touch_group(r_pop.queue_id, r_pop.consumer_group, r_pop.lease_seconds);
    RETURN ARRAY[ROW(r_partition.id, r_partition.name, v_last, NULL, -- partition_id, partition, head_offset, skipped
        v_lease, v_until, 1, v_stamp, v_id_base, -- lease_id, lease_expires_at, delivery_attempt, created_at, id_base
        v_first, NULL, v_first, v_last, r_jobs.payloads, -- segment_base, message_ids, first_offset, last_offset, payloads
        r_jobs.ids, NULL, NULL, NULL, NULL, r_jobs.headers, -- transaction_ids, keys, trace_ids, producer_subs, offsets, headers
        NULL, date_part('epoch', v_next_due - v_now), -- handling, due_in_seconds
        CASE WHEN r_pop.retry_limit <= 0 THEN v_last END, NULL)::queen.slice_row]; -- last_attempt_to, journaled
END $$;
