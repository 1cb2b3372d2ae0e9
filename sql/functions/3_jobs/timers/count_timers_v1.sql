/*
 * Counts a queue's timers. A custom plan turns the prefix into an index range.
 *
 * Bounds:    the matching timers.
 */
CREATE OR REPLACE FUNCTION queen.count_timers_v1(
    p_queue text,
    p_prefix text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS bigint
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    RETURN (
        SELECT count(*) FROM queen.log_timers t
        WHERE t.tenant_id = v_tenant AND t.queue = p_queue AND starts_with(t.timer_key, coalesce(p_prefix, '')));
END $$;
COMMENT ON FUNCTION queen.count_timers_v1(text, text, uuid) IS
'Counts the pending timers of a queue whose key starts with p_prefix.';
