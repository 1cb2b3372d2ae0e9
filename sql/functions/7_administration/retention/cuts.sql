/*
 * Advances the log starts of a queue's partitions past their cuts, and records those. A partition can have several cuts.
 * With p_delete it also deletes their rows, which are otherwise left to _reclaim_prefix.
 *
 * Locks:     the caller holds the partition rows. Then the rows of sink_losses and log_compaction, and the records of
 *            the deleted jobs.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._apply_cuts(p_queue_id uuid, p_partition_ids uuid[], r_cuts queen.retention_cut_row[], p_delete boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[];
    v_firsts bigint[];
    v_boundaries bigint[];
BEGIN
    SELECT array_agg(g.id), array_agg(g.first_offset), array_agg(g.boundary) INTO v_ids, v_firsts, v_boundaries
    FROM (SELECT u.id, min(u.first_offset) AS first_offset, max(u.boundary) AS boundary FROM unnest(p_partition_ids, r_cuts) u (id) GROUP BY u.id) g;
    PERFORM queen._record_cuts(p_queue_id, p_partition_ids, r_cuts);
    PERFORM queen._record_sink_losses(u.id, u.boundary) FROM unnest(v_ids, v_boundaries) u (id, boundary)
    WHERE EXISTS (SELECT FROM queen.sink_queues a WHERE a.queue = (SELECT q.name FROM queen.queues q WHERE q.id = p_queue_id));
    PERFORM queen._move_log_starts(v_ids, v_boundaries, p_delete);
    PERFORM queen._schedule_pruning(u.id) FROM unnest(v_ids) u (id)
    WHERE (SELECT q.cleanup_policy <> 'delete' FROM queen.queues q WHERE q.id = p_queue_id);
    -- Delete what describes the segments below the new log starts. Selecting by ctid keeps one index lookup for each partition.
    DELETE FROM queen.log_times t WHERE t.ctid = ANY (ARRAY(
        SELECT l.ctid FROM unnest(v_ids, v_boundaries) u (id, boundary)
        CROSS JOIN LATERAL (SELECT x.ctid FROM queen.log_times x WHERE x.partition_id = u.id AND x.next_offset <= u.boundary OFFSET 0) l));
    DELETE FROM queen.log_kept_segments k WHERE k.ctid = ANY (ARRAY(
        SELECT l.ctid FROM unnest(v_ids, v_boundaries) u (id, boundary)
        CROSS JOIN LATERAL (SELECT x.ctid FROM queen.log_kept_segments x WHERE x.partition_id = u.id AND x.base_offset < u.boundary OFFSET 0) l));
    IF p_delete THEN
        DELETE FROM queen.log_segments s WHERE s.ctid = ANY (ARRAY(
            SELECT l.ctid FROM unnest(v_ids, v_firsts, v_boundaries) u (id, first_offset, boundary)
            CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_segments x
                WHERE x.partition_id = u.id AND x.base_offset >= u.first_offset AND x.base_offset < u.boundary OFFSET 0) l));
        PERFORM queen._forget_jobs(v_ids, v_firsts, v_boundaries, p_max => NULL);
    END IF;
END $$;

/*
 * Writes cuts of one queue to retention_history, before they are applied. Those that only delete completed messages share
 * one row, because with a key for each job their history would otherwise be larger than the jobs.
 */
CREATE OR REPLACE FUNCTION queen._record_cuts(p_queue_id uuid, p_partition_ids uuid[], r_cuts queen.retention_cut_row[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.retention_history (tenant_id, queue_id, retention_type, events, messages_deleted, unread_deleted,
        bytes_deleted, rows_deleted, partition_id, partition_ids, first_offset, last_offset)
    SELECT (SELECT q.tenant_id FROM queen.queues q WHERE q.id = p_queue_id), p_queue_id, u.rule, count(*), sum(u.frames), sum(u.unread),
        sum(u.bytes), sum(u.segments),
        -- The row of a single cut has its partition and offsets. A shared row has the nil UUID, and lists the partitions.
        CASE WHEN count(*) = 1 THEN (array_agg(u.id))[1] ELSE '00000000-0000-0000-0000-000000000000' END,
        CASE WHEN count(*) > 1 THEN array_agg(u.id) END,
        CASE WHEN count(*) = 1 THEN min(u.first_offset) END,
        CASE WHEN count(*) = 1 THEN min(u.boundary) - 1 END
    FROM unnest(p_partition_ids, r_cuts) u (id)
    GROUP BY u.rule, CASE WHEN u.rule <> 'completed_retention' OR u.unread > 0 THEN u.id END;
    PERFORM queen._record_deleted_jobs(p_queue_id, p_partition_ids, r_cuts) WHERE 0 < ANY (SELECT u.unread FROM unnest(r_cuts) u);
EXCEPTION WHEN disk_full THEN
    PERFORM queen._note_unrecorded(p_queue_id, r_cuts);
END $$;
