/*
 * Claims a sink's task for a queue. p_holder must be unique to the process. Renew the claim with log_renew_task_v1
 * and p_renews; the task is named sink:<sink>:<queue>.
 *
 * Locks:     the task's row, then the row of sink_queues.
 * Isolation: READ COMMITTED only.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_claim_v1(
    p_sink text,
    p_queue text,
    p_holder text,
    p_destination text
) RETURNS SETOF queen.task_claim_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    RETURN QUERY
    UPDATE queen.maintenance_leases l
    SET lease_until = clock_timestamp() + queen._maintenance_lease_ms(l.period_ms, p_renews => true) * interval '1 ms',
        holder = p_holder, fence = l.fence + 1, last_start_at = clock_timestamp()
    WHERE l.task = queen._sink_lease_name(p_sink, p_queue) AND queen._sink_claimable(l, p_holder)
    RETURNING l.fence, queen._maintenance_lease_ms(l.period_ms, p_renews => true);
    IF FOUND THEN
        UPDATE queen.sink_queues a SET owner = p_holder, destination = p_destination
        WHERE a.queue = p_queue AND a.sink = p_sink
          AND (a.owner, a.destination) IS DISTINCT FROM (p_holder, p_destination);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_sink_claim_v1(text, text, text, text) IS
'Tries to claim a sink''s task for a queue. Returns a fencing token, or no row if the task is not due or is held by '
'another server.';
