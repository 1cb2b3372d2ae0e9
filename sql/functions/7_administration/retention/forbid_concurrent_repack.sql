/*
 * After REPACK (CONCURRENTLY), which PostgreSQL 19 has added, a table looks empty to a snapshot from before its end. Every function
 * could then decide wrongly. PostgreSQL refuses the command for a table with REPLICA IDENTITY FULL, so this function sets that
 * for up to p_max_tables tables, and returns their number. It passes over a table that it cannot lock within p_wait.
 *
 * Earlier versions are left alone, because with logical decoding that identity writes each old row to the WAL. An installation sets
 * it, and so does maintenance, for a table that was busy then and after an upgrade of PostgreSQL.
 *
 * Locks:     those tables, ACCESS EXCLUSIVE. The caller should commit soon.
 * Bounds:    the objects of the two schemas.
 */
CREATE OR REPLACE FUNCTION queen._forbid_concurrent_repack(p_max_tables integer, p_wait text) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := current_setting('lock_timeout');
    v_table regclass;
    v_count integer := 0;
BEGIN
    IF current_setting('server_version_num')::integer < 190000 THEN
        RETURN 0;
    END IF;
    PERFORM set_config('lock_timeout', p_wait, true);
    -- A loop with dynamic SQL, because each table needs a statement of its own.
    FOR v_table IN
        SELECT d.objid FROM pg_catalog.pg_depend d
        WHERE d.refclassid = 'pg_catalog.pg_namespace'::regclass AND d.classid = 'pg_catalog.pg_class'::regclass
          AND d.refobjid IN (to_regnamespace('queen'), to_regnamespace('queen_streams'))
          AND (SELECT c.relkind = 'r' AND c.relreplident <> 'f' AND pg_has_role(c.relowner, 'USAGE') FROM pg_catalog.pg_class c WHERE c.oid = d.objid)
    LOOP
        BEGIN
            EXECUTE format('ALTER TABLE %s REPLICA IDENTITY FULL', v_table);
            v_count := v_count + 1;
        EXCEPTION WHEN lock_not_available OR object_in_use THEN
            NULL;
        END;
        EXIT WHEN v_count >= p_max_tables;
    END LOOP;
    PERFORM set_config('lock_timeout', v_timeout, true);
    RETURN v_count;
END $$;
