-- A job whose cancellation is deferred is listed as running, although it may have no lease, and can lie anywhere in its partition.
-- Whatever rules out running jobs by cursors and leases must therefore also ask these functions.

-- Reports whether a search for p_states can find a deferred cancellation in a queue.
CREATE OR REPLACE FUNCTION queen._may_find_deferred(p_states text[], p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN 'running' = ANY (p_states) AND (
        SELECT true FROM queen.log_cancellations x WHERE x.queue_id = p_queue_id AND x.mode = 'deferred'
        ORDER BY x.partition_id LIMIT 1) IS TRUE;
END $$;

-- Returns the offsets of a partition that have a deferred cancellation. The function is inlined.
CREATE OR REPLACE FUNCTION queen._deferred_messages(r_head queen.partition_head) RETURNS TABLE (at bigint)
LANGUAGE sql STABLE AS $$
    SELECT x."offset" FROM queen.log_cancellations x
    WHERE x.queue_id = r_head.queue_id AND x.partition_id = r_head.id AND x.mode = 'deferred'
$$;

-- Returns the partitions in which a group has a lease, or a job has a deferred cancellation. The caller must leave out those of
-- other queues. Bounds are as for _leased_cursors, and those cancellations. The function is inlined.
CREATE OR REPLACE FUNCTION queen._running_partitions(p_queue_id uuid, p_group text, p_now timestamptz) RETURNS TABLE (id uuid)
LANGUAGE sql STABLE AS $$
    SELECT c.partition_id FROM queen._leased_cursors(p_queue_id, p_group, p_now) c
    UNION
    SELECT x.partition_id FROM queen.log_cancellations x WHERE x.queue_id = p_queue_id AND x.mode = 'deferred'
$$;

/*
 * Returns the first offset from p_low upward, or from p_high downward, that may be canceling without a lease, or NULL. That is also
 * an open message that has expired after a delivery, and whose cancellation no pop has stored yet.
 *
 * Bounds:    a few lookups; if the task has on_cancel, also the first 1,000 cancellations in the range.
 */
CREATE OR REPLACE FUNCTION queen._first_canceling(r_head queen.partition_head,
    r_cursor queen.log_consumers, p_low bigint, p_high bigint,
    p_direction integer, p_now timestamptz) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_offsets bigint[] := ARRAY[CASE p_direction
        WHEN 1 THEN (SELECT d.at FROM queen._deferred_messages(r_head) d WHERE d.at BETWEEN p_low AND p_high ORDER BY d.at LIMIT 1)
        ELSE (SELECT d.at FROM queen._deferred_messages(r_head) d
            WHERE d.at BETWEEN p_low AND p_high ORDER BY d.at DESC LIMIT 1) END];
BEGIN
    -- Add the expiries that have passed, between the first open message and the cursor. next_due is NULL without open messages.
    IF r_cursor.next_due IS NOT NULL AND queen._awaits_cancel_hook(r_head.queue_id) THEN
        v_offsets := v_offsets || ARRAY(
            SELECT x."offset" FROM (
                SELECT y."offset", y.expires_at FROM queen.log_cancellations y
                WHERE y.partition_id = r_head.id AND y."offset" <= least(p_high, r_cursor.committed)
                  AND y."offset" >= greatest(p_low, (
                    SELECT m."offset" FROM queen.log_open_messages m
                    WHERE m.partition_id = r_head.id AND m.consumer_group = r_cursor.consumer_group ORDER BY m."offset" LIMIT 1))
                ORDER BY y."offset" LIMIT 1000) x
            WHERE x.expires_at <= p_now);
    END IF;
    -- The lowest offset if p_direction is 1, and the highest if it is -1.
    RETURN (SELECT min(o.at * p_direction) * p_direction FROM unnest(v_offsets) o (at));
END $$;
