-- group_activity records when a group last did anything on a queue. So that no writer waits, a group can have several rows, which
-- differ in a random number, slot. The latest of their times count:
--
--   last_active_at  anything, including waiting
--   worked_at       more than waiting, so that cursors may have changed; NULL means at last_active_at
--   popped_at       a pop, a wait in one, or the extension of a lease
--   leased_until    the time until which a lease may last

/*
 * Locks an activity row of a group and returns its ctid. If other transactions hold them all, it adds one. Lookups in this
 * file run backward, because they then usually meet a row before the versions that an old snapshot keeps.
 *
 * Locks:     that row. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._lock_activity_row(p_queue_id uuid, p_group text) RETURNS tid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_tid tid;
BEGIN
    SELECT a.ctid INTO v_tid FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
    ORDER BY a.slot DESC LIMIT 1 FOR NO KEY UPDATE SKIP LOCKED;
    IF NOT FOUND THEN
        INSERT INTO queen.group_activity (queue_id, consumer_group, slot, last_active_at, leased_until)
        VALUES (p_queue_id, p_group, queen._draw_nonce(), now(), now())
        RETURNING ctid INTO v_tid;
    END IF;
    RETURN v_tid;
END $$;

/*
 * Records a group's activity on a queue, at most once a second. A consumer that pops or waits passes p_lease_seconds,
 * which records that it did, and how long it may hold a lease. p_waits means that it has changed nothing, so that
 * maintenance need not read its cursors again.
 *
 * Locks:     one of the group's activity rows, if it writes. Never waits.
 * Isolation: READ COMMITTED.
 * Bounds:    one index lookup; writes one row per second.
 */
CREATE OR REPLACE FUNCTION queen._touch_group(
    p_queue_id uuid,
    p_group text,
    p_lease_seconds integer DEFAULT NULL,
    p_waits boolean DEFAULT false
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_until timestamptz := v_now + make_interval(secs => greatest(p_lease_seconds, 0));
    v_tid tid;
BEGIN
    -- Nothing needs to be written if a row already has all times that this call would set, to within a second.
    PERFORM FROM queen.group_activity a
    WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
      AND least(a.last_active_at, CASE WHEN NOT p_waits THEN a.worked_at END) > v_now - interval '1 second'
      AND ((a.leased_until > v_until - interval '1 second' AND a.popped_at > v_now - interval '1 second')
        OR p_lease_seconds IS NULL)
    ORDER BY a.slot DESC LIMIT 1;
    IF FOUND THEN
        RETURN;
    END IF;
    v_tid := queen._lock_activity_row(p_queue_id, p_group);
    UPDATE queen.group_activity a
    SET last_active_at = greatest(a.last_active_at, v_now), leased_until = greatest(a.leased_until, v_until),
        popped_at = CASE WHEN p_lease_seconds IS NULL THEN a.popped_at ELSE v_now END,
        worked_at = CASE WHEN p_waits THEN least(a.worked_at, a.last_active_at) END
    WHERE a.ctid = v_tid;
END $$;

/*
 * Calls _touch_group for the queue and group of each given partition.
 *
 * Locks:     an activity row of each group, if it writes. Never waits.
 * Isolation: READ COMMITTED.
 * Bounds:    two index lookups per distinct partition and group.
 */
CREATE OR REPLACE FUNCTION queen._touch_partition_groups(
    p_partition_ids uuid[],
    p_groups text[]
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF cardinality(p_partition_ids) = 1 THEN
        PERFORM queen._touch_group(p.queue_id, p_groups[1])
        FROM queen.log_partitions p WHERE p.id = p_partition_ids[1] AND p_groups[1] IS NOT NULL;
        RETURN;
    END IF;
    PERFORM queen._touch_group(g.queue_id, g.grp)
    FROM (
        SELECT DISTINCT o.queue_id, u.grp
        FROM (SELECT DISTINCT i.id, i.grp FROM unnest(p_partition_ids, p_groups) i (id, grp) WHERE i.grp IS NOT NULL) u
        CROSS JOIN LATERAL queen._owner(u.id) o
    ) g;
END $$;

/*
 * Reports whether a group has been inactive on a queue since p_before. A group counts as active if it has no activity
 * row or one that another session has locked, and while it is paused or has a limit.
 *
 * Locks:     the group's rows, SKIP LOCKED; none with p_no_lock.
 * Isolation: READ COMMITTED.
 * Bounds:    the group's activity rows, one per concurrent writer.
 */
CREATE OR REPLACE FUNCTION queen._is_idle(
    p_queue_id uuid,
    p_group text,
    p_before timestamptz,
    p_no_lock boolean
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_free bigint; -- the rows that no other session has locked; NULL with p_no_lock
    r_activity record;
BEGIN
    IF NOT p_no_lock THEN
        SELECT count(*) INTO v_free
        FROM (
            SELECT FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
            FOR NO KEY UPDATE SKIP LOCKED
        ) x;
    END IF;
    SELECT max(a.last_active_at) < p_before AS idle, count(*) AS rows INTO r_activity
    FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group;
    RETURN coalesce(r_activity.idle, false) AND coalesce(v_free = r_activity.rows, true) AND NOT queen._has_controls(p_queue_id, p_group);
END $$;

/*
 * Deletes a group's activity rows for a queue, except those locked by other sessions.
 *
 * Locks:     the group's rows, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    the rows of one group.
 */
CREATE OR REPLACE FUNCTION queen._delete_activity(
    p_queue_id uuid,
    p_group text
) RETURNS void
LANGUAGE sql VOLATILE AS $$
    DELETE FROM queen.group_activity a
    WHERE a.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.group_activity x WHERE x.queue_id = p_queue_id AND x.consumer_group = p_group
        FOR UPDATE SKIP LOCKED))
$$;
