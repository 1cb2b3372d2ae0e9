/*
 * Moves the events that triggers wrote to partition_events into the queue metrics, discarding those of removed
 * queues. An event is counted and deleted in one transaction, so concurrent calls are safe.
 *
 * Locks:     the events SKIP LOCKED; then the queues and their metrics rows, both in queue id order.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows events.
 * Raises:    QN400 if p_max_rows is not positive.
 */
CREATE OR REPLACE FUNCTION queen.log_fold_partition_events_step_v1(p_max_rows integer DEFAULT 10000)
RETURNS SETOF queen.step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.step_row;
    v_event_ids uuid[];
BEGIN
    PERFORM queen._require_read_committed();
    IF coalesce(p_max_rows, 0) <= 0 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be positive', 'p_max_rows');
    END IF;
    v_event_ids := ARRAY(SELECT e.id FROM queen.partition_events e ORDER BY e.id LIMIT p_max_rows
        FOR UPDATE SKIP LOCKED);
    PERFORM queen._lock_metrics_queues(ARRAY(SELECT DISTINCT e.queue_id FROM queen.partition_events e
        WHERE e.id = ANY (v_event_ids)));
    INSERT INTO queen.queue_lag_metrics AS m (bucket_time, queue_id, partitions_created, partitions_deleted)
    SELECT queen._bucket(e.at, 1), e.queue_id, sum(e.created), sum(e.deleted)
    FROM queen.partition_events e
    CROSS JOIN LATERAL (SELECT FROM queen.queues x WHERE x.id = e.queue_id OFFSET 0) q -- a join could read every queue
    WHERE e.id = ANY (v_event_ids)
    GROUP BY 1, 2
    ORDER BY 2, 1
    ON CONFLICT (bucket_time, queue_id) DO UPDATE SET
        partitions_created = m.partitions_created + excluded.partitions_created,
        partitions_deleted = m.partitions_deleted + excluded.partitions_deleted;
    DELETE FROM queen.partition_events e WHERE e.id = ANY (v_event_ids);
    r_out.worked := cardinality(v_event_ids);
    r_out.done := r_out.worked < p_max_rows;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_fold_partition_events_step_v1(integer) IS
'Adds a batch of partition creations and deletions to the per-minute queue metrics. Called before each metrics flush '
'and by run_maintenance_v1.';
