-- A group with maxConcurrency needs a slot, numbered from 1 to that limit, for each partition that it leases. A slot
-- records the lease and is free again when that has ended, so acks do no work for the limit. Pops lock single slots,
-- and an open transaction therefore withholds only those that it uses.

-- Returns a group's slots. expires_at is NULL if the lease has been completed or replaced. The function is inlined.
CREATE OR REPLACE FUNCTION queen._slot_leases(p_queue_id uuid, p_group text)
RETURNS TABLE (slot integer, partition_id uuid, expires_at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT s.slot, s.partition_id, c.lease_expires_at
    FROM queen.group_slots s
    LEFT JOIN LATERAL (
        SELECT x.lease_expires_at FROM queen.log_consumers x
        WHERE x.partition_id = s.partition_id AND x.consumer_group = p_group AND x.worker_id = s.lease_id
        OFFSET 0 -- one key lookup per slot
    ) c ON true
    WHERE s.queue_id = p_queue_id AND s.consumer_group = p_group
$$;
REVOKE ALL ON FUNCTION queen._slot_leases(uuid, text) FROM PUBLIC;

/*
 * Returns up to p_wanted free slots, lowest first. With p_lock, it locks them and passes over those that are locked.
 *
 * After the limit has been lowered, leases may still hold slots above it. As many of the lowest free slots then stay
 * unused. All pops leave out the same ones, so together they keep to the limit.
 *
 * Bounds:    one index lookup for each slot up to the last that it returns.
 */
CREATE OR REPLACE FUNCTION queen._free_slots(r_controls queen.group_controls, p_wanted integer, p_lock boolean)
RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
BEGIN
    RETURN ARRAY(
        SELECT f.slot
        FROM (
            -- A slot without a row is free, so each row also stands for the numbers since the previous one.
            SELECT generate_series(lag(r.slot, 1, 0) OVER (ROWS CURRENT ROW) + 1, r.slot - r.in_use::integer) AS slot
            FROM (
                (SELECT l.slot, (l.expires_at > v_now) IS TRUE AS in_use
                 FROM queen._slot_leases(r_controls.queue_id, r_controls.consumer_group) l
                 WHERE l.slot <= r_controls.max_concurrency ORDER BY l.slot)
                UNION ALL
                SELECT r_controls.max_concurrency + 1, true
            ) r
            OFFSET (
                SELECT count(*) FROM queen._slot_leases(r_controls.queue_id, r_controls.consumer_group) l
                WHERE l.slot > r_controls.max_concurrency AND l.expires_at > v_now)
        ) f
        WHERE CASE WHEN p_lock
            THEN pg_try_advisory_xact_lock(queen._slot_lock(r_controls.queue_id, r_controls.consumer_group, f.slot))
            ELSE true END
        LIMIT p_wanted);
END $$;
REVOKE ALL ON FUNCTION queen._free_slots(queen.group_controls, integer, boolean) FROM PUBLIC;

/*
 * Locks and returns up to p_wanted slots that are certainly free.
 *
 * Locks:     the slots' advisory locks, and the cursors of their expired leases. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._lock_slots(r_controls queen.group_controls, p_wanted integer) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_slots integer[];
    v_taken integer[];
BEGIN
    FOR v_try IN 1..3 LOOP
        v_slots := queen._free_slots(r_controls, p_wanted, true);
        -- Another pop may have committed just before the lock. An expired lease may also be in the middle of an
        -- extension that began in time; its cursor is then locked, or has the new expiry.
        v_taken := ARRAY(
            SELECT l.slot FROM queen._slot_leases(r_controls.queue_id, r_controls.consumer_group) l
            WHERE l.slot BETWEEN v_slots[1] AND v_slots[cardinality(v_slots)]
              AND l.slot = v_slots[width_bucket(l.slot, v_slots)] -- a binary search
              AND CASE WHEN l.expires_at IS NULL THEN false WHEN l.expires_at > clock_timestamp() THEN true ELSE (
                SELECT c.lease_expires_at > clock_timestamp() FROM queen.log_consumers c
                WHERE c.partition_id = l.partition_id AND c.consumer_group = r_controls.consumer_group
                FOR UPDATE SKIP LOCKED) IS NOT FALSE END);
        IF v_taken = '{}' THEN
            RETURN v_slots;
        END IF;
        p_wanted := p_wanted + cardinality(v_taken);
        v_slots := ARRAY(SELECT s FROM unnest(v_slots) s WHERE s <> ALL (v_taken));
    END LOOP;
    RETURN v_slots;
END $$;
REVOKE ALL ON FUNCTION queen._lock_slots(queen.group_controls, integer) FROM PUBLIC;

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
END $$;
REVOKE ALL ON FUNCTION queen._fill_slots(queen.group_controls, integer[], uuid[], text[]) FROM PUBLIC;
