-- Works like enqueue_many_v2 without a definition. It does not compute canceling, which in a log costs a status for each group.
CREATE OR REPLACE FUNCTION queen.enqueue_many_v1(p_queue text, p_payloads json[], p_options jsonb DEFAULT NULL)
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_sort = on AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._current_tenant();
    v_jobs queen._new_job[] := queen._parse_jobs(p_payloads::text[], p_options, queen._job_rules(v_tenant, p_queue), 100000);
BEGIN
    RETURN QUERY SELECT j.item, j.reference, j.duplicate, j.transaction_id
        FROM queen._store_jobs(v_tenant, p_queue, v_jobs,
            p_in_transaction => true, p_sealed => false, p_producer_sub => NULL, p_finds_canceling => false, p_awaits_keys => false) j;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.enqueue_many_v1(text, json[], jsonb) IS 'Like enqueue_many_v2, without the column canceling.';
