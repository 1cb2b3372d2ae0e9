/*
 * Stores groups of messages without their duplicates. Returns a row for each segment, and one for the duplicates of
 * each group. p_partition_tids has the locked row of each group's partition, or NULL to leave the group out. No
 * partition may occur twice. With skip_locked, the result is NULL and nothing is stored if another transaction has one of
 * the own_ids.
 *
 * A timestamp is never below the transaction's start, the previous segment, the newest clock mark or _clock_floor, so
 * a clock that steps back cannot undercut a safe time or a scan watermark. The groups are a microsecond apart, because
 * a search can resume only between partitions with different timestamps.
 *
 * Locks:     the caller must have locked the partition rows in an earlier statement. Then the rows of own_ids in job_ids.
 * Bounds:    one or two index lookups per group, and two for each id that is not above the highest of its partition.
 * Raises:    23505 above READ COMMITTED if another transaction took the offsets.
 */
CREATE OR REPLACE FUNCTION queen._append_groups(
    p_groups queen._push_group[],
    p_partition_tids tid[],
    r_options queen._append_options,
    p_payloads text[],
    p_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._placed_group;
    v_groups queen._placed_group[];
    v_now timestamptz := greatest(clock_timestamp(), now(), queen._clock_floor());
    v_stored bigint[]; -- by item, the offset of an earlier message with its id
BEGIN
    v_groups := ARRAY( -- each group with the end of its partition
        SELECT ROW((u.grp).grp, p.id, (u.grp).first_item, (u.grp).last_item, (u.grp).dedup_window_seconds, (u.grp).nonce, u.tid,
            -- lazy_until: a push up to this time need not update the partition's row
            CASE WHEN NOT p.settled AND p.oldest_live_at IS NOT NULL AND p.oldest_txn_at IS NOT NULL
                THEN p.last_write_at + interval '1 second' END,
            p.txns_start,
            -- next_offset
            greatest(p.last_offset, last_segment.end_offset) + 1,
            -- next_stamp: the header lists its lower bounds
            greatest(v_now + (u.ord - 1) * interval '1 microsecond',
                greatest(p.last_stamp, last_segment.created_at) + interval '1 microsecond',
                (SELECT m.marked_at FROM queen.clock_marks m WHERE m.marked_at > now() ORDER BY 1 DESC LIMIT 1)),
            -- cum_bytes
            coalesce(last_segment.cum_bytes, p.last_cum),
            -- highest_id: the highest that the partition's index has, or '' if it has none
            coalesce((
                SELECT t.high FROM queen.log_txns t
                WHERE t.partition_id = p.id AND t.base_offset >= greatest(p.txns_start, last_segment.base_offset)
                ORDER BY t.base_offset DESC LIMIT 1), '')
        )::queen._placed_group
        FROM (
            SELECT unnest(p_groups) AS grp, unnest(p_partition_tids) AS tid,
                   generate_series(1, cardinality(p_groups)) AS ord
        ) u
        JOIN queen.log_partitions p ON p.ctid = u.tid
        LEFT JOIN LATERAL (
            SELECT s.base_offset, s.end_offset, s.created_at, s.cum_bytes FROM queen.log_segments s
            -- Above READ COMMITTED a settled row is current too, because the lock fails if it has changed.
            WHERE NOT p.settled AND s.partition_id = p.id AND s.base_offset >= p.log_start
            ORDER BY s.base_offset DESC LIMIT 1
        ) last_segment ON true);

    IF p_ids IS NOT NULL AND r_options.deduplicates THEN
        -- An id above the highest of its partition cannot have been stored. Time-ordered ids therefore need no lookup.
        -- The loop calls _find_stored once for all groups, unless each has only one item, and that has such an id or none.
        FOREACH r_group IN ARRAY v_groups LOOP
            CONTINUE WHEN r_group.first_item = r_group.last_item
                AND (queen._id_prefix(p_ids[r_group.first_item]) <= r_group.highest_id COLLATE "C") IS NOT TRUE;
            v_stored := queen._find_stored(v_groups, p_ids);
            EXIT;
        END LOOP;
    END IF;
    IF r_options.own_ids IS NOT NULL THEN
        RETURN queen._write_with_ids(v_groups, r_options, v_stored, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    ELSIF p_ids IS NOT NULL AND r_options.deduplicates THEN
        -- An item can repeat a stored message, or, if a group has several items, another item.
        IF v_stored IS NOT NULL OR (cardinality(p_ids) > cardinality(v_groups) AND queen._has_repeats(p_ids)) THEN
            RETURN queen._write_without_duplicates(v_groups, v_stored, p_payloads, p_ids, p_keys, p_trace_ids,
                p_producer_subs, p_headers);
        END IF;
    END IF;
    RETURN queen._write_segments(v_groups, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs,
        r_options.message_ids, p_headers, r_options.max_times);
END $$;
