/*
 * Returns one row that tells whether a pause flag is set: 'maintenance_mode' for pushes or 'pop_maintenance_mode' for
 * pops. A missing or malformed row counts as not set. The function is inlined, whereas _is_paused is planned anew in
 * each statement that calls it.
 *
 * Bounds:    one index lookup.
 */
CREATE OR REPLACE FUNCTION queen._pause_flag(p_key text) RETURNS TABLE (is_set boolean)
LANGUAGE sql STABLE AS $$
    SELECT coalesce((SELECT s.value -> 'enabled' = 'true'::jsonb FROM queen.system_state s
        WHERE s.key = p_key COLLATE "C"), false)
$$;

CREATE OR REPLACE FUNCTION queen._is_paused(p_key text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT f.is_set FROM queen._pause_flag(p_key) f
$$;
