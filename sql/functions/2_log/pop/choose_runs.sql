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
    -- A turn is a lease, or under a shared lease a message. It has one due message, or up to v_per_turn new ones.
    v_per_turn integer := CASE WHEN r_pop.separate_leases
        THEN least(coalesce(r_pop.unordered_batch, 1), queen._max_lease_offsets()) ELSE 1 END;
    v_turns integer := least(CASE WHEN r_pop.separate_leases THEN p_leases ELSE queen._max_lease_offsets() END, p_messages);
    v_last_offset bigint;
BEGIN
    -- The cursor still has an attempt from the time when the queue was ordered.
    IF r_batch.attempt_offset IS NOT NULL AND r_pop.unordered THEN
        PERFORM queen._leave_order(r_batch.partition_id, r_pop.consumer_group);
        r_batch := queen._reload_cursor(r_pop, r_batch);
    END IF;

    -- Find as many new messages as could be delivered if none were due.
    r_batch.attempt_offset := NULL;
    r_batch.handling := NULL;
    r_batch.messages := least(r_batch.head_offset - r_batch.committed, v_turns * v_per_turn, p_messages);
    r_batch.last_offset := r_batch.committed + r_batch.messages;
    IF NOT r_pop.unordered THEN
        r_batch.messages := 0; -- the order applies again, so new messages wait for the open ones
    ELSIF greatest(r_pop.delay_seconds, r_pop.window_seconds) > 0 OR r_batch.has_gaps
       OR (r_batch.committed + 1 >= r_batch.log_start) IS NOT TRUE THEN
        -- A delay, a window, gaps, a missing cursor or one that retention has passed needs _prepare_batch.
        r_batch.messages := NULL;
        -- The scan may have returned the partition only for its open messages.
        IF queen._is_due(r_pop.window_seconds, r_pop.delay_seconds, r_batch.partition_id, r_batch.log_start,
            r_batch.committed) THEN
            r_batch := queen._prepare_batch(r_pop, r_batch, least(v_turns * v_per_turn, p_messages));
        END IF;
    END IF;
    r_batch.messages := coalesce(r_batch.messages, 0);

    -- Take the due messages, and leave the remaining turns to the new ones.
    IF r_batch.next_due <= clock_timestamp() THEN
        -- They get half of the turns, and any that the new ones do not need. An odd turn goes to either kind at random.
        v_runs := queen._due_batches(r_pop, r_batch, greatest((v_turns + (random() < 0.5)::integer) / 2,
            v_turns - (r_batch.messages + v_per_turn - 1) / v_per_turn));
        -- An isolated message must be alone in its lease.
        IF v_runs[1].isolated AND r_pop.separate_leases IS NOT TRUE THEN
            RETURN v_runs;
        END IF;
        r_batch := queen._reload_cursor(r_pop, r_batch);
        v_turns := v_turns - cardinality(v_runs);
        IF v_runs <> '{}' THEN
            r_batch.skipped := NULL; -- the first batch reports it
            r_batch := (queen._trim_batches(r_pop, ARRAY[r_batch], least(v_turns * v_per_turn,
                p_messages - cardinality(v_runs)), p_leases => NULL))[1];
        END IF;
    END IF;

    -- Add the new messages: as one batch if each is a turn, and otherwise as a batch for each lease.
    r_batch.kind := 'new';
    IF v_per_turn = 1 AND r_batch.messages > 0 THEN
        -- With gaps, the messages can span more offsets than the id of a lease can cover.
        IF r_batch.last_offset >= r_batch.first_offset + queen._max_lease_offsets() THEN
            SELECT max(m.at), count(*) INTO r_batch.last_offset, r_batch.messages
            FROM queen._message_offsets(r_batch.partition_id, r_pop.consumer_group, r_batch.first_offset, r_batch.messages) m
            WHERE m.at < r_batch.first_offset + queen._max_lease_offsets();
            IF r_batch.messages = 0 THEN
                RETURN v_runs; -- retention has deleted them meanwhile
            END IF;
        END IF;
        -- A shared lease is counted once, by the partition's first batch.
        r_batch.leases := CASE WHEN r_pop.separate_leases THEN r_batch.messages WHEN v_runs = '{}' THEN 1 ELSE 0 END;
        RETURN array_append(v_runs, r_batch);
    END IF;
    -- Where offsets are missing, these batches have fewer messages than they say, which only makes the pop smaller.
    v_last_offset := r_batch.last_offset;
    p_messages := r_batch.messages;
    WHILE p_messages > 0 AND r_batch.first_offset <= v_last_offset LOOP
        r_batch.messages := least(p_messages, v_per_turn);
        r_batch.last_offset := least(r_batch.first_offset + r_batch.messages - 1, v_last_offset);
        v_runs := array_append(v_runs, r_batch);
        p_messages := p_messages - r_batch.messages;
        r_batch.committed := r_batch.last_offset;
        r_batch.first_offset := r_batch.last_offset + 1;
        r_batch.skipped := NULL;
    END LOOP;
    RETURN v_runs;
END $$;
