/*
 * Reports whether the payloads of a queue name their tasks, as Django's do. No definition records that, so it goes by the
 * statistics and by a few jobs of each kind.
 *
 * Bounds:    the last segments of three partitions, one timer and one dead letter.
 * Raises:    QN403 if the role has lost its tenant mapping.
 */
CREATE OR REPLACE FUNCTION queen.log_is_shared_queue_v1(p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id => NULL);
    v_queue_id uuid := (SELECT q.id FROM queen._named_queue(v_tenant, p_queue) q);
BEGIN
    -- It is shared if its history, its newest messages, a timer or its newest dead letter names a task other than the queue.
    RETURN NOT queen._is_hook(p_queue) AND (
        (SELECT true FROM queen.task_history h WHERE h.queue_id = v_queue_id AND h.function_name <> p_queue LIMIT 1)
        OR queen._has_functions(v_queue_id)
        OR queen._django_task((
            SELECT t.payload FROM queen.log_timers t WHERE t.tenant_id = v_tenant AND t.queue = p_queue ORDER BY t.timer_key LIMIT 1)) <> p_queue
        OR queen._django_task((
            SELECT d.payload FROM queen.log_dlq d WHERE d.queue_id BETWEEN v_queue_id AND v_queue_id
            ORDER BY d.queue_id DESC, d.failed_at DESC LIMIT 1)) <> p_queue) IS TRUE;
END $$;
COMMENT ON FUNCTION queen.log_is_shared_queue_v1(text) IS 'Tells the view jobs whether Django tasks share a queue.';
