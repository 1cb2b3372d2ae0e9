-- A group with maxConcurrency needs a slot, numbered from 1 to that limit, for each lease in a partition. A slot
-- records the lease and is free again when that has ended, so acks do no work for the limit. Pops lock single slots,
-- and an open transaction therefore withholds only those that it uses.

-- Returns a group's slots. expires_at is NULL if the lease has been completed or replaced. The function is inlined.
CREATE OR REPLACE FUNCTION queen._slot_holders(p_queue_id uuid, p_group text)
RETURNS TABLE (
    slot integer, partition_id uuid, lease_id text, expires_at timestamptz, acquired_at timestamptz, locker xid
)
LANGUAGE sql STABLE AS $$
    SELECT s.slot, s.partition_id, s.lease_id, l.expires_at, l.acquired_at, l.locker
    FROM queen.group_slots s
    LEFT JOIN LATERAL queen._held_lease(s.lease_id, s.partition_id, p_group) l ON true
    WHERE s.queue_id = p_queue_id AND s.consumer_group = p_group
$$;

/*
 * Returns the slots that a pop may use at p_now, lowest first. next_row is the lowest slot from this one on that has a
 * row, or NULL. The function is inlined.
 *
 * After the limit has been lowered, leases may still hold slots above it. As many of the lowest free slots then stay
 * unused. All pops leave out the same ones, so together they keep to the limit.
 *
 * A slot gets its row when it is first used. With a limit of 6, a row for slot 2 that is in use and one for slot 4 that is free, the
 * result is (1, 2), (3, 4), (4, 4), (5, NULL) and (6, NULL).
 *
 * Bounds:    one index lookup for each slot up to the last that is fetched.
 */
CREATE OR REPLACE FUNCTION queen._usable_slots(r_controls queen.group_controls, p_now timestamptz)
RETURNS TABLE (slot integer, next_row integer)
LANGUAGE sql STABLE AS $$
    -- A slot without a row is free, so each row also stands for the numbers since the previous one. The series includes the row's
    -- own slot unless that is in use. The window has no ORDER BY, so lag takes the rows in the order of listed, without a sort.
    SELECT generate_series(lag(listed.slot, 1, 0) OVER (ROWS CURRENT ROW) + 1, listed.slot - listed.in_use::integer),
           nullif(listed.slot, r_controls.max_concurrency + 1)
    FROM (
        (SELECT holder.slot, (holder.expires_at > p_now) IS TRUE AS in_use
         FROM queen._slot_holders(r_controls.queue_id, r_controls.consumer_group) holder
         WHERE holder.slot <= r_controls.max_concurrency ORDER BY holder.slot)
        UNION ALL
        SELECT r_controls.max_concurrency + 1, true -- an extra row, which stands for the slots after the last real one
    ) listed
    OFFSET (
        SELECT count(*) FROM queen._slot_holders(r_controls.queue_id, r_controls.consumer_group) holder
        WHERE holder.slot > r_controls.max_concurrency AND holder.expires_at > p_now)
$$;

