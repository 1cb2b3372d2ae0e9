-- An extension never shortens a lease or revives an expired one. It also shows that the consumer has started the batch, so it
-- clears lease_ahead. It sets stalled_since unless the handler is within its timeout: such a handler is not stuck, however long it runs.

/*
 * Extends a lease in all its partitions. Returns the number of those in which it has done so, the earliest new expiry, whether it
 * has skipped one because of a lock, and whether the message must run alone to its end. p_unstarted is the number of messages at the
 * end of an ordered batch that the consumer will not start; they return their tokens.
 *
 * r_request has the length of the extension, and what the consumer reports: that nothing else runs in its process (alone) or that this
 * no longer holds (shared), that the handler has outlived its timeout (timed_out; NULL if it has none), that the consumer is stopping,
 * and that it will call again if it loses the lease (alive). _expire_lease uses these to decide whether a message has caused a crash.
 *
 * Locks:     cursors in (partition, group) order, or only the open messages; FOR UPDATE, or with skip_locked SKIP LOCKED. A
 *            request with alive that comes too late waits for them even then.
 */
CREATE OR REPLACE FUNCTION queen._extend_lease(
    r_request queen._extension_request,
    p_lease_id text,
    p_unstarted integer DEFAULT 0,
    OUT renewed integer,
    OUT expires_at timestamptz,
    OUT locked boolean,
    OUT exclusive boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor record;
    r_extended record;
    v_is_open boolean := queen._is_open_lease(p_lease_id);
    v_partition_ids uuid[] := queen._lease_partitions(p_lease_id);
    v_until timestamptz;
BEGIN
    renewed := 0;
    locked := false;
    exclusive := false;
    -- A loop, so that the locks are taken in this order.
    FOR r_cursor IN
        SELECT c.partition_id, c.consumer_group, o.queue_id
        FROM queen.log_consumers c
        CROSS JOIN LATERAL queen._owner(c.partition_id) o
        WHERE c.partition_id = ANY (v_partition_ids) AND queen._matches_group(c.consumer_group, r_request.consumer_group)
          AND o.tenant_id = r_request.tenant_id
          -- An open lease is not stored on the cursor, so any cursor with open messages may have it.
          AND CASE WHEN v_is_open THEN c.next_due IS NOT NULL ELSE c.worker_id = p_lease_id END
        ORDER BY 1, 2
    LOOP
        IF v_is_open THEN
            r_extended := queen._extend_open_messages(r_request, p_lease_id, r_cursor.queue_id, r_cursor.partition_id,
                r_cursor.consumer_group);
        ELSE
            r_extended := queen._extend_cursor(r_request, p_lease_id, r_cursor.queue_id, r_cursor.partition_id,
                r_cursor.consumer_group, p_unstarted);
        END IF;
        locked := locked OR r_extended.locked;
        CONTINUE WHEN r_extended.expires_at IS NULL; -- it is locked, or no longer has the lease
        renewed := renewed + 1;
        expires_at := least(expires_at, r_extended.expires_at);
        IF r_extended.expiries IS NOT NULL THEN -- the message was to run alone
            exclusive := queen._needs_whole_run(r_extended.expiries, r_cursor.queue_id);
        END IF;
    END LOOP;
    IF r_request.alive AND NOT locked THEN
        PERFORM queen._note_consumer_alive(r_request.tenant_id, p_lease_id, r_request.consumer_group, p_renewed => renewed > 0);
    END IF;
    -- A lease with several partitions or runs has a row that lists them, which must last as long.
    IF renewed > 0 AND (cardinality(v_partition_ids) > 1 OR v_is_open) THEN
        v_until := expires_at;
        UPDATE queen.log_lease_members m SET expires_at = greatest(m.expires_at, v_until) WHERE m.lease_id = p_lease_id;
    END IF;
END $$;

/*
 * Extends the lease of one cursor. expires_at is the new expiry, or NULL if the cursor is locked or has lost the lease. If the
 * message was to run alone, expiries is the number of its leases that have expired.
 *
 * Locks:     the cursor, FOR UPDATE; with skip_locked, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._extend_cursor(
    r_request queen._extension_request,
    p_lease_id text,
    p_queue_id uuid,
    p_partition_id uuid,
    p_group text,
    p_unstarted integer,
    OUT locked boolean,
    OUT expires_at timestamptz,
    OUT expiries integer
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    IF r_request.skip_locked THEN
        PERFORM FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group FOR UPDATE SKIP LOCKED;
        locked := NOT FOUND;
    ELSE
        PERFORM FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group FOR UPDATE;
        locked := false;
    END IF;
    IF locked THEN
        RETURN;
    END IF;
    UPDATE queen.log_consumers c
    SET lease_expires_at = greatest(c.lease_expires_at, clock_timestamp() + make_interval(secs => greatest(r_request.seconds, 1))),
        lease_ahead = false,
        lease_shared = r_request.shared IS TRUE OR (c.lease_shared AND r_request.alone IS NOT TRUE),
        lease_timed_out = r_request.timed_out,
        stopping_lease_id = CASE WHEN r_request.stopping THEN p_lease_id ELSE c.stopping_lease_id END,
        -- Acks clear stalled_since but do not record their time, so the first extension after one starts it again.
        -- If the cursor is still before the batch (attempt_offset), there has been no ack, and it starts with the lease.
        stalled_since = CASE WHEN r_request.timed_out IS NOT FALSE THEN coalesce(c.stalled_since,
            CASE WHEN c.committed < c.attempt_offset THEN c.lease_acquired_at ELSE clock_timestamp() END) END
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
      AND c.worker_id = p_lease_id AND c.lease_expires_at > clock_timestamp()
    RETURNING c.* INTO r_cursor;
    IF NOT FOUND THEN
        RETURN;
    END IF;
    PERFORM queen._touch_group(p_queue_id, p_group, r_request.seconds);
    expires_at := r_cursor.lease_expires_at;
    IF r_cursor.handling = 'alone' AND r_cursor.handling_to > r_cursor.committed THEN
        expiries := r_cursor.expired_count;
    END IF;
    IF p_unstarted > 0 AND r_cursor.token_position IS NOT NULL AND NOT r_cursor.lease_conflated THEN
        PERFORM queen._refund_waiting(r_cursor, p_queue_id, p_unstarted);
    END IF;
END $$;

/*
 * Extends a lease on the open messages of one cursor. The results are those of _extend_cursor.
 *
 * Locks:     the messages, FOR UPDATE; with skip_locked, SKIP LOCKED. Not the cursor.
 */
CREATE OR REPLACE FUNCTION queen._extend_open_messages(
    r_request queen._extension_request,
    p_lease_id text,
    p_queue_id uuid,
    p_partition_id uuid,
    p_group text,
    OUT locked boolean,
    OUT expires_at timestamptz,
    OUT expiries integer
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_lease queen._ack_request; -- the form in which _lock_open_messages takes a lease
    v_offsets bigint[] := ARRAY(SELECT m."offset" FROM queen._leased_messages(p_lease_id, p_partition_id, p_group) m);
BEGIN
    locked := false;
    IF v_offsets = '{}' THEN
        RETURN;
    END IF;
    r_lease.partition_id := p_partition_id;
    r_lease.consumer_group := p_group;
    r_lease.lease_id := p_lease_id;
    r_lease.skip_locked := r_request.skip_locked;
    IF NOT queen._lock_open_messages(r_lease, v_offsets, p_cursor => false) THEN
        locked := true;
        RETURN;
    END IF;
    WITH extended AS (
        UPDATE queen.log_open_messages m
        SET due_at = greatest(m.due_at, clock_timestamp() + make_interval(secs => greatest(r_request.seconds, 1))),
            lease_ahead = false,
            lease_shared = r_request.shared IS TRUE OR (m.lease_shared AND r_request.alone IS NOT TRUE),
            lease_timed_out = r_request.timed_out,
            stopping_lease_id = CASE WHEN r_request.stopping THEN p_lease_id ELSE m.stopping_lease_id END,
            stalled_since = CASE WHEN r_request.timed_out IS NOT FALSE THEN coalesce(m.stalled_since, m.leased_at) END
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group
          AND m."offset" = ANY (v_offsets) AND m.lease_id = p_lease_id COLLATE "C" AND m.due_at > clock_timestamp()
        RETURNING m.due_at, CASE WHEN m.handling = 'alone' THEN m.expiries END AS expiries
    )
    SELECT min(e.due_at), max(e.expiries) INTO expires_at, expiries FROM extended e;
    IF expires_at IS NOT NULL THEN
        PERFORM queen._touch_group(p_queue_id, p_group, r_request.seconds);
    END IF;
END $$;
