-- Returns the messages that delayed or unique jobs repeat by their id. A push finds those of the other jobs. A delayed
-- job is a duplicate only if the message will still be within the deduplication window when the job is due.
CREATE OR REPLACE FUNCTION queen._stored_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[]) RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_request text := queen._debounce_request_key(p_queue, p_jobs[1].timer_key, p_jobs[1].id); -- such a job is alone
    v_reference text := CASE WHEN v_request IS NOT NULL THEN queen._job_value(p_tenant_id, v_request) #>> '{}' END;
    v_digits text;
    r_job queen._new_job;
BEGIN
    IF v_reference IS NOT NULL THEN
        RETURN NEXT ROW(1, v_reference, true, (queen._parse_reference(v_reference)).transaction_id)::queen.enqueued_job;
        RETURN;
    END IF;
    -- A job can have both results, of which the second counts. The first is needed for ids that job_ids lacks.
    RETURN QUERY
    SELECT j.item, queen.reference_v1(p_queue, t.name, j.id, f.at), true, j.id
    FROM queen._named_queue(p_tenant_id, p_queue) q
    CROSS JOIN LATERAL (
        SELECT * FROM unnest(p_jobs) x WHERE x.id IS NOT NULL AND num_nonnulls(x.deliver_at, x.unique_key) > 0 AND q.dedup_window_seconds > 0
        OFFSET 0) j
    CROSS JOIN LATERAL (SELECT * FROM queen._timer_partition(p_tenant_id, p_queue, j.partition, j.id, j.headers) OFFSET 0) t
    CROSS JOIN LATERAL (
        SELECT p.id, queen._find_hashed(p.id, (SELECT x.log_start FROM queen.log_partitions x WHERE x.id = p.id), j.id) AS at
        FROM queen._named_partition(q.id, t.name) p OFFSET 0) f
    WHERE f.at IS NOT NULL AND greatest(j.deliver_at, clock_timestamp())
        <= (SELECT s.created_at FROM queen._segment_at(f.id, f.at) s) + make_interval(secs => q.dedup_window_seconds);
    -- A loop, because most of these jobs have a generated id, and then start no statement.
    FOREACH r_job IN ARRAY p_jobs LOOP
        CONTINUE WHEN r_job.id IS NULL OR num_nonnulls(r_job.deliver_at, r_job.unique_key) = 0 OR r_job.partition <> 'Default';
        v_digits := coalesce(v_digits, queen._queue_digits(p_queue));
        CONTINUE WHEN right(r_job.id, 3) = v_digits AND queen._looks_generated(r_job.id);
        RETURN QUERY
        SELECT r_job.item, queen.reference_v1(p_queue, k.partition, r_job.id, k.at), true, r_job.id
        FROM queen._named_queue(p_tenant_id, p_queue) q
        CROSS JOIN LATERAL queen._recorded_job(queen._id_hash(q.id, r_job.id), CASE WHEN q.ordered THEN 0 ELSE queen._priority_base(r_job.headers) END) k
        WHERE q.dedup_window_seconds > 0 AND queen._message_key(r_job.headers) IS NULL
          AND greatest(r_job.deliver_at, clock_timestamp()) <= k.stored_at + make_interval(secs => q.dedup_window_seconds);
    END LOOP;
END $$;
