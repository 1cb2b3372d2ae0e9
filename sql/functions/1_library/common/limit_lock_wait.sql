-- Lowers lock_timeout to p_limit unless it is already shorter. Returns the previous value, which the caller restores
-- before it returns. A SET clause on the calling function would override a shorter timeout.
CREATE OR REPLACE FUNCTION queen._limit_lock_wait(p_limit text DEFAULT '5s') RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_before text := current_setting('lock_timeout');
BEGIN
    IF v_before <> '0' THEN
        IF v_before = p_limit OR v_before::interval <= p_limit::interval THEN
            RETURN v_before;
        END IF;
    END IF;
    -- An expression is cheaper than PERFORM, which starts the executor.
    RETURN CASE WHEN set_config('lock_timeout', p_limit, true) IS NOT NULL THEN v_before END;
END $$;
