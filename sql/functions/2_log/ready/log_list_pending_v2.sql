/*
 * Lists the pending partitions of several groups for a server, which then follows log_list_changes_v2 instead of
 * searching. Each group has up to p_max_rows, in the order of due_in_seconds. They are its earliest ones if its element
 * of p_scan_all is true, and otherwise any. Because the server's pops no longer do so, this also advances the scan
 * watermarks. The id of a queue stands for its arrivals.
 *
 * The four arrays have an element for each group, and item is its position in them, from 0. A group that is not registered on its queue
 * has no rows. ready_in_seconds is the time until a pop could take the partition's messages, and due_in_seconds the time until the
 * server should look at it again. caught_up means that only open messages are pending.
 *
 * Locks:     the watermarks that it advances, with their groups' advisory locks. Never waits.
 * Isolation: READ COMMITTED only.
 * Bounds:    per group, the partitions above its watermark and the pending ones below; without p_scan_all, until it has found enough.
 * Raises:    QN400 for mismatched arrays or at another isolation level; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_pending_v2(
    p_queues text[],
    p_consumer_groups text[],
    p_scan_all boolean[],
    p_max_rows integer,
    p_tenant_ids uuid[]
) RETURNS SETOF queen.pending_partition_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_pop queen._pop_request;
    r_round queen._round;
    v_now timestamptz;
BEGIN
    PERFORM queen._require_read_committed(), queen._check_lengths('p_queues', queen._list_length(p_queues),
        queen._list_length(p_consumer_groups), queen._list_length(p_scan_all), queen._list_length(p_tenant_ids));
    -- A loop, because each group's scan must see the watermark that _load_round has just advanced.
    FOR i IN 1..coalesce(cardinality(p_queues), 0) LOOP
        r_pop := queen._load_queue(queen._new_pop(p_tenant_ids[i], p_consumer_groups[i]), p_queues[i]);
        CONTINUE WHEN NOT queen._is_registered(r_pop);
        -- A round is one pass over the partitions that may be pending. Starting one also advances the watermark if that is due.
        r_round := queen._load_round(r_pop, p_restart => true);
        v_now := clock_timestamp();
        -- The queue of a task (records_completions) or an unordered one can have arrivals. One row reports them as a ready partition.
        IF r_pop.records_completions OR r_pop.unordered THEN
            RETURN QUERY
            SELECT i - 1 AS item, r_pop.queue_id AS partition_id, a.position AS head_offset, false AS leased,
                0::float8 AS ready_in_seconds, 0::float8 AS due_in_seconds, false AS caught_up
            FROM queen._arrivals(r_pop.queue_id) a LIMIT 1;
        END IF;
        RETURN QUERY
        SELECT i - 1 AS item, n.partition_id, n.head_offset, n.leased, n.ready_in_seconds, n.due_in_seconds, n.caught_up
        FROM (
            SELECT * FROM queen._pending_rows(r_pop.queue_id, r_pop.consumer_group, r_round, v_now)
            LIMIT CASE WHEN p_scan_all[i] IS NOT TRUE THEN greatest(p_max_rows, 0) END
        ) n
        ORDER BY n.due_in_seconds
        LIMIT greatest(p_max_rows, 0);
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_list_pending_v2(text[], text[], boolean[], integer, uuid[]) IS
'Returns up to p_max_rows partitions for each of the given registered groups in which it has pending messages, and when '
'each will be ready.';
