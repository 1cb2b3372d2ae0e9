-- Enqueues all matching jobs again. Locks, isolation, bounds and errors are those of log_change_jobs_v1.
CREATE OR REPLACE PROCEDURE queen.rerun_jobs_v1(
    p_filter jsonb,
    p_dry_run boolean DEFAULT false,
    p_before timestamptz DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    INOUT matched bigint DEFAULT NULL,
    INOUT changed bigint DEFAULT NULL,
    INOUT kept bigint DEFAULT NULL
)
LANGUAGE plpgsql AS $$
DECLARE
    v_canceling bigint;
BEGIN
    CALL queen.log_change_jobs_v1('rerun', p_filter, p_dry_run, p_before, p_tenant_id, matched, changed, v_canceling, kept);
END $$;
COMMENT ON PROCEDURE queen.rerun_jobs_v1(jsonb, boolean, timestamptz, uuid, bigint, bigint, bigint) IS
'Enqueues a new job, without an id, for each completed job of a task that matches a filter. It is called like cancel_jobs_v1. '
'The task''s rules apply. kept counts the jobs to which they cannot be applied, and a warning says why. '
'Unless the filter names their task, it leaves out hooks and children. For a week, a call with the same filter and the same '
'p_before in the past continues the earlier one, and enqueues no job twice.';
