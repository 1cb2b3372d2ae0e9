/*
 * Holds back a group's deliveries on behalf of a consumer that has a lease. The lease is what entitles a role that may
 * not pause the group, and it keeps a request that arrives very late from beginning a hold.
 *
 * Locks:     the queue row FOR NO KEY UPDATE; for the first hold of a key, then its cursor. Waits up to 5 s for each.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for an invalid argument; QN409 without the live lease; QN403 as _tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.hold_jobs_v1(
    p_partition_id uuid,
    p_lease_id text,
    p_hold text,
    p_delay_ms bigint,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS timestamptz
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    c_max_delay_ms CONSTANT bigint := 2147483647000; -- that of an ack
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := coalesce(p_group, '__QUEUE_MODE__');
    v_queue_id uuid;
    v_until timestamptz;
BEGIN
    PERFORM queen._require_read_committed();
    IF (p_hold IN ('task', 'key')) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'hold must be task or key', 'hold');
    ELSIF (p_delay_ms BETWEEN 0 AND c_max_delay_ms) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', format('delayMs must be from 0 to %s', c_max_delay_ms), 'delayMs');
    END IF;
    v_until := clock_timestamp() + p_delay_ms * interval '1 ms';
    -- v_queue_id stays NULL unless the partition is the tenant's and the lease is live.
    SELECT o.queue_id INTO v_queue_id FROM queen._owner(p_partition_id) o
    WHERE o.tenant_id = v_tenant AND EXISTS (
        SELECT FROM queen._held_lease(p_lease_id, p_partition_id, v_group) l WHERE l.expires_at > clock_timestamp());
    PERFORM FROM queen.queues q WHERE q.id = v_queue_id AND q.deleted_at IS NULL FOR NO KEY UPDATE;
    IF NOT FOUND THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    ELSIF p_hold = 'task' THEN
        v_until := queen._hold_group(v_queue_id, v_group, v_until);
    ELSIF (SELECT queen._is_default_or_spread(p.name) FROM queen.log_partitions p WHERE p.id = p_partition_id) THEN
        PERFORM queen._raise('QN400', 'hold is key, but the job has no partition key; give the task one, or hold the task', 'hold');
    ELSE
        v_until := queen._hold_partition(v_queue_id, v_group, p_partition_id, v_until);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_until;
END $$;
COMMENT ON FUNCTION queen.hold_jobs_v1(uuid, text, text, bigint, text, uuid) IS
'Keeps the jobs of a task from starting for p_delay_ms, on behalf of a caller that has leased one of them. p_hold is task, or key '
'for only the jobs in the same partition. A hold is extended and never shortened, and the result is its end. The lease continues, '
'so acknowledge the job afterward. Resuming the queue or the group lifts the hold. A NULL p_group means queue mode.';
