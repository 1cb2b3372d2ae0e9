/*
 * Changes the controls of a group. The group need not exist yet, so that a limit can precede its first pop.
 *
 * Locks:     the queue row FOR NO KEY UPDATE; the group's bucket if the rate limit changes, and its slots if
 *            maxConcurrency is added or removed; and as _store_partition_controls. Waits up to 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    adding maxConcurrency reads the group's cursor in each of its _searched_partitions; and as
 *            _store_partition_controls.
 * Raises:    QN400 with the member as detail; QN404 for an unknown queue; QN409 if Kafka consumers use the group; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.set_group_controls_v1(
    p_queue text,
    p_group text,
    p_controls jsonb,
    p_tenant_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_group text := queen._group_or_default(p_group, p_queue, p_tenant_id);
    v_queue_id uuid := queen._lock_queue_controls(p_queue, queen._tenant(p_tenant_id));
    v_was_paused boolean := EXISTS (
        SELECT FROM queen.group_controls c WHERE c.queue_id = v_queue_id AND c.consumer_group = v_group AND c.paused_at IS NOT NULL);
BEGIN
    PERFORM queen._check_name(v_group, 'consumerGroup');
    PERFORM queen._change_controls(v_queue_id, v_group, p_controls);
    -- A document that is read, edited and sent back has paused too, although its sender does not mean to resume anything.
    IF p_controls -> 'paused' IN ('false', 'null') AND (v_was_paused OR p_controls - 'paused' = '{}') THEN
        PERFORM queen._lift_holds(v_queue_id, v_group);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN queen.get_group_controls_v1(p_queue, v_group, p_tenant_id);
END $$;
COMMENT ON FUNCTION queen.set_group_controls_v1(text, text, jsonb, uuid) IS
'Pauses, resumes or limits a consumer group on a queue. A NULL p_group means that of its task, or else queue mode. '
'p_controls has any of '
'paused, maxConcurrency, partitionConcurrency, rateLimit and partitionRate. A rate looks like {"messages": 10, '
'"perSeconds": 1}. Omitted members are kept, and null resets one. '
'Ending a pause also lifts the group''s holds, and so does {"paused": false} without other members.';

-- Merges p_controls into the controls of a group. The caller holds the queue row.
CREATE OR REPLACE FUNCTION queen._change_controls(p_queue_id uuid, p_group text, p_controls jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_old queen.group_controls;
    r_new queen.group_controls;
    r_old_limits queen.partition_controls := (SELECT l FROM queen._partition_controls(p_queue_id, p_group) l);
    r_new_limits queen.partition_controls;
BEGIN
    SELECT * INTO r_old FROM queen.group_controls c WHERE c.queue_id = p_queue_id AND c.consumer_group = p_group;
    r_old.queue_id := p_queue_id;
    r_old.consumer_group := p_group;
    r_new := queen._merge_controls(r_old, p_controls);
    r_new_limits := queen._merge_partition_controls(r_old_limits, p_controls);
    IF r_new IS DISTINCT FROM r_old OR r_new_limits IS DISTINCT FROM r_old_limits THEN
        PERFORM queen._store_partition_controls(r_old_limits, r_new_limits);
        PERFORM queen._store_controls(r_old, r_new);
        PERFORM queen._controls_changed(p_queue_id, p_group);
    END IF;
    PERFORM queen._require_no_kafka_consumers(p_queue_id, p_group, p_controls);
END $$;

-- Writes the controls of a group, and adapts its bucket and slots to them. The bucket has the tokens of rateLimit, one for each message
-- that may be delivered. A slot is a row of group_slots, and records one lease under maxConcurrency.
CREATE OR REPLACE FUNCTION queen._store_controls(r_old queen.group_controls, r_new queen.group_controls) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tokens double precision;
BEGIN
    IF (r_old.rate_messages, r_old.rate_seconds) IS DISTINCT FROM (r_new.rate_messages, r_new.rate_seconds) THEN
        PERFORM pg_advisory_xact_lock(queen._bucket_lock(r_new.queue_id, r_new.consumer_group));
        -- A new bucket is full. A changed one keeps its tokens, so that changing a limit cannot bypass it.
        v_tokens := least(queen._tokens(r_old), r_new.rate_messages);
        IF r_new.rate_messages IS NULL THEN
            DELETE FROM queen.group_buckets b
            WHERE b.queue_id = r_new.queue_id AND b.consumer_group = r_new.consumer_group;
            DELETE FROM queen.group_refunds f
            WHERE f.queue_id = r_new.queue_id AND f.consumer_group = r_new.consumer_group;
        ELSE
            INSERT INTO queen.group_buckets (queue_id, consumer_group, tokens, counted_at)
            VALUES (r_new.queue_id, r_new.consumer_group, v_tokens, clock_timestamp())
            ON CONFLICT (queue_id, consumer_group) DO UPDATE
            SET tokens = excluded.tokens, counted_at = excluded.counted_at;
        END IF;
    END IF;
    IF (r_old.max_concurrency IS NULL) <> (r_new.max_concurrency IS NULL) THEN -- the limit is added or removed
        DELETE FROM queen.group_slots s WHERE s.queue_id = r_new.queue_id AND s.consumer_group = r_new.consumer_group;
        -- Leases that are already running count against a new limit.
        INSERT INTO queen.group_slots (queue_id, consumer_group, slot, partition_id, lease_id, leased_at)
        SELECT r_new.queue_id, c.consumer_group, row_number() OVER (), p.id, l.lease_id, clock_timestamp()
        FROM unnest(queen._searched_partitions(r_new.queue_id, r_new.consumer_group)) p (id)
        CROSS JOIN LATERAL (
            SELECT * FROM queen.log_consumers x WHERE x.partition_id = p.id AND x.consumer_group = r_new.consumer_group OFFSET 0
        ) c
        CROSS JOIN LATERAL (
            SELECT c.worker_id WHERE c.lease_expires_at > clock_timestamp() -- the id of the cursor's own lease
            UNION
            SELECT m.lease_id FROM queen.log_open_messages m
            WHERE m.partition_id = p.id AND m.consumer_group = c.consumer_group AND c.next_due IS NOT NULL
              AND m.due_at > clock_timestamp()
        ) l (lease_id)
        WHERE r_new.max_concurrency IS NOT NULL AND l.lease_id IS NOT NULL;
    END IF;
    DELETE FROM queen.group_controls c WHERE c.queue_id = r_new.queue_id AND c.consumer_group = r_new.consumer_group;
    -- The group has a row only if it is paused or has any limit, including those in each partition.
    INSERT INTO queen.group_controls
    SELECT r_new.* WHERE num_nonnulls(r_new.paused_at, r_new.max_concurrency, r_new.rate_messages) > 0 OR EXISTS (
        SELECT FROM queen.partition_controls l WHERE l.queue_id = r_new.queue_id AND l.consumer_group = r_new.consumer_group);
END $$;
