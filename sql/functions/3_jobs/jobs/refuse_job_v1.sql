/*
 * Records that a worker does not understand a leased job, and decides whether the job still waits for another worker.
 * The delay grows from half a second to five, so that a new worker among many old ones gets enough chances.
 *
 * Locks:     the open message, or else the cursor; waits at most 5 s.
 * Raises:    QN400 for an invalid argument; QN409 without the live lease; QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.refuse_job_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_error text,
    p_rollout_seconds integer DEFAULT 600,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS integer
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := coalesce(p_group, '__QUEUE_MODE__');
    v_error text := queen._clip_error('waiting for a worker that understands the job: '
        || queen._storable_error(p_partition_id, p_error), 1000);
    v_since timestamptz; -- the first refusal, or NULL without the lease
    v_waited double precision;
BEGIN
    IF coalesce(p_error, '') = '' THEN
        PERFORM queen._raise('QN400', 'error must not be empty', 'error');
    ELSIF (p_rollout_seconds >= 0) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'rolloutSeconds must be 0 or more', 'rolloutSeconds');
    ELSIF (SELECT o.tenant_id = v_tenant FROM queen._owner(p_partition_id) o) IS NOT TRUE THEN
        NULL; -- a partition of another tenant is reported like an invalid lease
    ELSIF queen._is_open_lease(p_lease_id) THEN -- the lease is on open messages of an unordered queue
        v_since := queen._refuse_open(p_partition_id, v_group, p_offset, p_lease_id, v_error);
    ELSE
        v_since := queen._refuse_in_order(queen._lock_cursor(p_partition_id, v_group), p_offset, p_lease_id, v_error, p_rollout_seconds);
    END IF;
    IF v_since IS NULL THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease', 'leaseId');
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    v_waited := date_part('epoch', clock_timestamp() - v_since);
    -- A quarter of the time waited so far, less a random part of up to a quarter, in milliseconds.
    RETURN CASE WHEN v_waited >= p_rollout_seconds THEN 0
        ELSE ceil(1000 * least(greatest(v_waited / 4, 0.5), 5) * (1 - random() / 4))::integer END;
END $$;
COMMENT ON FUNCTION queen.refuse_job_v1(uuid, bigint, text, text, integer, text, uuid) IS
'Records p_error as the reason why the caller does not understand a job that it has leased. Returns the milliseconds for '
'which to postpone it, or 0 once p_rollout_seconds have passed since the first refusal of the job, or in an ordered queue '
'of its partition. The lease continues. A NULL p_group means queue mode.';
