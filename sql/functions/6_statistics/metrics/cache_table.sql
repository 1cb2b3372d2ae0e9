/*
 * Returns buffer hits and reads for Regent's tables or their indexes. Lists the 20 with the most reads.
 *
 * Bounds:    the statistics rows of Regent's tables.
 */
CREATE OR REPLACE FUNCTION queen._cache_table(p_indexes boolean) RETURNS json
LANGUAGE sql STABLE AS $$
    SELECT coalesce(json_agg(json_build_object('table', c.relname, 'hits', c.hits, 'reads', c.reads,
        'hitRatio', round(c.hits::numeric / nullif(c.hits + c.reads, 0), 4)) ORDER BY c.reads DESC, c.relname), '[]')
    FROM (
        SELECT t.relid::regclass::text AS relname,
            CASE WHEN p_indexes THEN t.idx_blks_hit ELSE t.heap_blks_hit END AS hits,
            CASE WHEN p_indexes THEN t.idx_blks_read ELSE t.heap_blks_read END AS reads
        FROM pg_statio_user_tables t
        WHERE t.schemaname IN ('queen', 'queen_streams')
        ORDER BY 3 DESC NULLS LAST, 1
        LIMIT 20
    ) c
    WHERE c.hits + c.reads > 0
$$;
COMMENT ON FUNCTION queen._cache_table(boolean) IS
'Returns buffer hits and reads for Regent''s tables or their indexes.';
