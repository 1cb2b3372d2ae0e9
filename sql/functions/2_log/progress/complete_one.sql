/*
 * The short path of _advance_cursors and _complete_messages for one whole lease. Returns the number of its offsets.
 * A caller gives at most one of the last two parameters, which selects the kind of ack:
 *
 *   p_offset          by offset, as workers send it (log_complete_v1); the lease must end at that offset
 *   p_transaction_id  by id (ack_v1, log_ack_v2); the lease must have only that message
 *   neither           of the whole lease, whatever it has (ack_lease_v1)
 *
 * Returns NULL, having written nothing, if the row is locked, the lease is conflated, partly completed or not active, or the
 * partition is not the tenant's. With p_offset it also declines an ordered lease in a compacted partition, where the result would not
 * be the number of messages. Without it, it declines a job whose output may have to be awaited.
 *
 * Locks:     the cursor or the open message, FOR UPDATE SKIP LOCKED; see also _touch_group. Never waits.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._complete_one(
    p_tenant_id uuid, p_partition_id uuid, p_group text, p_lease_id text, p_offset bigint, p_transaction_id text
) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid;
    v_is_activity_recorded boolean; -- _touch_group would do nothing
    v_records_completions boolean;
    r_message queen.log_open_messages;
    v_tid tid;
    v_last_offset bigint := p_offset;
    v_offset_count bigint;
    v_hash bigint;
    v_worker text;
    v_was_long boolean;
    v_is_open boolean := queen._is_open_lease(p_lease_id); -- the lease is on an open message, and not on the cursor
BEGIN
    -- One statement finds the queue, the group's recent activity, and whether the queue is a task's.
    SELECT p.queue_id, EXISTS (
        SELECT FROM queen.group_activity a
        WHERE a.queue_id = p.queue_id AND a.consumer_group = p_group
          AND least(a.last_active_at, a.worked_at) > clock_timestamp() - interval '1 second'), (
        SELECT CASE WHEN q.tenant_id = p_tenant_id AND q.deleted_at IS NULL THEN q.records_completions END
        FROM queen.queues q WHERE q.id = p.queue_id)
    INTO v_queue_id, v_is_activity_recorded, v_records_completions
    FROM queen.log_partitions p
    WHERE p.id = p_partition_id AND (p.removed_frames = 0 OR p_offset IS NULL OR v_is_open);
    IF v_records_completions IS NULL THEN -- the partition is unknown, compacted or not the tenant's
        RETURN NULL;
    END IF;

    -- Lock the row that has the lease, and check that the ack is for all of it.
    IF v_is_open THEN
        IF v_last_offset IS NULL THEN
            v_last_offset := queen._lease_first(p_lease_id);
        END IF;
        SELECT m.ctid, 1, m.worker_name INTO v_tid, v_offset_count, v_worker FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" = v_last_offset
          AND m.lease_id = p_lease_id COLLATE "C" AND m.due_at > clock_timestamp() AND queen._is_single_lease(m.lease_id)
        FOR UPDATE SKIP LOCKED;
    ELSE
        -- The batch must begin directly after the cursor (attempt_offset), so no part of it has been completed. The three arguments
        -- of coalesce are where it must end: at p_offset; anywhere, for an ack of the whole lease; or for an id, at its first message.
        SELECT c.ctid, c.batch_end, c.batch_end - c.committed, c.worker_name INTO v_tid, v_last_offset, v_offset_count, v_worker
        FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.worker_id = p_lease_id COLLATE "C"
          AND c.lease_expires_at > clock_timestamp() AND c.attempt_offset = c.committed + 1 AND NOT c.lease_conflated
          AND c.batch_end = coalesce(p_offset, CASE WHEN p_transaction_id IS NULL THEN c.batch_end END, c.attempt_offset)
        FOR UPDATE SKIP LOCKED;
    END IF;
    -- A worker completes by offset, once it has sent the job's output. An ack of another kind, as from SQL in a handler, can precede
    -- that output. The general code must then record that the output is awaited (awaited_outputs.sql).
    IF NOT FOUND OR (p_offset IS NULL AND v_records_completions AND queen._may_be_worker(v_worker)) THEN
        RETURN NULL;
    ELSIF p_transaction_id IS NOT NULL THEN
        -- Compare the id with the message's hash in the sidecar. A segment has at most 1,000 messages.
        SELECT t.hashes[v_last_offset - t.base_offset + 1] INTO v_hash FROM queen.log_txns t
        WHERE t.partition_id = p_partition_id AND t.base_offset BETWEEN v_last_offset - 999 AND v_last_offset
        ORDER BY t.base_offset DESC LIMIT 1;
        IF v_hash IS DISTINCT FROM hashtextextended(p_transaction_id COLLATE "C", queen._id_seed(p_partition_id)) THEN
            RETURN NULL;
        END IF;
    END IF;

    -- Complete it.
    IF v_is_open THEN
        DELETE FROM queen.log_open_messages m WHERE m.ctid = v_tid RETURNING * INTO r_message;
        v_was_long := queen._is_long_lease(r_message.leased_at, clock_timestamp());
        IF v_records_completions THEN
            PERFORM queen._record_outcomes(ARRAY[queen._message_outcome(r_message, 'completed')]);
        END IF;
    ELSE
        IF v_records_completions THEN
            PERFORM queen._record_outcomes(ARRAY[queen._completion_outcome(c, v_last_offset)]) FROM queen.log_consumers c
            WHERE c.ctid = v_tid;
        END IF;
        UPDATE queen.log_consumers c
        SET committed = v_last_offset, total_consumed = c.total_consumed + v_offset_count, batch_end = NULL, worker_id = NULL,
            lease_expires_at = NULL, completed_lease_id = c.worker_id, batch_retry_count = 0, last_error = NULL,
            last_stack = NULL, stalled_since = NULL, attempt_offset = NULL, attempt_count = 0
        WHERE c.ctid = v_tid
        RETURNING queen._is_long_lease(c.lease_acquired_at, clock_timestamp()) INTO v_was_long;
    END IF;
    IF NOT v_is_activity_recorded THEN
        PERFORM queen._touch_group(v_queue_id, p_group);
    END IF;
    IF v_was_long THEN
        PERFORM queen._record_lease_changes(ARRAY[p_partition_id], ARRAY[p_group]);
    END IF;
    RETURN v_offset_count;
END $$;
