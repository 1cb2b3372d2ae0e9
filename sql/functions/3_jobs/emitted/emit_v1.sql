/*
 * Stores values of a leased job for its readers.
 *
 * Locks:     the queue, for its first job with values; then the open message or the cursor. It waits at most 5 s for each.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for an invalid argument, or outside the group of a task; QN409 without the live lease, or on an encrypted
 *            queue; QN413 for a value of more than 1 MiB; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.emit_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_values json[],
    p_step text DEFAULT NULL,
    p_group text DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_batch queen._emitted_batch;
    v_is_stored boolean;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_lengths('values', queen._list_length(p_values));
    IF p_values IS NULL OR num_nulls(VARIADIC p_values) > 0 THEN
        PERFORM queen._raise('QN400', 'values must be an array without NULL; write the JSON null', 'values');
    END IF;
    r_batch.partition_id := p_partition_id;
    r_batch."offset" := p_offset;
    r_batch.consumer_group := p_group;
    r_batch.lease_id := p_lease_id;
    r_batch.step := coalesce(p_step, '');
    r_batch.items := array_to_json(p_values);
    r_batch.sizes := ARRAY(SELECT octet_length(element::text) FROM unnest(p_values) element);
    v_is_stored := queen._store_batch(queen._tenant(p_tenant_id => NULL), r_batch);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_is_stored;
END $$;
COMMENT ON FUNCTION queen.emit_v1(uuid, bigint, text, json[], text, text) IS
'Appends up to 1000 JSON values to those of a job that the caller has leased. Readers get them when the transaction commits. '
'A job with steps names its step in p_step; the first call of a lease for that step retracts its earlier values, even with an empty array. '
'It returns false if values were dropped, because the job has 16 MiB of them or the step has been recorded.';
