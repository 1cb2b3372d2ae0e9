/*
 * Reports settings that disable autovacuum or let vacuum truncate a busy table.
 *
 * Bounds:    the tables of the schema.
 */
CREATE OR REPLACE FUNCTION queen._doctor_autovacuum() RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT 'autovacuum', 'error', 'the server', 'autovacuum is off: dead rows from pushes and pops accumulate',
        E'ALTER SYSTEM SET autovacuum = on;\nSELECT pg_reload_conf();'
    WHERE current_setting('autovacuum') = 'off'
    UNION ALL
    SELECT
        'autovacuum', 'error', format('database %s', current_database()),
        'track_counts is off: autovacuum cannot detect dead rows',
        format('ALTER DATABASE %I SET track_counts = on;', current_database())
    WHERE current_setting('track_counts') = 'off'
    UNION ALL
    SELECT
        'autovacuum', 'error', c.oid::regclass::text, 'autovacuum is off for this table',
        format('ALTER TABLE %s RESET (autovacuum_enabled%s);', c.oid::regclass,
            CASE WHEN c.reltoastrelid <> 0 THEN ', toast.autovacuum_enabled' END)
    FROM pg_catalog.pg_class c
    LEFT JOIN pg_catalog.pg_class t ON t.oid = c.reltoastrelid
    WHERE c.relnamespace IN ('queen'::regnamespace, to_regnamespace('queen_streams')) AND c.relkind = 'r'
      AND (c.reloptions && '{autovacuum_enabled=false,autovacuum_enabled=off}'
          OR t.reloptions && '{autovacuum_enabled=false,autovacuum_enabled=off}')
    UNION ALL
    -- Truncation takes an exclusive lock, which blocks all pushes and pops.
    SELECT
        'autovacuum', 'warning', c.oid::regclass::text,
        'vacuum may truncate this table, which blocks all pushes and pops',
        format('ALTER TABLE %s SET (vacuum_truncate = off);', c.oid::regclass)
    FROM pg_catalog.pg_class c
    WHERE c.relnamespace = 'queen'::regnamespace
      AND c.relname IN ('log_partitions', 'log_segments', 'log_txns', 'log_consumers', 'log_lease_members',
          'log_hashes', 'log_open_messages', 'consumer_watermarks')
      AND NOT coalesce(c.reloptions && '{vacuum_truncate=off,vacuum_truncate=false}', false)
$$;

-- Reports tables with many dead rows or much unused space.
CREATE OR REPLACE FUNCTION queen._doctor_bloat(
    p_dead_rows bigint,
    p_bloat_bytes bigint
) RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    WITH heap AS (
        SELECT
            c.oid, c.reltoastrelid,
            s.n_dead_tup + coalesce(t.n_dead_tup, 0) AS dead, s.n_live_tup + coalesce(t.n_live_tup, 0) AS live,
            s.last_autovacuum, pg_catalog.pg_table_size(c.oid) AS bytes,
            -- An estimate: 40 bytes of overhead per row, a width of 200 without statistics, and 2 KiB per TOAST chunk.
            s.n_live_tup * (40 + coalesce((
                SELECT sum(w.avg_width) FROM pg_catalog.pg_stats w
                WHERE w.schemaname = s.schemaname AND w.tablename = c.relname), 200))
                + coalesce(t.n_live_tup, 0) * 2048 AS needed
        FROM pg_catalog.pg_class c
        JOIN pg_catalog.pg_stat_all_tables s ON s.relid = c.oid
        LEFT JOIN pg_catalog.pg_stat_all_tables t ON t.relid = c.reltoastrelid
        WHERE c.relnamespace IN ('queen'::regnamespace, to_regnamespace('queen_streams')) AND c.relkind = 'r'
    )
    SELECT
        'bloat', 'warning', h.oid::regclass::text,
        format('%s dead rows and %s live rows; last autovacuum: %s', h.dead, h.live,
            coalesce(queen._utc(h.last_autovacuum), 'never')),
        format('VACUUM %s;', h.oid::regclass)
    FROM heap h
    WHERE h.dead - h.live / 2 > p_dead_rows
    UNION ALL
    SELECT
        'bloat', 'warning', h.oid::regclass::text,
        format('%s for rows that need about %s; the statement locks the table while it runs',
            queen._format_bytes(h.bytes), queen._format_bytes(h.needed)),
        format('VACUUM FULL %s;', h.oid::regclass)
    FROM heap h
    WHERE h.bytes > p_bloat_bytes AND h.bytes > 4 * h.needed AND h.dead - h.live / 2 <= p_dead_rows
$$;
