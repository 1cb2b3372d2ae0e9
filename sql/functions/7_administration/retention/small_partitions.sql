-- With a partition for each customer, most have only a few rows to delete at a time. These functions delete them from many
-- partitions with one set of statements. A large deletion first hides its rows, so that pushes need not wait for it.
-- These few rows are deleted at once.

-- Locks those of the partitions that no other transaction holds, and returns them. Read them in a later statement.
CREATE OR REPLACE FUNCTION queen._try_lock_partitions(p_partition_ids uuid[]) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.id = ANY (p_partition_ids) FOR NO KEY UPDATE SKIP LOCKED);
END $$;

/*
 * Applies the rules of a queue to each partition in which they delete at most p_max_rows segments, 50 messages and 128 KiB.
 * Returns a row for each partition. The others, and those with hidden rows, are left unchanged and have the state more.
 *
 * Locks:     the caller holds the partition rows. Then the rows that it deletes, and without waiting the cursors
 *            of idle groups and the subscriptions of those whose unread messages it deletes.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._cut_few_segments(p_partition_ids uuid[], r_rules queen.retention_cutoff_row, p_age_rule text, p_max_rows integer)
RETURNS TABLE (partition_id uuid, segments integer, frames bigint, state text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_max_frames CONSTANT integer := 50;
    c_max_bytes CONSTANT integer := 131072;
    v_ids uuid[];
    r_cuts queen.retention_cut_row[];
    -- The partitions that are left to log_sweep_step_v1. At first, these are the ones with hidden rows.
    v_large uuid[] := ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.id = ANY (p_partition_ids) AND (p.reclaimed_to < p.log_start) IS TRUE);
BEGIN
    -- A partition is small if all its cuts together are complete and within the limits.
    SELECT array_agg(cuts.partition_id) FILTER (WHERE cuts.is_small), array_agg(cuts.cut) FILTER (WHERE cuts.is_small),
        v_large || array_agg(cuts.partition_id) FILTER (WHERE NOT cuts.is_small)
    INTO v_ids, r_cuts, v_large
    FROM (
        SELECT x.partition_id, x.cut, NOT bool_or((x.cut).clipped) OVER w AND sum((x.cut).frames) OVER w <= c_max_frames
            AND sum((x.cut).bytes) OVER w <= c_max_bytes AS is_small, max((x.cut).boundary) OVER w AS boundary
        FROM queen._retention_cuts(ARRAY(SELECT unnest(p_partition_ids) EXCEPT SELECT unnest(v_large)), r_rules, p_age_rule,
            least(p_max_rows, c_max_frames), c_max_frames, p_no_lock => false) x
        WINDOW w AS (PARTITION BY x.partition_id)
    ) cuts
    -- A group with passed_before may have no cursor here. It needs one before it loses messages, and a cut waits if that cannot be
    -- created now. CASE ensures that the function, which writes, is called only for those cuts.
    WHERE CASE WHEN cuts.is_small AND EXISTS (
            SELECT FROM queen.consumer_groups_metadata m WHERE m.queue_id = r_rules.queue_id AND m.passed_before IS NOT NULL)
        THEN queen._keep_passed_positions(cuts.partition_id, r_rules.queue_id, cuts.boundary) ELSE true END;
    PERFORM queen._apply_cuts(r_rules.queue_id, v_ids, r_cuts, p_delete => true) WHERE v_ids IS NOT NULL;
    RETURN QUERY
    SELECT given.id, coalesce(removed.segments, 0)::integer, coalesce(removed.frames, 0)::bigint,
        CASE WHEN given.id = ANY (v_large) THEN 'more'
            -- If an old first segment has stayed, finished ones behind it may still have to be emptied.
            WHEN (part.oldest_live_at < r_rules.completed_before) IS NOT TRUE THEN 'done'
            WHEN queen._has_segments_to_empty(given.id, r_rules.completed_before) THEN 'more'
            ELSE 'done' END
    FROM unnest(p_partition_ids) given (id)
    CROSS JOIN LATERAL (SELECT x.oldest_live_at FROM queen.log_partitions x WHERE x.id = given.id OFFSET 0) part
    LEFT JOIN (
        SELECT x.id, sum(x.segments) AS segments, sum(x.frames) AS frames FROM unnest(v_ids, r_cuts) x (id) GROUP BY x.id
    ) removed ON removed.id = given.id;
END $$;

/*
 * Deletes the expired hash rows of each partition that has at most 20, with 100 ids in log_hashes, and no hidden ones.
 * Returns a row for each of those partitions.
 *
 * Locks:     the caller holds the partition rows; their hash rows.
 * Isolation: READ COMMITTED: a push reads txns_start under the lock.
 */
CREATE OR REPLACE FUNCTION queen._purge_few_hashes(p_partition_ids uuid[], p_before timestamptz[])
RETURNS TABLE (partition_id uuid, hash_rows integer, frames bigint)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN QUERY
    WITH cut AS MATERIALIZED (
        SELECT part.*, expired.*
        FROM unnest(p_partition_ids, p_before) given (id, before)
        CROSS JOIN LATERAL (SELECT x.ctid AS row, x.id, x.txns_start, x.txns_reclaimed_to FROM queen.log_partitions x
            WHERE x.id = given.id OFFSET 0) part
        CROSS JOIN LATERAL queen._expired_hashes(part.id, part.txns_start, given.before, 20, 100) expired
        -- No row is hidden, some have expired, and the row after them has not, so these are all.
        WHERE part.txns_reclaimed_to = part.txns_start AND expired.hash_rows > 0 AND (expired.first_at < given.before) IS NOT TRUE
    ), deleted AS (
        DELETE FROM queen.log_txns t WHERE t.ctid = ANY (ARRAY(
            SELECT l.ctid FROM cut c CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_txns x
                WHERE x.partition_id = c.id AND x.base_offset >= c.txns_start AND x.base_offset < c.boundary OFFSET 0) l))
    ), moved AS (
        UPDATE queen.log_partitions p SET txns_start = c.boundary, txns_reclaimed_to = c.boundary, oldest_txn_at = c.first_at
        FROM cut c WHERE p.ctid = c.row
    )
    SELECT c.id, c.hash_rows, c.frames FROM cut c;
END $$;
