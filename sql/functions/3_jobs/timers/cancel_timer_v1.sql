-- Cancels a timer in the caller's transaction. Locks and isolation are those of schedule_v1.
CREATE OR REPLACE FUNCTION queen.cancel_timer_v1(p_queue text, p_timer_key text) RETURNS SETOF queen.timer_result_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    RETURN NEXT queen._delete_timer(queen._current_tenant(), p_queue, p_timer_key);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.cancel_timer_v1(text, text) IS
'Cancels a timer. Returns cancelled, or absent if it does not exist or has already fired.';
