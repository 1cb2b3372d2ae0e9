/*
 * Registers a group on a queue and creates its cursor in every existing partition, unless the queue is wide. The first
 * caller's subscription and conflation settings are kept. They replace a subscription that a Kafka commit has made.
 *
 * In a wide queue, the subscription stores the group's start in place of most cursors. The group skips all messages before
 * passed_before, and if it starts in the past, replay_from is the exact time (dormant_partitions.sql). _quiet_mark is a time before
 * which every push has committed, or NULL if none is known. A returning group was reading a deleted queue of this name, and starts at
 * offset 0.
 *
 * Locks:     the group's shared lock and watermark lock, or beyond the limit of _count_lock its exclusive lock; in a wide
 *            queue, its lock on the cursors; the registration row; then the new cursors.
 * Bounds:    1,024 cursors. In a wide queue, one for each partition written since _quiet_mark if the group starts at the
 *            present, and otherwise up to 50,000 for those written in the last hour; and as _start_wide_search.
 * Raises:    40001 if the queue is deleted concurrently; 55P03 if the exclusive lock is unavailable, or during a reset.
 */
CREATE OR REPLACE FUNCTION queen._register_group(r_pop queen._pop_request, p_conflation boolean) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_start record;
    v_group text := r_pop.consumer_group;
    v_watermark timestamptz := queen._quiet_mark();
    v_passed_before timestamptz;
    v_replay_from timestamptz;
    v_created bigint;
BEGIN
    -- 1. Lock the group: on this queue, or once the pop has 32 advisory locks, on all queues with a single lock.
    IF queen._count_lock(32) THEN
        PERFORM pg_advisory_xact_lock_shared(queen._tenant_group_lock(r_pop.tenant_id, v_group));
        PERFORM pg_advisory_xact_lock(queen._watermark_lock(r_pop.queue_id, v_group));
    ELSIF NOT pg_try_advisory_xact_lock(queen._tenant_group_lock(r_pop.tenant_id, v_group)) THEN
        PERFORM queen._raise('55P03', 'another transaction is using the group; retry the call');
    END IF;
    IF queen._has_reset(r_pop.queue_id, v_group) THEN
        PERFORM queen._raise('55P03', 'a seek or deletion of the group is in progress; retry the call');
    END IF;
    -- 2. Work out where it starts.
    r_start := queen._subscription(r_pop);
    IF NOT r_start.is_returning AND (r_start.mode = 'all' OR v_watermark IS NOT NULL) AND queen._is_wide(r_pop.queue_id) THEN
        PERFORM pg_advisory_xact_lock(queen._cursors_lock(r_pop.queue_id, v_group));
        v_watermark := CASE WHEN v_watermark > clock_timestamp() THEN clock_timestamp() ELSE v_watermark END;
        IF r_start.mode = 'all' OR r_start.start_at < v_watermark THEN
            v_replay_from := greatest(r_start.start_at, 'epoch');
        END IF;
        v_passed_before := date_trunc('second', coalesce(v_replay_from, v_watermark));
    END IF;
    -- 3. Store the subscription, unless another pop has come first, and replace the watermark.
    DELETE FROM queen.consumer_groups_metadata m
    WHERE m.tenant_id = r_pop.tenant_id AND m.consumer_group = v_group AND m.queue_id = r_pop.queue_id AND m.kafka_only;
    INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode,
        subscription_timestamp, conflation, passed_before, replay_from)
    VALUES (r_pop.tenant_id, v_group, r_pop.queue_id, r_start.mode, r_start.since, p_conflation, v_passed_before,
        v_replay_from)
    ON CONFLICT (tenant_id, consumer_group, queue_id, partition_name, namespace, task) DO NOTHING;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    IF v_passed_before IS NULL THEN
        DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = r_pop.queue_id AND w.consumer_group = v_group;
    ELSE
        PERFORM queen._start_wide_search(r_pop.queue_id, v_group, v_passed_before, v_watermark);
    END IF;
    -- 4. Create the cursors. A group that starts in the past could do without any in a wide queue, but those of a recent backlog are
    -- much cheaper to create together.
    SELECT queen._create_cursors(v_group, array_agg(head.id ORDER BY head.id), array_agg(start.committed ORDER BY head.id)) INTO v_created
    FROM (
        SELECT x.id, x.log_start, x.head_offset FROM queen.partition_head x
        WHERE x.queue_id = r_pop.queue_id AND x.last_write_at >= greatest(queen._watermark_bound(v_passed_before),
            CASE WHEN v_replay_from IS NOT NULL THEN statement_timestamp() - interval '1 hour' END)
        ORDER BY x.last_write_at -- forces the index that passes over the dormant partitions
        LIMIT CASE WHEN v_replay_from IS NOT NULL THEN 50000 END
    ) head
    CROSS JOIN LATERAL queen._position_before(head.id, head.log_start, head.head_offset, r_start.start_at,
        CASE WHEN r_start.is_returning THEN 0 WHEN r_start.mode = 'all' THEN head.log_start END) start
    WHERE (SELECT true FROM queen.log_consumers c WHERE c.partition_id = head.id AND c.consumer_group = v_group) IS NULL;
    -- A group that starts at every head has nothing pending, so its scan can skip the existing partitions.
    IF v_passed_before IS NULL AND r_start.mode = 'new' AND r_start.start_at IS NULL AND NOT r_start.is_returning
        AND v_created = (SELECT count(*) FROM queen.log_partitions start WHERE start.queue_id = r_pop.queue_id) THEN
        PERFORM queen._start_watermark(r_pop.queue_id, v_group, v_watermark);
    END IF;
