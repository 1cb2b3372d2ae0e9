/*
 * Returns what the transactions that were not visible at p_position have committed: their segments in the given queues,
 * and their queue_changes. A position holds a snapshot, so the result does not depend on clocks or on the order of
 * commits, and each segment is reported once.
 *
 * Transaction ids can be used again after a failover or a crash. The position therefore also names the timeline and
 * the start of PostgreSQL. If they differ, if the ids have gone back, or if there are more than p_max_rows segments in
 * all queues together, the result is incomplete.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    the new rows, and two index lookups for each transaction that was open at p_position.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_changes_v1(p_position text, p_queue_ids uuid[], p_max_rows integer)
RETURNS SETOF queen.changes_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_server text := queen.get_timeline_v1() || '/' || date_part('epoch', pg_postmaster_start_time());
    v_seen pg_snapshot := CASE WHEN split_part(p_position, ' ', 1) = v_server THEN split_part(p_position, ' ', 2) END;
    v_from xid8 := pg_snapshot_xmax(v_seen);
    v_open xid8[] := ARRAY(SELECT pg_snapshot_xip(v_seen));
BEGIN
    PERFORM queen._require_whole_server();
    IF NOT queen._is_list(p_queue_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_queue_ids');
    END IF;
    -- One statement, so that the new position is the snapshot that reads the rows. The upper bound on the ids keeps out
    -- rows that a restored dump has brought from another cluster.
    RETURN QUERY
    SELECT v_server || ' ' || pg_current_snapshot(),
           (v_from <= pg_snapshot_xmax(pg_current_snapshot()) AND w.segments <= p_max_rows) IS TRUE,
           coalesce(w.queue_ids, '{}'), coalesce(w.partition_ids, '{}'), coalesce(w.end_offsets, '{}'),
           coalesce(c.tenant_ids, '{}'), coalesce(c.queues, '{}')
    FROM (
        SELECT count(*) AS segments,
               array_agg(t.queue_id) FILTER (WHERE t.queue_id IS NOT NULL) AS queue_ids,
               array_agg(t.partition_id) FILTER (WHERE t.queue_id IS NOT NULL) AS partition_ids,
               array_agg(t.end_offset) FILTER (WHERE t.queue_id IS NOT NULL) AS end_offsets
        FROM (
            SELECT n.partition_id, n.end_offset,
                   (SELECT CASE WHEN p.queue_id = ANY (p_queue_ids) THEN p.queue_id END
                    FROM queen.log_partitions p WHERE p.id = n.partition_id) AS queue_id
            FROM (
                SELECT x.partition_id, x.end_offset FROM queen.log_txns x WHERE x.xid = ANY (v_open)
                UNION ALL
                SELECT x.partition_id, x.end_offset FROM queen.log_txns x
                WHERE x.xid >= v_from AND x.xid < pg_snapshot_xmax(pg_current_snapshot())
            ) n
            LIMIT greatest(p_max_rows, 0) + 1::bigint
        ) t
    ) w, (
        SELECT array_agg(x.tenant_id) AS tenant_ids, array_agg(x.queue) AS queues
        FROM (
            SELECT y.tenant_id, y.queue FROM queen.queue_changes y WHERE y.xid = ANY (v_open)
            UNION ALL
            SELECT y.tenant_id, y.queue FROM queen.queue_changes y
            WHERE y.xid >= v_from AND y.xid < pg_snapshot_xmax(pg_current_snapshot())
        ) x
    ) c;
END $$;
COMMENT ON FUNCTION queen.log_list_changes_v1(text, uuid[], integer) IS
'Returns the segments of the given queues, and the changes to any queue, that were committed since an earlier call. '
'Pass the position that the earlier call returned, or an empty string at first.';
