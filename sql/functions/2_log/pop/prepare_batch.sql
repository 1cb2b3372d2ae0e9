/*
 * Determines a batch of up to p_messages when it is not simply the offsets after the cursor: the group has no cursor
 * yet, retention or compaction has removed messages, some are for one group only, a lease has expired, the queue has a
 * delay, or the group conflates. In the result, messages is NULL or 0 if there is nothing to deliver.
 *
 * Locks:     the caller holds the cursor, or else it is created.
 */
CREATE OR REPLACE FUNCTION queen._prepare_batch(r_pop queen._pop_request, r_batch queen._batch, p_messages integer)
RETURNS queen._batch
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
    -- With delayedProcessing, messages that were stored after this time must wait.
    v_visible timestamptz := CASE WHEN r_pop.delay_seconds > 0
        THEN clock_timestamp() - make_interval(secs => r_pop.delay_seconds) END;
BEGIN
    -- 1. Create a missing cursor, or deal with an expired lease. The scan returns no cursor with a live one.
    IF r_batch.committed IS NULL THEN
        r_batch := queen._create_cursor(r_pop, r_batch);
        IF r_batch.committed IS NULL OR NOT queen._is_due(r_pop.window_seconds, r_pop.delay_seconds,
            r_batch.partition_id, r_batch.log_start, r_batch.committed) THEN
            RETURN r_batch;
        END IF;
    ELSIF r_pop.max_deliveries > 0 AND (r_pop.auto_ack OR r_pop.unordered) IS NOT TRUE THEN
        SELECT * INTO r_cursor FROM queen.log_consumers c WHERE c.ctid = r_batch.cursor_tid;
        IF r_cursor.worker_id IS NOT NULL AND r_cursor.batch_end >= r_batch.first_offset THEN
            IF queen._await_consumer(r_pop, r_cursor) THEN
                r_batch.messages := 0;
                RETURN r_batch;
            END IF;
            r_cursor := queen._expire_cursor_lease(r_cursor, r_pop.queue_id);
            r_batch := queen._reload_cursor(r_pop, r_batch);
        END IF;
    END IF;
    -- 2. Find the first offset. r_cursor has NULL fields unless it was read above.
    r_batch.first_offset := greatest(r_batch.committed + 1, r_batch.log_start);
    IF r_batch.has_gaps THEN
        r_batch := queen._skip_other_groups(r_pop, r_batch);
    END IF;
    r_batch.isolated := r_cursor.isolated_to >= r_batch.first_offset;
    p_messages := CASE WHEN r_batch.isolated OR r_pop.conflates THEN 1 ELSE p_messages END;

    -- 3. Find the last. The cases are an emptied partition, conflation, gaps or a delay, and consecutive offsets.
    IF r_batch.log_start > r_batch.head_offset THEN
        r_batch.last_offset := r_batch.head_offset;
        PERFORM queen._skip_unreadable(r_pop, r_batch);
    ELSIF r_pop.conflates AND NOT queen._runs_every_job(r_pop.queue_id, r_pop.consumer_group, r_batch.partition) THEN
        r_batch.last_offset := queen._latest_offset(r_batch, v_visible, r_pop.consumer_group);
        r_batch.first_offset := r_batch.last_offset;
        r_batch.messages := num_nonnulls(r_batch.last_offset); -- 1, or 0 if there is none
    ELSIF r_batch.has_gaps OR v_visible IS NOT NULL THEN
        SELECT min(m.at), max(m.at), count(*) INTO r_batch.first_offset, r_batch.last_offset, r_batch.messages
        FROM queen._message_offsets(r_batch.partition_id, r_pop.consumer_group, r_batch.first_offset, p_messages) m
        WHERE (m.created_at > v_visible) IS NOT TRUE;
    ELSE
        r_batch.messages := greatest(least(r_batch.head_offset - r_batch.first_offset + 1, p_messages), 0);
        r_batch.last_offset := r_batch.first_offset + r_batch.messages - 1;
    END IF;
    RETURN r_batch;
END $$;
