/*
 * Tells why a job does not run. It is apart from get_job_v2, which clients poll.
 *
 * Isolation: any.
 * Bounds:    the lookups for the job's status, the tenant's workers, the group's slots, and the states of 1000 messages.
 * Raises:    QN400 for an invalid reference or group; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.explain_job_v1(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.job_wait_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_job queen.job_row_v2 := queen._job_status(v_tenant, p_reference, p_group);
BEGIN
    IF r_job.state = 'scheduled' THEN
        RETURN NEXT queen._job_wait('scheduled', CASE
            WHEN r_job.last_error IS NOT NULL THEN 'It is due but could not be stored, which is tried again at %s.'
            WHEN r_job.run_at > clock_timestamp() - interval '10 seconds' THEN 'It is scheduled for %s.'
            WHEN queen._is_paused('maintenance_mode') THEN 'It has been due since %s, but pushes are paused on the whole server.'
            ELSE 'It has been due since %s, but no server has fired its timer.' END, r_job.run_at);
    ELSIF r_job.state IN ('pending', 'retrying') THEN
        RETURN NEXT queen._why_waiting(r_job, queen._find_queue(r_job.queue, v_tenant));
    ELSIF r_job.state = 'canceling' THEN
        RETURN NEXT queen._explain_canceling(v_tenant, r_job);
    END IF;
END $$;
COMMENT ON FUNCTION queen.explain_job_v1(text, text, uuid) IS
'Says in one sentence why a scheduled, pending or retrying job does not run, or what a canceling one waits for. '
'It returns no row for a job in another state.';

-- Builds a result of explain_job_v1. %s in p_text stands for p_until.
CREATE OR REPLACE FUNCTION queen._job_wait(p_cause text, p_text text, p_until timestamptz DEFAULT NULL) RETURNS queen.job_wait_row
LANGUAGE sql STABLE AS $$
    SELECT ROW(p_cause, replace(p_text, '%s', coalesce(queen._utc_seconds(p_until), '')), p_until, NULL)::queen.job_wait_row
$$;

CREATE OR REPLACE FUNCTION queen._utc_seconds(p_at timestamptz) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT to_char(queen._clamp_time(p_at) AT TIME ZONE 'UTC', 'YYYY-MM-DD HH24:MI:SS "UTC"')
$$;
