-- Returns _outdated_holders for the job of a unique schedule.
CREATE OR REPLACE FUNCTION queen._outdated_by_schedule(r queen.log_timers, p_key text) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_job queen._new_job;
BEGIN
    r_job.item := 0;
    r_job.partition := r.partition;
    r_job.unique_key := p_key;
    RETURN queen._outdated_holders(r.tenant_id, r.queue, ARRAY[r_job]);
END $$;

/*
 * Gives the key of a unique schedule to the job of one of its timers. Returns false if an unfinished job holds it, and NULL
 * if an open transaction has it.
 */
CREATE OR REPLACE FUNCTION queen._take_schedule_key(r queen.log_timers, p_key text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_free boolean := queen._try_reserve_keys(r.tenant_id, r.queue, ARRAY[p_key], queen._outdated_by_schedule(r, p_key)) = '{}';
BEGIN
    PERFORM queen._assign_keys(r.tenant_id, r.queue, ARRAY[p_key],
        ARRAY[queen.reference_v1(r.queue, r.partition, r.transaction_id, p_deliver_at => r.deliver_at)])
    WHERE v_free;
    RETURN v_free;
END $$;
