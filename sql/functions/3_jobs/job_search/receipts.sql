-- A step of a bulk action can commit and lose its response. A repeated rerun would then enqueue its jobs twice, and a repeated
-- first step of a redrive would move the jobs that have failed again. Such a step therefore has an id, and stores its result
-- under it. Its cursor ends with a period and that id, from which the next step derives its own.

/*
 * Returns the id of a step, or NULL if the action needs no receipts.
 *
 * The first step is known by the filter's actionId, or else in a rerun by its filter and p_before. from and to do not count
 * with an actionId, because a command that is repeated computes them anew.
 */
CREATE OR REPLACE FUNCTION queen._bulk_step_id(p_action text, p_filter jsonb, p_after text, p_before timestamptz) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF strpos(p_after, '.') > 0 THEN -- the previous step had an id
        RETURN queen._hash_uuid(p_action || p_after);
    ELSIF p_after IS NULL AND p_filter ->> 'actionId' IS NOT NULL THEN
        RETURN queen._hash_uuid(p_action || (p_filter - '{from,to}'::text[])::text);
    ELSIF p_action <> 'rerun' THEN
        RETURN NULL;
    ELSIF p_after IS NULL AND p_before <= clock_timestamp() THEN
        RETURN queen._hash_uuid(concat(p_action, p_filter, extract(epoch FROM p_before)));
    END IF;
    RETURN gen_random_uuid(); -- this step of a rerun cannot be recognized, but the following ones can
END $$;

/*
 * Returns the result of an earlier run of a step, or NULL.
 *
 * Locks:     the step's advisory lock, so that it waits for a run that has not ended, for at most 5 s.
 */
CREATE OR REPLACE FUNCTION queen._earlier_result(p_tenant_id uuid, p_step_id uuid) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM pg_advisory_xact_lock(queen._bulk_step_lock(p_tenant_id, p_step_id));
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN (SELECT r.result FROM queen.bulk_receipts r WHERE r.tenant_id = p_tenant_id AND r.step_id = p_step_id);
END $$;

/*
 * Stores the result of a step.
 *
 * Locks:     expired receipts, SKIP LOCKED.
 * Bounds:    also deletes up to 100 receipts that are older than a week.
 */
CREATE OR REPLACE FUNCTION queen._store_receipt(p_tenant_id uuid, p_step_id uuid, p_result json) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.bulk_receipts (tenant_id, step_id, result) VALUES (p_tenant_id, p_step_id, p_result);
    DELETE FROM queen.bulk_receipts d WHERE d.ctid = ANY (ARRAY(
        SELECT r.ctid FROM queen.bulk_receipts r WHERE r.created_at < now() - interval '168 hours'
        ORDER BY r.created_at LIMIT 100 FOR UPDATE SKIP LOCKED));
END $$;
