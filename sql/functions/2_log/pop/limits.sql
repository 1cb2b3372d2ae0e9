-- On a queue with controls, _load_controls first estimates without locks what a pop may take, so that it does not lock
-- cursors in vain. _deliver_within_limits then decides exactly.

-- Adds the group's controls to a request, and lowers its limits to what they allow. max_messages is 0 if that is
-- nothing, or if the group is on hold or has Kafka members.
CREATE OR REPLACE FUNCTION queen._load_controls(r_pop queen._pop_request) RETURNS queen._pop_request
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_controls queen.group_controls := (SELECT c FROM queen._controls(r_pop.queue_id, r_pop.consumer_group) c);
    v_wanted integer := queen._partition_limit(r_pop.max_partitions, r_pop.conflates, r_pop.batch);
BEGIN
    IF r_pop.auto_ack THEN
        r_controls.max_concurrency := NULL; -- nothing is leased
    END IF;
    r_pop.max_messages := CASE
        WHEN r_controls.paused_at IS NOT NULL
            OR queen._group_held_until(r_pop.queue_id, r_pop.consumer_group) > clock_timestamp()
            OR queen._kafka_hold_seconds(r_pop.queue_id, r_pop.consumer_group) > 0 THEN 0
        ELSE floor(queen._tokens(r_controls)) END; -- NULL, for no limit, without a rate limit
    IF r_controls.max_concurrency IS NOT NULL AND r_pop.max_messages IS DISTINCT FROM 0 THEN
        -- 0 or less means no limit, but _choose_batches examines only 1024 partitions once it has a batch.
        v_wanted := CASE WHEN v_wanted BETWEEN 1 AND 1024 THEN v_wanted ELSE 1024 END;
        -- If that many slots have never been used, the leases in the others need not be examined.
        r_pop.max_partitions := CASE WHEN r_controls.max_concurrency - v_wanted >= (
            SELECT coalesce(max(s.slot), 0) FROM queen.group_slots s
            WHERE s.queue_id = r_pop.queue_id AND s.consumer_group = r_pop.consumer_group
        ) THEN v_wanted ELSE cardinality(queen._free_slots(r_controls, v_wanted, p_lock => false)) END;
        r_pop.max_messages := CASE WHEN r_pop.max_partitions > 0 THEN r_pop.max_messages ELSE 0 END;
    END IF;
    r_pop.controls := r_controls;
    r_pop.partition_controls := (
        SELECT l FROM queen.partition_controls l
        WHERE l.queue_id = r_pop.queue_id AND l.consumer_group = r_pop.consumer_group);
    RETURN r_pop;
END $$;

/*
 * Calls _deliver for as much of the batches as the group's limits allow, and counts it against them. Returns an empty
 * array if other pops have used up the limits since _load_controls.
 *
 * Locks:     the caller holds the cursors. The group's token bucket, for which it waits up to 50 ms; then its free slots, without
 *            waiting.
 */
CREATE OR REPLACE FUNCTION queen._deliver_within_limits(r_pop queen._pop_request, p_batches queen._batch[])
RETURNS queen.slice_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_controls queen.group_controls := r_pop.controls;
    r_slice queen.slice_row;
    v_slices queen.slice_row[];
    v_slots integer[];
    v_paid bigint; -- the tokens that it has taken
    v_messages bigint := 0;
BEGIN
    -- Lock the tokens and slots, and cut the batches down to them.
    IF p_batches IS NULL
       OR (coalesce(r_controls.max_concurrency, r_controls.rate_messages) IS NULL AND NOT queen._has_partition_limits(r_pop)) THEN
        RETURN queen._deliver(r_pop, p_batches);
    ELSIF r_controls.rate_messages IS NOT NULL THEN
        IF NOT queen._lock_bucket(r_pop.queue_id, r_pop.consumer_group) THEN
            RETURN '{}';
        END IF;
        p_batches := queen._trim_batches(r_pop, p_batches, floor(queen._tokens(r_controls))::integer, p_leases => NULL);
    END IF;
    IF r_controls.max_concurrency IS NOT NULL THEN
        v_slots := queen._lock_slots(r_controls, (SELECT sum(coalesce(b.leases, 1))::integer FROM unnest(p_batches) b));
        p_batches := queen._trim_batches(r_pop, p_batches, p_messages => NULL, p_leases => cardinality(v_slots));
    END IF;
    IF cardinality(p_batches) = 0 THEN
        RETURN '{}';
    ELSIF r_controls.rate_messages IS NOT NULL THEN
        v_paid := (SELECT sum(b.messages) FROM unnest(p_batches) b);
        r_pop.token_position := queen._spend_tokens(r_controls, v_paid);
    ELSIF (r_pop.partition_controls).rate_messages IS NOT NULL THEN
        r_pop.token_position := -1; -- the group has no bucket, but acks return the partition's tokens only if this is not NULL
    END IF;

    -- Deliver, and count what has really been delivered.
    v_slices := queen._deliver(r_pop, p_batches);
    FOREACH r_slice IN ARRAY coalesce(v_slices, '{}') LOOP
        v_messages := v_messages + cardinality(r_slice.payloads);
    END LOOP;
    IF v_messages < v_paid THEN
        PERFORM queen._spend_tokens(r_controls, v_messages - v_paid); -- the size limit has ended the read early
    END IF;
    IF v_messages > 0 AND r_controls.max_concurrency IS NOT NULL THEN
        PERFORM queen._fill_slots(r_controls, v_slots, l.partition_ids, l.lease_ids)
        FROM queen._slice_leases(v_slices) l;
    END IF;
    IF v_messages > 0 AND queen._has_partition_limits(r_pop) THEN
        PERFORM queen._charge_partitions(r_pop.partition_controls, v_slices);
    END IF;
    RETURN v_slices;
END $$;

-- Counts what a pop has delivered against the limits of each partition. The pop holds the cursors.
CREATE OR REPLACE FUNCTION queen._charge_partitions(r_controls queen.partition_controls, p_slices queen.slice_row[])
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    UPDATE queen.log_consumers c
    SET rate_tokens = queen._partition_tokens(r_controls, c, v_now) - delivered.messages,
        rate_counted_at = CASE WHEN r_controls.rate_messages IS NOT NULL THEN v_now END,
        counted_leases = CASE WHEN r_controls.concurrency IS NOT NULL
            THEN nullif(queen._live_leases(c) || delivered.leases, '{}') END
    FROM (
        SELECT m.partition_id, count(*) AS messages,
               -- Only leases on open messages count toward partitionConcurrency. With autoAck, the id is empty.
               array_agg(DISTINCT m.lease_id) FILTER (WHERE m.is_open AND m.lease_id <> '') AS leases
        FROM queen._slice_messages(p_slices) m GROUP BY 1
    ) delivered
    WHERE c.ctid = (
        SELECT x.ctid FROM queen.log_consumers x
        WHERE x.partition_id = delivered.partition_id AND x.consumer_group = r_controls.consumer_group);
END $$;
