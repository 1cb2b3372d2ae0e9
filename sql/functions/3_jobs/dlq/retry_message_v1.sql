/*
 * Replays the newest dead letter of a message, identified by partition and transaction id.
 *
 * Locks:     the message's unique key, the destination partition and the dead letter; waits at most 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    the dead letters of one message.
 * Raises:    QN503 while pushes are paused; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.retry_message_v1(
    p_partition_id uuid,
    p_transaction_id text,
    p_tenant_id uuid DEFAULT NULL,
    p_only_group boolean DEFAULT NULL
) RETURNS SETOF queen.replay_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_id uuid;
BEGIN
    PERFORM queen._require_read_committed();
    SELECT x INTO v_id FROM queen._dead_letter_ids(p_partition_id, p_transaction_id, v_tenant)
        WITH ORDINALITY u (x, ord) ORDER BY u.ord LIMIT 1;
    IF v_id IS NOT NULL THEN
        RETURN QUERY SELECT r.* FROM queen.replay_dead_letter_v1(v_id, p_tenant_id => v_tenant,
            p_only_group => p_only_group) r WHERE r.result <> 'gone';
    END IF;
END $$;
COMMENT ON FUNCTION queen.retry_message_v1(uuid, text, uuid, boolean) IS
'Moves a message''s newest dead letter back to the end of its partition, or returns no row if it has none. '
'Only the group that failed receives it, unless p_only_group is false.';