EXCEPTION WHEN foreign_key_violation THEN
    PERFORM queen._raise('40001', 'the queue was deleted meanwhile; retry the call');
END $$;

/*
 * Replaces the scan watermark of a group that starts at p_since. It may have cursors already, from pops of single
 * partitions or from a seek, and what is pending there must stay visible. Every pop reads the list, so it takes at
 * most 1,000 of those partitions, and the watermark stops at the next.
 *
 * The list is the watermark's column held, which has the pending partitions below it.
 *
 * Locks:     the caller holds the group's locks on the watermark and the cursors, and took p_mark from _quiet_mark.
 * Bounds:    1,001 partitions; if the group has been active on the queue, also a lookup for each partition that its pops would
 *            search.
 */
CREATE OR REPLACE FUNCTION queen._start_wide_search(p_queue_id uuid, p_group text, p_since timestamptz, p_mark timestamptz)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_started uuid[];
    v_written timestamptz[];
BEGIN
    IF EXISTS (SELECT FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group) THEN
        -- The pending partitions in which the group has a cursor. The 1,001st, if there is one, is where the watermark stops.
        SELECT array_agg(o.id), array_agg(o.last_write_at) INTO v_started, v_written
        FROM (
            SELECT s.id, s.last_write_at FROM unnest(queen._searched_partitions(p_queue_id, p_group)) u (id)
            CROSS JOIN LATERAL (SELECT * FROM queen._partition_states(p_group) x WHERE x.id = u.id OFFSET 0) s
            WHERE s.committed IS NOT NULL
              AND queen._is_pending(s.id, p_group, s.log_start, s.head_offset, s.committed, s.next_due)
            ORDER BY s.last_write_at LIMIT 1001
        ) o;
    END IF;
    DELETE FROM queen.consumer_watermarks w WHERE w.queue_id = p_queue_id AND w.consumer_group = p_group;
    PERFORM queen._start_watermark(p_queue_id, p_group, least(s.watermark, v_written[1001]),
        s.held || ARRAY(SELECT unnest(v_started[: 1000]) EXCEPT SELECT unnest(s.held)))
    FROM queen._watermark_since(p_queue_id, p_since, p_mark) s
    WHERE p_mark IS NOT NULL;
END $$;

-- Calls _register_group, first creating the queue if the request has no queue_id. If a lock is unavailable for 50 ms,
-- it changes nothing, and the next pop tries again. Raises QN409 for queue mode on a task with one_run_per.
CREATE OR REPLACE FUNCTION queen._register_unless_busy(r_pop queen._pop_request, p_queue text, p_conflation boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
BEGIN
    IF r_pop.queue_id IS NOT NULL
        AND NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = r_pop.queue_id AND q.deleted_at IS NULL) THEN
        RETURN; -- the queue has been deleted since _load_queue
    END IF;
    v_timeout := queen._limit_lock_wait('50ms');
    r_pop.queue_id := coalesce(r_pop.queue_id, queen._ensure_queue(p_queue, r_pop.tenant_id));
    -- A task with one_run_per is run by the conflating group "tasks".
    IF r_pop.consumer_group IN ('tasks', '__QUEUE_MODE__') AND queen._has_one_run_per(r_pop.tenant_id, p_queue) THEN
        IF r_pop.consumer_group <> 'tasks' THEN
            PERFORM queen._raise('QN409', format('task %s has one_run_per, so its jobs must be popped and acknowledged with the consumer '
                'group tasks; to read a copy of them, use any other group', to_json(p_queue)), 'consumerGroup');
        END IF;
        p_conflation := true; -- the definition decides, whoever pops first
        r_pop.subscription_mode := 'all';
        r_pop.subscription_from := NULL;
    END IF;
    PERFORM queen._register_group(r_pop, p_conflation);
    v_timeout := set_config('lock_timeout', v_timeout, true);
EXCEPTION WHEN lock_not_available THEN
    RETURN; -- the rollback also restores lock_timeout
END $$;
