/*
 * Stores jobs for all functions that enqueue them. A job is a duplicate first by its id and then by its key, so that one
 * which is repeated after its end neither runs again nor takes the key from a later job of the call. p_sealed tells
 * whether a server has encrypted the payloads, and is NULL for other callers.
 *
 * Locks:     as _release_replaced_jobs and _reserve_keys, then the timers in key order, then as push_many_v2.
 * Raises:    QN409 if the encryption does not match the queue's.
 */
CREATE OR REPLACE FUNCTION queen._enqueue(
    p_tenant_id uuid,
    p_queue text,
    p_jobs queen._new_job[],
    p_sealed boolean,
    p_producer_sub text
) RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer := cardinality(p_jobs);
    v_same integer[] := array_fill(NULL::integer, ARRAY[v_count]); -- the earlier job of the call that each repeats
    v_results queen.enqueued_job[] := array_fill(NULL::queen.enqueued_job, ARRAY[v_count]);
    v_keys text[];
    v_replaced text[]; -- timer keys
    v_has_ids boolean := false;
    v_has_keys boolean := false;
    v_may_replace boolean := false;
    v_delayed integer := 0;
    r_job queen._new_job;
    r_out queen.enqueued_job;
    r record;
BEGIN
    PERFORM queen._check_timer_key(p_queue, '-');
    IF (p_sealed IS TRUE) <> ((SELECT q.encryption_enabled FROM queen._named_queue(p_tenant_id, p_queue) q) IS TRUE) THEN
        PERFORM queen._raise('QN409', 'the queue is encrypted: enqueue its jobs over HTTP') WHERE p_sealed IS NULL;
        PERFORM queen._raise('QN409', 'the encryption of the payload does not match the queue', 'p_sealed[0]');
    END IF;
    p_sealed := p_sealed IS TRUE;
    -- For one job, starting a statement costs more than its work, so those that would find nothing are skipped.
    FOREACH r_job IN ARRAY p_jobs LOOP
        v_has_ids := v_has_ids OR r_job.id IS NOT NULL;
        v_has_keys := v_has_keys OR r_job.unique_key IS NOT NULL;
        v_may_replace := v_may_replace OR r_job.timer_key IS NOT NULL;
        v_delayed := v_delayed + num_nonnulls(r_job.deliver_at);
    END LOOP;
    IF v_has_ids AND v_count > 1 THEN
        FOR r IN
            SELECT j.item, min(j.item) OVER (PARTITION BY j.id COLLATE "C", j.partition COLLATE "C",
                CASE WHEN j.deliver_at IS NULL THEN queen._priority_base(j.headers) END) AS first
            FROM unnest(p_jobs) j WHERE j.id IS NOT NULL
        LOOP
            v_same[r.item] := nullif(r.first, r.item);
        END LOOP;
    END IF;
    IF v_has_ids THEN
        FOR r_out IN SELECT * FROM queen._stored_jobs(p_tenant_id, p_queue, p_jobs) LOOP
            v_results[r_out.item] := r_out;
        END LOOP;
        p_jobs := ARRAY(SELECT j FROM unnest(p_jobs) j WHERE v_same[j.item] IS NULL AND (v_results[j.item]).item IS NULL);
    END IF;

    IF v_may_replace THEN
        v_replaced := queen._release_replaced_jobs(p_tenant_id, p_queue, p_jobs);
    END IF;
    IF v_has_keys THEN
        v_keys := ARRAY(SELECT j.unique_key FROM unnest(p_jobs) j WHERE j.unique_key IS NOT NULL);
    END IF;
    IF v_keys <> '{}' THEN
        p_jobs := queen._keys_of_last_requests(p_tenant_id, p_queue, p_jobs);
        FOR r IN
            SELECT k.items, h.reference
            FROM (SELECT j.unique_key COLLATE "C" AS key, array_agg(j.item ORDER BY j.item) AS items FROM unnest(p_jobs) j GROUP BY 1) k
            FULL JOIN queen._reserve_keys(p_tenant_id, p_queue, v_keys, queen._outdated_holders(p_tenant_id, p_queue, p_jobs)) h
                ON h.key COLLATE "C" = k.key -- FULL rules out a nested loop
            WHERE num_nonnulls(k.key) = 1
        LOOP
            FOR i IN 2..cardinality(r.items) LOOP
                v_same[r.items[i]] := r.items[1];
            END LOOP;
            CONTINUE WHEN r.reference IS NULL;
            v_results[r.items[1]] := ROW(r.items[1], r.reference, true, (queen._parse_reference(r.reference)).transaction_id)::queen.enqueued_job;
        END LOOP;
        p_jobs := ARRAY(SELECT j FROM unnest(p_jobs) j WHERE v_same[j.item] IS NULL AND (v_results[j.item]).item IS NULL);
    END IF;

    -- A scheduled job is no longer wanted even if its replacement is the duplicate of another job.
    IF v_replaced IS NOT NULL THEN
        PERFORM queen._delete_timer(p_tenant_id, p_queue, t.key)
        FROM (SELECT unnest(v_replaced) EXCEPT SELECT j.timer_key FROM unnest(p_jobs) j) t (key);
    END IF;
    IF v_delayed > 0 THEN
        FOR r_out IN SELECT * FROM queen._schedule_jobs(p_tenant_id, p_queue, p_jobs, p_sealed, p_producer_sub) LOOP
            v_results[r_out.item] := r_out;
        END LOOP;
    END IF;
    IF v_delayed < v_count THEN
        FOR r_out IN SELECT * FROM queen._push_jobs(p_tenant_id, p_queue, p_jobs, p_sealed, p_producer_sub) LOOP
            v_results[r_out.item] := r_out;
        END LOOP;
    END IF;
    IF v_has_keys THEN
        -- A timer that has replaced another is a duplicate, but has been stored.
        PERFORM queen._assign_keys(p_tenant_id, p_queue, array_agg(j.unique_key), array_agg((v_results[j.item]).reference))
        FROM unnest(p_jobs) j WHERE j.unique_key IS NOT NULL AND (j.deliver_at IS NOT NULL OR NOT (v_results[j.item]).duplicate);
    END IF;

    FOR i IN 1..v_count LOOP
        r_out := v_results[coalesce(v_same[i], i)];
        r_out.duplicate := r_out.duplicate OR v_same[i] IS NOT NULL;
        v_results[i] := r_out;
        r_out.item := i - 1;
        RETURN NEXT r_out;
    END LOOP;
