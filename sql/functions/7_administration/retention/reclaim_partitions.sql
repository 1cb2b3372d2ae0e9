/*
 * Removes the rows of partitions of a deleted queue and returns their number. If an ack in progress holds a cursor,
 * that cursor and its partition are left for a later step.
 *
 * Locks:     the caller must have locked the partition rows FOR UPDATE in an earlier statement, which excludes pushes,
 *            cursor creation and seeks. Then open messages, cursors, dead letters and stream state, SKIP LOCKED.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max rows, and a few lookups for each partition.
 */
CREATE OR REPLACE FUNCTION queen._reclaim_partitions(p_queue_id uuid, p_ids uuid[], p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_left integer := p_max; -- how many more rows this call may delete
    v_ids uuid[]; -- the partitions that have reached the current stage; one drops out if a row of an earlier stage is left
BEGIN
    -- 1. Segments and hash rows.
    v_left := v_left - queen._reclaim_segments(p_queue_id, p_ids, v_left);
    v_left := v_left - queen._reclaim_txns(p_ids, v_left);
    IF v_left <= 0 THEN
        RETURN p_max;
    END IF;
    -- 2. The rows of compaction and retention, and the records of jobs. A compaction step holds the first row while it indexes keys.
    PERFORM queen._delete_rows_of(p_ids, 'queen.log_compaction', p_max => NULL);
    v_ids := queen._without_rows_in(p_ids, '{queen.log_compaction}');
    v_left := v_left - queen._delete_rows_of(v_ids, 'queen.log_keys', v_left);
    v_left := v_left - queen._delete_rows_of(v_ids, 'queen.log_dirty', v_left);
    v_left := v_left - queen._delete_rows_of(v_ids, 'queen.log_kept_segments', v_left);
    -- A cursor would take all its open messages with it, however many there are.
    v_left := v_left - queen._reclaim_open_messages(v_ids, v_left);
    -- _delete_cursors has no limit on outcomes, and would miss one whose cursor an earlier release has deleted.
    v_left := v_left - queen._forget_jobs(v_ids, p_from => NULL, p_below => NULL, p_max => v_left);
    v_left := v_left - queen._delete_rows_of(v_ids, 'queen.log_outcomes', v_left);
    IF v_left <= 0 THEN
        RETURN p_max;
    END IF;
    -- 3. Cursors, then dead letters and stream state. Cursors come first, because an ack holds its cursor while it writes a dead letter.
    v_ids := queen._without_rows_in(v_ids, '{queen.log_open_messages, queen.log_outcomes}');
    v_left := v_left - (
        SELECT coalesce(sum(queen._delete_cursors(g.ids, g.consumer_group)), 0)
        FROM (
            SELECT c.consumer_group, array_agg(c.partition_id) AS ids
            FROM (
                SELECT x.partition_id, x.consumer_group FROM queen.log_consumers x WHERE x.partition_id = ANY (v_ids)
                LIMIT v_left FOR UPDATE SKIP LOCKED) c
            GROUP BY c.consumer_group) g);
    v_ids := queen._without_rows_in(v_ids, '{queen.log_consumers}');
    v_left := v_left - queen._delete_rows_of(v_ids, 'queen.log_dlq', v_left);
    v_left := v_left - queen._delete_rows_of(v_ids, 'queen_streams.state', v_left);
    v_left := v_left - queen._forget_jobs(v_ids, p_from => NULL, p_below => NULL,
        p_max => greatest(v_left, 0)); -- what the dead letters have kept
    IF v_left <= 0 THEN
        RETURN p_max;
    END IF;
    -- 4. The partitions that are now empty, as many as the limit allows.
    v_ids := (queen._without_rows_in(v_ids,
        '{queen_streams.state, queen.log_dlq, queen.log_segments, queen.log_txns, queen.log_keys, queen.log_dirty}'))[:v_left];
    DELETE FROM queen.log_partitions p WHERE p.id = ANY (v_ids);
    RETURN p_max - v_left + cardinality(v_ids);
END $$;

-- Deletes up to p_max rows of the given partitions from a table, SKIP LOCKED, and returns their number. NULL is no limit.
CREATE OR REPLACE FUNCTION queen._delete_rows_of(p_ids uuid[], p_table regclass, p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows integer;
BEGIN
    IF p_max <= 0 THEN
        RETURN 0;
    END IF;
    -- Dynamic SQL, because the statements differ only in the table.
    EXECUTE format('DELETE FROM %1$s WHERE ctid = ANY (ARRAY(SELECT ctid FROM %1$s WHERE partition_id = ANY ($1) LIMIT $2 FOR UPDATE SKIP LOCKED))',
        p_table) USING p_ids, p_max;
    GET DIAGNOSTICS v_rows = ROW_COUNT;
    RETURN v_rows;
END $$;

-- Returns those of the partitions that have no row in any of the tables.
CREATE OR REPLACE FUNCTION queen._without_rows_in(p_ids uuid[], p_tables regclass[]) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_table regclass;
    v_ids uuid[] := p_ids;
BEGIN
    FOREACH v_table IN ARRAY p_tables LOOP
        -- Dynamic SQL, because the statements differ only in the table.
        EXECUTE format('SELECT ARRAY(SELECT u.id FROM unnest($1) u (id) WHERE NOT EXISTS (SELECT FROM %s WHERE partition_id = u.id OFFSET 0))', v_table)
        INTO v_ids USING v_ids;
    END LOOP;
    RETURN v_ids;
END $$;
