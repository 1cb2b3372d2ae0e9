-- Redrives all matching jobs. Locks, isolation, bounds and errors are those of log_change_jobs_v1.
CREATE OR REPLACE PROCEDURE queen.redrive_jobs_v1(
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
    CALL queen.log_change_jobs_v1('redrive', p_filter, p_dry_run, p_before, p_tenant_id, matched, changed, v_canceling, kept);
END $$;
COMMENT ON PROCEDURE queen.redrive_jobs_v1(jsonb, boolean, timestamptz, uuid, bigint, bigint, bigint) IS
'Runs the dead letters that match a filter again. It is called like cancel_jobs_v1. If some are kept, for example '
'because an unfinished job has the same unique key, a warning says why. A child whose parent has continued without it is '
'kept unless the filter has "includeCaught": true. With "fromStep", it rewinds each job as redrive_job_v1 does, and keeps those '
'without that step. It also keeps a job with steps whose failure it would not forget.';
