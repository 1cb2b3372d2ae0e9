/*
 * Stores groups of messages without their duplicates. Returns a row for each segment, and one for the duplicates of
 * each group. p_partition_tids has the locked row of each group's partition, or NULL to leave the group out. No
 * partition may occur twice. For p_message_ids, see _push_groups. p_max_times has, for each item, the max_time of
 * a segment that begins with it. p_own is the result of _own_ids. With p_skip_locked, the result is NULL and nothing is
 * stored if another transaction has one of those ids.
 *
 * A timestamp is never below the transaction's start, the previous segment, the newest clock mark or _clock_floor, so
 * a clock that steps back cannot undercut a safe time or a scan watermark. The groups are a microsecond apart, because
 * a search can resume only between partitions with different timestamps.
 *
 * Locks:     the caller must have locked the partition rows in an earlier statement. Then as _claim_ids.
 * Bounds:    one or two index lookups per group, and as _find_stored and _write_segments.
 * Raises:    23505 above READ COMMITTED if another transaction took the offsets.
 */
CREATE OR REPLACE FUNCTION queen._append_groups(
    p_groups queen._push_group[],
    p_partition_tids tid[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_message_ids uuid[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL,
    p_max_times bigint[] DEFAULT NULL,
    p_own queen._own_id[] DEFAULT NULL,
    p_skip_locked boolean DEFAULT false
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._placed_group;
    v_groups queen._placed_group[];
    v_now timestamptz := greatest(clock_timestamp(), now(), queen._clock_floor());
    v_stored bigint[];
BEGIN
    v_groups := ARRAY(
        SELECT ROW((u.g).grp, p.id, (u.g).first_item, (u.g).last_item, (u.g).dedup_window_seconds, (u.g).nonce, u.tid,
            CASE WHEN NOT p.settled AND p.oldest_live_at IS NOT NULL AND p.oldest_txn_at IS NOT NULL
                THEN p.last_write_at + interval '1 second' END,
            p.txns_start, greatest(p.last_offset, s.end_offset) + 1,
            greatest(v_now + (u.ord - 1) * interval '1 microsecond',
                greatest(p.last_stamp, s.created_at) + interval '1 microsecond',
                (SELECT m.marked_at FROM queen.clock_marks m WHERE m.marked_at > now() ORDER BY 1 DESC LIMIT 1)),
            coalesce(s.cum_bytes, p.last_cum),
            coalesce((
                SELECT x.high FROM queen.log_txns x
                WHERE x.partition_id = p.id AND x.base_offset >= greatest(p.txns_start, s.base_offset)
                ORDER BY x.base_offset DESC LIMIT 1), '')
        )::queen._placed_group
        FROM (
            SELECT unnest(p_groups) AS g, unnest(p_partition_tids) AS tid,
                   generate_series(1, cardinality(p_groups)) AS ord
        ) u
        JOIN queen.log_partitions p ON p.ctid = u.tid
        LEFT JOIN LATERAL (
            SELECT l.base_offset, l.end_offset, l.created_at, l.cum_bytes FROM queen.log_segments l
            -- Above READ COMMITTED a settled row is current too, because the lock fails if it has changed.
            WHERE NOT p.settled AND l.partition_id = p.id AND l.base_offset >= p.log_start
            ORDER BY l.base_offset DESC LIMIT 1
        ) s ON true);

    IF p_ids IS NOT NULL AND p_message_ids IS NULL THEN
        -- An id above the highest of its partition cannot have been stored. Time-ordered ids therefore need no lookup.
        FOREACH r_group IN ARRAY v_groups LOOP
            CONTINUE WHEN r_group.first_item = r_group.last_item
                AND (queen._id_prefix(p_ids[r_group.first_item]) <= r_group.highest_id COLLATE "C") IS NOT TRUE;
            v_stored := queen._find_stored(v_groups, p_ids);
            EXIT;
        END LOOP;
    END IF;
    IF p_own IS NOT NULL THEN
        RETURN queen._write_with_ids(v_groups, p_own, p_skip_locked, v_stored, p_payloads, p_ids, p_keys, p_trace_ids,
            p_producer_subs, p_message_ids, p_headers);
    ELSIF p_ids IS NOT NULL AND p_message_ids IS NULL THEN
        IF v_stored IS NOT NULL OR cardinality(p_ids) > cardinality(v_groups) AND queen._has_repeats(p_ids) THEN
            RETURN queen._write_without_duplicates(v_groups, v_stored, p_payloads, p_ids, p_keys, p_trace_ids,
                p_producer_subs, p_headers);
        END IF;
    END IF;
    RETURN queen._write_segments(v_groups, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs,
        nullif(p_message_ids, '{}'), p_headers, p_max_times);
END $$;
