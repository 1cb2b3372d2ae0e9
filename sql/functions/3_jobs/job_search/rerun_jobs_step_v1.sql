-- Enqueues a batch of completed jobs again. Locks, isolation, bounds and errors are those of _run_bulk_action.
CREATE OR REPLACE FUNCTION queen.rerun_jobs_step_v1(
    p_filter jsonb,
    p_after text DEFAULT NULL,
    p_dry_run boolean DEFAULT false,
    p_before timestamptz DEFAULT NULL,
    p_limit integer DEFAULT 1000,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN queen._run_bulk_action('rerun', p_filter, p_after, p_dry_run, p_before, p_limit, p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.rerun_jobs_step_v1(jsonb, text, boolean, timestamptz, integer, uuid) IS
'Enqueues a new job for each of the next completed jobs of tasks that match a filter. It is called like cancel_jobs_step_v1. '
'Unless the filter names their task, it leaves out hooks and children. For a week, a step that is repeated only returns its result. '
'The first step is recognized by its filter and p_before, or by the filter''s actionId, which is any text that is unique to the action.';
