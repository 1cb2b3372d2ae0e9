-- Deletes a schedule in the caller's transaction. Locks and isolation are those of set_schedule_v1.
CREATE OR REPLACE FUNCTION queen.delete_schedule_v1(p_queue text, p_name text, p_tenant_id uuid DEFAULT NULL)
RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM queen._check_schedule_name(p_queue, p_name);
    DELETE FROM queen.schedules s WHERE s.tenant_id = v_tenant AND s.queue = p_queue AND s.name = p_name;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN FOUND;
END $$;
COMMENT ON FUNCTION queen.delete_schedule_v1(text, text, uuid) IS
'Deletes a schedule and reports whether it existed. Messages for times that have already fired are still delivered.';
