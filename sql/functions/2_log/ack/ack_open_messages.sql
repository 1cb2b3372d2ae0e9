/*
 * Applies the acks of one lease on open messages, for _apply_acks. Returns one result per item, or none if skip_locked
 * has prevented it.
 *
 * Each item affects only its own message. A finished message has no row, so
 * a repeated ack cannot be told from one whose lease was lost long ago. It is a no-op only with allow_repeat, which a
 * caller that commits other work with the ack must not set.
 *
 * Locks:     the cursor FOR UPDATE, unless every item is completed; then the rows of the items, in offset order.
 * Isolation: READ COMMITTED.
 * Bounds:    the messages of the lease.
 */
CREATE OR REPLACE FUNCTION queen._ack_open_messages(r_ack queen._ack_request) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_statuses text[] := queen._lower_all(r_ack.statuses);
    v_offsets bigint[] := queen._resolve_open_items(r_ack);
    v_applied_offsets bigint[];
    v_dead_lettered_items integer[];
    v_released boolean;
    r_result queen.ack_row;
BEGIN
    IF NOT queen._lock_open_messages(r_ack, v_offsets, p_cursor => NOT 'completed' = ALL (v_statuses)) THEN
        RETURN;
    END IF;
    -- As in an ordered batch, any other status takes precedence over a completion of the same message.
    IF NOT 'completed' = ALL (v_statuses) THEN
        SELECT array_agg(v_offsets[released.item]), array_agg(released.item) FILTER (WHERE released.dead_lettered)
        INTO v_applied_offsets, v_dead_lettered_items
        FROM queen._release_messages(ARRAY(
            -- Of several items for one message, the first counts. Except with retry, one without an error takes the first of its group.
            SELECT DISTINCT ON (v_offsets[i]) ROW(i /* item */, r_ack.partition_id, r_ack.consumer_group, r_ack.lease_id, v_offsets[i],
                coalesce(r_ack.transaction_ids[i], ''), v_statuses[i],
                CASE WHEN v_statuses[i] = 'retry' THEN r_ack.errors[i] ELSE queen._text_of_item(r_ack.errors, i) END,
                queen._text_of_item(r_ack.stacks, i), r_ack.retry_after_ms[i], r_ack.default_retry_after_ms[i],
                r_ack.retry_after_seconds[i])::queen._release
            FROM generate_series(1, cardinality(v_statuses)) i WHERE v_statuses[i] <> 'completed'
            ORDER BY v_offsets[i], i)) released;
    END IF;
    IF 'completed' = ANY (v_statuses) THEN
        v_applied_offsets := v_applied_offsets || queen._complete_locked(r_ack, v_offsets);
    END IF;
    -- The lease has ended if none of its messages is left.
    v_released := v_applied_offsets IS NOT NULL AND NOT EXISTS (
        SELECT FROM queen._leased_messages(r_ack.lease_id, r_ack.partition_id, r_ack.consumer_group));
    FOR i IN 1..cardinality(v_statuses) LOOP
        r_result := CASE WHEN v_offsets[i] = ANY (v_applied_offsets) THEN queen._ack_result(i - 1)
            ELSE queen._reject_open_item(r_ack, i, v_offsets[i], p_may_repeat => r_ack.allow_repeat AND v_statuses[i] = 'completed') END;
        r_result.lease_released := v_released;
        r_result.dlq := (i = ANY (v_dead_lettered_items)) IS TRUE;
        RETURN NEXT r_result;
    END LOOP;
END $$;
