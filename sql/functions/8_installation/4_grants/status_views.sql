-- Lists the public views, once for each function that they call, and the roles that may read them, for the grants below and
-- for the doctor.
CREATE OR REPLACE FUNCTION queen._status_views() RETURNS TABLE (view text, routine text, roles text[])
LANGUAGE sql STABLE AS $$
    -- EXECUTE is checked against the user of a view, so its function must be granted too.
    SELECT v.view, v.routine, '{queen_reader,queen_admin,queen_server}'::text[]
    FROM (VALUES
        ('queue_status', 'list_queue_status_v1'), ('group_status', 'list_group_status_v1'),
        ('partition_status', 'list_partition_status_v1'), ('sink_status', 'list_sink_status_v1'),
        ('retention_status', 'list_retention_status_v1'), ('maintenance_status', 'list_maintenance_status_v1'),
        ('partition_pins', 'list_partition_pins_v1'),
        ('jobs', 'log_list_task_queues_v1'), ('jobs', 'log_is_shared_queue_v1'), ('jobs', 'log_slice_task_v1'),
        ('jobs', 'log_next_job_page_v1'), ('jobs', 'log_read_job_page_v1'),
        ('task_status', 'log_list_task_status_v1'), ('worker_status', 'log_list_worker_status_v1')) v (view, routine)
$$;

DO $$
DECLARE
    r record;
BEGIN
    FOR r IN SELECT w.rolname, v.view, v.routine FROM queen._status_views() v
        JOIN pg_catalog.pg_roles w ON w.rolname = ANY (v.roles)
    LOOP
        PERFORM queen._grant_use('SCHEMA', 'queen', r.rolname);
        PERFORM queen._grant_use('TABLE', 'queen.' || r.view, r.rolname);
        PERFORM queen._grant_use('ROUTINE', ('queen.' || r.routine)::regproc::regprocedure::text, r.rolname);
    END LOOP;
END $$;
