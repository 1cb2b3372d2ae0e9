/*
 * Returns paused or limited if the controls of a group are what holds it back, and otherwise NULL. A limit counts only
 * while it is reached, and for a minute after, so a limited group whose consumers have stopped still shows as lagging.
 * Pops take the lowest free slot, and therefore use the highest one only when all others are taken.
 */
CREATE OR REPLACE FUNCTION queen._restriction(p_queue_id uuid, p_group text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_controls queen.group_controls := (SELECT c FROM queen._controls(p_queue_id, p_group) c);
    v_since timestamptz := statement_timestamp() - interval '1 minute';
BEGIN
    IF r_controls.paused_at IS NOT NULL THEN
        RETURN 'paused';
    ELSIF EXISTS (
        SELECT FROM queen.group_buckets b
        WHERE b.queue_id = p_queue_id AND b.consumer_group = p_group AND queen._tokens_at(r_controls, b, v_since) < 1
    ) OR EXISTS (
        SELECT FROM queen.group_slots s
        WHERE s.queue_id = p_queue_id AND s.consumer_group = p_group AND s.slot = r_controls.max_concurrency
          AND s.leased_at > v_since
    ) OR r_controls.max_concurrency <= (
        SELECT count(*) FROM queen._slot_holders(p_queue_id, p_group) l WHERE l.expires_at > v_since
    ) THEN
        RETURN 'limited';
    END IF;
    RETURN NULL;
END $$;
