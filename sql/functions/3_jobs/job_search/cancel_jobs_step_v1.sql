-- Cancels a batch of jobs. Locks, isolation, bounds and errors are those of _run_bulk_action.
CREATE OR REPLACE FUNCTION queen.cancel_jobs_step_v1(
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
    RETURN queen._run_bulk_action('cancel', p_filter, p_after, p_dry_run, p_before, p_limit, p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.cancel_jobs_step_v1(jsonb, text, boolean, timestamptz, integer, uuid) IS
'Cancels the next jobs that match a filter of search_jobs_v1, which needs queue, task or "all": true for all tasks. '
'Commit, and pass the result''s next as p_after until it is null. Jobs that were enqueued after the first step, or from p_before on, are left '
'alone. p_dry_run only counts. A step holds the partitions of its jobs until its transaction ends. '
'cancel_jobs_v1 runs all steps.';
