/*
 * Returns the batches of a partition that is unordered or still has open messages: first one for each open message that
 * is due, in offset order, and then the new messages. They have at most p_messages together, and with separate leases
 * at most p_leases. If both due and new messages wait, each kind gets half, so that retries after an outage do not
 * starve new work.
 *
 * Locks:     the caller holds the cursor, or else it is created. Then the due messages, FOR UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._choose_runs(
    r_pop queen._pop_request,
    r_batch queen._batch,
    p_leases integer,
    p_messages integer
) RETURNS queen._batch[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_runs queen._batch[] := '{}';
    -- Turns are counted in leases, or under a shared lease in messages. v_size is the new messages in one.
    v_size integer := CASE WHEN r_pop.separate_leases THEN least(coalesce(r_pop.unordered_batch, 1), 4095) ELSE 1 END;
    v_turn integer := least(CASE WHEN r_pop.separate_leases THEN p_leases ELSE 4095 END, p_messages);
    v_last bigint;
BEGIN
    IF r_batch.attempt_offset IS NOT NULL AND r_pop.unordered THEN
        PERFORM queen._leave_order(r_batch.partition_id, r_pop.consumer_group);
        r_batch := queen._reload_cursor(r_pop, r_batch);
    END IF;
    r_batch.attempt_offset := NULL;
    r_batch.handling := NULL;
    r_batch.messages := least(r_batch.head_offset - r_batch.committed, v_turn * v_size, p_messages);
    r_batch.last_offset := r_batch.committed + r_batch.messages;
    IF NOT r_pop.unordered THEN
        r_batch.messages := 0; -- the order applies again, so new messages wait for the open ones
    ELSIF greatest(r_pop.delay_seconds, r_pop.window_seconds) > 0 OR r_batch.has_gaps
       OR (r_batch.committed + 1 >= r_batch.log_start) IS NOT TRUE THEN
        r_batch.messages := NULL;
        -- The scan may have returned the partition only for its open messages.
        IF queen._is_due(r_pop.window_seconds, r_pop.delay_seconds, r_batch.partition_id, r_batch.log_start,
            r_batch.committed) THEN
            r_batch := queen._prepare_batch(r_pop, r_batch, least(v_turn * v_size, p_messages));
        END IF;
    END IF;
    r_batch.messages := coalesce(r_batch.messages, 0);

    IF r_batch.next_due <= clock_timestamp() THEN
        -- A turn of one goes to either kind at random.
        v_runs := queen._due_batches(r_pop, r_batch, greatest((v_turn + (random() < 0.5)::integer) / 2,
            v_turn - (r_batch.messages + v_size - 1) / v_size));
        IF v_runs[1].isolated AND r_pop.separate_leases IS NOT TRUE THEN
            RETURN v_runs;
        END IF;
        r_batch := queen._reload_cursor(r_pop, r_batch);
        v_turn := v_turn - cardinality(v_runs);
        IF v_runs <> '{}' THEN
            r_batch.skipped := NULL; -- the first batch reports it
            r_batch := (queen._trim_batches(r_pop, ARRAY[r_batch], least(v_turn * v_size,
                p_messages - cardinality(v_runs)), p_leases => NULL))[1];
        END IF;
    END IF;

    r_batch.kind := 'new';
    IF v_size = 1 AND r_batch.messages > 0 THEN
        IF r_batch.last_offset > r_batch.first_offset + 4094 THEN -- more offsets than the id of a lease can cover
            SELECT max(m.at), count(*) INTO r_batch.last_offset, r_batch.messages
            FROM queen._message_offsets(r_batch.partition_id, r_pop.consumer_group, r_batch.first_offset, r_batch.messages) m
            WHERE m.at <= r_batch.first_offset + 4094;
            IF r_batch.messages = 0 THEN
                RETURN v_runs; -- retention has deleted them meanwhile
            END IF;
        END IF;
        r_batch.leases := CASE WHEN r_pop.separate_leases THEN r_batch.messages WHEN v_runs = '{}' THEN 1 ELSE 0 END;
        RETURN array_append(v_runs, r_batch);
    END IF;
    -- Where offsets are missing, these batches have fewer messages than they say, which only makes the pop smaller.
    v_last := r_batch.last_offset;
    p_messages := r_batch.messages;
    WHILE p_messages > 0 AND r_batch.first_offset <= v_last LOOP
        r_batch.messages := least(p_messages, v_size);
        r_batch.last_offset := least(r_batch.first_offset + r_batch.messages - 1, v_last);
        v_runs := array_append(v_runs, r_batch);
        p_messages := p_messages - r_batch.messages;
        r_batch.committed := r_batch.last_offset;
        r_batch.first_offset := r_batch.last_offset + 1;
        r_batch.skipped := NULL;
    END LOOP;
    RETURN v_runs;
END $$;
