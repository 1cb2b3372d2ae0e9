-- Returns the timer of a reference, with NULL fields if there is none.
CREATE OR REPLACE FUNCTION queen._timer_of(p_tenant_id uuid, r_ref queen._reference) RETURNS queen.log_timers
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r queen.log_timers;
BEGIN
    SELECT * INTO r
    FROM (
        SELECT * FROM queen.log_timers x
        WHERE hashtextextended(x.transaction_id, 0) = hashtextextended(r_ref.transaction_id COLLATE "C", 0)
          AND r_ref."offset" IS NULL
        OFFSET 0 -- keeps the other conditions from selecting the primary key
    ) t
    WHERE t.tenant_id = p_tenant_id AND t.queue = r_ref.queue AND t.partition = r_ref.partition
      AND t.transaction_id = r_ref.transaction_id
    ORDER BY date_trunc('milliseconds', t.deliver_at) = r_ref.stored_from DESC, t.deliver_at LIMIT 1;
    RETURN r;
END $$;

-- Returns the transaction id of a stored message, or NULL.
CREATE OR REPLACE FUNCTION queen._id_at(p_partition_id uuid, p_log_start bigint, p_offset bigint) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT CASE WHEN s.end_offset >= p_offset
            THEN queen._stored_id(s.transaction_ids, s.offsets, s.id_base, s.base_offset, p_offset - s.base_offset) END
        FROM queen.log_segments s
        WHERE s.partition_id = p_partition_id AND s.base_offset <= p_offset AND p_offset >= p_log_start
        ORDER BY s.base_offset DESC LIMIT 1);
END $$;

-- Returns the offset of a transaction id in p_segments of a partition: the first from a time on, or without one the newest.
CREATE OR REPLACE FUNCTION queen._scan_for_id(r_part queen.log_partitions, p_id text, p_from timestamptz, p_segments integer)
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_base bigint := CASE WHEN p_from IS NOT NULL
        THEN queen._first_base_since(r_part.id, r_part.log_start,
            (SELECT h.head_offset FROM queen.partition_head h WHERE h.id = r_part.id), p_from) END;
BEGIN
    RETURN (
        SELECT f.at
        FROM (
            (SELECT x.base_offset, x.end_offset, x.id_base, x.transaction_ids, x.offsets FROM queen.log_segments x
             WHERE x.partition_id = r_part.id AND x.base_offset >= v_base ORDER BY x.base_offset LIMIT p_segments)
            UNION ALL
            (SELECT x.base_offset, x.end_offset, x.id_base, x.transaction_ids, x.offsets FROM queen.log_segments x
             WHERE x.partition_id = r_part.id AND x.base_offset >= r_part.log_start AND p_from IS NULL
             ORDER BY x.base_offset DESC LIMIT p_segments)
        ) s
        CROSS JOIN LATERAL queen._offsets_of_id(s.base_offset, s.end_offset, s.id_base, s.transaction_ids, s.offsets, p_id) f
        WHERE f.at >= r_part.log_start
        LIMIT 1);
END $$;

/*
 * Returns where the message of a reference is or was, or NULLs. Of a deleted message, a dead letter or a redrive may
 * remain. The offset is -1 for a timer that could not fire. Default stands for all spread partitions.
 *
 * Bounds:    in each of those partitions, a few index lookups. If the reference has no offset and the deduplication index
 *            does not have the id, also a binary search and the ids of up to 10,000 segments.
 */
CREATE OR REPLACE FUNCTION queen._locate_job(p_queue_id uuid, r_ref queen._reference, OUT partition_id uuid, OUT at bigint)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_id text COLLATE "C" := r_ref.transaction_id;
    v_parts queen.log_partitions[] := ARRAY(
        SELECT h FROM (
            SELECT p.id FROM queen._named_partition(p_queue_id, r_ref.partition) p
            UNION ALL
            SELECT p.id FROM queen._spread_partitions(p_queue_id) p WHERE r_ref.partition = 'Default'
        ) u
        CROSS JOIN LATERAL (SELECT x FROM queen.log_partitions x WHERE x.id = u.id OFFSET 0) o (h));
    -- Generated ids, and those of the client libraries, begin with their time.
    v_from timestamptz := coalesce(r_ref.stored_from, CASE WHEN v_id ~ '^0[0-9a-f]{7}-[0-9a-f]{4}-7'
        THEN 'epoch'::timestamptz + queen._lease_first(v_id) * interval '1 ms' END);
    r_part queen.log_partitions;
BEGIN
    -- Each way is tried in all partitions before a more expensive one.
    FOR v_way IN 1..CASE WHEN r_ref."offset" IS NULL THEN 5 ELSE 2 END LOOP
        FOREACH r_part IN ARRAY v_parts LOOP
            IF v_way = 1 AND r_ref."offset" IS NOT NULL THEN
                at := CASE WHEN queen._id_at(r_part.id, r_part.log_start, r_ref."offset") = v_id THEN r_ref."offset" END;
            ELSIF v_way = 1 THEN
                at := queen._find_hashed(r_part.id, r_part.log_start, v_id);
            ELSIF v_way = 2 THEN
                SELECT max(f.at) INTO at
                FROM (
                    SELECT d."offset" AS at FROM queen.log_dlq d
                    WHERE d.partition_id = r_part.id AND hashtextextended(d.transaction_id, 0) = hashtextextended(v_id, 0)
                    UNION ALL
                    SELECT r.origin_offset FROM queen.log_redrives r
                    WHERE r.origin_partition_id = r_part.id AND r.origin_hash = hashtextextended(v_id, 0)
                ) f
                WHERE f.at = coalesce(r_ref."offset", f.at);
            ELSIF v_way = 5 OR v_from IS NOT NULL THEN
                at := queen._scan_for_id(r_part, v_id, CASE WHEN v_way < 5 THEN v_from END,
                    CASE WHEN v_way = 3 THEN 16 ELSE 5000 END);
            END IF;
            CONTINUE WHEN at IS NULL;
            partition_id := r_part.id;
            RETURN;
        END LOOP;
    END LOOP;
END $$;

-- Returns the key under which the key-value store remembers that the timer of a reference was canceled.
CREATE OR REPLACE FUNCTION queen._canceled_timer_key(r_ref queen._reference) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT 'canceled/' || encode(sha256(convert_to(
        concat_ws(E'\x1f', r_ref.queue, r_ref.partition, r_ref.transaction_id), 'UTF8')), 'hex')
$$;

CREATE OR REPLACE FUNCTION queen._output_key(p_partition_id uuid, p_offset bigint, p_group text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT concat_ws('/', 'output', p_partition_id, p_offset, p_group)
$$;

-- Returns a value that these functions have stored under one of those keys, or NULL if it has expired.
CREATE OR REPLACE FUNCTION queen._job_value(p_tenant_id uuid, p_key text) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT k.value FROM queen.kv k
        WHERE k.tenant_id = p_tenant_id AND k.namespace = 'regent.jobs' AND k.key = p_key
          AND (k.expires_at <= statement_timestamp()) IS NOT TRUE);
END $$;
