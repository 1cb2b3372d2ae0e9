-- These functions return sets of timers, each with a status:
--
-- - queued: their messages are stored.
-- - busy: their partition is locked, or the time has run out. They stay due.
-- - id_locked: an open transaction has stored a job with the id of one of them. They stay due too. Unlike busy, this need not hold up the
--   others of the set, if their order does not matter.
-- - failed: the push was refused with the given error, which counts as an attempt.

/*
 * Calls _push_timers for all timers together. If that fails, it pushes to each partition separately, so that a locked
 * or damaged partition, or a locked id, delays only its own timers. The first attempt waits for locks, because a partition
 * with steady pushes is rarely unlocked.
 *
 * Bounds:    partitions not reached within a second are reported as busy; the order is random, so each gets its turn.
 * Raises:    errors of the database server, such as a full disk, which must not count against a timer.
 */
CREATE OR REPLACE FUNCTION queen._try_push_timers(p_tenant_id uuid, p_timers tid[])
RETURNS TABLE (timers tid[], status text, error text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_deadline timestamptz;
    v_id_locked tid[];
    r_batch record;
BEGIN
    -- First, all timers together.
    BEGIN
        RETURN QUERY SELECT * FROM queen._push_timers(p_tenant_id, p_timers, p_skip_locked => false);
        RETURN;
    EXCEPTION WHEN OTHERS THEN
        v_deadline := clock_timestamp() + interval '1 second';
    END;
    -- Second, the timers of each requested partition, without waiting. Those for Default in an unordered queue are jobs without a
    -- key, which may overtake each other.
    FOR r_batch IN
        SELECT array_agg(t.ctid) AS timers,
            t.partition = 'Default' AND NOT (SELECT q.ordered FROM queen._named_queue(p_tenant_id, t.queue) q) AS is_unordered
        FROM queen.log_timers t
        CROSS JOIN LATERAL queen._fired_partition(p_tenant_id, t.queue, t.partition, t.transaction_id, t.headers, t.message_id,
            t.updated_at) p
        WHERE t.ctid = ANY (p_timers)
        -- A call creates all of its missing partitions or none, and an open transaction may be creating one. The timers for
        -- Default go to several spread partitions, among them the reserved ones, which take generated ids and which no application's
        -- transaction holds. The timers for those get a call of their own, so that they do not wait for the others.
        GROUP BY t.queue, t.partition, queen._is_reserved(p.name)
        ORDER BY random()
    LOOP
        FOR timers, status, error IN SELECT * FROM queen._push_timers_unless_busy(p_tenant_id, r_batch.timers, v_deadline) LOOP
            IF status = 'id_locked' AND r_batch.is_unordered THEN
                v_id_locked := v_id_locked || timers;
            ELSE
                status := replace(status, 'id_locked', 'busy'); -- to keep their order, all of them wait
                RETURN NEXT;
            END IF;
        END LOOP;
    END LOOP;
    -- Third, separate the unordered timers with locked ids from the others. They come last, because finding many takes a while.
    v_deadline := clock_timestamp() + interval '250 ms';
    FOR r_batch IN
        SELECT array_agg(t.ctid) AS timers FROM queen.log_timers t WHERE t.ctid = ANY (v_id_locked) GROUP BY t.queue ORDER BY random()
    LOOP
        RETURN QUERY SELECT * FROM queen._push_around_locked_ids(p_tenant_id, r_batch.timers, v_deadline);
    END LOOP;
END $$;

-- Calls _push_timers without waiting, unless the deadline has passed, and turns its errors into a status. It raises those
-- that _try_push_timers does.
CREATE OR REPLACE FUNCTION queen._push_timers_unless_busy(p_tenant_id uuid, p_timers tid[], p_deadline timestamptz)
RETURNS TABLE (timers tid[], status text, error text)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF clock_timestamp() < p_deadline THEN
        RETURN QUERY SELECT * FROM queen._push_timers(p_tenant_id, p_timers, p_skip_locked => true);
    ELSE
        RETURN QUERY SELECT p_timers, 'busy', NULL;
    END IF;
EXCEPTION WHEN lock_not_available OR transaction_rollback THEN
    RETURN QUERY SELECT p_timers, 'busy', NULL;
WHEN connection_exception OR insufficient_resources OR operator_intervention OR system_error THEN
    RAISE;
WHEN OTHERS THEN
    RETURN QUERY SELECT p_timers, 'failed', sqlerrm;
END $$;

-- Pushes independent timers of which some have an id that an open transaction holds. It halves them until only those are left.
-- The halves are random, so that each timer gets its turn before a deadline.
CREATE OR REPLACE FUNCTION queen._push_around_locked_ids(p_tenant_id uuid, p_timers tid[], p_deadline timestamptz)
RETURNS TABLE (timers tid[], status text, error text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_half tid[];
    v_locked tid[];
BEGIN
    IF cardinality(p_timers) = 1 THEN
        RETURN QUERY SELECT p_timers, 'id_locked', NULL;
        RETURN;
    END IF;
    FOR v_half IN
        SELECT array_agg(h.id) FROM (SELECT u AS id, ntile(2) OVER (ORDER BY random()) AS n FROM unnest(p_timers) u) h GROUP BY h.n
    LOOP
        v_locked := NULL;
        FOR timers, status, error IN SELECT * FROM queen._push_timers_unless_busy(p_tenant_id, v_half, p_deadline) LOOP
            IF status = 'id_locked' THEN
                v_locked := v_locked || timers;
            ELSE
                RETURN NEXT;
            END IF;
        END LOOP;
        CONTINUE WHEN v_locked IS NULL;
        RETURN QUERY SELECT * FROM queen._push_around_locked_ids(p_tenant_id, v_locked, p_deadline);
    END LOOP;
END $$;
