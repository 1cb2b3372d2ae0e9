/*
 * Deletes a message's dead letters for all groups and returns the count.
 *
 * Locks:     the dead letters FOR UPDATE, in order of partition and id.
 * Isolation: READ COMMITTED only.
 * Bounds:    the dead letters of one message.
 * Raises:    55P03 if a row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.delete_message_v1(
    p_partition_id uuid,
    p_transaction_id text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS integer
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._require_read_committed();
    RETURN queen._delete_dead_letters(ARRAY(SELECT x
        FROM queen._dead_letter_ids(p_partition_id, p_transaction_id, v_tenant) x));
END $$;
COMMENT ON FUNCTION queen.delete_message_v1(uuid, text, uuid) IS
'Deletes a message''s dead letters for all groups and returns the count. The message itself stays in the log.';
