/*
 * Returns where the message of a reference is or was, or NULLs. p_stored is the range of times in which it was stored. Of
 * a deleted message, a dead letter or a redrive may remain. The offset is -1 for a timer that could not fire.
 *
 * It tries these ways, of which a reference with an offset needs only the first two:
 *
 * 1. the message at that offset, or without one the deduplication index
 * 2. the dead letters and redrives
 * 3. a scan of the 16 segments from the reference's time on
 * 4. the same for 5,000 segments
 * 5. a scan of the newest 5,000 segments
 *
 * A scan reads only the messages below txns_start, which have left the index, unless the index has led to another job with the id.
 *
 * Bounds:    in each of _referenced_partitions, a few index lookups. If the reference has no offset, and the
 *            deduplication index has expired for messages that it may name, also the ids of up to 10,000 segments.
 */
CREATE OR REPLACE FUNCTION queen._locate_message(p_queue_id uuid, r_ref queen._reference, p_stored tstzrange,
    OUT partition_id uuid, OUT at bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_id text COLLATE "C" := r_ref.transaction_id;
    v_parts queen.log_partitions[] := queen._referenced_partitions(p_queue_id, r_ref.partition);
    v_from timestamptz := coalesce(r_ref.stored_from, queen._id_time(v_id));
    v_is_reused boolean := false; -- the index has a message with the id from another time
    r_part queen.log_partitions;
BEGIN
    -- An id that is used again can go to another partition, and can even get the same offset there. A reference with an offset
    -- names its partition if that is in the id pool, unless release 7 or an earlier one has issued it. One without means
    -- the newest job.
    IF cardinality(v_parts) > 1 AND queen._reserved_number(r_ref.queue, v_id) IS NULL THEN
        v_parts := ARRAY(
            SELECT u.part FROM (SELECT unnest(v_parts) AS part, generate_series(1, cardinality(v_parts)) AS n) u
            -- False sorts first. Without an offset, begin with the partition of the id's newest job without a key, which has one of the
            -- scopes below; see 2_log/push/job_ids.sql. With an offset, try the id pool last.
            ORDER BY CASE WHEN r_ref."offset" IS NULL THEN (u.part).id IS DISTINCT FROM (
                    SELECT k.partition_id FROM queen.job_ids k
                    WHERE k.hash = queen._id_hash(p_queue_id, v_id)
                      AND k.scope = ANY ('{0,3000,6000}') AND k.stored_at IS NOT NULL
                    ORDER BY k.stored_at DESC LIMIT 1)
                ELSE queen._is_in_id_pool((u.part).name) END, u.n);
    END IF;
    -- Each way is tried in all partitions before a more expensive one.
    FOR v_way IN 1..CASE WHEN r_ref."offset" IS NULL THEN 5 ELSE 2 END LOOP
        FOREACH r_part IN ARRAY v_parts LOOP
            IF v_way = 1 AND r_ref."offset" IS NOT NULL THEN
                at := CASE WHEN queen._id_at(r_part.id, r_part.log_start, r_ref."offset") = v_id THEN r_ref."offset" END;
            ELSIF v_way = 1 THEN
                at := queen._find_hashed(r_part.id, r_part.log_start, v_id);
            ELSIF v_way = 2 THEN
                at := queen._find_failed(r_part.id, v_id, r_ref."offset", p_stored);
            ELSIF (r_part.txns_start > r_part.log_start OR v_is_reused) AND (v_way = 5 OR v_from IS NOT NULL) THEN
                at := queen._scan_for_id(r_part, v_id, CASE WHEN v_way < 5 THEN v_from END, p_stored,
                    CASE WHEN v_is_reused THEN 9223372036854775807 ELSE r_part.txns_start END, -- p_below; the largest bigint is no limit
                    CASE WHEN v_way = 3 THEN 16 ELSE 5000 END); -- p_segments
            END IF;
            -- A message from another time is another job with the same id.
            IF v_way = 1 AND at IS NOT NULL AND r_ref.stored_from IS NOT NULL
               AND NOT (SELECT s.created_at <@ p_stored FROM queen._segment_at(r_part.id, at) s) THEN
                v_is_reused := true;
                at := NULL;
            END IF;
            CONTINUE WHEN at IS NULL;
            partition_id := r_part.id;
            RETURN;
        END LOOP;
    END LOOP;
END $$;

-- Returns the partitions that the name in a reference stands for. Default includes all spread partitions, those of normal
-- priority first, and Default-high and Default-low those of one priority, or Default if the queue was ordered.
CREATE OR REPLACE FUNCTION queen._referenced_partitions(p_queue_id uuid, p_name text) RETURNS queen.log_partitions[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT o.part FROM (
            SELECT p.id FROM queen._named_partition(p_queue_id, p_name) p
            UNION ALL
            SELECT p.id FROM queen._spread_partitions(p_queue_id) p WHERE p_name = 'Default'
            UNION ALL
            SELECT p.id FROM queen._prefixed_partitions(p_queue_id, p_name || '-') p WHERE p_name IN ('Default-high', 'Default-low')
            UNION ALL
            SELECT p.id FROM queen._named_partition(p_queue_id, 'Default') p WHERE p_name IN ('Default-high', 'Default-low')
        ) u
        CROSS JOIN LATERAL (SELECT x FROM queen.log_partitions x WHERE x.id = u.id OFFSET 0) o (part));
END $$;

-- Returns the highest offset at which a message with an id has a dead letter or was redriven, or NULL. It must equal
-- p_offset unless that is NULL. A dead letter tells the time of its message by the message id, and a redrive not at all.
CREATE OR REPLACE FUNCTION queen._find_failed(p_partition_id uuid, p_id text, p_offset bigint, p_stored tstzrange) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_hash bigint := hashtextextended(p_id COLLATE "C", 0);
BEGIN
    RETURN (
        SELECT max(f.at)
        FROM (
            SELECT d."offset" AS at FROM queen.log_dlq d
            WHERE d.partition_id = p_partition_id AND hashtextextended(d.transaction_id, 0) = v_hash
              AND coalesce(queen._id_time(d.message_id::text), d.failed_at) <@ p_stored
            UNION ALL
            SELECT r.origin_offset FROM queen.log_redrives r
            WHERE r.origin_partition_id = p_partition_id AND r.origin_hash = v_hash AND (r.redriven_at < lower(p_stored)) IS NOT TRUE
              -- A redrive after p_stored may be that of a later job with the id. It counts only for a timer that could not fire, or for a
              -- time before the upgrade from release 5.
              AND (r.origin_offset < 0 OR r.redriven_at <@ p_stored OR lower(p_stored) < queen._upgraded_at())
        ) f
        WHERE (f.at <> p_offset) IS NOT TRUE);
END $$;

-- Returns the offset of a transaction id in p_segments of a partition below p_below that were stored within p_stored: the
-- first from a time on, or without one the newest.
CREATE OR REPLACE FUNCTION queen._scan_for_id(
    r_part queen.log_partitions,
    p_id text,
    p_from timestamptz,
    p_stored tstzrange,
    p_below bigint,
    p_segments integer
) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_last bigint := (SELECT least(h.head_offset, p_below - 1) FROM queen.partition_head h WHERE h.id = r_part.id);
    v_first bigint := r_part.log_start;
BEGIN
    -- Give up if all messages are too new or too old. Otherwise narrow the offsets to the range of times.
    IF r_part.oldest_live_at >= upper(p_stored)
       OR (SELECT s.created_at < coalesce(p_from, lower(p_stored)) FROM queen._segment_at(r_part.id, v_last) s) THEN
        RETURN NULL;
    ELSIF coalesce(p_from, lower(p_stored)) IS NOT NULL THEN
        v_first := queen._first_base_since(r_part.id, v_first, v_last, coalesce(p_from, lower(p_stored)));
    END IF;
    IF NOT upper_inf(p_stored) THEN
        v_last := least(v_last, queen._first_base_since(r_part.id, v_first, v_last, upper(p_stored)) - 1);
    END IF;
    RETURN (
        SELECT f.at
        FROM ( -- only one branch runs: forward with p_from, and otherwise backward
            (SELECT x.base_offset, x.end_offset, x.id_base, x.transaction_ids, x.offsets FROM queen.log_segments x
             WHERE x.partition_id = r_part.id AND x.base_offset BETWEEN v_first AND v_last AND p_from IS NOT NULL
             ORDER BY x.base_offset LIMIT p_segments)
            UNION ALL
            (SELECT x.base_offset, x.end_offset, x.id_base, x.transaction_ids, x.offsets FROM queen.log_segments x
             WHERE x.partition_id = r_part.id AND x.base_offset BETWEEN v_first AND v_last AND p_from IS NULL
             ORDER BY x.base_offset DESC LIMIT p_segments)
        ) s
        CROSS JOIN LATERAL queen._offsets_of_id(s.base_offset, s.end_offset, s.id_base, s.transaction_ids, s.offsets, p_id) f
        LIMIT 1);
END $$;
