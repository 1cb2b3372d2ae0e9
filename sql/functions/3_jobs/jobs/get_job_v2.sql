/*
 * Returns the status of a job. Always returns one row.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    a few index lookups for each group and redrive of the job. For an old reference without an offset, also the ids of up to
 *            10,000 segments.
 * Raises:    QN400 for an invalid reference or group; QN403 for another tenant.
 */
CREATE OR REPLACE FUNCTION queen.get_job_v2(p_reference text, p_group text DEFAULT NULL, p_tenant_id uuid DEFAULT NULL)
RETURNS SETOF queen.job_row_v2
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN NEXT queen._job_status(queen._tenant(p_tenant_id), p_reference, p_group);
END $$;
COMMENT ON FUNCTION queen.get_job_v2(text, text, uuid) IS
'Returns what has become of the job with a reference in a consumer group. Without p_group, it reports the workers of '
'the queue''s task, or else the group that is furthest from having completed it. The state is unknown after retention '
'has deleted the message, unless it still has a dead letter. If the reference has only an id, the result has one that '
'names this job for good.';

-- Implements get_job_v2 for any tenant.
CREATE OR REPLACE FUNCTION queen._job_status(p_tenant_id uuid, p_reference text, p_group text) RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_ref queen._reference := queen._parse_reference(p_reference);
    r_place queen._job_place := queen._find_job(p_tenant_id, r_ref);
    v_task_group text := (
        SELECT queen._definition_group(d.definition) FROM queen.queue_definitions d
        WHERE d.tenant_id = p_tenant_id AND d.queue = r_ref.queue AND d.expires_at IS NULL AND p_group IS NULL);
    r_job queen.job_row_v2;
BEGIN
    -- Report the task's group, or else the one that is furthest from having completed the job. As in the pending counts,
    -- queue mode counts only if no named group reads the queue, or if it has the message.
    SELECT * INTO r_job FROM queen._jobs_at(r_place, r_ref, p_group) j
    ORDER BY (j.consumer_group = v_task_group) IS NOT TRUE, j.state = 'unknown', -- false sorts first
        j.consumer_group = '__QUEUE_MODE__' AND j.state NOT IN ('running', 'canceling'),
        array_position('{canceling,running,retrying,pending,dead_letter,canceled,completed}', j.state), j.consumer_group COLLATE "C"
    LIMIT 1;
    IF NOT FOUND THEN -- it is neither a message nor an arrival
        r_job.state := CASE WHEN (r_place.timer).queue IS NOT NULL THEN 'scheduled' WHEN r_place.canceled_at IS NOT NULL THEN 'canceled'
            ELSE 'unknown' END;
        r_job.queue := r_ref.queue;
        r_job.partition := r_ref.partition;
        r_job.consumer_group := p_group;
        r_job.run_at := (r_place.timer).fire_at;
        r_job.attempts := CASE WHEN r_job.state <> 'unknown' THEN 0 END;
        r_job.last_error := (r_place.timer).last_error;
        r_job.finished_at := r_place.canceled_at;
        r_job.limited := false;
        r_job.expires_at := (r_place.timer).expires_at;
        IF queen._has_timer_expired(r_place.timer) THEN
            r_job := queen._as_expired(r_job);
        END IF;
    END IF;
    r_job.expired := r_job.expired IS TRUE;
    r_job.output_pending := r_job.output_pending IS TRUE;
    r_job.transaction_id := r_ref.transaction_id;
    -- A redriven message has the id dlq:<uuid>, but its job shows its first id.
    IF starts_with(r_ref.transaction_id, 'dlq:') AND r_job.partition_id IS NOT NULL THEN
        r_job.transaction_id := queen._job_id(r_ref.transaction_id, r_job.partition_id, r_job.consumer_group, r_job.state, r_job."offset");
    END IF;
    -- A reference with only an id is completed with the offset or the time of the job that was found.
    r_job.reference := CASE WHEN num_nonnulls(r_ref."offset", r_ref.stored_from) > 0 THEN p_reference
        WHEN r_place."offset" >= 0
            THEN queen.reference_v1(r_ref.queue, queen._partition_name(r_place.partition_id), r_ref.transaction_id, r_place."offset")
        ELSE queen.reference_v1(r_ref.queue, r_ref.partition, r_ref.transaction_id,
            p_deliver_at => coalesce((r_place.timer).deliver_at, (r_place.arrival).enqueued_at)) END;
    RETURN r_job;
END $$;

-- Returns the job at a place in each group, or only in p_group. There is no row unless it is a message or an arrival.
CREATE OR REPLACE FUNCTION queen._jobs_at(r_place queen._job_place, r_ref queen._reference, p_group text) RETURNS SETOF queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_group = '' THEN
        PERFORM queen._raise('QN400', 'consumerGroup must not be empty', 'consumerGroup');
    END IF;
    PERFORM queen._check_name(coalesce(p_group, ''), 'consumerGroup');
    IF r_place.partition_id IS NOT NULL THEN
        RETURN QUERY SELECT *
            FROM queen._message_jobs(r_place.partition_id, r_place."offset", r_ref.transaction_id, p_group, clock_timestamp());
    ELSIF (r_place.arrival).id IS NOT NULL THEN
        RETURN QUERY SELECT * FROM queen._arrival_jobs(r_place.arrival, r_ref.queue, p_group);
    END IF;
END $$;

-- Returns the id that the job of a reference shows, which differs from the one in the reference after a redrive.
CREATE OR REPLACE FUNCTION queen._referenced_id(p_tenant_id uuid, p_reference text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_id text := (queen._parse_reference(p_reference)).transaction_id;
BEGIN
    RETURN CASE WHEN starts_with(v_id, 'dlq:') THEN (queen._job_status(p_tenant_id, p_reference, p_group => NULL)).transaction_id
        ELSE v_id END;
END $$;
