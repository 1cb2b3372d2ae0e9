-- Stores the delayed ones of the jobs as timers.
CREATE OR REPLACE FUNCTION queen._schedule_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[], p_sealed boolean,
    p_producer_sub text)
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp(); -- the jobs of a call are requested together
    r record;
BEGIN
    -- A loop guarantees the lock order. Sequence numbers are drawn before sorting, in input order.
    FOR r IN
        WITH jobs AS MATERIALIZED (
            SELECT j AS job, nextval('queen.log_timers_id_seq') AS sequence FROM unnest(p_jobs) j WHERE j.deliver_at IS NOT NULL)
        SELECT * FROM jobs j ORDER BY (j.job).timer_key COLLATE "C"
    LOOP
        RETURN NEXT queen._schedule_job(p_tenant_id, p_queue, r.job, p_sealed, p_producer_sub, r.sequence, v_now);
    END LOOP;
END $$;

-- Stores one delayed job. Locks and errors are those of _store_timer.
CREATE OR REPLACE FUNCTION queen._schedule_job(
    p_tenant_id uuid, p_queue text, r_job queen._new_job, p_sealed boolean, p_producer_sub text, p_sequence bigint,
    p_requested_at timestamptz DEFAULT NULL
) RETURNS queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_timer queen.log_timers;
    r_stored queen.timer_result_row;
    v_reference text;
    v_request text;
BEGIN
    r_timer.tenant_id := p_tenant_id;
    r_timer.queue := p_queue;
    r_timer.encrypted := p_sealed;
    r_timer.producer_sub := p_producer_sub;
    -- With an id of its own, the timer records where it has fired.
    r_timer.transaction_id := coalesce(r_job.id, queen._new_job_id(p_queue));
    -- The default is partition/id, escaped as in _timer_key_prefix, or the id alone for a job without a key.
    r_timer.timer_key := coalesce(r_job.timer_key,
        concat(replace(replace(nullif(r_job.partition, 'Default'), '%', '%25'), '/', '%2F') || '/', r_timer.transaction_id));
    r_timer.partition := r_job.partition;
    r_timer.payload := r_job.payload;
    r_timer.headers := r_job.headers;
    r_timer.deliver_at := r_job.deliver_at;
    r_timer.expires_at := r_job.expires_at;
    r_timer.updated_at := p_requested_at;
    IF r_job.key_role IS NOT NULL THEN
        r_timer.key_role := r_job.key_role;
        r_timer.unique_key := r_job.unique_key;
        r_timer.repeated_job := r_job.repeated_job;
    END IF;
    r_stored := queen._store_timer(r_timer, p_sequence);
    v_reference := queen._encode_reference(p_queue, r_timer.partition, r_stored.transaction_id, p_offset => NULL,
        p_deliver_at => r_stored.deliver_at);
    IF r_job.id IS NOT NULL THEN
        -- Remember the request for a debounced job, so that a client can repeat it.
        v_request := queen._debounce_request_key(p_queue, r_timer.timer_key, r_job.id);
        IF v_request IS NOT NULL THEN
            -- Only the holder of the timer writes this row, so it can be locked out of order.
            PERFORM queen._kv_put(p_tenant_id, 'regent.jobs', v_request, to_jsonb(v_reference),
                clock_timestamp() + interval '10 minutes', p_expect => NULL, p_now => clock_timestamp());
        END IF;
    END IF;
    -- A job that has replaced a timer is reported as a duplicate.
    RETURN ROW(r_job.item, v_reference, r_stored.status = 'rescheduled', r_stored.transaction_id)::queen.enqueued_job;
END $$;
