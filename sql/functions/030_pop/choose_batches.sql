/*
 * Fetches partitions from a scan and appends a batch for each, until the pop is full or the scan ends. Closes the scan.
 * This is a loop so that the scan locks no more cursors than the pop needs. It runs no statement for an ordinary
 * partition.
 *
 * Locks:     as the scan and _prepare_batch.
 * Bounds:    1024 partitions, or 20,000 until it has a batch. The scan returns a partition without deliverable
 *            messages only if its cursor must be created or moved, so only once. With separate leases, stops at
 *            10,000 messages.
 */
CREATE OR REPLACE FUNCTION queen._choose_batches(
    r_pop queen._pop_request,
    p_scan refcursor,
    p_batches queen._batch[] DEFAULT NULL
) RETURNS queen._choice
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch queen._batch;
    v_earlier uuid[];
    v_limit integer := queen._partition_limit(r_pop.max_partitions, r_pop.conflates, r_pop.batch);
    v_left integer := least(r_pop.max_messages,
        CASE WHEN r_pop.separate_leases THEN greatest(r_pop.batch, 10000) ELSE r_pop.batch END);
    v_has_options boolean := r_pop.conflates OR greatest(r_pop.delay_seconds, r_pop.max_deliveries) > 0;
BEGIN
    IF p_batches IS NOT NULL THEN
        SELECT array_agg(b.partition_id), v_left - sum(b.messages) INTO v_earlier, v_left FROM unnest(p_batches) b;
    END IF;
    FOR v_try IN 1..20000 LOOP
        EXIT WHEN v_try > 1024 AND p_batches IS NOT NULL;
        FETCH p_scan INTO r_batch;
        EXIT WHEN NOT FOUND;
        -- A transaction can lock a cursor again, so a second scan may return a partition that is already chosen.
        CONTINUE WHEN r_batch.partition_id = ANY (v_earlier);
        -- The last condition finds a missing cursor, and one that retention has passed.
        IF v_has_options OR r_batch.has_gaps OR (r_batch.committed + 1 >= r_batch.log_start) IS NOT TRUE THEN
            r_batch := queen._prepare_batch(r_pop, r_batch, least(r_pop.batch, v_left));
        ELSE
            r_batch.messages := least(r_batch.head_offset - r_batch.committed, r_pop.batch, v_left);
            r_batch.last_offset := r_batch.committed + r_batch.messages;
        END IF;
        CONTINUE WHEN (r_batch.messages > 0) IS NOT TRUE;
        IF r_batch.isolated AND r_pop.separate_leases IS NOT TRUE THEN
            -- If the lease already has other messages, the next pop begins with this one.
            IF p_batches IS NULL AND r_pop.lease_id IS NULL THEN
                p_batches := ARRAY[r_batch];
            END IF;
            EXIT;
        END IF;
        p_batches := array_append(p_batches, r_batch);
        v_left := v_left - r_batch.messages;
        EXIT WHEN v_left = 0 OR cardinality(p_batches) = v_limit;
    END LOOP;
    CLOSE p_scan;
    RETURN ROW(p_batches, r_batch.partition_id IS NOT NULL)::queen._choice; -- r_batch is NULL if the scan ended
END $$;
