/*
 * Deletes the messages below an offset, or all if it is -1, and returns the new log start. Like retention, it hides
 * segments and leaves their rows to maintenance.
 *
 * Locks:     the partition row; to divide a segment, then its row of log_compaction, SKIP LOCKED.
 * Isolation: READ COMMITTED only.
 * Bounds:    reads the deleted segments, and rewrites one.
 * Raises:    55P03 if a segment must be divided while the partition is being compacted.
 */
CREATE OR REPLACE FUNCTION queen.log_delete_records_v1(
    p_topic text,
    p_partition integer,
    p_before bigint,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.topic_offset_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_topic record;
    r_head queen.partition_head;
    r_cut queen.retention_cut_row;
    v_before bigint;
BEGIN
    PERFORM queen._require_read_committed();
    SELECT * INTO r_topic FROM queen._find_topic_partition(v_tenant, p_topic, p_partition);
    PERFORM FROM queen.log_partitions p WHERE p.id = r_topic.partition_id FOR NO KEY UPDATE;
    SELECT * INTO r_head FROM queen.partition_head h WHERE h.id = r_topic.partition_id;
    v_before := CASE WHEN p_before = -1 THEN r_head.head_offset + 1 ELSE p_before END;
    -- Return the first Kafka error that applies, if any. In Kafka's protocol, -1 stands for no offset and no timestamp.
    RETURN QUERY
    SELECT -1::bigint AS "offset", -1::bigint AS "timestamp", r.error, r.message
    FROM (VALUES
        (r_topic.error IS NOT NULL, r_topic.error, r_topic.message),
        ((SELECT q.cleanup_policy = 'compact' FROM queen.queues q WHERE q.id = r_topic.queue_id),
            'POLICY_VIOLATION', 'the cleanup.policy of the topic does not include delete'),
        ((v_before BETWEEN 0 AND r_head.head_offset + 1) IS NOT TRUE, 'OFFSET_OUT_OF_RANGE',
            'the offset is beyond the end of the log')
    ) r (applies, error, message)
    WHERE r.applies
    LIMIT 1;
    IF FOUND THEN
        RETURN;
    END IF;
    PERFORM queen._split_segment(r_head.id, r_head.log_start, v_before);
    SELECT * INTO r_cut FROM queen._count_cut(r_head.id, r_head.queue_id, 'delete_records', r_head.log_start, v_before);
    IF r_cut.segments > 0 THEN
        PERFORM queen._apply_cuts(r_head.queue_id, ARRAY[r_head.id], ARRAY[r_cut], p_delete => false);
        r_head.log_start := (SELECT p.log_start FROM queen.log_partitions p WHERE p.id = r_head.id);
    END IF;
    RETURN QUERY SELECT r_head.log_start AS "offset", -1::bigint AS "timestamp", NULL::text AS error, NULL::text AS message;
END $$;
COMMENT ON FUNCTION queen.log_delete_records_v1(text, integer, bigint, uuid) IS
'Deletes the messages below an offset in a partition of a Kafka topic, and returns the new start of its log.';
