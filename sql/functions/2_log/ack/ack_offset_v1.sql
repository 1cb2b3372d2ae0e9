/*
 * Completes the leased messages of one partition up to an offset, or fails. Because a failure aborts the caller's
 * transaction, the other changes in that transaction are committed at most once per message.
 *
 * A worker tells in the setting regent.output_follows whether it will send the job's output after this ack. If that is the id of
 * the lease, the output is reserved; if it is the word none, there will be no output. Without the setting, the output is awaited
 * in case there is one (awaited_outputs.sql). It is a setting because a function in the SQL reference gains no parameter.
 *
 * Locks:     the key-value rows of the outputs that it reserves or awaits; then the cursor or the open messages, FOR UPDATE.
 *            Waits at most 5 s, or the caller's lock_timeout if that is shorter.
 * Isolation: READ COMMITTED only.
 * Raises:    QN400 for a NULL argument or another isolation level; QN409 if the lease is not active, or the offset is
 *            already completed or beyond the lease.
 */
CREATE OR REPLACE FUNCTION queen.ack_offset_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_group text DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_result queen.completion_row;
    v_timeout text := queen._limit_lock_wait();
    v_output_follows text COLLATE "C" := nullif(current_setting('regent.output_follows', true), '');
    v_group text := coalesce(left(p_group, 256), '__QUEUE_MODE__'); -- a longer name matches no group either
    v_missing text := CASE WHEN p_partition_id IS NULL THEN 'p_partition_id' WHEN p_offset IS NULL THEN 'p_offset'
        WHEN p_lease_id IS NULL THEN 'p_lease_id' END;
BEGIN
    PERFORM queen._require_read_committed();
    IF v_missing IS NOT NULL THEN
        PERFORM queen._raise('QN400', v_missing || ' must not be null', v_missing);
    ELSIF v_output_follows IS NOT NULL THEN
        PERFORM set_config('regent.output_follows', '', true);
        PERFORM queen._reserve_output(queen._current_tenant(), p_partition_id, v_group, p_offset, p_lease_id)
        WHERE v_output_follows = p_lease_id;
    END IF;
    -- The earlier jobs of the lease are always awaited, and the one at p_offset only without the setting.
    PERFORM queen._await_outputs(queen._current_tenant(), p_partition_id, v_group, p_lease_id,
        p_last => CASE WHEN v_output_follows IS NULL THEN p_offset ELSE greatest(p_offset, 0) - 1 END);
    r_result := (queen._complete_leases(queen._current_tenant(), ARRAY[p_partition_id], ARRAY[v_group], ARRAY[p_lease_id],
        ARRAY[p_offset], p_skip_locked => false, p_from_worker => false))[1];
    IF r_result.noop THEN
        PERFORM queen._raise('QN409', format('the message at offset %s is already acknowledged', p_offset));
    ELSIF r_result.error = 'position beyond leased batch' THEN
        PERFORM queen._raise('QN409', format('offset %s is beyond the leased batch', p_offset));
    ELSIF r_result.error IS NOT NULL THEN
        PERFORM queen._raise('QN409', 'invalid or expired lease');
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN r_result.lease_released;
END $$;
COMMENT ON FUNCTION queen.ack_offset_v1(uuid, bigint, text, text) IS
'Completes the leased messages of a partition up to an offset, and returns whether that ended the lease. Raises QN409, '
'which aborts the transaction, if the lease is lost or the message is already acknowledged.';