END $$;

-- Returns the messages that delayed or unique jobs repeat by their id. A push finds those of the other jobs. A delayed
-- job is a duplicate only if the message will still be within the deduplication window when the job is due.
CREATE OR REPLACE FUNCTION queen._stored_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[]) RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_request text := queen._debounce_request_key(p_queue, p_jobs[1].timer_key, p_jobs[1].id); -- such a job is alone
    v_reference text := CASE WHEN v_request IS NOT NULL THEN queen._job_value(p_tenant_id, v_request) #>> '{}' END;
BEGIN
    IF v_reference IS NOT NULL THEN
        RETURN NEXT ROW(1, v_reference, true, (queen._parse_reference(v_reference)).transaction_id)::queen.enqueued_job;
        RETURN;
    END IF;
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
END $$;

-- Stores the delayed ones of the jobs as timers.
CREATE OR REPLACE FUNCTION queen._schedule_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[], p_sealed boolean, p_producer_sub text)
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_job record;
    r queen.log_timers;
    r_stored queen.timer_result_row;
    v_reference text;
    v_request text;
BEGIN
    r.tenant_id := p_tenant_id;
    r.queue := p_queue;
    r.encrypted := p_sealed;
    r.producer_sub := p_producer_sub;
    -- A loop guarantees the lock order. Sequence numbers are drawn before sorting, in input order.
    FOR r_job IN
        WITH jobs AS MATERIALIZED (SELECT j.*, nextval('queen.log_timers_id_seq') AS sequence FROM unnest(p_jobs) j WHERE j.deliver_at IS NOT NULL)
        SELECT * FROM jobs j ORDER BY j.timer_key COLLATE "C"
    LOOP
        -- With an id of its own, the timer records where it has fired.
        r.transaction_id := coalesce(r_job.id, queen._new_job_id(p_queue));
        r.timer_key := coalesce(r_job.timer_key,
            concat(replace(replace(nullif(r_job.partition, 'Default'), '%', '%25'), '/', '%2F') || '/', r.transaction_id));
        r.partition := r_job.partition;
        r.payload := r_job.payload;
        r.headers := r_job.headers;
        r.deliver_at := r_job.deliver_at;
        r.expires_at := r_job.expires_at;
        r_stored := queen._store_timer(r, r_job.sequence);
        v_reference := queen._encode_reference(p_queue, r.partition, r_stored.transaction_id, NULL, r_stored.deliver_at);
        v_request := queen._debounce_request_key(p_queue, r.timer_key, r_job.id);
        IF v_request IS NOT NULL THEN
            -- Only the holder of the timer writes this row, so it can be locked out of order.
            PERFORM queen._kv_put(p_tenant_id, 'regent.jobs', v_request, to_jsonb(v_reference),
                clock_timestamp() + interval '10 minutes', NULL, clock_timestamp());
        END IF;
        RETURN NEXT ROW(r_job.item, v_reference, r_stored.status = 'rescheduled', r_stored.transaction_id)::queen.enqueued_job;
    END LOOP;
