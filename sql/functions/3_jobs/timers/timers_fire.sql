-- Reports whether the switch for firing timers is on. A missing or malformed row counts as on.
CREATE OR REPLACE FUNCTION queen._timers_fire() RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- PL/pgSQL keeps the plan, and a polling server calls this five times a second.
    RETURN NOT EXISTS (
        SELECT FROM queen.system_state s WHERE s.key = 'timers_fire_enabled' AND s.value -> 'enabled' = 'false');
END $$;
