/*
 * Lists the pending partitions of a group for a server, which then follows log_list_changes_v1 instead of searching.
 * Because that server's pops no longer do so, this also advances the scan watermark and records the group's activity.
 *
 * Locks:     as _advance_watermark and _touch_group. Never waits.
 * Isolation: READ COMMITTED only.
 * Bounds:    the partitions that a round of _search visits, until p_max_rows are found.
 * Raises:    QN400 at another isolation level; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_pending_v1(
    p_queue text,
    p_consumer_group text,
    p_max_rows integer,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.pending_partition_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_pop queen._pop_request := queen._load_queue(queen._new_pop(p_tenant_id, p_consumer_group), p_queue);
    r_round queen._round;
    v_now timestamptz;
BEGIN
    PERFORM queen._require_read_committed();
    IF r_pop.conflates IS NULL THEN
        RETURN;
    END IF;
    r_round := queen._load_round(r_pop, p_restart => true);
    PERFORM queen._touch_group(r_pop.queue_id, r_pop.consumer_group);
    v_now := clock_timestamp();
    RETURN QUERY
    SELECT (row_number() OVER () - 1)::integer, s.partition_id, s.head_offset, s.leased, s.ready_in_seconds,
           s.due_in_seconds, s.caught_up
    FROM queen._pending_rows(r_pop.queue_id, r_pop.consumer_group, r_round, v_now) s
    LIMIT greatest(p_max_rows, 0);
END $$;
COMMENT ON FUNCTION queen.log_list_pending_v1(text, text, integer, uuid) IS
'Returns up to p_max_rows partitions in which a registered group has pending messages, and when each will be ready.';
