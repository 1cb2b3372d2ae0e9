-- The lease of a last attempt also expires if an outage keeps its renewals and its ack from getting through. That is no
-- crash, but only the consumer can say so, and after the outage another consumer's pop may arrive first.
--
-- A consumer therefore extends such a lease with the flag alive, and does so once more if it loses the lease. The first pop that
-- finds the lease expired shows that the database can be reached again. It starts a wait for that extension, and the
-- message becomes a dead letter only if the wait ends without it.

/*
 * Records an extension with the flag alive. One that has renewed the lease makes pops wait for the consumer. One that came too
 * late marks the lease, or the wait that has replaced it, as shared, so that _expire_lease does not blame the message.
 *
 * Locks:     the cursors, or the open message. After a renewal the caller holds them.
 */
CREATE OR REPLACE FUNCTION queen._note_consumer_alive(p_tenant_id uuid, p_lease_id text, p_group text, p_renewed boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[] := ARRAY(
        SELECT p.id FROM unnest(queen._lease_partitions(p_lease_id)) p (id), queen._owner(p.id) o WHERE o.tenant_id = p_tenant_id);
BEGIN
    IF queen._is_open_lease(p_lease_id) THEN
        UPDATE queen.log_open_messages m SET awaited_lease_id = p_lease_id, lease_shared = m.lease_shared OR NOT p_renewed
        WHERE m.partition_id = ANY (v_ids) AND m."offset" = queen._lease_first(p_lease_id)
          AND m.consumer_group = ANY (ARRAY(
              SELECT c.consumer_group FROM queen.log_consumers c
              WHERE c.partition_id = ANY (v_ids) AND queen._matches_group(c.consumer_group, p_group)))
          -- If the lease was not renewed, a wait may have replaced its id, which is then left only in awaited_lease_id.
          AND CASE WHEN p_renewed THEN m.lease_id ELSE m.awaited_lease_id END = p_lease_id COLLATE "C";
    ELSE
        UPDATE queen.log_consumers c SET awaited_lease_id = p_lease_id, lease_shared = c.lease_shared OR NOT p_renewed
        WHERE c.partition_id = ANY (v_ids) AND queen._matches_group(c.consumer_group, p_group)
          AND CASE WHEN p_renewed THEN c.worker_id ELSE c.awaited_lease_id END = p_lease_id COLLATE "C";
    END IF;
END $$;

/*
 * Starts the wait for the consumer of an expired lease if it has asked for that, and reports whether it has done so. The
 * wait is a lease under a new id that nobody knows, so the expired one stays invalid. It lasts for the pop's lease time,
 * and at least for longer than the 10 s that the client libraries let pass between the attempts at a request.
 *
 * Locks:     the caller holds the cursor, and the open message if r_cursor stands for one.
 */
CREATE OR REPLACE FUNCTION queen._await_consumer(r_pop queen._pop_request, r_cursor queen.log_consumers) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_until timestamptz := clock_timestamp() + make_interval(secs => greatest(r_pop.lease_seconds, 15));
BEGIN
    IF (r_cursor.awaited_lease_id = r_cursor.worker_id COLLATE "C") IS NOT TRUE -- the consumer has not asked for a wait
       OR r_pop.max_deliveries = 0 -- crashes have no limit
       -- In these cases, _expire_lease does not blame the message for a crash anyway.
       OR r_cursor.lease_shared OR r_cursor.lease_timed_out OR r_cursor.stopping_lease_id = r_cursor.worker_id COLLATE "C" THEN
        RETURN false;
    ELSIF NOT queen._is_open_lease(r_cursor.worker_id) AND queen._is_single(r_cursor) THEN
        r_cursor.worker_id := queen._draw_lease_id(r_cursor.partition_id, clock_timestamp());
        r_cursor.lease_expires_at := v_until;
        PERFORM queen._store_cursor(r_cursor);
    ELSIF queen._is_open_lease(r_cursor.worker_id) AND queen._lease_length(r_cursor.worker_id) = 1 THEN
        UPDATE queen.log_open_messages m
        SET lease_id = queen._draw_open_lease_id(m.partition_id, m."offset", 1), due_at = v_until
        WHERE m.partition_id = r_cursor.partition_id AND m.consumer_group = r_cursor.consumer_group
          AND m."offset" = r_cursor.batch_end;
    ELSE
        RETURN false; -- a lease of several messages blames none of them
    END IF;
    RETURN true;
END $$;
