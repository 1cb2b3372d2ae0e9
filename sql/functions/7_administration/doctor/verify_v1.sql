/*
 * Checks the storage invariants of one queue or all queues and returns one row per violation.
 *
 * Isolation: any; VOLATILE, so at READ COMMITTED each batch of partitions gets its own snapshot.
 * Bounds:    all stored data, 100 partitions at a time; returns at most 1000 rows for each batch.
 * Raises:    QN404 if there is no such queue.
 */
CREATE OR REPLACE FUNCTION queen.verify_v1(p_queue text DEFAULT NULL) RETURNS SETOF queen.verify_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_queue uuid;
    v_ids uuid[] := '{00000000-0000-0000-0000-000000000000}'; -- the previous batch; at first, an id below all others
BEGIN
    IF p_queue IS NOT NULL THEN
        v_queue := (queen._find_queue(p_queue, queen._current_tenant())).id;
    ELSIF queen._sees_all_tenants() THEN
        RETURN QUERY SELECT o.* FROM queen.verify_orphans_v1() o;
    END IF;
    LOOP
        v_ids := ARRAY(
            SELECT p.id FROM queen.log_partitions p
            WHERE p.id > v_ids[cardinality(v_ids)] AND (v_queue IS NULL OR p.queue_id = v_queue)
            ORDER BY p.id LIMIT 100);
        EXIT WHEN v_ids = '{}';
        RETURN QUERY SELECT v.* FROM queen.verify_partitions_v1(v_ids) v;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.verify_v1(text) IS
'Checks the storage invariants of one queue or all queues and returns one row per violation. The call holds a '
'snapshot until it ends; on a large or busy database, prefer the regent verify command, which uses short statements.';
