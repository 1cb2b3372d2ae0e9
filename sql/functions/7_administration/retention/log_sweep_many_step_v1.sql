/*
 * Does one phase of log_retention_due_v1 for many partitions of a queue in one short transaction. The rules are the
 * queue's current ones. It leaves the partitions that are locked or have much to delete to log_sweep_step_v1.
 *
 * Locks:     tries advisory lock 737001 in shared mode (an exclusive holder stops this step); the partition rows, SKIP
 *            LOCKED, so that it cannot deadlock with a push although it holds several; then the rows that it
 *            deletes.
 * Isolation: READ COMMITTED only: the ranges are computed after the locks.
 * Bounds:    1000 partitions, with 50 messages or 20 hash rows each. Pushes to them wait, so callers pass about 100.
 * Raises:    QN403 unless the session may act for the default tenant; QN400 at another isolation level, or for an
 *            unknown phase or a malformed or longer array.
 */
CREATE OR REPLACE FUNCTION queen.log_sweep_many_step_v1(
    p_phase integer,
    p_queue_id uuid,
    p_partition_ids uuid[],
    p_max_rows integer DEFAULT 1000,
    p_now timestamptz DEFAULT NULL
) RETURNS SETOF queen.sweep_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    c_hash_phase CONSTANT integer := 2;
    v_timeout text := queen._limit_lock_wait('1s');
    r_rules queen.retention_cutoff_row := queen._sweep_rules(p_phase, p_queue_id, p_now);
    v_ids uuid[];
    v_locked uuid[];
BEGIN
    IF NOT queen._is_list(p_partition_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    ELSIF cardinality(p_partition_ids) > 1000 THEN
        PERFORM queen._raise('QN400', 'p_partition_ids must have at most 1000 elements', 'p_partition_ids');
    END IF;
    IF r_rules.queue_id IS NOT NULL AND pg_try_advisory_xact_lock_shared(queen._lock_id('retention')) THEN
        v_ids := ARRAY(SELECT p.id FROM queen.log_partitions p WHERE p.id = ANY (p_partition_ids) AND (p.queue_id = p_queue_id) IS TRUE);
        v_locked := queen._try_lock_partitions(v_ids);
        IF p_phase = c_hash_phase THEN
            RETURN QUERY
            SELECT p_phase, part.id, coalesce(purged.hash_rows, 0) AS segments, coalesce(purged.frames, 0) AS frames,
                CASE WHEN purged.partition_id IS NULL THEN 'more' ELSE 'done' END AS state, false AS unrecorded
            FROM unnest(v_locked) part (id)
            LEFT JOIN queen._purge_few_hashes(v_locked, array_fill(r_rules.hashes_before, ARRAY[cardinality(v_locked)])) purged
                ON purged.partition_id = part.id;
        ELSE
            RETURN QUERY
            SELECT p_phase, c.*, (SELECT queen._has_unrecorded_deletion(statement_timestamp())) AS unrecorded
            FROM queen._cut_few_segments(v_locked, r_rules, queen._age_rule_of(p_phase),
                greatest(coalesce(p_max_rows, 1000), 1)) c;
        END IF;
        -- Report the partitions that another transaction has locked.
        RETURN QUERY
        SELECT p_phase, u.id, 0 AS segments, 0::bigint AS frames, queen._locked_state(u.id) AS state, false AS unrecorded
        FROM unnest(v_ids) u (id) WHERE u.id <> ALL (v_locked);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
END $$;
COMMENT ON FUNCTION queen.log_sweep_many_step_v1(integer, uuid, uuid[], integer, timestamptz) IS
'Applies a phase of retention to several partitions of a queue, without waiting for any. Returns a row for each; pass '
'those whose state is not done to log_sweep_step_v1.';

/*
 * Checks the call of a sweep's step, and returns the rules that its phase applies, or NULL if the queue is deleted.
 *
 * Raises:    QN403 unless the session may act for the default tenant; QN400 for an unknown phase, or at an isolation
 *            level other than READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._sweep_rules(p_phase integer, p_queue_id uuid, p_now timestamptz) RETURNS queen.retention_cutoff_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    c_eviction_phase CONSTANT integer := 3;
    r_rules queen.retention_cutoff_row;
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    IF (p_phase BETWEEN 1 AND 3) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'p_phase must be 1, 2 or 3', 'p_phase');
    END IF;
    SELECT * INTO r_rules FROM queen.log_retention_cutoffs_v1(ARRAY[p_queue_id], p_now);
    RETURN CASE p_phase WHEN c_eviction_phase THEN queen._eviction_rules(r_rules) ELSE r_rules END;
END $$;

-- Returns the name under which retention_history records the deletions by age of the first phase or the third.
CREATE OR REPLACE FUNCTION queen._age_rule_of(p_phase integer) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE p_phase WHEN 1 THEN 'retention' ELSE 'max_wait_time_eviction' END
$$;

-- Returns the state of a partition that another transaction has locked. One to which a push has committed in the last
-- minute is probably locked by one short transaction after another, and so worth waiting for.
CREATE OR REPLACE FUNCTION queen._locked_state(p_partition_id uuid) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT 'busy' FROM queen.partition_head h
        WHERE h.id = p_partition_id AND h.head_stamp > statement_timestamp() - interval '1 minute'), 'held');
END $$;
