/*
 * Deletes the group activity records of removed queues, and superseded records older than an hour. Also deletes the
 * expired former_subscriptions and deleted_groups, of which there are few, expired queue_definitions and
 * log_timer_outcomes, and the unused rows of workers, unique_keys, job_ids and kafka_producers, and ended holds.
 * _kafka_sweep removes expired Kafka members and empty Kafka groups, and _kafka_sweep_transactions ends transactions.
 * A step that has work for _forbid_concurrent_repack does nothing else, so that it releases that table at once.
 *
 * Locks:     rows of group_activity, SKIP LOCKED, and as the two sweeps and _forget_holds; or as _forbid_concurrent_repack.
 * Isolation: READ COMMITTED only.
 * Bounds:    deletes p_max_rows rows (1 to 10000); two scans of the table, which has about one row per group and
 *            queue.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level.
 */
CREATE OR REPLACE FUNCTION queen.log_forget_groups_step_v1(
    p_max_rows integer DEFAULT 1000
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_rows integer := least(greatest(coalesce(p_max_rows, 1000), 1), 10000);
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._require_read_committed();
    IF queen._forbid_concurrent_repack(p_max_tables => 1, p_wait => '100ms') > 0 THEN
        r_out.worked := 1;
        r_out.done := false;
        RETURN NEXT r_out;
        RETURN;
    END IF;
    -- The candidates are found by scans, because a lookup for each row would read fifty times as much.
    DELETE FROM queen.group_activity a
    WHERE a.ctid = ANY (ARRAY(
        SELECT l.ctid FROM queen.group_activity l
        WHERE l.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.group_activity x
            WHERE NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = x.queue_id)
            UNION ALL
            -- A group can have several records, told apart by slot. An old one (x) is superseded by a newer one (n) whose lease lasts at
            -- least as long.
            SELECT s.ctid
            FROM (
                SELECT g.queue_id, g.consumer_group FROM queen.group_activity g GROUP BY 1, 2 HAVING count(*) > 1
            ) several
            CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.group_activity x JOIN queen.group_activity n USING (queue_id, consumer_group)
                WHERE x.queue_id = several.queue_id AND x.consumer_group = several.consumer_group
                  AND x.last_active_at < clock_timestamp() - interval '1 hour'
                  AND (n.last_active_at, n.slot) > (x.last_active_at, x.slot) AND n.leased_until >= x.leased_until
                OFFSET 0
            ) s))
        LIMIT v_rows
        FOR UPDATE SKIP LOCKED));
    GET DIAGNOSTICS r_out.worked = ROW_COUNT;
    DELETE FROM queen.former_subscriptions f
    WHERE f.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.former_subscriptions x WHERE x.expires_at < clock_timestamp() FOR UPDATE SKIP LOCKED));
    DELETE FROM queen.deleted_groups d
    WHERE d.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.deleted_groups x
        WHERE x.deleted_at < now() - interval '1 hour' AND NOT queen._has_reset(x.queue_id, x.consumer_group)
        FOR UPDATE SKIP LOCKED));
    -- Each of these calls cleans its own tables and returns the size of its batch. The step is done if no batch was full.
    r_out.done := greatest(queen._kafka_sweep_transactions(v_rows), queen._forget_producers(v_rows),
        queen._kafka_sweep(p_tenant_id => NULL,
            p_max_groups => v_rows), queen._forget_definitions(v_rows), queen._forget_canceled_timers(v_rows),
        queen._forget_workers(v_rows), queen._forget_unique_keys(v_rows), queen._forget_job_ids(v_rows),
        queen._forget_holds(v_rows), r_out.worked) < v_rows;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_forget_groups_step_v1(integer) IS
'Deletes the group activity records of removed queues, and superseded records older than an hour. Processes one batch '
'and returns its size; repeat until done is true.';
