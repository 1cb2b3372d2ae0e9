-- partitionRate and partitionConcurrency keep their state on the cursor, whose lock every pop holds anyway. A partition
-- at a limit counts as blocked, like one in a back-off, so scans and servers pass over it.
--
-- partitionRate is a bucket that holds rate_messages tokens and refills in rate_seconds; each delivery takes one. The cursor had
-- rate_tokens at rate_counted_at, and NULL means a full bucket. For partitionConcurrency, counted_leases lists the ids of the leases
-- on its open messages, some of which may have ended.

-- Returns a cursor's stored tokens, or NULL if they are left from a limit that was removed. While the clock is behind
-- rate_added_at, they all count, because nothing would otherwise be limited. The function is inlined.
CREATE OR REPLACE FUNCTION queen._stored_tokens(
    r_controls queen.partition_controls,
    p_tokens double precision,
    p_counted_at timestamptz,
    p_now timestamptz
) RETURNS double precision
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_counted_at < r_controls.rate_added_at AND r_controls.rate_added_at <= p_now THEN NULL ELSE p_tokens END
$$;

-- Returns the tokens of a cursor at p_now, or NULL without partitionRate. The function is inlined.
CREATE OR REPLACE FUNCTION queen._partition_tokens(
    r_controls queen.partition_controls,
    r_cursor queen.log_consumers,
    p_now timestamptz
) RETURNS double precision
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_controls.rate_messages IS NOT NULL THEN least(r_controls.rate_messages,
        queen._stored_tokens(r_controls, r_cursor.rate_tokens, r_cursor.rate_counted_at, p_now)
        + greatest(date_part('epoch', p_now - r_cursor.rate_counted_at), 0) * r_controls.rate_messages
            / r_controls.rate_seconds) END
$$;

-- Takes tokens from a cursor that the caller holds, or gives some back if the number is negative.
CREATE OR REPLACE FUNCTION queen._spend_partition_tokens(
    r_controls queen.partition_controls,
    p_partition_id uuid,
    p_tokens double precision
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    UPDATE queen.log_consumers c
    SET rate_tokens = queen._partition_tokens(r_controls, c, v_now) - p_tokens, rate_counted_at = v_now
    WHERE c.partition_id = p_partition_id AND c.consumer_group = r_controls.consumer_group
      AND r_controls.rate_messages IS NOT NULL;
END $$;

-- Returns the tokens of unstarted messages to their partition. Beside a lease on open messages, other leases may have
-- used the refill. What was refilled after its first second is therefore deducted, or it could pay for a second burst.
CREATE OR REPLACE FUNCTION queen._refund_partition(r_cursor queen.log_consumers, p_messages bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- The amount is negative, because it is given back. worker_id is the id of the lease.
    PERFORM queen._spend_partition_tokens(l, r_cursor.partition_id, -greatest(p_messages
        - CASE WHEN queen._is_open_lease(r_cursor.worker_id)
            THEN greatest(date_part('epoch', clock_timestamp() - r_cursor.lease_acquired_at) - 1, 0)
                * l.rate_messages / l.rate_seconds ELSE 0 END, 0))
    FROM queen._owner(r_cursor.partition_id) o
    JOIN queen.partition_controls l ON l.queue_id = o.queue_id AND l.consumer_group = r_cursor.consumer_group;
END $$;

-- Returns those of a cursor's counted leases that have not ended. Locks are those of _has_ended.
CREATE OR REPLACE FUNCTION queen._live_leases(r_cursor queen.log_consumers) RETURNS text[]
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN ARRAY(
        SELECT u.id FROM unnest(r_cursor.counted_leases) u (id)
        CROSS JOIN LATERAL queen._held_lease(u.id, r_cursor.partition_id, r_cursor.consumer_group) l
        WHERE l.expires_at > clock_timestamp()
            OR NOT queen._has_ended(u.id, r_cursor.partition_id, r_cursor.consumer_group));
END $$;

/*
 * Returns when a cursor will be below its limits at the latest, or NULL. A lease usually ends sooner. A bucket from the
 * future does not block, so that a pop can correct it. With p_may_be_held, a hold on the partition counts as a limit.
 *
 * p_tokens, p_counted_at and p_leases are the cursor's rate_tokens, rate_counted_at and counted_leases. A bucket is from the future if
 * the clock has stepped back by more than a minute since it was counted.
 *
 * Bounds:    one index lookup for each counted lease, if there are as many as the limit.
 */
CREATE OR REPLACE FUNCTION queen._limited_until(
    p_queue_id uuid,
    p_partition_id uuid,
    p_group text,
    p_tokens double precision,
    p_counted_at timestamptz,
    p_leases text[],
    p_may_be_held boolean DEFAULT false
) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_controls queen.partition_controls;
    v_until timestamptz;
BEGIN
    SELECT * INTO r_controls FROM queen.partition_controls l WHERE l.queue_id = p_queue_id AND l.consumer_group = p_group;
    IF cardinality(p_leases) >= r_controls.concurrency THEN
        -- With a limit of n, fewer than n leases are left once the nth latest has expired.
        SELECT l.expires_at INTO v_until
        FROM unnest(p_leases) u (id) CROSS JOIN LATERAL queen._held_lease(u.id, p_partition_id, p_group) l
        ORDER BY 1 DESC OFFSET r_controls.concurrency - 1 LIMIT 1;
    END IF;
    IF p_may_be_held THEN
        v_until := greatest(v_until, queen._partition_held_until(p_partition_id, p_group));
    END IF;
    p_tokens := queen._stored_tokens(r_controls, p_tokens, p_counted_at, statement_timestamp());
    -- The millisecond makes up for rounding, so that the token is there when a pop comes for it.
    RETURN greatest(v_until, CASE WHEN p_tokens < 1 AND p_counted_at <= statement_timestamp() + interval '1 minute'
        THEN p_counted_at + make_interval(secs => (1 - p_tokens) * r_controls.rate_seconds / r_controls.rate_messages + 0.001)
    END);
END $$;

-- Reports whether one of a cursor's counted leases could end without a record for the servers; see _end_is_recorded.
CREATE OR REPLACE FUNCTION queen._has_unrecorded_lease(p_partition_id uuid, p_group text, p_leases text[], p_now timestamptz)
RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM unnest(p_leases) u (id) CROSS JOIN LATERAL queen._held_lease(u.id, p_partition_id, p_group) l
        WHERE NOT queen._end_is_recorded(l.acquired_at, l.locker, p_now));
END $$;
