-- Ends the back-offs of all matching jobs. Locks, isolation, bounds and errors are those of log_change_jobs_v1.
CREATE OR REPLACE PROCEDURE queen.retry_jobs_v1(
    p_filter jsonb,
    p_dry_run boolean DEFAULT false,
    p_before timestamptz DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    INOUT matched bigint DEFAULT NULL,
    INOUT changed bigint DEFAULT NULL
)
LANGUAGE plpgsql AS $$
DECLARE
    v_canceling bigint;
    v_kept bigint;
BEGIN
    CALL queen.log_change_jobs_v1('retry', p_filter, p_dry_run, p_before, p_tenant_id, matched, changed, v_canceling, v_kept);
END $$;
COMMENT ON PROCEDURE queen.retry_jobs_v1(jsonb, boolean, timestamptz, uuid, bigint, bigint) IS
'Ends the back-offs of the failed jobs that match a filter, or with "state": "postponed" the postponements. It is called like '
'cancel_jobs_v1. A job that is due already matches, but is not changed.';
