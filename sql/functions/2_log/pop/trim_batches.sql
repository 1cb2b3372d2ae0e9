-- Returns the leading part of the batches that has at most p_messages and p_leases. NULL means no limit.
CREATE OR REPLACE FUNCTION queen._trim_batches(
    r_pop queen._pop_request,
    p_batches queen._batch[],
    p_messages integer,
    p_leases integer
) RETURNS queen._batch[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
    v_batches queen._batch[] := '{}';
    v_room integer;
BEGIN
    FOREACH r_batch IN ARRAY p_batches LOOP
        -- A batch whose leases is 0 joins the lease of an earlier one, and NULL means that it needs one.
        EXIT WHEN p_messages <= 0 OR (p_leases = 0 AND r_batch.leases IS DISTINCT FROM 0);
        -- A batch with several leases has one for each message.
        v_room := least(p_messages, CASE WHEN r_batch.leases > 1 THEN p_leases END);
        IF r_batch.messages > v_room THEN
            r_batch.messages := v_room;
            r_batch.leases := CASE WHEN r_batch.leases > 1 THEN v_room ELSE r_batch.leases END;
            r_batch.last_offset := (
                SELECT least(max(m.at), r_batch.last_offset)
                FROM queen._message_offsets(r_batch.partition_id, r_pop.consumer_group, r_batch.first_offset, v_room) m);
        END IF;
        v_batches := array_append(v_batches, r_batch);
        p_messages := p_messages - r_batch.messages;
        p_leases := p_leases - coalesce(r_batch.leases, 1);
    END LOOP;
    RETURN v_batches;
END $$;
