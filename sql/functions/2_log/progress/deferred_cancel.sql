-- A cancellation is deferred if the job's task or that of an ancestor has the hook on_cancel. It then has a row for the task's group
-- with the mode deferred. Pops and acks treat the job as canceled, except that they postpone its message instead of finishing it,
-- so it keeps its place in an ordered partition. Its state is canceling until 3_jobs/journal/cancel_hook.sql changes the mode.

-- Reports whether the cancellation of a message is deferred. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_deferred(p_partition_id uuid, p_group text, p_offset bigint) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT queen._cancellation_mode(p_partition_id, p_group, p_offset) IS NOT DISTINCT FROM 'deferred'
$$;

-- Returns those offsets with a deferred cancellation that are canceling. A failure that did not know of the cancellation may have
-- finished the message meanwhile, but only a completion ends the job before its hook.
--
-- These are the unfinished ones, and those finished ones that _endings reports as canceled.
CREATE OR REPLACE FUNCTION queen._deferred_offsets(
    r_partition queen.log_partitions,
    r_cursor queen.log_consumers,
    p_deferred int8multirange,
    p_unfinished int8multirange
) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN p_deferred * p_unfinished + CASE WHEN p_deferred <@ p_unfinished THEN '{}' ELSE (
        SELECT coalesce(range_agg(e.offsets), '{}') FROM queen._endings(r_partition, r_cursor, p_deferred - p_unfinished, p_deferred) e
        WHERE e.state = 'canceled') END;
END $$;

-- Returns until when such a message is postponed. The end of the deferral releases it earlier, and a pop postpones it again.
CREATE OR REPLACE FUNCTION queen._deferred_until() RETURNS timestamptz
LANGUAGE sql VOLATILE AS $$
    SELECT clock_timestamp() + interval '1 hour'
$$;

-- Reports whether the definition in force of a queue's task has the hook on_cancel, and does not conflate.
CREATE OR REPLACE FUNCTION queen._awaits_cancel_hook(p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT (
            SELECT d.definition -> 'jobs' ? 'onCancel' AND d.definition -> 'conflation' = 'false' FROM queen.queue_definitions d
            WHERE d.tenant_id = q.tenant_id AND d.queue = q.name AND d.queue_id = q.id)
        FROM queen.queues q WHERE q.id = p_queue_id) IS TRUE;
END $$;

/*
 * Returns those of a group's unfinished offsets that have been delivered, also before a redrive. A worker may not have started them.
 *
 * Bounds:    the open messages, redrives and entries of journals between the first and the last offset.
 */
CREATE OR REPLACE FUNCTION queen._ever_delivered(p_partition_id uuid, p_group text, p_offsets int8multirange) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_from bigint := lower(p_offsets);
    v_to bigint := upper(p_offsets) - 1;
BEGIN
    RETURN p_offsets * (
        SELECT coalesce(range_agg(delivered.offsets), '{}') FROM (
            -- Open messages that have had a lease.
            SELECT queen._just(m."offset") FROM queen.log_open_messages m
            WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" BETWEEN v_from AND v_to
              AND m.leased_at IS NOT NULL
            UNION ALL
            -- A released batch has no end, because only its first unfinished message can have been started.
            SELECT int8range(following.at, greatest(following.at, c.attempt_end), '[]')
            FROM queen.log_consumers c, queen._message_offsets(p_partition_id, p_group, c.committed + 1, 1) following
            WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.attempt_offset IS NOT NULL
              AND (c.attempt_end < following.at) IS NOT TRUE
            UNION ALL
            -- The messages of a batch whose lease has expired come again one by one.
            SELECT int8range(c.committed, c.isolated_to, '(]') FROM queen.log_consumers c
            WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.isolated_to > c.committed
            UNION ALL
            -- Redriven messages, except those whose dead letter was a timer's, which has the offset -1.
            SELECT queen._just(x."offset") FROM queen.log_redrives x
            WHERE x.partition_id = p_partition_id AND x."offset" BETWEEN v_from AND v_to AND x.origin_offset >= 0
              AND x.consumer_group = p_group
            UNION ALL
            -- Jobs whose function has written to their journal.
            SELECT queen._just(e."offset") FROM queen.job_journal e
            WHERE e.partition_id = p_partition_id AND e."offset" BETWEEN v_from AND v_to AND NOT queen._is_sent(e.kind)
        ) delivered (offsets));
