/*
 * Stores one group of messages in one partition, without its duplicates. Returns one row per segment and one for the
 * duplicates. For p_message_ids, see _push_groups.
 *
 * A timestamp is never below the transaction's start, the previous segment or the newest clock mark, so a clock that
 * steps back cannot undercut a safe time or a scan watermark.
 *
 * Locks:     the caller must have locked the partition row in an earlier statement.
 * Bounds:    the group; updates the row of a busy partition once a second.
 * Raises:    23505 above READ COMMITTED if another transaction took the offsets.
 */
CREATE OR REPLACE FUNCTION queen._push_group(
    p_grp integer,
    r_part queen.log_partitions,
    p_window integer,
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_nonce bigint,
    p_message_ids uuid[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows queen.push_row[];
    r_split record;
    v_count integer := cardinality(p_payloads);
    v_seed bigint := queen._id_seed(r_part.id);
    v_stored bigint[];
    v_items integer[];
    v_done integer := 0;
    v_frames integer;
    v_next bigint;
    v_stamp timestamptz;
    v_cum bigint;
    v_bytes bigint;
    v_id_base text;
    v_hashes bigint[];
    v_lo text COLLATE "C";
    v_hi text COLLATE "C";
    v_high text COLLATE "C";
    v_payloads text[];
    v_ids text[];
    v_keys text[];
    v_traces uuid[];
    v_subs text[];
BEGIN
    SELECT t.next, t.stamp, t.cum, t.high INTO v_next, v_stamp, v_cum, v_high
    FROM queen._tail(r_part.id, r_part.log_start, r_part.txns_start, r_part.last_offset, r_part.last_stamp,
        r_part.last_cum) t;
    v_stamp := greatest(v_stamp, clock_timestamp());
    IF p_ids IS NOT NULL AND p_message_ids IS NULL THEN
        IF p_window > 0 AND (v_count > 1 OR left(p_ids[1], 64) <= v_high) THEN
            v_stored := queen._stored_offsets(r_part.id, r_part.txns_start, v_stamp - make_interval(secs => p_window),
                v_high, p_ids, v_seed);
        END IF;
        IF 0 <= ANY (v_stored) OR v_count > 1 AND queen._has_repeats(p_ids) THEN
            r_split := queen._split_duplicates(p_ids, v_stored, v_next);
            v_items := r_split.kept;
            v_count := cardinality(v_items);
            p_payloads := queen._pick(p_payloads, v_items);
            p_ids := queen._pick(p_ids, v_items);
            p_keys := queen._pick(p_keys, v_items);
            p_trace_ids := queen._pick(p_trace_ids, v_items);
            p_producer_subs := queen._pick(p_producer_subs, v_items);
        END IF;
    END IF;

    p_nonce := coalesce(p_nonce, queen._draw_nonce());
    WHILE v_done < v_count LOOP
        v_id_base := queen._id_base(v_stamp, p_nonce)::text;
        v_frames := coalesce(v_frames, least(v_count - v_done, 1000));
        v_payloads := p_payloads[v_done + 1 : v_done + v_frames];
        IF coalesce(p_ids, p_keys) IS NOT NULL THEN
            v_ids := queen._unless_all_null(p_ids[v_done + 1 : v_done + v_frames]);
            v_keys := queen._unless_all_null(p_keys[v_done + 1 : v_done + v_frames]);
        END IF;
        IF coalesce(p_trace_ids, p_producer_subs) IS NOT NULL THEN
            v_traces := queen._unless_all_null(p_trace_ids[v_done + 1 : v_done + v_frames])::uuid[];
            v_subs := queen._unless_all_null(p_producer_subs[v_done + 1 : v_done + v_frames]);
        END IF;
        IF v_frames = 1 THEN
            v_bytes := octet_length(concat(v_payloads[1], v_ids[1], v_keys[1]));
            v_hashes := ARRAY[hashtextextended(coalesce(v_ids[1], v_id_base) COLLATE "C", v_seed)];
            v_lo := coalesce(left(v_ids[1], 64), v_id_base);
            v_hi := v_lo;
        ELSE
            SELECT s.bytes, s.hashes, s.lo, s.hi INTO v_bytes, v_hashes, v_lo, v_hi
            FROM queen._summarize(v_payloads, v_ids, v_keys, v_id_base, v_seed) s;
            IF v_bytes > 1048576 THEN
                v_frames := queen._slice_end(v_payloads, v_ids, v_keys, 1);
                CONTINUE;
            END IF;
        END IF;
        v_cum := v_cum + v_bytes;
        INSERT INTO queen.log_segments (
            partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes,
            payloads, transaction_ids, keys, trace_ids, producer_subs, message_ids)
        VALUES (r_part.id, v_next, v_next + v_frames - 1, v_stamp, v_id_base::uuid, v_frames, v_bytes, v_bytes, v_cum,
                v_payloads, v_ids, v_keys, v_traces, v_subs,
                nullif(p_message_ids[v_done + 1 : v_done + v_frames], '{}'));
        INSERT INTO queen.log_txns (
            partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
        VALUES (r_part.id, v_next, v_next + v_frames - 1, v_stamp, v_hashes, v_lo, v_hi, greatest(v_high, v_hi),
                v_lo <= v_high);
        v_rows := v_rows || ROW(p_grp, 'queued', r_part.id, v_next, v_id_base, v_stamp, v_frames, v_done,
            v_items[v_done + 1 : v_done + v_frames], NULL, NULL, NULL, NULL)::queen.push_row;
        EXIT WHEN v_done + v_frames = v_count;
        v_done := v_done + v_frames;
        v_next := v_next + v_frames;
        v_high := greatest(v_high, v_hi);
        v_stamp := v_stamp + interval '1 microsecond';
        v_frames := NULL;
    END LOOP;

    IF v_count > 0 AND queen._writes_head(r_part, v_stamp) THEN
        UPDATE queen.log_partitions p
        SET last_write_at = greatest(p.last_write_at, date_trunc('second', v_stamp)),
            last_offset = v_next + v_frames - 1, last_stamp = v_stamp, last_cum = v_cum,
            settled = queen._push_settles(p.settled, p.last_stamp, v_stamp),
            oldest_live_at = coalesce(p.oldest_live_at, (v_rows[1]).created_at),
            oldest_txn_at = coalesce(p.oldest_txn_at, (v_rows[1]).created_at)
        WHERE p.id = r_part.id;
    END IF;
    IF v_items IS NOT NULL THEN
        v_rows := v_rows || ROW(p_grp, 'duplicate', r_part.id, -1, NULL, NULL, 0, 0, r_split.duplicates,
            ARRAY(SELECT queen._message_id_at(r_part.id, o) FROM unnest(r_split.offsets) o), r_split.offsets,
            NULL, NULL)::queen.push_row;
    END IF;
    RETURN v_rows;
END $$;
REVOKE ALL ON FUNCTION queen._push_group(integer, queen.log_partitions, integer, text[], text[], text[], text[], text[],
    bigint, uuid[]) FROM PUBLIC;
