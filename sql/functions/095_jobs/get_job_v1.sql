/*
 * Returns the status of a job. Always returns one row.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    as _locate_job and _group_jobs.
 * Raises:    QN400 for an invalid reference or group; QN403 as _tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_job_v1(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.job_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET jit = off AS $$
BEGIN
    RETURN NEXT queen._job(queen._tenant(p_tenant_id), queen._parse_reference(p_reference), p_group);
END $$;
COMMENT ON FUNCTION queen.get_job_v1(text, text, uuid) IS
'Returns what has become of the job with a reference in a consumer group. Without p_group, it reports the group that '
'is furthest from having completed it. The state is unknown after retention has deleted the message.';

-- Returns the job of a reference in each group, or only in p_group. There is no row if the message is not found.
CREATE OR REPLACE FUNCTION queen._jobs(p_tenant_id uuid, r_ref queen._reference, p_group text) RETURNS SETOF queen.job_row
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_group = '' THEN
        PERFORM queen._raise('QN400', 'consumerGroup must not be empty', 'consumerGroup');
    END IF;
    PERFORM queen._check_name(coalesce(p_group, ''), 'consumerGroup');
    RETURN QUERY
    SELECT j.*
    FROM queen._named_queue(p_tenant_id, r_ref.queue) q
    CROSS JOIN LATERAL queen._locate_job(q.id, r_ref) l
    CROSS JOIN LATERAL queen._group_jobs(l.partition_id, l.at, r_ref.transaction_id, p_group, clock_timestamp()) j;
END $$;

-- Implements get_job_v1. As in the pending counts, queue mode counts only if no named group reads the queue, or if it
-- has the message.
CREATE OR REPLACE FUNCTION queen._job(p_tenant_id uuid, r_ref queen._reference, p_group text) RETURNS queen.job_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_timer queen.log_timers := queen._timer_of(p_tenant_id, r_ref);
    r queen.job_row;
BEGIN
    IF r_timer.queue IS NULL THEN
        SELECT * INTO r FROM queen._jobs(p_tenant_id, r_ref, p_group) j
        ORDER BY j.consumer_group = '__QUEUE_MODE__' AND j.state NOT IN ('running', 'canceling'),
            array_position('{canceling,running,retrying,pending,dead_letter,canceled,completed}', j.state),
            j.consumer_group COLLATE "C"
        LIMIT 1;
    END IF;
    IF r.state IS NULL THEN
        r.state := CASE WHEN r_timer.queue IS NOT NULL THEN 'scheduled'
            WHEN queen._job_value(p_tenant_id, queen._canceled_timer_key(r_ref)) IS NOT NULL THEN 'canceled'
            ELSE 'unknown' END;
        r.queue := r_ref.queue;
        r.partition := r_ref.partition;
        r.consumer_group := p_group;
        r.run_at := r_timer.fire_at;
        r.attempts := CASE WHEN r.state <> 'unknown' THEN 0 END;
        r.last_error := r_timer.last_error;
        r.limited := false;
    END IF;
    r.transaction_id := r_ref.transaction_id;
    RETURN r;
END $$;
