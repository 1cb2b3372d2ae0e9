/*
 * Purpose:     dead letters of one message, named as acks name it: delete them all, whatever the group, or replay the
 *              newest. What is in the log itself is never touched: segments are immutable.
 * Locks:       as delete_dead_letters_v1 and replay_dead_letter_v1.
 * Isolation:   READ COMMITTED only.
 * Volatility:  VOLATILE: writes.
 * Bounds:      the dead letters of one message.
 * Idempotency: yes.
 * Raises:      55P03, 40001; retry_message_v1 answers no row when the message has no dead letter.
 * Source:      spec 4.8, E-32.
 */
CREATE OR REPLACE FUNCTION queen.delete_message_v1(
    p_partition_id uuid,
    p_transaction_id text,
    p_tenant_id uuid DEFAULT NULL
) RETURNS integer
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET lock_timeout = '5s' AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._require_read_committed();
    RETURN queen._delete_letters(ARRAY(SELECT x FROM queen._letters_of(p_partition_id, p_transaction_id, v_tenant) x));
END $$;
COMMENT ON FUNCTION queen.delete_message_v1(uuid, text, uuid) IS
'Delete the dead letters of one message, of every group; answers how many. The log itself is not touched.';
REVOKE ALL ON FUNCTION queen.delete_message_v1(uuid, text, uuid) FROM PUBLIC;
