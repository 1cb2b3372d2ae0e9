-- A *task* in this file is a maintenance loop, which a server claims for a limited time so that no other runs it.

-- Returns the duration of such a claim: 3 seconds to 30 minutes with p_renews, and otherwise 1 to 30 minutes. A holder that renews
-- continuously gets 1.5 periods, so an instance that polls every tenth of a period takes over within two periods of a failure. Other
-- holders get a longer lease.
CREATE OR REPLACE FUNCTION queen._maintenance_lease_ms(
    p_period_ms bigint,
    p_renews boolean
) RETURNS bigint
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_renews THEN greatest(least(p_period_ms, 1200000) * 3 / 2, 3000)
                ELSE greatest(least(p_period_ms, 900000) * 2, 60000) END::bigint
$$;

/*
 * Returns false if another session has stopped the task by holding its advisory lock.
 *
 * Locks:     tries the task's advisory lock in shared mode and holds it until the transaction ends.
 */
CREATE OR REPLACE FUNCTION queen._maintenance_is_free(p_task text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_lock bigint := queen._lock_id(CASE p_task WHEN 'stats_refresh' THEN 'stats' ELSE p_task END);
BEGIN
    RETURN v_lock IS NULL OR pg_try_advisory_xact_lock_shared(v_lock);
END $$;

-- Returns a period as an interval, capped at a year so that no stored value can overflow a timestamp.
CREATE OR REPLACE FUNCTION queen._maintenance_period(p_period_ms bigint) RETURNS interval
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT least(p_period_ms, 31536000000) * interval '1 ms'
$$;