END $$;

-- Stores the other jobs with one push.
CREATE OR REPLACE FUNCTION queen._push_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[], p_sealed boolean, p_producer_sub text)
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    v_queues text[];
    v_ids text[];
    v_rows queen.push_row[];
BEGIN
    SELECT array_agg(j.item) AS items, array_agg(j.payload) AS payloads, array_agg(j.id) AS ids, array_agg(j.headers) AS headers,
        array_agg(j.expires_at) AS expiries, array_agg(p_producer_sub) AS subs,
        array_agg(j.partition) FILTER (WHERE j.is_first) AS partitions, array_agg(j.size) FILTER (WHERE j.is_first) AS counts
    INTO r
    FROM (
        SELECT x.*, x.item = min(x.item) OVER w AS is_first, (count(*) OVER w)::integer AS size
        FROM unnest(p_jobs) x WHERE x.deliver_at IS NULL
        WINDOW w AS (PARTITION BY x.partition COLLATE "C")
        ORDER BY x.partition COLLATE "C", x.item
    ) j;
    IF r.items IS NULL THEN
        RETURN;
    END IF;
    v_queues := array_fill(p_queue, ARRAY[cardinality(r.counts)]);
    v_ids := r.ids;
    PERFORM queen._check_priorities(p_tenant_id, v_queues, r.partitions, r.counts, r.headers);
    v_rows := queen._push(v_queues, r.partitions, r.counts, r.payloads, queen._unless_all_null(r.ids), NULL, NULL, false, p_tenant_id,
        NULL, queen._unless_all_null(r.subs), array_fill(p_sealed, ARRAY[cardinality(r.counts)]), queen._unless_all_null(r.headers));
    PERFORM queen._raise(u.code, u.error, 'p_sealed[0]') FROM unnest(v_rows) u WHERE u.code IS NOT NULL;
    PERFORM queen._record_expiries(v_rows, r.counts, r.expiries) WHERE array_remove(r.expiries, NULL) <> '{}';
    RETURN QUERY
    SELECT r.items[m.item], queen.reference_v1(p_queue, queen._partition_name(m.partition_id), m.id, m.at), m.status = 'duplicate', m.id
    FROM (SELECT x.*, coalesce(v_ids[x.item], x.generated_id) AS id FROM queen._pushed_items(v_rows, r.counts) x OFFSET 0) m;
END $$;
