-- Helpers of the tests of enqueue_many_v1, which include this file after unordered.sql. Jobs are named by their payload,
-- which is a number, and run in the group of their task.
CREATE TEMP TABLE enqueued (queue text, n integer, reference text, PRIMARY KEY (queue, n));
CREATE TEMP TABLE held (queue text, n integer, partition_id uuid, at bigint, id text, lease_id text, headers jsonb, PRIMARY KEY (queue, n));
-- Enqueues the jobs from p_first on, one for each element of p_options. Returns their names, with =N for a duplicate of N.
CREATE FUNCTION pg_temp.enqueue(p_queue text, p_first integer, p_options jsonb) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    r record;
    v_names text[];
BEGIN
    FOR r IN
        SELECT * FROM queen.enqueue_many_v1(p_queue, ARRAY(SELECT to_json(p_first + i) FROM generate_series(0, jsonb_array_length(p_options) - 1) i), p_options)
    LOOP
        ASSERT r.item = coalesce(cardinality(v_names), 0) AND r.transaction_id = (SELECT j.transaction_id FROM queen.get_job_v2(r.reference) j), r;
        v_names := v_names || concat(p_first + r.item, CASE WHEN r.duplicate THEN '=' || coalesce((
            SELECT min(e.n)::text FROM enqueued e WHERE e.queue = p_queue AND e.reference = r.reference), '?') END);
        INSERT INTO enqueued VALUES (p_queue, p_first + r.item, r.reference);
    END LOOP;
    RETURN array_to_string(v_names, ' ');
END $$;
CREATE FUNCTION pg_temp.job(p_queue text, p_n integer) RETURNS queen.job_row_v2 LANGUAGE sql AS $$
    SELECT queen.get_job_v2(e.reference) FROM enqueued e WHERE e.queue = p_queue AND e.n = p_n
$$;
-- Returns the states of a queue's jobs, with expired for those that are canceled for that reason.
CREATE FUNCTION pg_temp.job_states(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT string_agg(CASE WHEN j.expired AND j.state = 'canceled' THEN 'expired' ELSE j.state END, ' ' ORDER BY e.n)
    FROM enqueued e, queen.get_job_v2(e.reference) j WHERE e.queue = p_queue
$$;
CREATE FUNCTION pg_temp.group_of(p_queue text) RETURNS text LANGUAGE sql AS $$
    SELECT nullif(queen._definition_group(d.definition), '__QUEUE_MODE__') FROM queen.queue_definitions d WHERE d.queue = p_queue
$$;
CREATE FUNCTION pg_temp.take(p_queue text, p_batch integer DEFAULT 10) RETURNS text LANGUAGE sql AS $$
    WITH popped AS (
        SELECT p.*, p.payload::text::integer AS n FROM queen.pop_v2(p_queue, p_batch, pg_temp.group_of(p_queue), p_max_partitions => 0,
            p_conflation => pg_temp.group_of(p_queue) IS NOT NULL) p),
    noted AS (
        INSERT INTO held SELECT p_queue, n, partition_id, "offset", transaction_id, lease_id, headers FROM popped
        ON CONFLICT (queue, n) DO UPDATE SET partition_id = excluded.partition_id, at = excluded.at, id = excluded.id,
            lease_id = excluded.lease_id, headers = excluded.headers)
    SELECT coalesce(string_agg(n::text, ' ' ORDER BY n), '') FROM popped
$$;
CREATE FUNCTION pg_temp.end_job(p_queue text, p_n integer, p_status text DEFAULT 'completed') RETURNS void LANGUAGE plpgsql AS $$
BEGIN
    ASSERT (SELECT a.success FROM held h, queen.ack_v1(h.partition_id, ARRAY[h.id], h.lease_id, pg_temp.group_of(p_queue), p_status) a
        WHERE h.queue = p_queue AND h.n = p_n), format('%s: job %s could not be acknowledged as %s', p_queue, p_n, p_status);
END $$;
-- Completes all that can be delivered, and returns the jobs with a bar between pops. A pop may only pass expired jobs.
CREATE FUNCTION pg_temp.run_all(p_queue text) RETURNS text LANGUAGE plpgsql AS $$
DECLARE
    v_pops text[];
    v_got text;
BEGIN
    LOOP
        v_got := coalesce(nullif(pg_temp.take(p_queue), ''), pg_temp.take(p_queue));
        EXIT WHEN v_got = '';
        v_pops := v_pops || v_got;
        PERFORM pg_temp.end_job(p_queue, n::integer) FROM string_to_table(v_got, ' ') n;
    END LOOP;
    RETURN coalesce(array_to_string(v_pops, '|'), '');
END $$;
-- Lets time pass for the expiries, timers, back-offs and schedules of all queues, and fires what is due.
CREATE FUNCTION pg_temp.pass(p_time interval) RETURNS void LANGUAGE sql AS $$
    UPDATE queen.log_cancellations k SET canceled_at = k.canceled_at - p_time WHERE k.canceled_at = queen._expiry_of(k.partition_id, k."offset");
    UPDATE queen.log_cancellations SET expires_at = expires_at - p_time WHERE expires_at IS NOT NULL;
    UPDATE queen.log_timers SET fire_at = fire_at - p_time, expires_at = expires_at - p_time;
    UPDATE queen.log_open_messages SET due_at = due_at - p_time WHERE lease_id IS NULL;
    UPDATE queen.log_consumers SET next_due = next_due - p_time, retry_at = retry_at - p_time;
    SELECT count(*) FROM queen.log_fire_timers_step_v1()
$$;
-- Postpones the jobs that have been taken from a queue by a day.
CREATE FUNCTION pg_temp.postpone(p_queue text) RETURNS void LANGUAGE sql AS $$
    SELECT count(*) FROM held h, queen.log_ack_v2(ARRAY[h.partition_id], ARRAY[coalesce(pg_temp.group_of(p_queue), '__QUEUE_MODE__')],
        ARRAY[h.lease_id], '{1}', ARRAY[h.id], '{unstarted}', p_retry_after_ms => '{86400000}')
    WHERE h.queue = p_queue
$$;
