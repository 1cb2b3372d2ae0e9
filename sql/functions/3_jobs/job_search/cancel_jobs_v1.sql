-- Cancels all matching jobs. Locks, isolation, bounds and errors are those of log_change_jobs_v1.
CREATE OR REPLACE PROCEDURE queen.cancel_jobs_v1(
    p_filter jsonb,
    p_dry_run boolean DEFAULT false,
    p_before timestamptz DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    INOUT matched bigint DEFAULT NULL,
    INOUT changed bigint DEFAULT NULL,
    INOUT canceling bigint DEFAULT NULL
)
LANGUAGE plpgsql AS $$
DECLARE
    v_kept bigint;
BEGIN
    CALL queen.log_change_jobs_v1('cancel', p_filter, p_dry_run, p_before, p_tenant_id, matched, changed, canceling, v_kept);
END $$;
COMMENT ON PROCEDURE queen.cancel_jobs_v1(jsonb, boolean, timestamptz, uuid, bigint, bigint, bigint) IS
'Cancels the unfinished jobs that match a filter of search_jobs_v1, which must not be empty unless it has "all": true. The '
'state retrying selects no postponed job. It commits after each 1,000 jobs, so call it outside of a transaction block. Jobs that '
'are enqueued during the call, or from p_before on, are left alone. p_dry_run only counts. It returns how many jobs '
'matched, how many it canceled, and how many of those are still canceling. Unless the filter names their task, it leaves out '
'the jobs of hooks and their descendants. If it names the state dead_letter, it also cancels the dead letters of tasks with on_cancel.';
