-- These functions decide the timers of held_keys.sql when they are due. A timer with the key_role awaits is a *waiter*: it takes
-- the unique key when that is free. One with a role repeats_* is a *duplicate* of the job in its column repeated_job: it is dropped
-- if another job will do its work, and otherwise takes the key too.

-- Returns when a timer that has waited for a job since p_since is examined again: after a tenth of that time, and at most a minute.
CREATE OR REPLACE FUNCTION queen._next_look(p_since timestamptz, p_now timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT p_now + least(greatest((p_now - p_since) / 10, '100 ms'), '1 minute')
$$;

/*
 * Decides those of the due timers that await or repeat a job. Returns the timers that may fire, or NULL.
 *
 * Locks:     the caller holds the timers. Then their keys without waiting, and the next waiter of each SKIP LOCKED.
 * Bounds:    a few statuses for each of them, except for those that wait behind another.
 */
CREATE OR REPLACE FUNCTION queen._settle_held_keys(p_tenant_id uuid, p_timers tid[], p_now timestamptz) RETURNS tid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_undecided queen.log_timers[];
    v_ready tid[];
    v_decision text;
    v_id tid;
    r_timer queen.log_timers;
BEGIN
    IF NOT EXISTS (SELECT FROM queen.log_timers x WHERE x.ctid = ANY (p_timers) AND x.key_role <> 'follows') THEN
        RETURN p_timers;
    END IF;
    -- A waiter that has expired is stored without the key, and never starts.
    SELECT array_agg(d.timer ORDER BY d.message_id) FILTER (WHERE d.is_undecided), array_agg(d.id) FILTER (WHERE NOT d.is_undecided)
    INTO v_undecided, v_ready
    FROM (
        SELECT x AS timer, x.ctid AS id, x.message_id,
            (x.repeated_job IS NOT NULL OR (x.key_role = 'awaits' AND (x.expires_at <= p_now) IS NOT TRUE)) IS TRUE AS is_undecided
        FROM queen.log_timers x WHERE x.ctid = ANY (p_timers)) d;
    -- A loop, because each decision depends on the earlier ones for its key.
    FOREACH r_timer IN ARRAY coalesce(v_undecided, '{}') LOOP
        v_decision := queen._key_decision(r_timer);
        IF v_decision = 'take' THEN
            -- The key may have been taken before it was locked, so the decision is made again.
            v_decision := CASE WHEN queen._try_lock_key(p_tenant_id, r_timer.queue, r_timer.unique_key)
                THEN queen._key_decision(r_timer) ELSE 'wait' END;
        END IF;
        IF v_decision = 'drop' THEN
            DELETE FROM queen.log_timers x WHERE x.tenant_id = p_tenant_id AND x.queue = r_timer.queue AND x.timer_key = r_timer.timer_key;
        ELSIF v_decision = 'take' THEN
            v_id := queen._take_key(r_timer, p_now);
            v_ready := CASE WHEN v_id IS NULL THEN v_ready ELSE array_append(v_ready, v_id) END;
        ELSE -- wait or queue; _wake_first_waiter wakes a queued timer when its turn comes
            UPDATE queen.log_timers x
            SET fire_at = CASE WHEN v_decision = 'queue' THEN p_now + interval '1 minute' ELSE queen._next_look(greatest(r_timer.updated_at, (
                SELECT k.taken_at FROM queen.unique_keys k
                WHERE k.tenant_id = p_tenant_id AND k.queue = r_timer.queue AND k.key = r_timer.unique_key)), p_now) END
            WHERE x.tenant_id = p_tenant_id AND x.queue = r_timer.queue AND x.timer_key = r_timer.timer_key;
        END IF;
    END LOOP;
    RETURN v_ready;
END $$;

-- Returns what a timer that awaits or repeats a job does next: take the key, wait for it, queue behind another waiter, or drop.
CREATE OR REPLACE FUNCTION queen._key_decision(r_timer queen.log_timers) RETURNS text
LANGUAGE plpgsql STABLE
SET enable_sort = on AS $$
DECLARE
    r_first queen.log_timers;
    v_holder text;
    v_state text;
    v_waiter text; -- the first, if it is due
    v_turn text; -- the decision for a duplicate that must run
    r_repeated queen.job_row_v2;
BEGIN
    SELECT * INTO r_first FROM queen._first_waiter(r_timer.tenant_id, r_timer.queue, r_timer.unique_key);
    -- A waiter takes the key if it is the first, and nobody holds it.
    IF r_timer.key_role = 'awaits' AND r_first.timer_key <> r_timer.timer_key THEN
        RETURN 'queue';
    END IF;
    SELECT h.reference, h.state INTO v_holder, v_state
    FROM queen.unique_keys k, queen._key_holder(k, p_skips_job => false, p_skips_predecessor => false) h
    WHERE k.tenant_id = r_timer.tenant_id AND k.queue = r_timer.queue AND k.key = r_timer.unique_key;
    IF r_timer.key_role = 'awaits' THEN
        RETURN CASE WHEN v_holder IS NULL THEN 'take' ELSE 'wait' END;
    ELSIF r_timer.key_role = 'repeats_child' THEN -- it is needed only if the child is canceled or gone
        r_repeated := queen._job_status(r_timer.tenant_id, r_timer.repeated_job, p_group => NULL);
        IF r_repeated.state NOT IN ('canceling', 'canceled', 'unknown') THEN
            RETURN CASE WHEN queen._is_holding(r_repeated.state) THEN 'wait' ELSE 'drop' END;
        END IF;
    END IF;
    -- The rest concerns duplicates. One is dropped if a job with the key has yet to start, be it a due waiter or the holder.
    IF r_first.deliver_at <= clock_timestamp() THEN
        v_waiter := queen._encode_reference(r_first.queue, r_first.partition, r_first.transaction_id, p_offset => NULL,
            p_deliver_at => r_first.deliver_at);
    END IF;
    v_turn := CASE WHEN v_waiter IS NULL THEN 'take' ELSE 'wait' END;
    IF v_waiter IS NOT NULL AND queen._can_rely_on(r_timer, v_waiter) THEN
        RETURN 'drop';
    ELSIF v_holder IS NOT NULL AND NOT queen._is_ending(r_timer.tenant_id, v_holder, v_state)
        AND NOT queen._has_worker(r_timer.tenant_id, v_holder) THEN
        RETURN CASE WHEN queen._may_be_starting(r_timer.tenant_id, v_holder) OR NOT queen._can_rely_on(r_timer, v_holder)
            THEN 'wait' ELSE 'drop' END;
    ELSIF r_timer.key_role = 'repeats_child' THEN
        RETURN v_turn;
    END IF;
    -- The caller has the reference of the repeated job, so a later cancellation of that job applies to this request too. And a
    -- request during a run is dropped at every isolation level.
    r_repeated := queen._job_status(r_timer.tenant_id, r_timer.repeated_job, p_group => NULL);
    -- The first case is a cancellation after the request, and the second a request between the start and the end of the run.
    RETURN CASE WHEN r_timer.created_at <= coalesce((
            SELECT max(x.canceled_at) FROM queen.log_cancellations x
            WHERE x.partition_id = r_repeated.partition_id AND x."offset" = r_repeated."offset"
              AND x.consumer_group IN ('', r_repeated.consumer_group)),
            CASE WHEN r_repeated.state = 'canceled' AND NOT r_repeated.expired THEN r_repeated.finished_at END) THEN 'drop'
        WHEN r_timer.key_role = 'repeats_running' AND r_repeated.state IN ('running', 'completed', 'dead_letter')
            AND r_timer.created_at BETWEEN r_repeated.started_at AND coalesce(r_repeated.finished_at, 'infinity') THEN 'drop'
        ELSE v_turn END;
END $$;

-- Reports whether a waiting job can do the work of a duplicate's timer. Its parent could cancel a child, unless the duplicate
-- has repeated that one, and so has shared it.
CREATE OR REPLACE FUNCTION queen._can_rely_on(r_timer queen.log_timers, p_reference text) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    RETURN CASE WHEN p_reference = r_timer.repeated_job THEN true ELSE (queen._unshared_child(r_timer.tenant_id, p_reference)).item IS NULL END;
END $$;

-- Reports whether an open transaction may have popped a job that seems to wait, and may be running it already. Such a transaction
-- has changed the cursor, or is making a first delivery. The caller must have a transaction id.
-- The cursor's xmax names the transaction that is changing it.
CREATE OR REPLACE FUNCTION queen._may_be_starting(p_tenant_id uuid, p_reference text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_job queen.job_row_v2 := queen._job_status(p_tenant_id, p_reference, p_group => NULL);
    v_age integer := (SELECT age(c.xmax) FROM queen.log_consumers c
        WHERE c.partition_id = r_job.partition_id AND c.consumer_group = r_job.consumer_group);
    v_own bigint := pg_current_xact_id()::text;
BEGIN
    IF r_job.partition_id IS NULL OR r_job.run_at IS NOT NULL THEN
        RETURN false;
    -- Without a cursor, the pop would be the group's first delivery, which holds an advisory lock.
    ELSIF v_age IS NULL THEN
        RETURN (SELECT queen._is_locked(queen._first_delivery_lock(o.queue_id)) FROM queen._owner(r_job.partition_id) o);
    END IF;
    -- xmax has only 32 bits, so its full id is this transaction's minus its age. 3 is the first normal id, and a writer that is over 10
    -- million transactions old counts as ended. A negative age means a transaction newer than this one, which is assumed to be open.
    RETURN CASE WHEN v_age BETWEEN 1 AND least(v_own - 3, 10000000) THEN pg_xact_status((v_own - v_age)::text::xid8) = 'in progress'
        ELSE v_age < 0 END;
END $$;

/*
 * Locks the row of a key, which it creates if necessary, unless another transaction has it. Reports whether it did.
 *
 * Locks:     the row, without waiting.
 */
CREATE OR REPLACE FUNCTION queen._try_lock_key(p_tenant_id uuid, p_queue text, p_key text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
    v_inserted boolean;
BEGIN
    PERFORM FROM queen.unique_keys k WHERE k.tenant_id = p_tenant_id AND k.queue = p_queue AND k.key = p_key FOR UPDATE SKIP LOCKED;
    IF FOUND OR EXISTS (SELECT FROM queen.unique_keys k WHERE k.tenant_id = p_tenant_id AND k.queue = p_queue AND k.key = p_key) THEN
        RETURN FOUND;
    END IF;
    BEGIN
        -- An insert cannot skip a row that an open transaction is inserting, so its wait is limited instead.
        v_timeout := queen._limit_lock_wait('1ms');
        INSERT INTO queen.unique_keys (tenant_id, queue, key, check_at)
        VALUES (p_tenant_id, p_queue, p_key, clock_timestamp() + interval '5 minutes') ON CONFLICT DO NOTHING;
        v_inserted := FOUND;
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN v_inserted;
    EXCEPTION WHEN lock_not_available THEN
        RETURN false;
    END;
END $$;

-- Gives a key that the caller has locked to the job of a timer, and lets the next waiter watch it. Returns the timer if it is due.
CREATE OR REPLACE FUNCTION queen._take_key(r_timer queen.log_timers, p_now timestamptz) RETURNS tid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id tid;
BEGIN
    -- A job that still holds the key becomes the predecessor.
    PERFORM queen._assign_keys(r_timer.tenant_id, r_timer.queue, ARRAY[r_timer.unique_key],
        ARRAY[queen._encode_reference(r_timer.queue, r_timer.partition, r_timer.transaction_id, p_offset => NULL,
            p_deliver_at => r_timer.deliver_at)],
        ARRAY[h.reference])
    FROM queen.unique_keys k, queen._key_holder(k, p_skips_job => false, p_skips_predecessor => false) h
    WHERE k.tenant_id = r_timer.tenant_id AND k.queue = r_timer.queue AND k.key = r_timer.unique_key;
    -- The timer becomes an ordinary one. That of a duplicate was examined at once, and now gets its own time back.
    UPDATE queen.log_timers x
    SET key_role = NULL, unique_key = NULL, repeated_job = NULL,
        fire_at = CASE WHEN r_timer.key_role = 'awaits' THEN x.fire_at ELSE x.deliver_at END
    WHERE x.tenant_id = r_timer.tenant_id AND x.queue = r_timer.queue AND x.timer_key = r_timer.timer_key
    RETURNING CASE WHEN x.fire_at <= p_now THEN x.ctid END INTO v_id;
    PERFORM queen._wake_first_waiter(r_timer);
    RETURN v_id;
END $$;

/*
 * Lets the first job that waits for the key of a timer look at it soon, because that timer has ceased to wait.
 *
 * Locks:     the waiter, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._wake_first_waiter(r_timer queen.log_timers) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.log_timers x SET fire_at = least(x.fire_at, greatest(x.deliver_at, clock_timestamp() + interval '100 ms'))
    WHERE x.ctid = (
        SELECT y.ctid FROM queen.log_timers y
        WHERE y.tenant_id = r_timer.tenant_id AND y.queue = r_timer.queue
          AND y.timer_key = (SELECT w.timer_key FROM queen._first_waiter(r_timer.tenant_id, r_timer.queue, r_timer.unique_key) w)
        FOR UPDATE SKIP LOCKED);
END $$;
