/*
 * Finds rows whose partition or queue does not exist. No other function lists or removes such rows.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    up to two index lookups per partition and table, regardless of partition size.
 * Raises:    QN403 for a role limited to one tenant, because orphaned rows have no tenant.
 */
CREATE OR REPLACE FUNCTION queen.verify_orphans_v1() RETURNS SETOF queen.verify_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    r_table record;
BEGIN
    IF NOT queen._sees_all_tenants() THEN
        PERFORM queen._raise('QN403', 'orphans belong to no tenant: only the owner and queen_server may look for them');
    END IF;
    -- Dynamic SQL runs the same skip scan over the partition ids of each table.
    FOR r_table IN
        SELECT * FROM (VALUES
            ('log_segments', 'segments'), ('log_txns', 'hash rows'), ('log_consumers', 'cursors'),
            ('log_open_messages', 'open messages'), ('log_dlq', 'dead letters'),
            ('log_keys', 'keys'), ('log_compaction', 'compaction progress'), ('log_kept_segments', 'kept segments'),
            ('log_dirty', 'segments to compact')) t (name, what)
    LOOP
        RETURN QUERY EXECUTE format($q$
            WITH RECURSIVE owner AS (
                (SELECT x.partition_id AS id FROM queen.%1$I x ORDER BY x.partition_id LIMIT 1)
                UNION ALL
                SELECT (SELECT x.partition_id FROM queen.%1$I x WHERE x.partition_id > o.id
                    ORDER BY x.partition_id LIMIT 1)
                FROM owner o
                WHERE o.id IS NOT NULL
            )
            SELECT 'orphan', '', '', o.id, NULL::bigint, %2$L
            FROM owner o
            WHERE o.id IS NOT NULL AND NOT EXISTS (SELECT FROM queen.log_partitions p WHERE p.id = o.id)
            LIMIT 1000$q$, r_table.name,
            queen._explain_violation('orphan', r_table.what || ' of a partition that does not exist'));
    END LOOP;
    RETURN QUERY
    SELECT 'orphan', '', p.name, p.id, NULL::bigint,
        queen._explain_violation('orphan', 'a partition of a queue that does not exist')
    FROM queen.log_partitions p
    WHERE NOT EXISTS (SELECT FROM queen.queues q WHERE q.id = p.queue_id)
    LIMIT 1000;
END $$;
COMMENT ON FUNCTION queen.verify_orphans_v1() IS
'Finds rows whose partition or queue does not exist. Returns one row per affected partition and table.';
