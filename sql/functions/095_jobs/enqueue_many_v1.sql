/*
 * Stores immediate and delayed jobs in the caller's transaction.
 *
 * Locks:     as _reserve_keys, then the timers in key order, then as push_many_v2; waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a concurrent change of a key, timer or partition causes 40001.
 * Bounds:    10,000 jobs.
 * Raises:    QN400, whose message begins with jobs[N] if it concerns one job; QN409 for an encrypted queue; QN413; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.enqueue_many_v1(p_queue text, p_payloads json[], p_options jsonb DEFAULT NULL)
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._current_tenant();
BEGIN
    IF (SELECT q.encryption_enabled FROM queen._named_queue(v_tenant, p_queue) q) THEN
        PERFORM queen._raise('QN409', 'the queue is encrypted: enqueue its jobs over HTTP');
    END IF;
    RETURN QUERY SELECT * FROM queen._enqueue(v_tenant, p_queue, queen._parse_jobs(p_payloads::text[], p_options), false, NULL);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.enqueue_many_v1(text, json[], jsonb) IS
'Stores up to 10,000 jobs, and returns the reference of each in input order. p_options is one object for all, or an array '
'with one for each payload. Its members are transactionId, partition, priority, headers, delayMs or deliverAt, unique or '
'uniqueKey, and expiresMs or expiresAt. A job is a duplicate if its id is known, or if an unfinished job has its unique key.';
