/*
 * Returns messages, newest first, filtered by queue, partition, namespace, task, group, state, status and time.
 *
 * The page needs the newest p_offset + p_limit matches of all partitions. If there are more partitions than that, it first takes one
 * match from each of the newest partitions, until it has that many. The page cannot reach further back than the oldest of these, so a
 * partition whose last message is older still is not read. README.md explains state and status.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    p_limit messages (at most 1000) after p_offset, from the 10000 most recently written matching
 *            partitions. Reads up to p_offset + p_limit offsets per partition, and payloads only for the page.
 * Raises:    QN400 for a negative limit or offset, or an unknown state or status.
 */
CREATE OR REPLACE FUNCTION queen.list_messages_v1(
    p_queue text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_namespace text DEFAULT NULL,
    p_task text DEFAULT NULL,
    p_status text DEFAULT NULL,
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_limit integer DEFAULT 200,
    p_offset integer DEFAULT 0,
    p_tenant_id uuid DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_state text DEFAULT NULL
) RETURNS SETOF queen.message_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_from timestamptz := coalesce(p_from, statement_timestamp() - interval '1 hour');
    -- Round up, so that a range given in minutes includes all of its last minute.
    v_to timestamptz := date_trunc('minute', coalesce(p_to, clock_timestamp())) + interval '1 minute';
    v_rows integer := least(p_limit, 1000);
    v_wanted bigint := v_rows::bigint + p_offset; -- the matches up to the end of the page
BEGIN
    PERFORM queen._check_page(p_limit, p_offset);
    IF p_status NOT IN ('pending', 'processing', 'completed', 'dead_letter') THEN
        PERFORM queen._raise('QN400', 'status must be pending, processing, completed or dead_letter', 'status');
    ELSIF p_state NOT IN ('pending', 'processing', 'completed', 'canceled', 'dead_letter') THEN
        PERFORM queen._raise('QN400', 'state must be pending, processing, completed, canceled or dead_letter', 'state');
    END IF;
    RETURN QUERY
    WITH partitions AS MATERIALIZED (
        SELECT h.queue_id, h.id, h.name, h.head_stamp, row_number() OVER (ORDER BY h.head_stamp DESC, h.id) AS place
        FROM queen._matching_partitions(v_tenant, p_queue, p_partition, p_namespace, p_task, v_from) p
        CROSS JOIN LATERAL (SELECT * FROM queen.partition_head y WHERE y.id = p.id OFFSET 0) h
        ORDER BY place
    ),
    -- With more partitions than rows, one match from each of the newest ones shows how far back the page can reach.
    probed AS MATERIALIZED (
        SELECT l.id, l.place, o.created_at
        FROM partitions l CROSS JOIN LATERAL queen._matching_offsets(l.id, p_status, p_group, p_state, v_from, v_to, 1) o
        WHERE (SELECT count(*) FROM partitions) > v_wanted
        LIMIT v_wanted
    ),
    -- The oldest of these matches, and the place of the last partition that gave one. There is no row if too few were found.
    reach AS MATERIALIZED (
        SELECT b.created_at, b.id, (SELECT max(y.place) FROM probed y) AS probed_to
        FROM probed b ORDER BY b.created_at DESC, b.id OFFSET greatest(v_wanted - 1, 0)
    )
    SELECT m.*
    FROM (
        SELECT l.queue_id, l.id, l.name, o.at, o.created_at
        FROM (
            SELECT p.* FROM partitions p LEFT JOIN reach r ON true
            WHERE (SELECT count(*) FROM partitions) <= v_wanted -- nothing was probed
               OR p.id IN (SELECT b.id FROM probed b)
               -- The probe did not reach it, but its last message is new enough. The ids are swapped, because the lower wins a tie.
               OR (p.place > r.probed_to AND (p.head_stamp, r.id) >= (r.created_at, p.id))
            OFFSET 0
        ) l
        CROSS JOIN LATERAL queen._matching_offsets(l.id, p_status, p_group, p_state, v_from, v_to, v_wanted) o
        ORDER BY o.created_at DESC, l.id, o.at DESC
        LIMIT v_rows
        OFFSET p_offset
    ) x
    CROSS JOIN LATERAL (SELECT y AS queue FROM queen.queues y WHERE y.id = x.queue_id OFFSET 0) q
    CROSS JOIN LATERAL queen._message_at(q.queue, x.id, x.name, x.at, p_group) m
    ORDER BY x.created_at DESC, x.id, x.at DESC;
END $$;
COMMENT ON FUNCTION queen.list_messages_v1(text, text, text, text, text, timestamptz, timestamptz, integer, integer,
    uuid, text, text) IS
'Returns messages, newest first, filtered by queue, partition, namespace, task and time. The default range is the last '
'hour. The column state, which p_state filters, agrees with the counts of the queue. With p_group, it is the state in '
'that group, and only partitions that the group reads are listed. The column status, which p_status filters, is '
'dead_letter if the message has a dead letter, otherwise its state for consumers without a group.';

/*
 * Returns the most recently written partitions that match the filters.
 *
 * Bounds:    reads 10000 partitions of each matching queue, and returns at most 10000.
 */
CREATE OR REPLACE FUNCTION queen._matching_partitions(
    p_tenant_id uuid,
    p_queue text,
    p_partition text,
    p_namespace text,
    p_task text,
    p_from timestamptz
) RETURNS TABLE (id uuid)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN QUERY
    SELECT p.id
    FROM queen.queues q
    CROSS JOIN LATERAL (
        -- last_write_at is truncated to seconds and can lag by another second.
        (SELECT x.id, x.last_write_at FROM queen.log_partitions x
         WHERE p_partition IS NULL AND x.queue_id = q.id AND x.last_write_at >= p_from - interval '3 seconds'
         ORDER BY x.last_write_at DESC LIMIT queen._sample_size())
        UNION ALL
        SELECT x.id, x.last_write_at FROM queen.log_partitions x
        WHERE p_partition IS NOT NULL AND x.id = (SELECT n.id FROM queen._named_partition(q.id, p_partition) n)
          AND x.last_write_at >= p_from - interval '3 seconds'
    ) p
    WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
      AND (p_queue IS NULL OR q.name = p_queue COLLATE "C")
      AND (p_namespace IS NULL OR q.namespace = p_namespace COLLATE "C")
      AND (p_task IS NULL OR q.task = p_task COLLATE "C")
    ORDER BY p.last_write_at DESC, p.id
    LIMIT queen._sample_size();
END $$;
