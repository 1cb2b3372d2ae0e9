/*
 * Cancels a job in the caller's transaction. 2_log/progress/cancel_locks.sql describes how pops learn of it.
 *
 * The job can be an arrival, a timer, a message or a dead letter, and can move on meanwhile, so these are tried in that order. r_place is
 * where it is now, and becomes NULL when nothing is left to do. In log_cancellations, the group '' stands for all.
 *
 * Locks:     the arrival, the timer rows or their outcomes, or as _block_delivery or _cancel_dead_letter; waits at most 5 s for each. At the
 *            commit, as _apply_cancellation.
 * Isolation: READ COMMITTED only.
 * Bounds:    a few index lookups for each group and redrive of the job. For an old reference without an offset, also the ids of up to
 *            10,000 segments.
 * Raises:    QN400 for an invalid reference or group; QN403 for another tenant; QN404 for a group that does not read the queue; QN409
 *            if Kafka consumers could be meant, or if a dead letter cannot be stored again; QN503 for a dead letter while pushes are
 *            paused; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.cancel_job_v2(
    p_reference text,
    p_force boolean DEFAULT false,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.job_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_ref queen._reference := queen._parse_reference(p_reference);
    r_place queen._job_place := queen._find_job(v_tenant, r_ref);
    r_timer queen.log_timers;
    r_job record;
    v_at timestamptz;
BEGIN
    PERFORM queen._require_read_committed();
    -- An arrival is marked. If it has been moved meanwhile, it is looked up again.
    WHILE (r_place.arrival).id IS NOT NULL LOOP
        PERFORM FROM queen._jobs_at(r_place, r_ref, p_group); -- checks the group's name
        r_place := CASE WHEN NOT queen._cancel_arrival(r_place.arrival, p_group) THEN queen._find_job(v_tenant, r_ref) END;
    END LOOP;
    -- A timer is deleted. Timers with different keys have the same reference if their ids and times are equal.
    WHILE (r_place.timer).queue IS NOT NULL LOOP
        DELETE FROM queen.log_timers t
        WHERE t.tenant_id = v_tenant AND t.queue = (r_place.timer).queue AND t.timer_key = (r_place.timer).timer_key
          AND t.updated_at = (r_place.timer).updated_at
        RETURNING * INTO r_timer;
        IF FOUND THEN
            PERFORM queen._record_canceled_timer(r_timer);
            -- A reference without a time gets that of this timer, so that it cannot lead to another job with the same id.
            r_ref.stored_from := coalesce(r_ref.stored_from, date_trunc('milliseconds', r_timer.deliver_at));
            p_reference := queen.reference_v1(r_ref.queue, r_ref.partition, r_ref.transaction_id, p_deliver_at => r_ref.stored_from);
        END IF;
        r_place := queen._find_job(v_tenant, r_ref); -- a timer may also have fired meanwhile
    END LOOP;
    -- A debounced job that a later request has replaced is canceled without that request.
    IF r_ref."offset" IS NULL AND queen._is_replaced(r_place, r_ref) THEN
        PERFORM queen._cancel_replaced(v_tenant, r_place, r_ref)
        WHERE EXISTS (SELECT FROM queen._jobs_at(r_place, r_ref, p_group) j WHERE j.state IN ('pending', 'running', 'retrying'));
        r_place := NULL;
    END IF;
    -- There is one message, unless a group's dead letter has been redriven. The others of that job are then canceled for
    -- that group too, because a seek can make any of them pending. For the same reason, a job that counts as canceled only
    -- because a seek has skipped it is canceled for good. One that is canceling only by its expiry need not wait for a pop.
    FOR r_job IN
        WITH RECURSIVE unfinished AS MATERIALIZED (
            SELECT * FROM queen._jobs_at(r_place, r_ref, p_group) j WHERE j.state IN ('pending', 'running', 'retrying')
                OR ((j.state = 'canceling' OR (j.state = 'canceled' AND j.expired IS NOT TRUE))
                    AND NOT queen._is_canceled(j.partition_id, j.consumer_group, j."offset"))
        ), related (partition_id, "offset", consumer_group) AS ( -- the first message, and each that a redrive has made of it
            SELECT r_place.partition_id, r_place."offset", j.consumer_group COLLATE "C" FROM unfinished j
            UNION
            SELECT x.partition_id, x."offset", m.consumer_group FROM related m CROSS JOIN LATERAL (
                SELECT * FROM queen.log_redrives y
                WHERE y.origin_partition_id = m.partition_id AND y.origin_offset = m."offset" AND m."offset" >= 0
                  AND y.consumer_group = m.consumer_group OFFSET 0) x
        )
        SELECT c.*, o.queue_id
        FROM (
            SELECT j.partition_id, j."offset", p_group COLLATE "C" AS consumer_group, j.state <> 'canceled' AS is_current FROM unfinished j
            UNION
            SELECT m.*, false AS is_current FROM related m -- the job's other messages, if they are still stored
            WHERE (m.partition_id, m."offset") NOT IN (SELECT j.partition_id, j."offset" FROM unfinished j)
              AND (SELECT p.log_start <= m."offset" FROM queen.log_partitions p WHERE p.id = m.partition_id)
        ) c
        CROSS JOIN LATERAL queen._owner(c.partition_id) o
        ORDER BY 1, 2, 3
    LOOP
        PERFORM queen._check_cancelable(r_job.queue_id, r_job.partition_id, p_group) WHERE r_job.is_current;
        v_at := queen._block_delivery(r_job.queue_id, r_job.partition_id, r_job."offset", r_job.consumer_group);
        PERFORM queen._request_cancel_hooks(r_job.queue_id, r_job.partition_id, coalesce(r_job.consumer_group, ''),
            queen._offsets(r_job."offset", r_job."offset"), v_at)
        WHERE r_job.is_current;
        INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at)
        VALUES (r_job.partition_id, r_job."offset", r_job.queue_id, coalesce(r_job.consumer_group, ''), v_at)
        ON CONFLICT DO NOTHING;
        PERFORM queen._record_task_event(r_job.queue_id, 'changed');
    END LOOP;
    -- Last come the dead letters. This includes a job that has failed for good since the statement above has read its state.
    FOR r_job IN
        SELECT * FROM queen._jobs_at(r_place, r_ref, p_group) j
        WHERE j.state = 'dead_letter' AND queen._continues_job(j.partition_id, j.consumer_group)
    LOOP
        -- Only a task with the hook on_cancel has its dead letter canceled. Of any other, only the children are.
        IF NOT queen._cancel_dead_letter(r_job.dead_letter_id) THEN
            PERFORM queen._cancel_children_of(r_job.partition_id, r_job."offset");
        END IF;
    END LOOP;
    IF p_force THEN
        PERFORM queen._force_cancellations(o.queue_id, j.partition_id, queen._offsets(j."offset", j."offset"))
        FROM queen._jobs_at(r_place, r_ref, p_group) j, queen._owner(j.partition_id) o
        WHERE j.state IN ('canceling', 'canceled') AND queen._is_task_group(o.queue_id, j.consumer_group);
    END IF;
    RETURN QUERY SELECT * FROM queen.get_job_v1(p_reference, p_group, v_tenant);
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.cancel_job_v2(text, boolean, text, uuid) IS
'Cancels a job for a consumer group, or without p_group for all, and returns its status. After canceled, it is not '
'delivered again. canceling means that it will not be retried, but that a consumer has it, or that its children or its hook '
'on_cancel have not ended. p_force interrupts those, and skips their hooks. A finished job keeps its state, except for a dead letter '
'of a task with that hook; of any other dead letter, only the children are canceled. A scheduled job is canceled for all groups.';

/*
 * Rejects a cancellation that some consumer would ignore.
 *
 * Raises:    QN404 for a group that does not read the queue although others do, unless it is queue mode or the
 *            group of the queue's task, which may have yet to start; QN409 if Kafka consumers could be meant.
 */
