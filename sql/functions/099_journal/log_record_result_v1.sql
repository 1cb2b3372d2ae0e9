/*
 * Records a step for a server, which encrypts the value if necessary. With p_error, the step has failed for good.
 *
 * Locks:     as record_result_v1.
 * Isolation: READ COMMITTED.
 * Raises:    as _leased_job, _value_entry and _add_entry; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_record_result_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_value json,
    p_error text DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    j queen._held_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
    r queen.job_journal := queen._value_entry('step', p_name, CASE WHEN p_error IS NULL THEN p_value ELSE 'null' END, j.encrypted);
    v_earlier json;
BEGIN
    IF p_error IS NOT NULL THEN
        r.state := 'failed';
        r.error := queen._clip_error(p_error, 1000);
        r.encrypted := j.encrypted AND strpos(r.error, '[encrypted:') > 0;
        r.value := NULL;
    END IF;
    IF NOT queen._add_entry(j.journal_id, j.journal_offset, r, queen._value_bytes(r.value, r.encrypted)) THEN
        v_earlier := (SELECT queen._entry_document(e) FROM queen._entry(j.journal_id, j.journal_offset, 'step', p_name, 0) e);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN json_build_object('earlier', v_earlier, 'canceled', j.canceled);
END $$;
COMMENT ON FUNCTION queen.log_record_result_v1(uuid, bigint, text, text, json, text, text, uuid) IS
'Records the result or the failure of a step of a leased job. If the step already has an entry, that counts and is returned.';
