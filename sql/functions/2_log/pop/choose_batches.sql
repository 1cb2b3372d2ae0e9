/*
 * Fetches partitions from a scan and appends their batches, until the pop is full or the scan ends. Closes the scan.
 * This is a loop so that the scan locks no more cursors than the pop needs. Its phases are not functions of their own, so
 * that an ordinary partition costs neither a statement nor a call.
 *
 * With unordered_batch, unordered partitions take turns for the leases. p_candidates is the number of partitions in the
 * scan, if known. A turn is at least a 32nd of the leases, because each partition adds to the cost of a pop.
 *
 * p_batches has those that an earlier scan of the same pop has chosen. The result has all batches, or NULL if there are none, and
 * is_full, which means that the pop stopped before the end of the scan.
 *
 * Locks:     the cursors that the scan returns or that it creates, and their due messages; _first_delivery_lock, shared and only
 *            tried.
 * Bounds:    1024 partitions, or 20,000 until it has a batch. The scan returns a partition without deliverable
 *            messages only if its cursor must be created or moved, so only once. With separate leases, stops at
 *            10,000 messages.
 */
CREATE OR REPLACE FUNCTION queen._choose_batches(
    r_pop queen._pop_request,
    p_scan refcursor,
    p_batches queen._batch[] DEFAULT NULL,
    p_candidates integer DEFAULT NULL
) RETURNS queen._choice
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
    v_runs queen._batch[]; -- a partition's batches; NULL if r_batch is the only one, because an array is costly to build
    v_chosen_ids uuid[]; -- the partitions of p_batches, from an earlier scan
    v_leases integer := 0;
    v_max_leases integer := queen._partition_limit(r_pop.max_partitions, r_pop.conflates, r_pop.batch);
    v_messages_left integer := least(r_pop.max_messages,
        CASE WHEN r_pop.separate_leases THEN greatest(r_pop.batch, 10000) ELSE r_pop.batch END);
    v_room integer; -- the messages that this partition may add
    v_may_deliver_first boolean := false; -- the pop holds _first_delivery_lock
    v_cancellation_mark bigint; -- the value of cancellation_count at which the queue had no cancellations, or -1 if it may have some
    v_is_ordered_task boolean := r_pop.records_completions AND NOT r_pop.unordered;
    v_conflates_or_delays boolean := r_pop.conflates OR r_pop.delay_seconds > 0;
