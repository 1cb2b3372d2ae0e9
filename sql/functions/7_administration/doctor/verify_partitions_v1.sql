/*
 * Checks the storage invariants of the given partitions and returns one row per violation. Skips partitions of
 * deleted queues and of other tenants.
 *
 * Isolation: any; all reads use one snapshot, so pushes and retention can continue.
 * Bounds:    the partitions' segment rows, and the payloads of segments that start in the range, one at a time;
 *            returns at most 1000 rows.
 * Raises:    QN400 if p_partition_ids is not a one-dimensional array starting at 1.
 */
CREATE OR REPLACE FUNCTION queen.verify_partitions_v1(
    p_partition_ids uuid[],
    p_from_offset bigint DEFAULT 0,
    p_to_offset bigint DEFAULT 9223372036854775807
) RETURNS SETOF queen.verify_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_all boolean := queen._sees_all_tenants();
    v_tenant uuid := queen._current_tenant();
    v_ids uuid[];
BEGIN
    IF NOT queen._is_list(p_partition_ids) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_partition_ids');
    END IF;
    v_ids := ARRAY(
        SELECT p.id
        FROM queen.log_partitions p
        JOIN queen.queues q ON q.id = p.queue_id
        WHERE p.id = ANY (p_partition_ids) AND (v_all OR q.tenant_id = v_tenant));
    RETURN QUERY
    SELECT v.check_name, v.queue, v.partition, v.partition_id, v."offset",
        queen._explain_violation(v.check_name, v.finding)
    FROM (
        SELECT * FROM queen._verify_partitions(CASE WHEN p_from_offset <= 0 THEN v_ids ELSE '{}' END)
        UNION ALL SELECT * FROM queen._verify_searches(CASE WHEN p_from_offset <= 0 THEN v_ids ELSE '{}' END)
        UNION ALL SELECT * FROM queen._verify_segments(v_ids, p_from_offset, p_to_offset)
        UNION ALL SELECT * FROM queen._verify_hash_rows(v_ids, p_from_offset, p_to_offset)
        UNION ALL SELECT * FROM queen._verify_frames(v_ids, p_from_offset, p_to_offset)
        UNION ALL SELECT * FROM queen._verify_job_ids(v_ids, p_from_offset, p_to_offset)
    ) v
    LIMIT 1000;
END $$;
COMMENT ON FUNCTION queen.verify_partitions_v1(uuid[], bigint, bigint) IS
'Checks the storage invariants of the given partitions and returns one row per violation. The check can be limited to '
'a range of offsets; checks on a whole partition run only with the range that starts at 0.';
