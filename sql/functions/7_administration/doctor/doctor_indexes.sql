-- Returns the indexes of all tables, including those of their TOAST tables. The function is inlined.
CREATE OR REPLACE FUNCTION queen._indexes()
RETURNS TABLE (id regclass, table_id regclass, toast_id oid, of_toast boolean, entry pg_catalog.pg_index)
LANGUAGE sql STABLE AS $$
    SELECT i.indexrelid::regclass, t.oid::regclass, t.reltoastrelid, i.indrelid <> t.oid, i
    FROM pg_catalog.pg_class t
    JOIN pg_catalog.pg_index i ON i.indrelid IN (t.oid, t.reltoastrelid)
    WHERE t.relnamespace IN ('queen'::regnamespace, to_regnamespace('queen_streams'))
$$;

-- Reports invalid indexes, unless their table is being indexed. Another role's build does not show its table.
CREATE OR REPLACE FUNCTION queen._doctor_invalid_indexes() RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT
        'indexes', 'error', i.id::text,
        format('the index of %s is not valid, so no query uses it%s', i.table_id,
            CASE WHEN i.of_toast THEN '; the statement needs a superuser' END),
        CASE
            -- Left over from an interrupted REINDEX CONCURRENTLY.
            WHEN i.id::text ~ '_cc(new|old)[0-9]*$' THEN format('DROP INDEX CONCURRENTLY %s;', i.id)
            ELSE format('REINDEX INDEX CONCURRENTLY %s;', i.id)
        END
    FROM queen._indexes() i
    WHERE NOT ((i.entry).indisvalid AND (i.entry).indisready)
      AND NOT EXISTS (
          SELECT FROM pg_catalog.pg_stat_progress_create_index x
          WHERE x.datname = current_database() AND (x.relid IN (i.table_id, i.toast_id)) IS NOT FALSE)
$$;

/*
 * Reports B-tree indexes of over p_bloat_bytes that are four times as large as their entries need. Vacuum lets an index
 * reuse its empty pages, but never makes it smaller.
 *
 * Each row that has changed since the statistics were taken counts as a further entry, so that an index which has just
 * grown is not reported. A column without statistics is assumed to be wide.
 */
CREATE OR REPLACE FUNCTION queen._doctor_index_bloat(p_bloat_bytes bigint) RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    SELECT
        'bloat', 'warning', large.id::text,
        format('%s for entries of %s that need about %s; the statement blocks no push or pop',
            queen._format_bytes(large.bytes), large.table_id, queen._format_bytes(estimate.needed)),
        -- Only a superuser can name the index of a TOAST table.
        CASE WHEN large.of_toast THEN format('REINDEX TABLE CONCURRENTLY %s;', large.table_id)
            ELSE format('REINDEX INDEX CONCURRENTLY %s;', large.id) END
    FROM (SELECT x.*, pg_catalog.pg_relation_size(x.id) AS bytes FROM queen._indexes() x
        WHERE (x.entry).indisvalid AND pg_catalog.pg_relation_size(x.id) > p_bloat_bytes OFFSET 0) large
    JOIN pg_catalog.pg_class relation ON relation.oid = large.id
    JOIN pg_catalog.pg_am method ON method.oid = relation.relam AND method.amname = 'btree'
    JOIN pg_catalog.pg_stat_all_tables stats ON stats.relid = (large.entry).indrelid
    CROSS JOIN LATERAL (
        SELECT
            -- A TOAST table is never analyzed.
            (CASE WHEN large.of_toast THEN greatest(relation.reltuples, stats.n_live_tup + stats.n_dead_tup)
                ELSE greatest(relation.reltuples, 0) + stats.n_mod_since_analyze + stats.n_dead_tup END)::bigint
                -- An entry has about 16 bytes of overhead. attlen is -1 for a column of variable length.
                * (16 + sum(coalesce(nullif(a.attlen, -1), w.avg_width, 200))) AS needed
        FROM pg_catalog.pg_attribute a
        LEFT JOIN pg_catalog.pg_attribute t ON t.attrelid = stats.relid AND t.attnum = (large.entry).indkey[a.attnum - 1]
        LEFT JOIN pg_catalog.pg_stats w
            ON w.schemaname = stats.schemaname AND w.tablename = stats.relname AND w.attname = t.attname
        WHERE a.attrelid = large.id
    ) estimate
    WHERE large.bytes > 4 * estimate.needed
$$;
