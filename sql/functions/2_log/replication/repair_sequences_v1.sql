/*
 * Returns every sequence of Regent. It is behind its data if its last value is below stored. safe_value is also above the values that
 * were drawn for rows that no longer exist. consequence tells the doctor what can go wrong while the sequence is behind. A row with
 * three NULLs is a sequence that needs no repair.
 *
 * Bounds:    one scan of the keys and of the timers.
 */
CREATE OR REPLACE FUNCTION queen._sequence_positions()
RETURNS TABLE (sequence regclass, stored bigint, safe_value bigint, consequence text)
LANGUAGE sql VOLATILE AS $$
    -- A client may hold the version of a deleted key. No database has drawn as many versions as microseconds have
    -- passed since 1970, and that number still fits a JavaScript number.
    SELECT 'queen.kv_version_seq'::regclass, max(k.version),
           greatest(max(k.version), (extract(epoch FROM clock_timestamp()) * 1000000)::bigint),
           'versions of keys repeat, so a write that expects an old version can succeed'
    FROM queen.kv k
    UNION ALL
    -- The margin of 2^32 passes the timers that have fired. Without any timer, the sequence starts at random, as at first.
    SELECT 'queen.log_timers_id_seq', t.highest,
           least(coalesce(t.highest + 4294967296, queen._draw_nonce() / 2), queen._max_nonce()),
           'timers with the same time can fire out of order or get the same message id'
    FROM (
        -- A timer's message id has the sequence's value as its nonce: the 42 bits above the lowest 20.
        SELECT max((('x' || right(encode(uuid_send(x.message_id), 'hex'), 16))::bit(64)::bigint >> 20) & queen._max_nonce())
        FROM queen.log_timers x
    ) t (highest)
    UNION ALL
    -- Any start will do, except the one that an earlier copy may have had too.
    SELECT 'queen.log_partitions_id_seq', (SELECT 0 FROM queen.log_partitions LIMIT 1), queen._draw_nonce() / 8,
           'the ids of new partitions can begin like those of old ones, which makes leases slower to find'
    UNION ALL
    SELECT 'queen.rare_updates_until', NULL, NULL, NULL -- describes the database, not its data
    UNION ALL
    SELECT 'queen.announce_until', NULL, NULL, NULL -- describes the servers that are running
    UNION ALL
    SELECT 'queen.hint_until', NULL, NULL, NULL -- likewise
    UNION ALL
    SELECT 'queen.reserved_ids_from', NULL, NULL, NULL -- matters only to requests that were repeated across an upgrade
    UNION ALL
    SELECT 'queen.unrecorded_deletion_at', NULL, NULL, NULL -- matters only until the next statistics refresh
    UNION ALL
    SELECT 'queen.cancellation_count', NULL, NULL, NULL -- only its changes matter
    UNION ALL
    -- Concurrent marks can leave the floor slightly behind; see _raise_clock_floor.
    SELECT 'queen.clock_floor', m.newest - 1000000, m.newest, -- in microseconds, so a second is tolerated
           'if the clock steps back, a push above READ COMMITTED can get a timestamp that readers have passed'
    FROM (SELECT (extract(epoch FROM max(x.marked_at)) * 1000000)::bigint FROM queen.clock_marks x) m (newest)
    UNION ALL
    SELECT pg_get_serial_sequence('queen.schema_migrations', 'id')::regclass, max(m.id), max(m.id),
           'the next upgrade may be unable to record its migrations'
    FROM queen.schema_migrations m
$$;

/*
 * Advances each sequence to the safe_value of _sequence_positions. None moves back.
 *
 * Locks:     the sequence of key versions, which waits for the transactions that have written keys and delays others.
 * Isolation: READ COMMITTED only.
 * Bounds:    one scan of the keys and of the timers.
 * Raises:    QN403 unless the session may act for the default tenant; 55P03 if the sequence stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.repair_sequences_v1() RETURNS void
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    PERFORM setval(p.sequence, p.safe_value) FROM queen._sequence_positions() p
    WHERE p.safe_value > coalesce(pg_sequence_last_value(p.sequence), -1);
    -- This changes no setting. Unlike setval, it makes other sessions discard the versions that they have cached.
    ALTER SEQUENCE queen.kv_version_seq NO CYCLE;
    PERFORM queen._reveal_arrivals(); -- copied ones have the positions of another cluster
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.repair_sequences_v1() IS
'Advances Regent''s sequences past every value that may have been used. Call it after the rows were copied without the '
'sequences, as by logical replication, and before anything writes. It is safe to repeat.';