END $$;

-- Postpones an open message whose cancellation is deferred. The caller holds its row, which has no live lease.
CREATE OR REPLACE FUNCTION queen._postpone_canceled(r_message queen.log_open_messages) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.log_open_messages m
    SET lease_id = NULL, due_at = greatest(m.due_at, queen._deferred_until()), -- the cursor's next_due must stay a lower bound
        lease_ahead = false, lease_shared = NULL, lease_timed_out = NULL, stalled_since = NULL, token_position = NULL,
        last_error_at = NULL -- it is not a failing job any more; see _is_postponed
    WHERE m.partition_id = r_message.partition_id AND m.consumer_group = r_message.consumer_group AND m."offset" = r_message."offset";
END $$;

-- Returns a cursor that has postponed its next message in the same way.
CREATE OR REPLACE FUNCTION queen._postponed_cursor(r_cursor queen.log_consumers) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    r_cursor.retry_at := queen._deferred_until();
    r_cursor.last_error_at := NULL;
    RETURN queen._without_lease(r_cursor);
END $$;

/*
 * Cancels a job that has been delivered as of its expiry, which has passed, so that its hook runs.
 *
 * Locks:     the new row. The caller must have tested _is_being_canceled, or the insert could wait for an application.
 */
CREATE OR REPLACE FUNCTION queen._cancel_late_job(p_queue_id uuid, p_partition_id uuid, p_group text, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_at timestamptz := queen._expiry_of(p_partition_id, p_offset);
BEGIN
    PERFORM queen._request_cancel_hooks(p_queue_id, p_partition_id, p_group, queen._offsets(p_offset, p_offset), v_at);
    INSERT INTO queen.log_cancellations (partition_id, "offset", queue_id, consumer_group, canceled_at)
    VALUES (p_partition_id, p_offset, p_queue_id, p_group, v_at)
    ON CONFLICT DO NOTHING;
END $$;

/*
 * Returns those of a group's expired offsets whose hook must run before they are canceled. They have been delivered and
 * postponed, which counts no attempt.
 *
 * Bounds:    if the task has the hook, the open messages, redrives and entries of journals between the first and the last offset.
 */
CREATE OR REPLACE FUNCTION queen._expired_before_hook(p_queue_id uuid, p_partition_id uuid, p_group text, p_expired int8multirange)
RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN CASE WHEN p_group = '__QUEUE_MODE__' AND queen._awaits_cancel_hook(p_queue_id)
        THEN queen._ever_delivered(p_partition_id, p_group, p_expired) ELSE '{}' END;
END $$;

-- Gives a message that has expired a deferred cancellation if _expired_before_hook has it. Returns how the message ends: final, deferred,
-- or undecided while an open transaction may have canceled it. The caller must then leave it, or a rollback would lose the hook.
CREATE OR REPLACE FUNCTION queen._defer_expired(p_partition_id uuid, p_group text, p_offset bigint) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid := (SELECT o.queue_id FROM queen._owner(p_partition_id) o);
BEGIN
    IF isempty(queen._expired_before_hook(v_queue_id, p_partition_id, p_group, queen._offsets(p_offset, p_offset))) THEN
        RETURN 'final';
    ELSIF queen._is_being_canceled(v_queue_id, p_partition_id, p_offset) THEN
        RETURN 'undecided';
    END IF;
    PERFORM queen._cancel_late_job(v_queue_id, p_partition_id, p_group, p_offset);
    RETURN CASE WHEN queen._is_deferred(p_partition_id, p_group, p_offset) THEN 'deferred' ELSE 'final' END;
END $$;
