/*
 * Ends the back-off of a job.
 *
 * Locks:     the cursors of the groups in which it is retrying, then its open messages; waits at most 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    a few index lookups for each group and redrive of the job. For an old reference without an offset, also the ids of up to
 *            10,000 segments.
 * Raises:    QN400 for an invalid reference or group; QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.retry_job_v1(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.job_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_ref queen._reference := queen._parse_reference(p_reference);
    r_job queen.job_row_v2;
BEGIN
    PERFORM queen._require_read_committed();
    FOR r_job IN
        SELECT * FROM queen._jobs_at(queen._find_job(v_tenant, r_ref), r_ref, p_group) j
        WHERE j.state = 'retrying' AND j.run_at IS NOT NULL
        ORDER BY j.partition_id, j.consumer_group COLLATE "C"
    LOOP
        PERFORM queen._end_backoff(r_job.partition_id, r_job.consumer_group, r_job."offset", r_job.run_at);
        PERFORM queen._record_task_event(o.queue_id, 'changed') FROM queen._owner(r_job.partition_id) o;
    END LOOP;
    RETURN QUERY SELECT * FROM queen.get_job_v1(p_reference, p_group, v_tenant);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.retry_job_v1(text, text, uuid) IS
'Ends the back-off of a job in a consumer group, or without p_group in all, and returns its status. A job in any other '
'state than retrying is left as it is; redrive a dead letter instead.';
