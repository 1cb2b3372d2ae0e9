/*
 * Deletes a sink's pointer, intent, task and status for a queue, which ends its hold on retention. A sink of all queues
 * that is still running registers again.
 *
 * Locks:     the sink's row of system_state, the pointer's row, the task's row, the row of sink_queues, then the intent's row.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.delete_sink_v1(
    p_sink text,
    p_queue text
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_existed boolean;
BEGIN
    PERFORM queen._require_whole_server();
    PERFORM queen._check_name(p_sink, 'p_sink'), queen._check_name(p_queue, 'p_queue');
    DELETE FROM queen.system_state s WHERE s.key = queen._all_queues_key(p_sink);
    DELETE FROM queen.kv k
    WHERE k.tenant_id = queen._sink_tenant() AND k.namespace = 'queen-s3'
      AND k.key = queen._sink_key(p_sink, p_queue, 'committed');
    DELETE FROM queen.maintenance_leases l WHERE l.task = queen._sink_lease_name(p_sink, p_queue);
    DELETE FROM queen.sink_queues a WHERE a.queue = p_queue AND a.sink = p_sink;
    v_existed := FOUND;
    DELETE FROM queen.kv k
    WHERE k.tenant_id = queen._sink_tenant() AND k.namespace = 'queen-s3'
      AND k.key = queen._sink_key(p_sink, p_queue, 'intent');
    RETURN v_existed;
END $$;
COMMENT ON FUNCTION queen.delete_sink_v1(text, text) IS
'Deletes a sink''s progress on a queue and returns whether there was any. Retention then stops waiting for it. '
'The archive is not changed. To archive the queue again, use a new prefix.';
