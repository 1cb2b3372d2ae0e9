-- Redrives a batch of jobs. Locks, isolation, bounds and errors are those of _run_bulk_action.
CREATE OR REPLACE FUNCTION queen.redrive_jobs_step_v1(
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
    RETURN queen._run_bulk_action('redrive', p_filter, p_after, p_dry_run, p_before, p_limit, p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.redrive_jobs_step_v1(jsonb, text, boolean, timestamptz, integer, uuid) IS
'Redrives the next dead letters whose jobs match a filter, each to the group that failed. It is called like '
'cancel_jobs_step_v1, and also leaves the jobs alone that have failed after the first step. To repeat the first '
'step safely, pass p_before, or give the filter an actionId as for rerun_jobs_step_v1.';
