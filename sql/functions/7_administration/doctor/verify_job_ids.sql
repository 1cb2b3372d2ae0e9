/*
 * Checks that job_ids knows the jobs in the id pool that are within their deduplication window, because nothing else would
 * find their duplicates. The row of an id must lead to its job, or to another that may have replaced it. A redrive has no row.
 *
 * The id pool is the set of partitions for an unordered task's jobs whose id the application has chosen (see id_pool.sql).
 *
 * Bounds:    one index lookup for each of those jobs in the range of offsets.
 */
CREATE OR REPLACE FUNCTION queen._verify_job_ids(p_partition_ids uuid[], p_from bigint, p_to bigint) RETURNS SETOF queen.verify_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_part record;
BEGIN
    -- A loop, because few partitions are in the pool.
    FOR r_part IN
        SELECT p.id, p.name, p.log_start, q.id AS queue_id, q.name AS queue,
            greatest(now() - make_interval(secs => q.dedup_window_seconds), q.ids_recorded_from, queen._ids_upgraded_at()) AS since
        FROM queen.log_partitions p
        CROSS JOIN LATERAL (SELECT * FROM queen.queues x WHERE x.id = p.queue_id OFFSET 0) q
        WHERE p.id = ANY (p_partition_ids) AND queen._is_in_id_pool(p.name) AND q.records_completions AND q.deleted_at IS NULL
    LOOP
        RETURN QUERY
        SELECT 'job id', r_part.queue, r_part.name, r_part.id, min(job.at),
            format('%s of the segment would be stored again', queen._pluralize(count(*), 'job'))
        FROM queen.log_segments segment
        CROSS JOIN LATERAL (
            SELECT u.id, coalesce(segment.offsets[u.n], segment.base_offset + u.n - 1) AS at
            FROM unnest(segment.transaction_ids) WITH ORDINALITY u (id, n)) job
        WHERE segment.partition_id = r_part.id AND segment.base_offset >= greatest(r_part.log_start, p_from)
          AND segment.base_offset < p_to AND segment.created_at > r_part.since
          -- Redriven jobs, whose ids begin with dlq:, and generated ids need no row.
          AND job.id NOT LIKE 'dlq:%' AND NOT queen._looks_generated(job.id) AND NOT EXISTS (
              SELECT FROM queen.job_ids k
              WHERE k.hash = queen._id_hash(r_part.queue_id, job.id)
                AND k.stored_at IS NOT NULL AND (k.partition_id <> r_part.id OR k."offset" >= job.at)
              OFFSET 0)
        GROUP BY segment.base_offset;
    END LOOP;
END $$;
