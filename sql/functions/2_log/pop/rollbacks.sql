-- Reports whether a transaction, one of the last ten million, was aborted.
CREATE OR REPLACE FUNCTION queen._aborted(p_xid xid) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_next bigint := pg_snapshot_xmax(pg_current_snapshot())::text::bigint;
    -- An xid has 32 bits, so its age is computed modulo 2^32. pg_xact_status needs the full id, and the ids below 3 are reserved.
    v_age bigint := (v_next - p_xid::text::bigint) & 4294967295;
BEGIN
    RETURN CASE WHEN v_age BETWEEN 1 AND least(v_next - 3, 10000000)
        THEN pg_xact_status((v_next - v_age)::text::xid8) = 'aborted' END IS TRUE;
END $$;

-- Reports whether a row's xmax shows a transaction or savepoint that rolled back, which is the only trace such a pop
-- leaves. SQL cannot tell a transaction id from a multixact id, so both are tried. A wrong result affects only the
-- order among partitions.
CREATE OR REPLACE FUNCTION queen._rolled_back(p_xmax xid) RETURNS boolean
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    -- As a multixact id, it is tried only if it would be one of the last 1,000.
    IF mxid_age(p_xmax) BETWEEN 1 AND 1000 THEN
        BEGIN
            IF EXISTS (SELECT FROM pg_get_multixact_members(p_xmax) m WHERE queen._aborted(m.xid)) THEN
                RETURN true;
            END IF;
        EXCEPTION WHEN internal_error THEN
            NULL; -- vacuum has removed the multixact
        END;
    END IF;
    RETURN queen._aborted(p_xmax);
END $$;

/*
 * Returns p_include and a sample of a group's pending partitions, in random order. A rollback also undoes the scan
 * position, so without this a message whose transaction always fails would block every other partition.
 *
 * Locks:     the group's watermark, if it is due to advance. Never waits.
 * Bounds:    the pending partitions below the watermark, and those above it until 256 are ready.
 */
CREATE OR REPLACE FUNCTION queen._shuffled_partitions(r_pop queen._pop_request, p_include uuid) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_round queen._round := queen._load_round(r_pop, p_restart => true);
    v_ids uuid[];
BEGIN
    v_ids := ARRAY(
        SELECT o.id FROM queen._partition_states(r_pop.consumer_group) o
        WHERE o.queue_id = r_pop.queue_id AND o.last_write_at >= r_round.write_at
          AND (o.blocked_until > clock_timestamp()) IS NOT TRUE
          AND (o.next_due <= clock_timestamp() -- an open message may be due
              OR (o.head_offset > coalesce(o.committed, o.log_start - 1)
                  AND queen._is_due(r_pop.window_seconds, r_pop.delay_seconds, o.id, o.log_start, o.committed)))
        ORDER BY o.last_write_at LIMIT 256);
    RETURN ARRAY(
        SELECT u.id FROM unnest(v_ids || r_round.still_pending || p_include) u (id) GROUP BY u.id ORDER BY random());
END $$;
