-- Returns the limits of a group in each partition, which are NULL if it has none. Returns one row, and is inlined.
CREATE OR REPLACE FUNCTION queen._partition_controls(p_queue_id uuid, p_group text) RETURNS SETOF queen.partition_controls
LANGUAGE sql STABLE AS $$
    SELECT p_queue_id, p_group, l.concurrency, l.rate_messages, l.rate_seconds, l.rate_added_at
    FROM (SELECT 1) one
    LEFT JOIN queen.partition_controls l ON l.queue_id = p_queue_id AND l.consumer_group = p_group
$$;

-- Works like _merge_controls, which has checked the names of the members.
CREATE OR REPLACE FUNCTION queen._merge_partition_controls(r_controls queen.partition_controls, p_changes jsonb)
RETURNS queen.partition_controls
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_changes ? 'partitionConcurrency' THEN
        r_controls.concurrency := CASE WHEN p_changes -> 'partitionConcurrency' <> 'null'
            THEN queen._limit_value(p_changes -> 'partitionConcurrency', 'partitionConcurrency', 1000) END;
    END IF;
    IF p_changes ? 'partitionRate' THEN
        SELECT v.messages, v.seconds INTO r_controls.rate_messages, r_controls.rate_seconds
        FROM queen._rate_value(p_changes -> 'partitionRate', 'partitionRate') v;
        r_controls.rate_added_at := CASE WHEN r_controls.rate_messages IS NOT NULL
            THEN coalesce(r_controls.rate_added_at, clock_timestamp()) END;
    END IF;
    RETURN r_controls;
END $$;

/*
 * Writes the limits of a group in each partition. Running leases count against a new partitionConcurrency, and a changed
 * partitionRate keeps the tokens. Call _store_controls afterwards.
 *
 * Locks:     the cursors with open leases if partitionConcurrency is added; those that it clears, SKIP LOCKED.
 * Bounds:    the group's cursors in the partitions in which it may have pending messages. The others keep the state of a removed
 *            limit, which is then ignored, even if the limit is added again.
 */
CREATE OR REPLACE FUNCTION queen._store_partition_controls(r_old queen.partition_controls, r_new queen.partition_controls)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
BEGIN
    DELETE FROM queen.partition_controls l WHERE l.queue_id = r_new.queue_id AND l.consumer_group = r_new.consumer_group;
    INSERT INTO queen.partition_controls SELECT r_new.* WHERE num_nonnulls(r_new.concurrency, r_new.rate_messages) > 0;
    -- If a limit is removed, clear its state in the cursors: counted_leases for concurrency, and the token bucket for a rate.
    IF (r_old.concurrency IS NOT NULL AND r_new.concurrency IS NULL)
       OR (r_old.rate_messages IS NOT NULL AND r_new.rate_messages IS NULL) THEN
        UPDATE queen.log_consumers c
        SET counted_leases = CASE WHEN r_new.concurrency IS NOT NULL THEN c.counted_leases END,
            rate_tokens = CASE WHEN r_new.rate_messages IS NOT NULL THEN c.rate_tokens END,
            rate_counted_at = CASE WHEN r_new.rate_messages IS NOT NULL THEN c.rate_counted_at END
        WHERE c.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.log_consumers x
            WHERE x.consumer_group = r_new.consumer_group AND (x.counted_leases IS NOT NULL OR x.rate_tokens IS NOT NULL)
              AND x.partition_id = ANY ((SELECT queen._searched_partitions(r_new.queue_id, r_new.consumer_group))::uuid[])
            FOR UPDATE SKIP LOCKED));
    END IF;
    -- If partitionConcurrency is added, record the running leases in each cursor.
    FOR v_id IN
        SELECT c.partition_id FROM queen.log_consumers c
        WHERE r_old.concurrency IS NULL AND r_new.concurrency IS NOT NULL AND c.consumer_group = r_new.consumer_group
          AND c.partition_id = ANY ((SELECT queen._searched_partitions(r_new.queue_id, r_new.consumer_group))::uuid[])
          AND queen._has_open_lease(c.partition_id, c.consumer_group, c.next_due, clock_timestamp())
        ORDER BY c.partition_id FOR UPDATE
    LOOP
        UPDATE queen.log_consumers c SET counted_leases = (
            SELECT array_agg(DISTINCT m.lease_id) FROM queen.log_open_messages m
            WHERE m.partition_id = v_id AND m.consumer_group = r_new.consumer_group AND m.lease_id IS NOT NULL)
        WHERE c.partition_id = v_id AND c.consumer_group = r_new.consumer_group;
    END LOOP;
END $$;
