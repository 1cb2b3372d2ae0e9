/*
 * Reserves the key of a unique schedule for the job of one of its timers, as an enqueue would. Returns whether an unfinished job
 * keeps it, and otherwise the running job that the new one must follow, if any.
 *
 * Locks:     the unique key, which precedes any timer or partition.
 */
CREATE OR REPLACE FUNCTION queen._reserve_schedule_key(
    r_timer queen.log_timers, p_key text, OUT is_held boolean, OUT predecessor text
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_job queen._new_job;
BEGIN
    r_job.item := 1;
    r_job.partition := r_timer.partition;
    r_job.unique_key := p_key;
    r_job.deliver_at := r_timer.deliver_at;
    SELECT d.holder IS NOT NULL, (d.job).predecessor INTO is_held, predecessor
    FROM queen._decide_keys(r_timer.tenant_id, r_timer.queue, ARRAY[r_job], p_in_transaction => false, p_awaits => false) d;
END $$;

/*
 * Gives the key of a unique schedule to the job of one of its timers. Returns false if an unfinished job holds it, and NULL
 * if an open transaction has it. The caller limits the wait for that.
 */
CREATE OR REPLACE FUNCTION queen._take_schedule_key(r_timer queen.log_timers, p_key text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_key record;
BEGIN
    r_key := queen._reserve_schedule_key(r_timer, p_key);
    PERFORM queen._assign_keys(r_timer.tenant_id, r_timer.queue, ARRAY[p_key],
        ARRAY[queen.reference_v1(r_timer.queue, r_timer.partition, r_timer.transaction_id, p_deliver_at => r_timer.deliver_at)],
        ARRAY[r_key.predecessor])
    WHERE NOT r_key.is_held;
    RETURN NOT r_key.is_held;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
    RETURN NULL;
END $$;
