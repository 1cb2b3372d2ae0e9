/*
 * Removes the rows of one deleted queue and returns their number. Referencing tables are found in the system catalog,
 * so none is missed, and are cleared in batches to avoid an unbounded cascade.
 *
 * Locks:     the caller must have locked the queue row FOR UPDATE in an earlier statement. Then its partitions FOR
 *            UPDATE, their cursors and dead letters, and _new_partition_lock. What is locked is left for a later call.
 * Isolation: READ COMMITTED.
 * Bounds:    p_max rows.
 */
CREATE OR REPLACE FUNCTION queen._reclaim_queue(
    p_queue_id uuid,
    p_max integer
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[];
    v_after text COLLATE "C";
    v_done integer := 0;
    v_rows integer;
    r_child record;
BEGIN
    -- A loop, because the number of partitions that fit into the step depends on their rows.
    WHILE v_done < p_max LOOP
        SELECT array_agg(x.id), max(x.name) INTO v_ids, v_after
        FROM (
            SELECT p.id, p.name FROM queen.log_partitions p
            -- The names after v_after, or all in the first round.
            WHERE p.queue_id = p_queue_id AND p.name >= coalesce(v_after, '') AND p.name IS DISTINCT FROM v_after
            ORDER BY p.name LIMIT least(p_max, 200) FOR UPDATE SKIP LOCKED
        ) x;
        EXIT WHEN v_ids IS NULL;
        v_done := v_done + queen._reclaim_partitions(p_queue_id, v_ids, p_max - v_done);
    END LOOP;
    -- The queue row can go only if no partition is left or being created. Whoever creates one holds _new_partition_lock.
    IF v_done >= p_max OR EXISTS (SELECT FROM queen.log_partitions p WHERE p.queue_id = p_queue_id) THEN
        RETURN v_done;
    ELSIF NOT pg_try_advisory_xact_lock(queen._new_partition_lock(p_queue_id)) THEN
        RETURN v_done;
    ELSIF EXISTS (SELECT FROM queen.log_partitions p WHERE p.queue_id = p_queue_id) THEN -- committed just before
        RETURN v_done;
    END IF;
    FOR r_child IN
        SELECT c.conrelid::regclass AS tab, a.attname AS col
        FROM pg_catalog.pg_constraint c
        JOIN pg_catalog.pg_attribute a ON a.attrelid = c.conrelid AND a.attnum = c.conkey[1]
        WHERE c.confrelid = 'queen.queues'::regclass AND c.contype = 'f'
        ORDER BY c.oid
    LOOP
        -- Dynamic SQL, because the table names come from the catalog.
        EXECUTE format('DELETE FROM %1$s WHERE ctid = ANY (ARRAY(SELECT ctid FROM %1$s WHERE %2$I = '
            '$1 LIMIT $2 FOR UPDATE SKIP LOCKED))',
            r_child.tab, r_child.col) USING p_queue_id, p_max - v_done;
        GET DIAGNOSTICS v_rows = ROW_COUNT;
        v_done := v_done + v_rows;
        EXECUTE format('SELECT count(*) FROM (SELECT FROM %s WHERE %I = $1 LIMIT 1) x', r_child.tab, r_child.col)
            INTO v_rows USING p_queue_id;
        IF v_done >= p_max OR v_rows > 0 THEN
            RETURN v_done;
        END IF;
    END LOOP;
    DELETE FROM queen.maintenance_scans s WHERE s.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.maintenance_scans x WHERE x.queue_id = p_queue_id FOR UPDATE SKIP LOCKED));
    DELETE FROM queen.queues q WHERE q.id = p_queue_id;
    RETURN v_done + 1;
END $$;
