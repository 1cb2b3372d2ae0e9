/*
 * PostgreSQL cannot tell how much space is free, so this writes a temporary file of about 140 kB beside Regent's tables.
 * That also works on a standby.
 *
 * Raises:    53100 if the disk is full.
 */
CREATE OR REPLACE FUNCTION queen.log_probe_disk_v1() RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET work_mem = '64kB'
SET temp_tablespaces = '' AS $$
BEGIN
    PERFORM set_config('temp_tablespaces', quote_ident(t.spcname), true)
    FROM pg_catalog.pg_class c JOIN pg_catalog.pg_tablespace t ON t.oid = c.reltablespace
    WHERE c.oid = 'queen.log_segments'::regclass AND has_tablespace_privilege(t.oid, 'CREATE');
    PERFORM count(*) FROM generate_series(1, 10000); -- exceeds work_mem, and so goes to a file
EXCEPTION WHEN configuration_limit_exceeded THEN
    RETURN; -- temp_file_limit says nothing about the disk
END $$;
COMMENT ON FUNCTION queen.log_probe_disk_v1() IS
'Writes a small temporary file, and so fails with SQLSTATE 53100 if the disk of Regent''s tables is full.';
