/*
 * Stores the output of a leased message in the key-value store. Its text is kept, as that of a payload is.
 *
 * Locks:     the key-value row, so call it before the ack in a transaction; waits at most 5 s.
 * Raises:    QN400 for an invalid argument; QN409 without the live lease or its reservation, or for plaintext on an
 *            encrypted queue; QN413 for more than 64 KiB; QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.set_output_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_output json,
    p_group text DEFAULT NULL,
    p_ttl_seconds integer DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_error text DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    PERFORM queen._store_job_value('output', p_partition_id, p_offset, p_lease_id, p_output, p_group, p_ttl_seconds, p_tenant_id,
        queen._storable_error(p_partition_id, p_error));
END $$;
COMMENT ON FUNCTION queen.set_output_v1(uuid, bigint, text, json, text, integer, uuid, text) IS
'Stores up to 64 KiB of JSON as the output of a message that the caller has leased, in place of any earlier one. '
'It is deleted with the message, or after p_ttl_seconds. That is a day by default, except on the queue of a task. A NULL '
'p_group means queue mode. With p_error, the job has no output, and its status gives that as the reason unless it is empty.';