BEGIN
    IF p_batches IS NOT NULL THEN
        SELECT array_agg(b.partition_id), v_messages_left - sum(b.messages), sum(coalesce(b.leases, 1))
        INTO v_chosen_ids, v_messages_left, v_leases FROM unnest(p_batches) b;
    END IF;
    FOR v_try IN 1..20000 LOOP
        EXIT WHEN v_try > 1024 AND p_batches IS NOT NULL;
        FETCH p_scan INTO r_batch;
        EXIT WHEN NOT FOUND;
        -- A transaction can lock a cursor again, so a second scan may return a partition that is already chosen.
        CONTINUE WHEN r_batch.partition_id = ANY (v_chosen_ids) OR r_batch.partition_id = ANY (r_pop.excluded);

        -- 1. Find out whether messages may be canceled; see cancel_locks.sql.
        IF r_batch.may_be_canceled IS NULL THEN -- the cursor has never delivered, or does not exist
            v_may_deliver_first := v_may_deliver_first OR pg_try_advisory_xact_lock_shared(
                queen._first_delivery_lock(CASE WHEN r_pop.by_labels THEN r_pop.tenant_id ELSE r_pop.queue_id END));
            CONTINUE WHEN NOT v_may_deliver_first;
        END IF;
        IF v_cancellation_mark IS NULL THEN
            v_cancellation_mark := queen._cancellation_mark(r_pop.queue_id);
        END IF;
        IF coalesce(pg_sequence_last_value('queen.cancellation_count'), 0) <> v_cancellation_mark THEN
            EXIT WHEN queen._is_held(queen._all_messages_lock(r_pop.queue_id));
            r_batch.may_be_canceled := queen._may_be_canceled(r_pop.queue_id, r_batch.partition_id, coalesce(r_batch.committed, -1));
        END IF;

        -- 2. Apply what restricts this partition.
        IF v_is_ordered_task THEN -- its spread partitions may have jobs from before the order
            r_pop.unordered := starts_with(r_batch.partition, queen._spread_prefix('normal'))
                AND queen._is_unordered(r_batch.partition_id, r_pop.consumer_group);
        END IF;
        v_room := v_messages_left;
        IF r_batch.may_be_canceled OR queen._has_partition_limits(r_pop) THEN
            r_batch := queen._restrict_batch(r_pop, r_batch);
            v_room := least(v_messages_left, r_batch.max_messages);
            CONTINUE WHEN v_room <= 0;
        END IF;

        -- 3. Choose its offsets: among open messages, in an irregular ordered partition, or simply those after the cursor.
        IF r_batch.next_due IS NOT NULL OR (r_pop.unordered AND r_pop.auto_ack IS NOT TRUE) THEN
            -- The partition gets an equal share of the remaining leases, rounded up. An unknown number of partitions counts as 8.
            v_runs := queen._choose_runs(r_pop, r_batch, p_leases => CASE WHEN r_pop.unordered_batch IS NULL THEN 1
                ELSE least(v_max_leases - v_leases, r_batch.max_leases, greatest((v_max_leases + 31) / 32,
                    ceil((v_max_leases - v_leases) / coalesce(p_candidates - r_batch.visited + 1, 8)::real)::integer)) END,
                p_messages => v_room);
            IF NOT r_pop.unordered AND v_runs = '{}' THEN
                -- The order applies again as soon as no open message is left.
                PERFORM queen._update_next_due(r_batch.partition_id, r_pop.consumer_group, r_batch.next_due);
                r_batch := queen._reload_cursor(r_pop, r_batch);
                CONTINUE WHEN r_batch.next_due IS NOT NULL;
                v_runs := ARRAY[queen._prepare_batch(r_pop, r_batch, least(r_pop.batch, v_room))];
            END IF;
        -- The last condition finds a missing cursor, and one that retention has passed.
        ELSIF v_conflates_or_delays OR r_batch.after_expiry IS NOT FALSE OR r_batch.has_gaps
            OR (r_batch.committed + 1 >= r_batch.log_start) IS NOT TRUE THEN
            v_runs := ARRAY[queen._prepare_batch(r_pop, r_batch, least(r_pop.batch, v_room))];
        ELSE
            r_batch.messages := least(r_batch.head_offset - r_batch.committed, r_pop.batch, v_room);
            r_batch.last_offset := r_batch.committed + r_batch.messages;
            CONTINUE WHEN (r_batch.messages > 0) IS NOT TRUE;
            v_runs := NULL;
        END IF;
        IF r_batch.may_be_canceled OR v_runs IS NOT NULL THEN
            IF r_batch.may_be_canceled THEN
                v_runs := queen._without_canceled(r_pop, coalesce(v_runs, ARRAY[r_batch]));
            END IF;
            CONTINUE WHEN (v_runs[1].messages > 0) IS NOT TRUE;
            r_batch := v_runs[1];
            IF r_pop.conflates AND r_batch.attempt_count > 0 THEN
                r_batch := queen._restart_attempts(r_pop, r_batch);
            END IF;
        END IF;

        -- 4. Add its batches. A shared lease cannot have both ordered and open messages, or an isolated one with others. If it
        -- already has other messages, the next pop begins with these.
        IF (r_pop.separate_leases OR r_pop.auto_ack) IS NOT TRUE THEN
            -- The lease may have begun on another queue, where it has ordered messages, or in an earlier partition.
            EXIT WHEN ((r_batch.isolated OR NOT queen._is_ordered_batch(r_batch)) AND r_pop.lease_id IS NOT NULL)
                OR (p_batches IS NOT NULL
                    AND (r_batch.isolated OR queen._is_ordered_batch(r_batch) <> queen._is_ordered_batch(p_batches[1])));
        END IF;
        FOR i IN 1..coalesce(cardinality(v_runs), 1) LOOP
            IF i > 1 THEN
                r_batch := v_runs[i];
            END IF;
            p_batches := array_append(p_batches, r_batch);
            v_messages_left := v_messages_left - r_batch.messages;
            v_leases := v_leases + coalesce(r_batch.leases, 1);
        END LOOP;
        EXIT WHEN v_messages_left = 0 OR v_leases = v_max_leases OR (r_batch.isolated AND r_pop.separate_leases IS NOT TRUE);
    END LOOP;
    CLOSE p_scan;
    RETURN ROW(p_batches, r_batch.partition_id IS NOT NULL /* is_full, because the scan has not ended */)::queen._choice;
END $$;
