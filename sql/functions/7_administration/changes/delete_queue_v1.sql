/*
 * Marks a queue as deleted and frees its name. Its messages are no longer listed, delivered, acknowledged or counted;
 * log_reclaim_step_v1 removes the rows later. A push that has already resolved the queue may still write to it and
 * counts as preceding the delete.
 *
 * Locks:     for a task, its schedules and then its timers. The queue row FOR NO KEY UPDATE; waits for a configuration
 *            change and for the call that decides the kind, but not for other pushes, pops or acks. Then the advisory
 *            lock of its feed.
 * Isolation: READ COMMITTED only.
 * Bounds:    one row of queues, the queue's groups, and a task's timers and schedules.
 * Raises:    QN409 if the queue is the target of a feed; 55P03 if the row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.delete_queue_v1(
    p_queue text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_queue queen.queues;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._delete_future_jobs(q.tenant_id, q.name) FROM queen.queues q
    WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL AND q.kind = 'task';
    UPDATE queen.queues q SET deleted_at = clock_timestamp()
    WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
    RETURNING * INTO r_queue;
    -- The next queue of this name will be encrypted too.
    INSERT INTO queen.encrypted_names (tenant_id, queue) SELECT v_tenant, r_queue.name WHERE r_queue.encryption_enabled
    ON CONFLICT DO NOTHING;
    PERFORM queen._end_feed(r_queue), queen._remember_subscriptions(r_queue), queen._expire_definition(r_queue);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    IF r_queue.id IS NULL THEN
        RETURN json_build_object(
            'deleted', false,
            'queue', p_queue,
            'existed', false,
            'message', 'Queue not found, nothing was deleted');
    END IF;
    RETURN json_build_object('deleted', true, 'queue', p_queue, 'existed', true);
END $$;
COMMENT ON FUNCTION queen.delete_queue_v1(text, uuid) IS
'Deletes a queue with its messages, cursors and dead letters, and a task also with its timers and schedules. '
'The name can be reused immediately; maintenance reclaims the space later. '
'If the queue does not exist, the result has deleted set to false.';

/*
 * Deletes the schedules and timers of a task, which would otherwise create its queue again.
 *
 * Locks:     the schedules, then the timers. It waits for those that are being fired, and then sees the timers of the schedules.
 */
CREATE OR REPLACE FUNCTION queen._delete_future_jobs(p_tenant_id uuid, p_queue text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_hashes bigint[];
BEGIN
    DELETE FROM queen.schedules s WHERE s.tenant_id = p_tenant_id AND s.queue = p_queue;
    -- The signals of a delayed job, and the checks by which a parent watches it, are stored under the partition id _timer_place, with the
    -- job's hash as the offset. Only the timers that have any need further work.
    WITH deleted AS (
        DELETE FROM queen.log_timers t WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue
        RETURNING queen._job_hash(t.tenant_id, t.queue, t.partition, t.transaction_id) AS hash
    )
    SELECT array_agg(d.hash) INTO v_hashes FROM deleted d
    WHERE (SELECT true FROM queen.job_journal e WHERE e.partition_id = queen._timer_place() AND e."offset" = d.hash LIMIT 1)
       OR (SELECT true FROM queen._watchers(queen._timer_place(), d.hash, d.hash) LIMIT 1);
    PERFORM queen._follow_ended_timer(h, r_letter => NULL) FROM unnest(v_hashes) h;
END $$;
