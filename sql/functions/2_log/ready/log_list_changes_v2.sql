/*
 * Returns what the transactions that were not visible at p_position have committed in any queue. A position holds a
 * snapshot, so the result does not depend on clocks or on the order of commits, and each change is reported once.
 * Arrivals appear as a write to a partition that has the id of their queue and no name, at their last position.
 * After any commit, it also reports the first check of a job that is due about now.
 *
 * The result is incomplete if there are more than p_max_rows segments, if the position is so old that changes may have
 * been deleted, or if transaction ids may have been used again. That happens after a failover, a restart or a crash.
 * Only the reset of the statistics shows a crash that the postmaster has survived.
 *
 * A position is "server second snapshot", such as "1/1799582400.5/1799582400.7 1799586000 740:745:742". The server part has the
 * timeline, the start of PostgreSQL and the last reset of its statistics. A position is valid for 60 seconds.
 *
 * The result is one row, with parallel arrays that have an element for each change. A field that does not apply is '', 0 or the nil
 * UUID. These are the kinds of changes:
 *
 *   write  A partition has messages up to end_offset.
 *   lease  A group's lease in a partition has ended or returned tokens.
 *   queue  The options, controls or groups of a queue have changed.
 *   check  A check of a job is due in end_offset milliseconds.
 *
 * Isolation: READ COMMITTED.
 * Bounds:    the new rows, and four index lookups for each transaction that was open at p_position.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_changes_v2(p_position text, p_max_rows integer)
RETURNS SETOF queen.changes_row_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_memoize = off
AS $$
DECLARE
    v_nil CONSTANT uuid := '00000000-0000-0000-0000-000000000000';
    v_near CONSTANT interval := '250 ms';
    v_now timestamptz := clock_timestamp();
    v_second bigint := date_part('epoch', v_now);
    v_server text := concat_ws('/', queen.get_timeline_v1(), date_part('epoch', pg_postmaster_start_time()),
        date_part('epoch', pg_stat_get_bgwriter_stat_reset_time()));
    -- The snapshot of p_position, or NULL if that is not valid.
    v_seen pg_snapshot := CASE WHEN split_part(p_position, ' ', 1) = v_server THEN
        CASE WHEN split_part(p_position, ' ', 2)::bigint > v_second - 60 THEN split_part(p_position, ' ', 3) END END;
    v_prefix text := v_server || ' ' || v_second || ' ';
    v_from xid8 := pg_snapshot_xmax(v_seen); -- the transactions from here on were not visible in it,
    v_open xid8[]; -- and neither were these, which were in progress
BEGIN
    PERFORM queen._require_whole_server();
    -- If no transaction has ended, the statement below need not be started.
    IF v_seen::text = pg_current_snapshot()::text THEN
        RETURN NEXT ROW(v_prefix || v_seen, true /* complete */,
            '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}', '{}' /* no changes */)::queen.changes_row_v2;
        RETURN;
    END IF;
    v_open := ARRAY(SELECT pg_snapshot_xip(v_seen));
    -- One statement, so that the new position is the snapshot that reads the rows. The upper bound on the ids keeps out
    -- rows that a restored dump has brought from another cluster.
    RETURN QUERY
    WITH segments AS (
        SELECT x.partition_id, x.end_offset FROM queen.log_txns x WHERE x.xid = ANY (v_open)
        UNION ALL
        SELECT x.partition_id, x.end_offset FROM queen.log_txns x
        WHERE x.xid >= v_from AND x.xid < pg_snapshot_xmax(pg_current_snapshot())
        LIMIT greatest(p_max_rows, 0) + 1::bigint -- one more shows that there are too many
    ), changes AS (
        -- Writes to partitions, and ends of leases.
        SELECT c.kind, q.tenant_id, q.name AS queue, q.namespace, q.task, c.id, p.name, c.end_offset, c.consumer_group
        FROM (
            SELECT 'write' AS kind, s.partition_id AS id, max(s.end_offset) AS end_offset, '' AS consumer_group
            FROM segments s GROUP BY s.partition_id
            UNION ALL
            SELECT 'lease', unnest(l.partition_ids), 0 AS end_offset, unnest(l.consumer_groups)
            FROM (
                SELECT * FROM queen.lease_changes x WHERE x.xid = ANY (v_open)
                UNION ALL
                SELECT * FROM queen.lease_changes x
                WHERE x.xid >= v_from AND x.xid < pg_snapshot_xmax(pg_current_snapshot())
            ) l
        ) c
        CROSS JOIN LATERAL (SELECT x.queue_id, x.name FROM queen.log_partitions x WHERE x.id = c.id OFFSET 0) p
        CROSS JOIN LATERAL (
            SELECT x.tenant_id, x.name, x.namespace, x.task FROM queen.queues x
            WHERE x.id = p.queue_id AND num_nulls(x.deleted_at) = 1 -- num_nulls rules out the partial indexes
            OFFSET 0
        ) q
        UNION ALL
        -- Arrivals.
        SELECT 'write', q.tenant_id, q.name, q.namespace, q.task, a.queue_id AS id, '' AS name, a.last_position AS end_offset,
            '' AS consumer_group
        FROM queen._new_arrivals(v_open, v_from, pg_snapshot_xmax(pg_current_snapshot())) a
        CROSS JOIN LATERAL (
            SELECT x.tenant_id, x.name, x.namespace, x.task FROM queen.queues x WHERE x.id = a.queue_id AND num_nulls(x.deleted_at) = 1
            OFFSET 0
        ) q
        UNION ALL
        -- Changes to queues, including deleted ones.
        SELECT 'queue', c.tenant_id, c.queue, q.namespace, q.task, v_nil AS id, '' AS name, 0 AS end_offset, '' AS consumer_group
        FROM (
            SELECT x.tenant_id, x.queue FROM queen.queue_changes x WHERE x.xid = ANY (v_open)
            UNION ALL
            SELECT x.tenant_id, x.queue FROM queen.queue_changes x
            WHERE x.xid >= v_from AND x.xid < pg_snapshot_xmax(pg_current_snapshot())
        ) c
        LEFT JOIN LATERAL (
            SELECT x.namespace, x.task FROM queen.queues x
            WHERE x.tenant_id = c.tenant_id AND x.name = c.queue AND x.deleted_at IS NULL
            OFFSET 0
        ) q ON true
        UNION ALL
        -- Older checks are left to the loop's own schedule, so that the dead rows of an old snapshot are not read here.
        SELECT 'check', v_nil AS tenant_id, '' AS queue, '' AS namespace, '' AS task, v_nil AS id, '' AS name,
            ceil(1000 * date_part('epoch', greatest(k.due_at, v_now) - v_now))::bigint AS end_offset, '' AS consumer_group
        FROM (
            SELECT least(
                (SELECT min(x.due_at) FROM queen.job_checks x WHERE x.item = 0 AND x.due_at BETWEEN v_now - v_near AND v_now + v_near),
                (SELECT min(x.due_at) FROM queen.job_checks x WHERE x.item > 0 AND x.due_at BETWEEN v_now - v_near AND v_now + v_near))
            OFFSET 0
        ) k (due_at)
        WHERE k.due_at IS NOT NULL
    )
    SELECT v_prefix || pg_current_snapshot() AS position,
           (v_from <= pg_snapshot_xmax(pg_current_snapshot()) AND (SELECT count(*) FROM segments) <= p_max_rows) IS TRUE AS complete,
           coalesce(array_agg(c.kind), '{}'), coalesce(array_agg(c.tenant_id), '{}'),
           coalesce(array_agg(c.queue), '{}'), coalesce(array_agg(coalesce(c.namespace, '')), '{}'),
           coalesce(array_agg(coalesce(c.task, '')), '{}'), coalesce(array_agg(c.id), '{}'),
           coalesce(array_agg(c.name), '{}'), coalesce(array_agg(c.end_offset), '{}'),
           coalesce(array_agg(c.consumer_group), '{}')
    FROM changes c;
END $$;
COMMENT ON FUNCTION queen.log_list_changes_v2(text, integer) IS
'Returns the writes, ends of long leases and changes to queues that were committed since an earlier call. Pass the '
'position that the earlier call returned, or an empty string at first.';
