/*
 * Extends a lease in all its partitions. It never shortens a lease or revives an expired one. An extension also shows
 * that the consumer has started the batch; see _expire_lease, also for p_alone, p_shared, exclusive and p_stopping.
 * p_timed_out is NULL if the consumer has no timeout. A handler that is within its timeout is not stuck, however long that is.
 * For p_unstarted, see _refund_waiting. A lease's id does not tell its group, so without p_group each cursor of its
 * partitions is tried. For p_alive, see await_consumer.sql.
 *
 * Locks:     cursors in (partition, group) order, or only the open messages; FOR UPDATE, or with p_skip_locked SKIP
 *            LOCKED. Then as _note_consumer_alive.
 */
CREATE OR REPLACE FUNCTION queen._extend_lease(
    p_tenant_id uuid,
    p_lease_id text,
    p_seconds integer,
    p_skip_locked boolean,
    p_alone boolean,
    p_timed_out boolean,
    p_unstarted integer,
    p_group text,
    p_alive boolean,
    p_stopping boolean,
    p_shared boolean,
    OUT renewed integer,
    OUT expires_at timestamptz,
    OUT locked boolean,
    OUT exclusive boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    r_cursor queen.log_consumers;
    r_ack queen._ack_request;
    v_offsets bigint[];
    v_open boolean := queen._is_open_lease(p_lease_id);
    v_ids uuid[] := queen._lease_partitions(p_lease_id);
    v_until timestamptz;
    v_expiries integer;
BEGIN
    renewed := 0;
    locked := false;
    exclusive := false;
    r_ack.lease_id := p_lease_id;
    r_ack.skip_locked := p_skip_locked;
    FOR r IN
        SELECT c.partition_id, c.consumer_group, o.queue_id
        FROM queen.log_consumers c
        CROSS JOIN LATERAL queen._owner(c.partition_id) o
        WHERE c.partition_id = ANY (v_ids) AND queen._matches_group(c.consumer_group, p_group) AND o.tenant_id = p_tenant_id
          AND CASE WHEN v_open THEN c.next_due IS NOT NULL ELSE c.worker_id = p_lease_id END
        ORDER BY 1, 2
    LOOP
        IF v_open THEN
            r_ack.partition_id := r.partition_id;
            r_ack.consumer_group := r.consumer_group;
            v_offsets := ARRAY(
                SELECT m."offset" FROM queen._leased_messages(p_lease_id, r.partition_id, r.consumer_group) m);
            CONTINUE WHEN v_offsets = '{}';
            IF NOT queen._lock_open_messages(r_ack, v_offsets, p_cursor => false) THEN
                locked := true;
                CONTINUE;
            END IF;
            WITH extended AS (
                UPDATE queen.log_open_messages m
                SET lease_ahead = false,
                    due_at = greatest(m.due_at, clock_timestamp() + make_interval(secs => greatest(p_seconds, 1))),
                    stopping_lease_id = CASE WHEN p_stopping THEN p_lease_id ELSE m.stopping_lease_id END,
                    lease_shared = p_shared IS TRUE OR m.lease_shared AND p_alone IS NOT TRUE, lease_timed_out = p_timed_out,
                    stalled_since = CASE WHEN p_timed_out IS NOT FALSE THEN coalesce(m.stalled_since, m.leased_at) END
                WHERE m.partition_id = r.partition_id AND m.consumer_group = r.consumer_group
                  AND m."offset" = ANY (v_offsets) AND m.lease_id = p_lease_id COLLATE "C" AND m.due_at > clock_timestamp()
                RETURNING m.due_at, CASE WHEN m.handling = 'alone' THEN m.expiries END AS expiries
            )
            SELECT min(e.due_at), max(e.expiries) INTO v_until, v_expiries FROM extended e;
            CONTINUE WHEN v_until IS NULL;
            IF v_expiries IS NOT NULL THEN
                exclusive := queen._needs_whole_run(v_expiries, r.queue_id);
            END IF;
            PERFORM queen._touch_group(r.queue_id, r.consumer_group, p_seconds);
            renewed := renewed + 1;
            expires_at := least(expires_at, v_until);
            CONTINUE;
        ELSIF p_skip_locked THEN
            PERFORM FROM queen.log_consumers c
            WHERE c.partition_id = r.partition_id AND c.consumer_group = r.consumer_group FOR UPDATE SKIP LOCKED;
            locked := locked OR NOT FOUND;
            CONTINUE WHEN NOT FOUND;
        ELSE
            PERFORM FROM queen.log_consumers c
            WHERE c.partition_id = r.partition_id AND c.consumer_group = r.consumer_group FOR UPDATE;
        END IF;
        UPDATE queen.log_consumers c
        SET lease_ahead = false, lease_expires_at = greatest(c.lease_expires_at,
                clock_timestamp() + make_interval(secs => greatest(p_seconds, 1))),
            stopping_lease_id = CASE WHEN p_stopping THEN p_lease_id ELSE c.stopping_lease_id END,
            lease_shared = p_shared IS TRUE OR c.lease_shared AND p_alone IS NOT TRUE, lease_timed_out = p_timed_out,
            -- Acks clear stalled_since but do not record their time, so the first extension after one starts it again.
            stalled_since = CASE WHEN p_timed_out IS NOT FALSE THEN coalesce(c.stalled_since,
                CASE WHEN c.committed < c.attempt_offset THEN c.lease_acquired_at ELSE clock_timestamp() END) END
        WHERE c.partition_id = r.partition_id AND c.consumer_group = r.consumer_group
          AND c.worker_id = p_lease_id AND c.lease_expires_at > clock_timestamp()
        RETURNING c.* INTO r_cursor;
        IF FOUND THEN
            PERFORM queen._touch_group(r.queue_id, r.consumer_group, p_seconds);
            renewed := renewed + 1;
            expires_at := least(expires_at, r_cursor.lease_expires_at);
            IF r_cursor.handling = 'alone' AND r_cursor.handling_to > r_cursor.committed THEN
                exclusive := queen._needs_whole_run(r_cursor.expired_count, r.queue_id);
            END IF;
            IF p_unstarted > 0 AND r_cursor.token_position IS NOT NULL AND NOT r_cursor.lease_conflated THEN
                PERFORM queen._refund_waiting(r_cursor, r.queue_id, p_unstarted);
            END IF;
        END IF;
    END LOOP;
    IF p_alive AND NOT locked THEN
        PERFORM queen._note_consumer_alive(p_tenant_id, p_lease_id, p_group, p_renewed => renewed > 0);
    END IF;
    IF renewed > 0 AND (cardinality(v_ids) > 1 OR v_open) THEN
        v_until := expires_at;
        UPDATE queen.log_lease_members m SET expires_at = greatest(m.expires_at, v_until) WHERE m.lease_id = p_lease_id;
    END IF;
END $$;
