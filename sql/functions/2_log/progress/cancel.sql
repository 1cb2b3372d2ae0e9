-- A row in log_cancellations keeps a message from being delivered, and makes it canceled unless it is leased or was
-- finished before. cancel_locks.sql describes how pops learn of one that has not committed. Acks do not, so _endings
-- corrects the state of a message that has failed for good meanwhile. deferred_cancel.sql has the jobs that end later.

-- Reports whether a message has been canceled for a group.
CREATE OR REPLACE FUNCTION queen._is_canceled(p_partition_id uuid, p_group text, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.log_cancellations x
        WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.consumer_group IN ('', p_group));
END $$;

-- Returns the mode of a message's cancellation for a group, or NULL if it has none. The mode is final, deferred (the job
-- ends after its children and its hook) or forced (their hooks are skipped). The row for all groups is always final.
CREATE OR REPLACE FUNCTION queen._cancellation_mode(p_partition_id uuid, p_group text, p_offset bigint) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- There can be two rows, one for all groups and one for this group. A mode other than final takes precedence.
    RETURN (
        SELECT coalesce(min(x.mode) FILTER (WHERE x.mode <> 'final'), min(x.mode)) FROM queen.log_cancellations x
        WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.consumer_group IN ('', p_group));
END $$;

/*
 * Runs when a cancellation commits, so that no other message waits for the back-off of the canceled one. The commit must not
 * fail or wait long, so what it cannot do now is left to maintenance.
 *
 * Locks:     the cursors, with a wait of at most 200 ms; the open message and the dead letter, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._apply_cancellation(r_cancellation queen.log_cancellations) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._alert_watchers(r_cancellation.partition_id, r_cancellation."offset", r_cancellation."offset");
    IF NOT queen._try_cancellation(r_cancellation) THEN
        INSERT INTO queen.job_checks (partition_id, "offset", name)
        VALUES (r_cancellation.partition_id, r_cancellation."offset", 'locked_cursor');
    END IF;
END $$;

-- Repeats the cancellations of a message whose cursor was locked, and returns the next request, or NULL fields.
CREATE OR REPLACE FUNCTION queen._check_locked_cursor(r_check queen.job_checks) RETURNS queen.job_checks
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- The request is returned, and so repeated, only if one of them must be tried again. bool_and is NULL if none is left.
    RETURN CASE WHEN NOT (
        SELECT bool_and(queen._try_cancellation(x)) FROM queen.log_cancellations x
        WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset") THEN r_check END;
END $$;

/*
 * Finishes a canceled message unless it is leased, and deletes a dead letter that was filed since the cancellation answered.
 * Returns false if it must be repeated, because another transaction holds the cursor of a message that is in a back-off, or
 * that it may be failing. The next pop passes any other message that is locked or leased.
 *
 * Locks:     the cursors, with a wait of at most 200 ms; the open message and the dead letter, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._try_cancellation(r_cancellation queen.log_cancellations) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
    r_delivery queen.log_consumers;
    v_done boolean := true;
BEGIN
    FOR r_cursor IN
        SELECT * FROM queen.log_consumers x
        WHERE x.partition_id = r_cancellation.partition_id
          AND queen._matches_group(x.consumer_group, nullif(r_cancellation.consumer_group, ''))
    LOOP
        r_delivery := queen._cursor_at(r_cursor, r_cancellation."offset");
        -- Wait for the cursor only if the message is in a leased batch or behind a back-off.
        IF r_cancellation."offset" <= r_delivery.batch_end OR r_delivery.retry_at > clock_timestamp() THEN
            v_done := queen._await_cursor(r_cancellation.partition_id, r_cursor.consumer_group) AND v_done;
        END IF;
        PERFORM queen._settle_canceled(r_cancellation.partition_id, r_cursor.consumer_group, r_cancellation."offset");
        -- Delete a dead letter that is newer than the cancellation, unless messages that this one has replaced still need it.
        DELETE FROM queen.log_dlq d WHERE d.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.log_dlq x
            WHERE x.partition_id = r_cancellation.partition_id AND x."offset" = r_cancellation."offset"
              AND x.consumer_group = r_cursor.consumer_group AND x.failed_at >= r_cancellation.canceled_at
              AND (SELECT o.replaced_by
                   FROM queen._outcome_at(r_cancellation.partition_id, r_cursor.consumer_group, r_cancellation."offset") o) IS NULL
            FOR UPDATE SKIP LOCKED));
    END LOOP;
    RETURN v_done;
END $$;

/*
 * Does what the next pop would do with a canceled message, unless that has a live lease.
 *
 * Locks:     the cursor and the open message, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._settle_canceled(p_partition_id uuid, p_group text, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_message queen.log_open_messages;
    v_passed boolean;
BEGIN
    -- The message is either above the cursor, which then passes it, or open. v_passed stays NULL if no cursor qualifies.
    SELECT queen._pass_canceled(locked.cursor, p_open_before => NULL) INTO v_passed
    FROM (
        SELECT c FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.committed < p_offset
          AND (c.lease_expires_at > clock_timestamp()) IS NOT TRUE
        FOR UPDATE SKIP LOCKED) locked (cursor);
    SELECT * INTO r_message FROM queen.log_open_messages m
    WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset
      AND (m.lease_id IS NULL OR m.due_at <= clock_timestamp())
    FOR UPDATE SKIP LOCKED;
    IF FOUND OR v_passed THEN
        PERFORM queen._drop_open_message(r_message) WHERE r_message."offset" IS NOT NULL;
        PERFORM queen._record_lease_changes(ARRAY[p_partition_id], ARRAY[p_group]);
    END IF;
END $$;

-- Waits for the locks of a group's cursor and of its open message at an offset, so that _settle_canceled skips neither.
CREATE OR REPLACE FUNCTION queen._lock_delivery(p_partition_id uuid, p_group text, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._lock_cursor(p_partition_id, p_group);
    PERFORM FROM queen.log_open_messages m
    WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = p_offset FOR UPDATE;
END $$;

-- Waits briefly for the lock of a cursor, and reports whether it has got it. The cancellations of a transaction share
-- 200 ms, which is too short to make another transaction the victim of a deadlock.
CREATE OR REPLACE FUNCTION queen._await_cursor(p_partition_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
BEGIN
    v_timeout := queen._limit_lock_wait(greatest(200 / greatest(queen._cancellations_so_far(), 1), 1) || 'ms');
    PERFORM queen._lock_cursor(p_partition_id, p_group);
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN true;
EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
    RETURN false; -- the rollback also restores lock_timeout
END $$;

-- Finishes an open message that is canceled or has expired, or postpones it if its end is deferred. The caller holds its row.
CREATE OR REPLACE FUNCTION queen._drop_open_message(r_message queen.log_open_messages) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF queen._is_deferred(r_message.partition_id, r_message.consumer_group, r_message."offset") THEN
        PERFORM queen._postpone_canceled(r_message);
        RETURN;
    END IF;
    PERFORM queen._record_outcomes(ARRAY[queen._message_outcome(r_message, 'canceled')]);
    DELETE FROM queen.log_open_messages m
    WHERE m.partition_id = r_message.partition_id AND m.consumer_group = r_message.consumer_group AND m."offset" = r_message."offset";
END $$;

/*
 * Moves a cursor past the canceled or expired messages that follow it, and reports whether there were any. It also passes those
 * from before p_open_before that an open transaction has canceled, which become open messages in case it rolls back.
 * A message whose cancellation is deferred is postponed, so in an ordered partition the cursor stops before it.
 *
 * p_open_before is compared with the time at which a message was stored. NULL means that none becomes open.
 *
 * Locks:     the caller holds the cursor, which has no live lease.
 * Bounds:    10,000 messages.
 */
