/*
 * Stores immediate and delayed jobs of a task in the caller's transaction.
 *
 * Locks:     the queue if no task has defined it yet; unique keys, timers in key order, partitions in id order, then the ids of jobs.
 *            Waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a concurrent change of a key, timer or partition causes 40001.
 * Bounds:    100,000 jobs.
 * Raises:    QN400, whose message begins with jobs[N] if it concerns one job; QN409 for an encrypted queue; QN413; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.enqueue_many_v2(
    p_queue text,
    p_payloads json[],
    p_options jsonb DEFAULT NULL,
    p_definition jsonb DEFAULT NULL
) RETURNS SETOF queen.enqueued_job_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_sort = on AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._current_tenant();
    v_rules jsonb;
BEGIN
    IF p_definition IS NOT NULL THEN
        PERFORM queen.ensure_job_queue_v1(p_queue, p_definition);
        v_rules := queen._own_rules(v_tenant, p_queue, p_options, p_definition);
    ELSE
        v_rules := queen._job_rules(v_tenant, p_queue);
    END IF;
    RETURN QUERY SELECT *
        FROM queen._store_jobs(v_tenant, p_queue, queen._parse_jobs(p_payloads::text[], p_options, v_rules, 100000),
            p_in_transaction => true, p_sealed => false, p_producer_sub => NULL, p_finds_canceling => true, p_awaits_keys => false);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.enqueue_many_v2(text, json[], jsonb, jsonb) IS
'Like enqueue_v2 for up to 100,000 jobs, whose references it returns in input order. p_options is one object for all, or an '
'array with one for each payload. A job is a duplicate if its id is known, or if an unfinished job has its unique key.';