/*
 * Returns up to p_wanted of _usable_slots. With p_lock, it locks them and passes over those that are locked.
 *
 * Locks:     the slots' rows, which need no room in PostgreSQL's lock table; as _try_lock_member for those that have no
 *            row yet. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._free_slots(r_controls queen.group_controls, p_wanted integer, p_lock boolean)
RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_queue_id uuid := r_controls.queue_id;
    v_group text := r_controls.consumer_group;
    v_slots integer[] := '{}';
    v_locked boolean;
    r_usable record;
BEGIN
    IF NOT p_lock THEN
        RETURN ARRAY(SELECT u.slot FROM queen._usable_slots(r_controls, v_now) u LIMIT p_wanted);
    END IF;
    -- A loop, so that it can stop before a million slots that it cannot have.
    FOR r_usable IN SELECT u.slot, u.next_row FROM queen._usable_slots(r_controls, v_now) u LOOP
        EXIT WHEN cardinality(v_slots) >= p_wanted;
        IF r_usable.slot IS DISTINCT FROM r_usable.next_row THEN -- the slot has no row yet
            -- An advisory lock replaces the row lock. Slot 0 does not exist, and its lock stands for all slots without a row. A pop
            -- takes that one instead once it has 48 advisory locks; see _count_lock. The result is false if another pop has this slot,
            -- and NULL if the lock for all is unavailable.
            v_locked := queen._try_lock_member(queen._slot_lock(v_queue_id, v_group, 0),
                queen._slot_lock(v_queue_id, v_group, r_usable.slot), 48);
            EXIT WHEN v_locked IS NULL AND r_usable.next_row IS NULL; -- no further slot can be locked either
            CONTINUE WHEN v_locked IS NOT TRUE;
            -- The previous holder of that lock may have just created the row.
            PERFORM FROM queen.group_slots s
            WHERE s.queue_id = v_queue_id AND s.consumer_group = v_group AND s.slot = r_usable.slot;
            IF NOT FOUND THEN
                v_slots := array_append(v_slots, r_usable.slot);
                CONTINUE;
            END IF;
        END IF;
        PERFORM FROM queen.group_slots s
        WHERE s.queue_id = v_queue_id AND s.consumer_group = v_group AND s.slot = r_usable.slot
        FOR NO KEY UPDATE SKIP LOCKED;
        IF FOUND THEN
            v_slots := array_append(v_slots, r_usable.slot);
        END IF;
    END LOOP;
    RETURN v_slots;
END $$;

/*
 * Confirms that a lease which has expired is over. It may be in the middle of an extension that began in time; its row
 * is then locked, or has the new expiry.
 *
 * Locks:     its cursor or open messages, FOR UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._has_ended(p_lease_id text, p_partition_id uuid, p_group text) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF queen._is_open_lease(p_lease_id) THEN
        RETURN NOT EXISTS (
            SELECT FROM queen._leased_messages(p_lease_id, p_partition_id, p_group) m
            -- The subquery is true for a lease that has been extended, and NULL for a locked row.
            WHERE (SELECT x.due_at > clock_timestamp() FROM queen.log_open_messages x
                   WHERE x.partition_id = m.partition_id AND x.consumer_group = m.consumer_group AND x."offset" = m."offset"
                   FOR UPDATE SKIP LOCKED) IS NOT FALSE);
    END IF;
    RETURN (
        -- A locked cursor gives NULL, so its lease does not count as ended.
        SELECT c.lease_expires_at > clock_timestamp() FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group FOR UPDATE SKIP LOCKED) IS FALSE;
END $$;

/*
 * Locks and returns slots that are certainly free: p_wanted of them, or fewer if it finds no more in three tries. After a repeated
 * try it can also return more. The caller fills only as many as it has leases.
 *
 * Locks:     the rows of the slots, or advisory locks for those without a row; the cursors or open messages of the expired leases
 *            in them. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._lock_slots(r_controls queen.group_controls, p_wanted integer) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_slots integer[];
    v_taken integer[];
BEGIN
    FOR v_try IN 1..3 LOOP
        v_slots := queen._free_slots(r_controls, p_wanted, p_lock => true);
        -- Another pop may have committed just before the lock.
        v_taken := ARRAY(
            SELECT holder.slot FROM queen._slot_holders(r_controls.queue_id, r_controls.consumer_group) holder
            WHERE holder.slot BETWEEN v_slots[1] AND v_slots[cardinality(v_slots)]
              AND holder.slot = v_slots[width_bucket(holder.slot, v_slots)] -- a binary search
              AND CASE WHEN holder.expires_at IS NULL THEN false -- the lease has been completed or replaced
                  WHEN holder.expires_at > clock_timestamp() THEN true
                  ELSE NOT queen._has_ended(holder.lease_id, holder.partition_id, r_controls.consumer_group) END);
        IF v_taken = '{}' THEN
            RETURN v_slots;
        END IF;
        -- A slot whose expired lease is being extended still looks free, so the next try may get it again and needs others too.
        p_wanted := p_wanted + cardinality(v_taken);
        v_slots := ARRAY(SELECT s FROM unnest(v_slots) s WHERE s <> ALL (v_taken));
    END LOOP;
    RETURN v_slots;
END $$;

/*
 * Deletes the slots above the limit whose leases are gone, because every pop examines all of those. A limit that is set
 * during a backlog can leave thousands.
 *
 * Locks:     those slots, FOR UPDATE SKIP LOCKED. If the limit is raised, they are withheld until the transaction ends.
 */
CREATE OR REPLACE FUNCTION queen._delete_surplus_slots(r_controls queen.group_controls) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.group_slots s
    WHERE s.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen._slot_holders(r_controls.queue_id, r_controls.consumer_group) l
        CROSS JOIN LATERAL (
            SELECT y.ctid FROM queen.group_slots y
            WHERE y.queue_id = r_controls.queue_id AND y.consumer_group = r_controls.consumer_group AND y.slot = l.slot
              AND y.partition_id = l.partition_id AND y.lease_id = l.lease_id -- a pop under another limit may refill it
              AND l.expires_at IS NULL
            FOR UPDATE SKIP LOCKED
        ) x
        WHERE l.slot > r_controls.max_concurrency));
END $$;

-- Records the leases of a pop in slots that _lock_slots has returned.
CREATE OR REPLACE FUNCTION queen._fill_slots(
    r_controls queen.group_controls,
    p_slots integer[],
    p_partition_ids uuid[],
    p_lease_ids text[]
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.group_slots (queue_id, consumer_group, slot, partition_id, lease_id, leased_at)
    SELECT r_controls.queue_id, r_controls.consumer_group, unnest(p_slots[: cardinality(p_partition_ids)]),
           unnest(p_partition_ids), unnest(p_lease_ids), clock_timestamp()
    ON CONFLICT (queue_id, consumer_group, slot) DO UPDATE
    SET partition_id = excluded.partition_id, lease_id = excluded.lease_id, leased_at = excluded.leased_at;
    IF EXISTS (
        SELECT FROM queen.group_slots s
        WHERE s.queue_id = r_controls.queue_id AND s.consumer_group = r_controls.consumer_group
          AND s.slot > r_controls.max_concurrency
    ) THEN
        PERFORM queen._delete_surplus_slots(r_controls);
    END IF;
END $$;
