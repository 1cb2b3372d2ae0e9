/*
 * Stores all items of the groups, and returns a row for each segment. The loop only builds rows. One statement then
 * inserts them, and another updates the partition rows that need it.
 *
 * The row of a busy partition is updated once a second, or less often as 2_log/log/old_snapshots.sql describes.
 * A partition becomes busy with two pushes within 0.2 s, and stays so while its row is updated every 2 s. Otherwise each
 * push updates the row and leaves it settled, which saves readers a lookup and maintenance another update. The
 * timestamp of an unsettled row can be a second behind.
 *
 * p_message_ids and p_max_times are by item, and usually NULL; _append_options in 1_library/shapes/pushing_rows.sql describes them.
 *
 * Locks:     the caller holds the partition rows.
 */
CREATE OR REPLACE FUNCTION queen._write_segments(
    p_groups queen._placed_group[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_message_ids uuid[],
    p_headers text[],
    p_max_times bigint[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._placed_group;
    r_rest queen._placed_group;
    r_segment queen._new_segment;
    v_segments queen._new_segment[];
    v_txns_starts bigint[]; -- for _write_hashes; NULL if the ids only rise, so that it would have nothing to do
    v_hashed boolean[]; -- true at the first_item of each segment whose ids are found by hash; see id_index.sql
    v_heads queen._new_head[]; -- the partition rows to update
    v_rows queen.push_row[] := '{}';
BEGIN
    -- 1. Divide each group into segments.
    FOREACH r_group IN ARRAY p_groups LOOP
        r_segment := queen._build_segment(r_group, p_payloads, p_ids, p_keys, p_headers);
        LOOP
            v_segments := array_append(v_segments, r_segment);
            -- _write_hashes must examine a segment that is not above all earlier ids, or whose range may include the ids that will be
            -- generated. It cannot include them if all its ids have the same first six characters; see _above_generated.
            IF r_segment.lowest_id <= r_segment.highest_earlier_id COLLATE "C"
               OR (r_segment.frames > 1
                   AND NOT starts_with(r_segment.highest_id COLLATE "C", left(r_segment.lowest_id, 6))) THEN
                v_txns_starts[r_segment.first_item] := r_group.txns_start;
            END IF;
            v_rows := array_append(v_rows, ROW(r_group.grp, 'queued', r_group.partition_id, r_segment.base_offset,
                r_segment.id_base, r_segment.created_at, r_segment.frames,
                r_segment.first_item - r_group.first_item, -- first_item, counted from 0 in the group
                NULL, NULL, NULL, NULL, NULL, NULL, NULL -- items, item_ids, item_offsets, code, error, referenced_partition, reference
            )::queen.push_row);
            EXIT WHEN r_segment.last_item = r_group.last_item;
            r_rest := queen._rest_of_group(r_group, r_segment);
            -- _build_segment tries 1000 frames first, which would copy large ones again for every segment.
            IF r_segment.frames < 1000 THEN
                r_rest.last_item := queen._last_that_fits(p_payloads, p_ids, p_keys, r_rest.first_item,
                    least(r_rest.last_item, r_rest.first_item + 999), p_headers);
            END IF;
            r_segment := queen._build_segment(r_rest, p_payloads, p_ids, p_keys, p_headers);
        END LOOP;
        CONTINUE WHEN r_segment.created_at <= r_group.lazy_until; -- the row of this busy partition is recent enough
        v_heads := array_append(v_heads, ROW(r_group.partition_tid, r_segment.base_offset + r_segment.frames - 1, -- last_offset
            r_group.next_stamp, r_segment.created_at, r_segment.cum_bytes)::queen._new_head); -- first_stamp, last_stamp, cum_bytes
    END LOOP;

    -- 2. Insert the segments and their rows in the deduplication index, and announce them.
    IF v_txns_starts IS NOT NULL THEN
        v_hashed := queen._write_hashes(v_segments, v_txns_starts);
    END IF;
    WITH segments AS (
        INSERT INTO queen.log_segments (
            partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes,
            payloads, transaction_ids, keys, headers, trace_ids, producer_subs, message_ids, max_time)
        SELECT s.partition_id, s.base_offset, s.base_offset + s.frames - 1, s.created_at, s.id_base, s.frames, s.bytes,
               s.bytes, s.cum_bytes, s.payloads, s.transaction_ids, s.keys, s.headers,
               queen._elements(p_trace_ids, s.first_item, s.last_item)::uuid[],
               queen._elements(p_producer_subs, s.first_item, s.last_item), p_message_ids[s.first_item : s.last_item],
               p_max_times[s.first_item]
        FROM unnest(v_segments) s
    )
    INSERT INTO queen.log_txns (partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
    SELECT s.partition_id, s.base_offset, s.base_offset + s.frames - 1, s.created_at, s.hashes, s.lowest_id,
           s.highest_id, greatest(s.highest_earlier_id COLLATE "C", s.highest_id),
           v_hashed[s.first_item] IS TRUE
    FROM unnest(v_segments) s;
    IF queen._may_notify() THEN
        PERFORM queen._notify_push(CASE WHEN cardinality(v_segments) = 1 THEN r_segment.partition_id END,
            r_segment.base_offset + r_segment.frames - 1);
    END IF;

    -- 3. Update the partition rows.
    IF v_heads IS NOT NULL THEN
        PERFORM queen._record_heads(v_heads);
    END IF;
    RETURN v_rows;
END $$;

-- Updates the rows of partitions after a push. The caller holds them. While an old snapshot is open, _write_ahead can give a busy
-- partition a last_write_at in the future, so that the next pushes leave its row alone. Such a row is not settled.
CREATE OR REPLACE FUNCTION queen._record_heads(p_heads queen._new_head[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_until timestamptz := queen._rare_updates_until(); -- in the future only while an old snapshot is open
BEGIN
    UPDATE queen.log_partitions p
    SET last_write_at = greatest(p.last_write_at, date_trunc('second', h.last_stamp),
            CASE WHEN v_until > h.last_stamp THEN queen._write_ahead(v_until, h.last_stamp, p) END),
        last_offset = h.last_offset, last_stamp = h.last_stamp, last_cum = h.cum_bytes,
        settled = queen._stays_settled(p.settled, p.last_stamp, h.last_stamp)
            AND CASE WHEN v_until > h.last_stamp THEN queen._write_ahead(v_until, h.last_stamp, p) END IS NULL,
        oldest_live_at = coalesce(p.oldest_live_at, h.first_stamp),
        oldest_txn_at = coalesce(p.oldest_txn_at, h.first_stamp)
    FROM unnest(p_heads) h
    WHERE p.ctid = h.partition_tid;
END $$;

-- Reports whether a partition row is settled after a push at p_stamp has updated it. The function is inlined.
CREATE OR REPLACE FUNCTION queen._stays_settled(p_settled boolean, p_last_stamp timestamptz, p_stamp timestamptz)
RETURNS boolean
LANGUAGE sql STABLE PARALLEL SAFE AS $$
    SELECT coalesce(p_last_stamp, '-infinity') < p_stamp - CASE WHEN p_settled THEN interval '0.2 s' ELSE '2 s' END
$$;
