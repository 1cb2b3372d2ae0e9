/*
 * Checks that job_ids knows the jobs in the id pool that are within their deduplication window, because nothing else would
 * find their duplicates. The row of an id must lead to its job, or to another that may have replaced it. A redrive has no row.
 *
 * Bounds:    one index lookup for each of those jobs in the range of offsets.
 */
CREATE OR REPLACE FUNCTION queen._verify_job_ids(p_partition_ids uuid[], p_from bigint, p_to bigint) RETURNS SETOF queen.verify_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r record;
BEGIN
    -- A loop, because few partitions are in the pool.
    FOR r IN
        SELECT p.id, p.name, p.log_start, q.id AS queue_id, q.name AS queue,
            greatest(now() - make_interval(secs => q.dedup_window_seconds), q.ids_recorded_from, queen._ids_upgraded_at()) AS since
        FROM queen.log_partitions p
        CROSS JOIN LATERAL (SELECT * FROM queen.queues x WHERE x.id = p.queue_id OFFSET 0) q
        WHERE p.id = ANY (p_partition_ids) AND queen._is_in_id_pool(p.name) AND q.records_completions AND q.deleted_at IS NULL
    LOOP
        RETURN QUERY
        SELECT 'job id', r.queue, r.name, r.id, min(m.at), format('%s of the segment would be stored again', queen._pluralize(count(*), 'job'))
        FROM queen.log_segments s
        CROSS JOIN LATERAL (
            SELECT u.id, coalesce(s.offsets[u.n], s.base_offset + u.n - 1) AS at FROM unnest(s.transaction_ids) WITH ORDINALITY u (id, n)) m
        WHERE s.partition_id = r.id AND s.base_offset >= greatest(r.log_start, p_from) AND s.base_offset < p_to AND s.created_at > r.since
          AND m.id NOT LIKE 'dlq:%' AND NOT queen._looks_generated(m.id) AND NOT EXISTS (
              SELECT FROM queen.job_ids k
              WHERE k.hash = queen._id_hash(r.queue_id, m.id)
                AND k.stored_at IS NOT NULL AND (k.partition_id <> r.id OR k."offset" >= m.at)
              OFFSET 0)
        GROUP BY s.base_offset;
    END LOOP;
END $$;
