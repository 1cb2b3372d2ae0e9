/*
 * Copies the head of idle partitions to their partition rows, which saves readers a segment lookup.
 *
 * Locks:     partition rows FOR NO KEY UPDATE SKIP LOCKED; never waits, so it cannot deadlock.
 * Isolation: READ COMMITTED only: the last segment must be read after the lock.
 * Bounds:    p_max_rows partitions (at most 500) with no write for p_quiet_seconds.
 * Raises:    QN400 at another isolation level.
 */
CREATE OR REPLACE FUNCTION queen.log_settle_heads_step_v1(
    p_max_rows integer DEFAULT 500,
    p_quiet_seconds integer DEFAULT 3,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_ids uuid[];
BEGIN
    PERFORM queen._require_read_committed();
    SELECT array_agg(l.id) INTO v_ids
    FROM (
        SELECT p.id FROM queen.log_partitions p
        WHERE NOT p.settled
          AND p.last_write_at < coalesce(p_now, clock_timestamp()) - make_interval(secs => p_quiet_seconds)
        ORDER BY p.last_write_at
        LIMIT least(greatest(p_max_rows, 1), 500)
        FOR NO KEY UPDATE SKIP LOCKED
    ) l;
    r_out.worked := coalesce(cardinality(v_ids), 0);
    r_out.done := r_out.worked < least(greatest(p_max_rows, 1), 500);
    PERFORM queen._settle_heads(v_ids);
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_settle_heads_step_v1(integer, integer, timestamptz) IS
'Copies the head of idle partitions to their partition rows, which saves readers a segment lookup. Processes one '
'batch and returns its size; repeat until done is true.';

/*
 * Copies the head of each partition from its last segment to the partition row.
 *
 * Locks:     the caller must have locked the partition rows in an earlier statement.
 * Isolation: READ COMMITTED.
 * Bounds:    two index lookups and one updated row per partition.
 */
CREATE OR REPLACE FUNCTION queen._settle_heads(p_partition_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    UPDATE queen.log_partitions p
    SET last_offset = greatest(p.last_offset, t.end_offset),
        last_stamp = greatest(p.last_stamp, t.created_at),
        last_cum = coalesce(t.cum_bytes, p.last_cum),
        settled = true
    FROM (SELECT unnest(p_partition_ids) AS id) u
    CROSS JOIN LATERAL (SELECT x.ctid, x.id, x.log_start FROM queen.log_partitions x WHERE x.id = u.id OFFSET 0) o
    LEFT JOIN LATERAL (
        SELECT s.end_offset, s.created_at, s.cum_bytes FROM queen.log_segments s
        WHERE s.partition_id = o.id AND s.base_offset >= o.log_start
        ORDER BY s.base_offset DESC LIMIT 1
    ) t ON true
    WHERE p.ctid = o.ctid;
END $$;
