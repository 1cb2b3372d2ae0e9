-- Returns the number of partitions among which keys and transaction ids are spread, given the options spreadPartitions and ordered.
-- Deduplication depends on the default never changing. The function is inlined. p_spread is 0 if the option is not set. An ordered
-- queue is then not spread, and the result is 0. An unordered one has four.
CREATE OR REPLACE FUNCTION queen._spread_width(p_spread integer, p_ordered boolean) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_ordered OR p_spread > 0 THEN p_spread ELSE 4 END
$$;

/*
 * Returns the named queue with the options that batch calls need, or no row. STABLE allows inlining, and OFFSET 0
 * forces one index lookup per name where a join might scan all queues. spread_partitions is that of _spread_width.
 *
 * Bounds:    one index lookup.
 */
CREATE OR REPLACE FUNCTION queen._named_queue(
    p_tenant_id uuid,
    p_queue text
) RETURNS TABLE (id uuid, dedup_window_seconds integer, encryption_enabled boolean, window_buffer integer,
    delayed_processing integer, spread_partitions integer, has_controls boolean, numbered_partitions integer,
    kafka_group_hashes bigint[], ordered boolean, ever_spread boolean)
LANGUAGE sql STABLE AS $$
    SELECT q.id, q.dedup_window_seconds, q.encryption_enabled, q.window_buffer, q.delayed_processing,
           queen._spread_width(q.spread_partitions, q.ordered), q.has_controls, q.numbered_partitions,
           q.kafka_group_hashes, q.ordered, q.ever_spread
    FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue AND q.deleted_at IS NULL
    OFFSET 0
$$;