CREATE OR REPLACE FUNCTION queen._pass_canceled(r_cursor queen.log_consumers, p_open_before timestamptz) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_log_start bigint := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = r_cursor.partition_id);
    r_message record;
    v_last bigint;
    v_outcomes queen._job_outcome[];
    v_mode text; -- that of the message's cancellation, or NULL if it has none
    v_stops_at_deferred boolean := false;
BEGIN
    r_cursor.retry_at := CASE WHEN r_cursor.lease_conflated THEN r_cursor.retry_at END; -- see _after_offset
    FOR r_message IN
        SELECT *
        FROM queen._message_offsets(r_cursor.partition_id, r_cursor.consumer_group, greatest(r_cursor.committed + 1, v_log_start), 10000)
    LOOP
        v_mode := queen._cancellation_mode(r_cursor.partition_id, r_cursor.consumer_group, r_message.at);
        -- A message that has not started by its expiry counts as canceled. Only the first one can have been delivered and postponed
        -- before, and may then need its hook. undecided means that an open transaction may have canceled it.
        IF v_mode IS NULL AND queen._expiry_of(r_cursor.partition_id, r_message.at) <= clock_timestamp()
           AND NOT r_message.at <@ queen._started(r_cursor.attempt_offset, r_cursor.attempt_end, r_cursor.attempt_count)
           AND NOT queen._ignores_expiry(r_cursor.partition_id, r_cursor.consumer_group) THEN
            v_mode := CASE WHEN v_last IS NULL AND r_cursor.attempt_offset IS NOT NULL
                THEN queen._defer_expired(r_cursor.partition_id, r_cursor.consumer_group, r_message.at) ELSE 'final' END;
            EXIT WHEN v_mode = 'undecided';
        END IF;
        -- The cases are a deferred cancellation, any other that has committed, one in an open transaction, and none.
        IF v_mode = 'deferred' THEN
            v_stops_at_deferred := NOT queen._is_unordered(r_cursor.partition_id, r_cursor.consumer_group);
            EXIT WHEN v_stops_at_deferred;
            r_cursor.next_due := least(r_cursor.next_due, queen._store_open_message(queen._postponed_cursor(r_cursor), r_message.at));
        ELSIF v_mode IS NOT NULL THEN
            v_outcomes := array_append(v_outcomes, queen._run_outcome(r_cursor, r_message.at, r_message.at, 'canceled'));
        ELSIF r_message.created_at <= p_open_before AND queen._is_held(queen._message_lock(r_cursor.partition_id, r_message.at)) THEN
            r_cursor.next_due := least(r_cursor.next_due, queen._store_open_message(r_cursor, r_message.at));
        ELSE
            EXIT;
        END IF;
        v_last := r_message.at;
        r_cursor.total_consumed := r_cursor.total_consumed + 1;
    END LOOP;
    IF v_last IS NOT NULL THEN
        r_cursor.skipped := queen._unreported(r_cursor, v_log_start);
        r_cursor := queen._after_offset(r_cursor, v_last);
    ELSIF NOT v_stops_at_deferred THEN
        RETURN false;
    END IF;
    PERFORM queen._record_outcomes(v_outcomes),
        queen._store_cursor(CASE WHEN v_stops_at_deferred THEN queen._postponed_cursor(r_cursor) ELSE r_cursor END);
    RETURN true;
END $$;