CREATE OR REPLACE FUNCTION queen._check_cancelable(p_queue_id uuid, p_partition_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- _read_positions has a row for each group that reads the partition.
    IF NOT EXISTS (SELECT FROM queen._read_positions(p_partition_id, p_queue_id) g WHERE queen._matches_group(g.consumer_group, p_group))
       AND EXISTS (SELECT FROM queen._read_positions(p_partition_id, p_queue_id)) AND p_group <> '__QUEUE_MODE__'
       AND NOT EXISTS (
        SELECT FROM queen.queues q JOIN queen.queue_definitions d ON d.tenant_id = q.tenant_id AND d.queue = q.name
        WHERE q.id = p_queue_id AND queen._definition_group(d.definition) = p_group) THEN
        PERFORM queen._raise('QN404', format('consumerGroup %s does not read this queue', to_json(p_group)), 'consumerGroup');
    ELSIF (p_group IS NULL AND (SELECT q.numbered_partitions > 0 FROM queen.queues q WHERE q.id = p_queue_id)) -- all groups of a topic
       OR queen._kafka_hold_seconds(p_queue_id, p_group) > 0 -- the group has Kafka consumers now
       OR EXISTS (
        SELECT FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = p_queue_id AND m.consumer_group = p_group AND m.kafka_only) THEN
        PERFORM queen._raise('QN409', 'Kafka consumers read every record of a topic, so consumerGroup must name a group '
            'of workers', 'consumerGroup');
    END IF;
END $$;
