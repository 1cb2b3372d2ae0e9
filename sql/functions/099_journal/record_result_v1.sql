/*
 * Records a step in the transaction that has its effects.
 *
 * Locks:     as _leased_job, _add_entry and _require_undeleted; waits at most 5 s for each.
 * Isolation: any; above READ COMMITTED, a step that another run has recorded can cause 40001, as does a deleted job.
 * Raises:    QN409 if the step has been recorded, or without the lease; QN400 for an invalid argument, or a value on an
 *            encrypted queue; QN413 as _value_entry and _add_entry; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.record_result_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_value json,
    p_group text DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    j queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, NULL);
    r queen.job_journal;
BEGIN
    IF j.encrypted AND json_typeof(p_value) <> 'null' THEN
        PERFORM queen._raise('QN400', 'the queue is encrypted, so a step in a transaction must have the value null', 'value');
    END IF;
    r := queen._value_entry('step', p_name, p_value, j.encrypted);
    IF NOT queen._add_entry(j.journal_id, j.journal_offset, r, octet_length(r.value)) THEN
        PERFORM queen._raise('QN409', format('step %s has already been recorded', to_json(p_name)), 'name');
    ELSIF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._require_undeleted(p_partition_id, p_offset);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN j.canceled;
END $$;
COMMENT ON FUNCTION queen.record_result_v1(uuid, bigint, text, text, json, text) IS
'Records up to 1 MiB of JSON as the result of a step of a leased job, and returns whether the job has been canceled. If the step '
'already has a result, it raises QN409, so that the rest of the transaction does not commit twice. A NULL p_group means queue mode.';

/*
 * Raises 40001 if a message has been deleted since the transaction's snapshot. That still shows the lease, and the entry
 * with which a repeated step would conflict has gone with the job.
 *
 * Locks:     the segment FOR SHARE, which it releases.
 */
CREATE OR REPLACE FUNCTION queen._require_undeleted(p_partition_id uuid, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset = (SELECT x.base_offset FROM queen._segment_at(p_partition_id, p_offset) x)
    FOR SHARE;
    PERFORM queen._raise('QN001', 'the message still exists'); -- releases the lock
EXCEPTION WHEN SQLSTATE 'QN001' THEN
    NULL;
END $$;
