/*
 * Computes a queue's next window. t_start is the first message or loss since the pointer, or p_safe if that is
 * earlier. t_end is NULL until the window reaches the end of its UTC hour, p_max_age or p_target_bytes. STABLE, so
 * that messages and losses are read from one snapshot.
 *
 * p_pointer is the time up to which the queue is archived, and p_safe the safe time. idle means that there is no message or loss
 * since the pointer.
 *
 * Bounds:    a binary search in each partition written since the pointer, and a few times the segment headers of the
 *            window.
 */
CREATE OR REPLACE FUNCTION queen._next_sink_window(
    p_sink text,
    p_queue text,
    p_pointer timestamptz,
    p_safe timestamptz,
    p_target_bytes bigint,
    p_max_age interval,
    OUT t_start timestamptz,
    OUT t_end timestamptz,
    OUT idle boolean
)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(queen._sink_tenant(), p_queue) q);
    r_pending record;
    v_first timestamptz;
    v_hour_end timestamptz;
BEGIN
    t_start := p_pointer;
    idle := false;
    IF p_safe <= p_pointer OR queen._sink_awaits_reclaim(p_queue, p_pointer) THEN
        RETURN;
    END IF;
    -- Find the first segment since the pointer in each partition, and the weight of everything from there on.
    SELECT array_agg(h.id) AS ids, array_agg(f.base_offset) AS bases, min(f.created_at) AS first,
           sum(queen._sink_weight(h.head_cum - f.cum_before, h.head_offset + 1 - f.base_offset)) AS bytes
    INTO r_pending
    FROM queen.partition_head h
    CROSS JOIN LATERAL queen._sink_first_segment(h.id, h.log_start, h.head_offset, h.oldest_live_at, p_pointer) f
    -- last_write_at is truncated to the second and can lag the newest write by another.
    WHERE h.queue_id = v_queue_id AND h.last_write_at >= p_pointer - interval '2 seconds';
    v_first := least(r_pending.first, (
        SELECT min(l.first_at) FROM queen.sink_losses l WHERE l.queue = p_queue AND l.sink = p_sink));
    idle := v_first IS NULL;
    t_start := greatest(p_pointer, least(v_first, p_safe));
    v_hour_end := date_trunc('hour', t_start, 'UTC') + interval '1 hour';
    IF r_pending.bytes >= p_target_bytes AND t_start < p_safe THEN
        t_end := queen._sink_size_cut(r_pending.ids, r_pending.bases, least(v_hour_end, p_safe), p_target_bytes);
    END IF;
    IF t_end IS NULL AND p_safe >= least(v_hour_end, t_start + p_max_age) THEN
        t_end := least(v_hour_end, p_safe);
    END IF;
END $$;

/*
 * Returns the end of the shortest window that holds p_target_bytes, reading each partition from its offset in
 * p_bases, or NULL if there are fewer bytes before p_before. Segments with equal timestamps stay together.
 *
 * No index orders segments by time. Each round therefore reads more headers from the partitions that have not reached
 * the best end so far, which can only move that end earlier.
 *
 * Bounds:    a few times the segment headers of the window, and one per partition.
 */
CREATE OR REPLACE FUNCTION queen._sink_size_cut(
    p_partition_ids uuid[],
    p_bases bigint[],
    p_before timestamptz,
    p_target_bytes bigint
) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_stamps timestamptz[]; -- the times and weights of the earliest segments read so far, up to the target
    v_weights bigint[];
    v_cut timestamptz; -- the best end so far
    v_step integer := 1; -- how many segments a round reads from each partition
BEGIN
    WHILE p_partition_ids IS NOT NULL LOOP
        -- The next segments of each remaining partition.
        WITH fresh AS MATERIALIZED (
            SELECT p.id, s.*
            FROM unnest(p_partition_ids, p_bases) p (id, base)
            CROSS JOIN LATERAL (
                SELECT l.end_offset, l.created_at, queen._sink_weight(l.bytes, l.frames) AS weight,
                       row_number() OVER (ORDER BY l.base_offset ROWS UNBOUNDED PRECEDING) AS n
                FROM queen.log_segments l
                WHERE l.partition_id = p.id AND l.base_offset >= p.base
                ORDER BY l.base_offset
                LIMIT v_step
            ) s
            WHERE s.created_at < coalesce(v_cut, p_before)
        ), kept AS MATERIALIZED (
            -- Merge them with the earlier ones by time, and keep those up to the first that reaches the target.
            SELECT array_agg(r.stamp) AS stamps, array_agg(r.weight) AS weights,
                   max(r.stamp) FILTER (WHERE r.total >= p_target_bytes) + interval '1 microsecond' AS cut
            FROM (
                SELECT u.stamp, u.weight,
                       sum(u.weight::float8) OVER (ORDER BY u.stamp ROWS UNBOUNDED PRECEDING) AS total
                FROM (
                    SELECT unnest(v_stamps), unnest(v_weights)
                    UNION ALL
                    SELECT f.created_at, f.weight FROM fresh f
                ) u (stamp, weight)
            ) r
            WHERE r.total - r.weight < p_target_bytes
        )
        SELECT k.stamps, k.weights, k.cut, m.ids, m.bases
        INTO v_stamps, v_weights, v_cut, p_partition_ids, p_bases
        FROM kept k
        CROSS JOIN LATERAL (
            -- A partition remains if it has filled its step and has not reached the end. With none, ids is NULL and the loop ends.
            SELECT array_agg(f.id) AS ids, array_agg(f.end_offset + 1) AS bases FROM fresh f
            WHERE f.n = v_step AND f.created_at < coalesce(k.cut, p_before)
        ) m;
        v_step := least(v_step * 3, 1000000);
    END LOOP;
    RETURN v_cut;
END $$;
