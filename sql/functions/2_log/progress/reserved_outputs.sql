-- A task's function that completes its job in its own transaction returns its result only after the lease has ended. Its
-- worker therefore reserves the output with that ack. The output's row then names the lease that may still store it
-- (reserved_by), and tells for how long readers should wait for that (pending_until).

-- Returns the JSON members of a reservation. Readers wait until the lease would have expired, and at least 10 seconds.
CREATE OR REPLACE FUNCTION queen._reservation(p_lease_id text, p_expires_at timestamptz, p_now timestamptz) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT jsonb_build_object('reserved_by', p_lease_id, 'reserved_at', p_now,
        'pending_until', greatest(p_expires_at, p_now + interval '10 seconds'))
$$;

/*
 * Reserves the output of a leased job. It does nothing without the live lease, which the ack reports.
 *
 * Locks:     the key-value row.
 */
CREATE OR REPLACE FUNCTION queen._reserve_output(p_tenant_id uuid, p_partition_id uuid, p_group text, p_offset bigint, p_lease_id text)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_key text := queen._output_key(p_partition_id, p_offset, p_group);
BEGIN
    -- An earlier attempt's output stays, because this attempt may still fail.
    PERFORM queen._kv_put(p_tenant_id, 'regent.jobs', v_key,
        coalesce(queen._job_value(p_tenant_id, v_key), '{}') || d.delivery || queen._reservation(p_lease_id, d.expires_at, v_now),
        p_expires_at => NULL, p_expect => NULL, p_now => v_now)
    FROM queen._owner(p_partition_id) o, queen._live_delivery(p_partition_id, p_group, p_offset, p_lease_id, v_now) d
    WHERE o.tenant_id = p_tenant_id AND queen._records_completions(o.queue_id);
END $$;

-- Reports whether the attempt that has reserved an output is the one that has completed the job.
CREATE OR REPLACE FUNCTION queen._is_reserved_output(p_output jsonb, p_state text, p_started_at timestamptz) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT p_state = 'completed' AND (p_output ->> 'reserved_at')::timestamptz >= p_started_at
$$;

-- Returns the members to store with an output that a lease has reserved, or NULL. The reservation is among them, so
-- that the call can be repeated.
CREATE OR REPLACE FUNCTION queen._reserved_delivery(p_tenant_id uuid, p_partition_id uuid, p_group text, p_offset bigint, p_lease_id text)
RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_output jsonb := queen._job_value(p_tenant_id, queen._awaited_key(p_partition_id, p_offset, p_group));
BEGIN
    IF (v_output ->> 'reserved_by' = p_lease_id COLLATE "C") IS NOT TRUE THEN
        v_output := queen._job_value(p_tenant_id, queen._output_key(p_partition_id, p_offset, p_group));
    END IF;
    RETURN (
        SELECT v_output - ARRAY['output', 'error', 'pending_until'] FROM queen._outcome_at(p_partition_id, p_group, p_offset) o
        WHERE v_output ->> 'reserved_by' = p_lease_id COLLATE "C" AND queen._is_reserved_output(v_output, o.state, o.started_at));
END $$;
