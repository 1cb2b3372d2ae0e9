-- Reports a full disk. VACUUM needs a few pages, which the first statement releases.
CREATE OR REPLACE FUNCTION queen._doctor_disk() RETURNS SETOF queen.doctor_row
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen.log_probe_disk_v1();
EXCEPTION WHEN disk_full THEN
    RETURN QUERY
    SELECT 'disk', 'error', format('database %s', current_database()),
        'its disk is full, so writes fail. Add space, or delete messages and then run the statements, which make their space available again. '
        'Until then, do not run VACUUM FULL or REINDEX. See docs/operate/troubleshooting.md#the-disk-is-full',
        E'TRUNCATE queen.disk_reserve;\nCALL queen.run_maintenance_v1();\n'
        'VACUUM (TRUNCATE) queen.log_segments, queen.log_txns, queen.log_hashes, queen.log_outcomes, queen.log_dlq, queen.kv;';
END $$;
