/*
 * Reports whether a pause flag is set: 'maintenance_mode' for pushes or 'pop_maintenance_mode' for pops. A missing or
 * malformed row counts as not set.
 *
 * Bounds:    one index lookup.
 */
CREATE OR REPLACE FUNCTION queen._is_paused(p_key text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT coalesce((SELECT s.value -> 'enabled' = 'true'::jsonb FROM queen.system_state s
        WHERE s.key = p_key COLLATE "C"), false)
$$;
