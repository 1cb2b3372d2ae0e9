-- Gives the functions the settings of their sets. CREATE OR REPLACE has removed the earlier ones, but all files are
-- applied in one transaction, so no other session sees a function without them.
DO $$
DECLARE
    r record;
BEGIN
    FOR r IN
        SELECT f.name, p.oid::regprocedure AS routine, f.clauses, (
            -- A parameter that has two values, in the function's sets or in its own SET clauses (proconfig).
            SELECT min(split_part(a, '=', 1))
            FROM unnest(f.settings) a
            JOIN unnest(f.settings || p.proconfig) b ON split_part(a, '=', 1) = split_part(b, '=', 1) AND a <> b
        ) AS conflicting_parameter
        FROM (
            -- The order is fixed because the hash of the catalog depends on it.
            SELECT n.name, array_agg(c.setting) AS settings,
                string_agg('SET ' || c.setting, ' ' ORDER BY c.setting COLLATE "C") AS clauses
            FROM queen._planner_sets() s, unnest(s.functions) n (name), unnest(s.settings) c (setting)
            GROUP BY n.name
        ) f
        -- The loader drops the routines whose catalog rows have not moved since it listed them in regent.old_routines.
        -- ALTER FUNCTION would move the row, so these obsolete routines do not count.
        LEFT JOIN pg_catalog.pg_proc p ON p.pronamespace = 'queen'::regnamespace AND p.proname = f.name::name
            AND p.ctid NOT IN (SELECT unnest(nullif(current_setting('regent.old_routines', true), '')::tid[]))
    LOOP
        IF r.routine IS NULL THEN
            RAISE EXCEPTION 'a planner set lists %, which no earlier file defines', r.name;
        ELSIF r.conflicting_parameter IS NOT NULL THEN
            RAISE EXCEPTION 'function % has two values for %', r.name, r.conflicting_parameter;
        END IF;
        EXECUTE format('ALTER FUNCTION %s %s', r.routine, r.clauses);
    END LOOP;
END $$;
