/*
 * Completes leases up to an offset with one update, and returns a row for each element that it applied. A NULL offset
 * means the whole lease, and an offset below the end keeps the lease for the rest. An element is not applied if its
 * lease is not active, if its offset is outside the lease, or if its cursor is locked or appears earlier in the arrays.
 * A NULL p_tenant_id matches any tenant. p_from_worker means that no output of these messages can follow.
 *
 * The arrays have an element for each lease. p_offsets can also be NULL as a whole, which completes every lease in full, because
 * unnest pads the shorter arrays with NULLs. The subquery lease has these columns:
 *
 *   first_offset, upto  the first and last offset to complete
 *   partial             true if the lease continues. It is false if the given offset is the lease's last, and NULL if none is
 *                       given; both end the lease, and clear the columns of the lease and of its attempts.
 *   committed           the cursor's position before the update
 *   earlier             the whole cursor before the update, or NULL if no outcome can need it
 *   records             from _completing_queue: whether the queue is a task's; NULL if the tenant may not complete anything in it
 *   compacted           from _completing_queue: messages have been removed from the partition, so some offsets have none
 *
 * Locks:     the cursors, FOR UPDATE SKIP LOCKED; see also _touch_group. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._advance_cursors(
    p_tenant_id uuid,
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_offsets bigint[],
    p_from_worker boolean
) RETURNS queen.completion_row[]
LANGUAGE plpgsql VOLATILE
SET enable_memoize = off -- each cursor is read once, so a cache would only cost time
AS $$
DECLARE
    r_done record;
    v_completions queen.completion_row[] := '{}';
    v_outcomes queen._job_outcome[];
    v_now timestamptz := clock_timestamp();
    -- The queue and group whose activity was recorded last.
    v_queue_id uuid;
    v_group text;
    -- The cursors whose leases have lasted so long that servers must be told of their end.
    v_long_ids uuid[];
    v_long_groups text[];
    v_first_queue uuid;
    v_first_records boolean;
BEGIN
    -- Most elements have the same queue, which is then looked up only once.
    SELECT o.queue_id, o.records INTO v_first_queue, v_first_records FROM queen._completing_queue(p_tenant_id, p_partition_ids[1]) o;
    FOR r_done IN
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, lease.upto),
            total_consumed = c.total_consumed + greatest(lease.upto - c.committed, 0),
            batch_end = CASE WHEN lease.partial THEN c.batch_end END,
            worker_id = CASE WHEN lease.partial THEN c.worker_id END,
            lease_expires_at = CASE WHEN lease.partial THEN c.lease_expires_at END,
            completed_lease_id = CASE WHEN lease.partial THEN c.completed_lease_id ELSE c.worker_id END,
            batch_retry_count = CASE WHEN lease.partial THEN c.batch_retry_count ELSE 0 END,
            last_error = CASE WHEN lease.partial THEN c.last_error END,
            -- The stack is that of the message that failed last. A retry begins with it, so even a partial completion passes it.
            -- last_error can stay until the lease ends, because last_error_offset shows its readers that it is out of date.
            last_stack = NULL, stalled_since = NULL,
            attempt_offset = CASE WHEN lease.partial THEN c.attempt_offset END,
            attempt_count = CASE WHEN lease.partial THEN c.attempt_count ELSE 0 END
        FROM (
            -- One subquery for all, because an update copies the row of each of its sources.
            SELECT given.item, queue.*, locked.*
            FROM (
                SELECT unnest(p_partition_ids) AS id, unnest(p_groups) AS consumer_group, unnest(p_lease_ids) AS lease_id,
                       unnest(p_offsets) AS upto, generate_series(0, cardinality(p_partition_ids) - 1) AS item
            ) given
            CROSS JOIN LATERAL queen._completing_queue(p_tenant_id, given.id, v_first_queue, v_first_records) queue
            CROSS JOIN LATERAL (
                -- attempt_offset is where the batch began. It is beyond committed + 1 if retention had deleted the messages between:
                -- with the cursor at 4 and the log start at 10, the batch begins at 10. After a partial ack, committed + 1 is higher.
                SELECT x.ctid, x.committed, coalesce(given.upto, x.batch_end) AS upto, given.upto < x.batch_end AS partial,
                       greatest(x.committed + 1, x.attempt_offset) AS first_offset,
                       CASE WHEN queue.records OR x.lease_conflated THEN x END AS earlier
                FROM queen.log_consumers x
                WHERE x.partition_id = given.id AND x.consumer_group = given.consumer_group AND queue.records IS NOT NULL
                  AND x.worker_id = given.lease_id COLLATE "C" AND x.lease_expires_at > v_now
                  -- The offset must lie in the unfinished part of the batch: from 13 to 19 if the batch ends at 19 and the cursor is
                  -- at 12. least matters only for a damaged cursor that is already at or beyond batch_end, whose lease can still end.
                  AND coalesce(given.upto, x.batch_end) BETWEEN least(x.committed + 1, x.batch_end) AND x.batch_end
                FOR UPDATE SKIP LOCKED
            ) locked
            OFFSET 0
        ) lease
        WHERE c.ctid = lease.ctid
        RETURNING lease.queue_id, c.consumer_group, queen._completion_result(lease.item,
            p_lease_released => lease.partial IS NOT TRUE,
            -- A conflated lease has delivered one message, and p_conflated counts those that it has replaced.
            p_completed => CASE WHEN c.lease_conflated THEN (lease.partial IS NOT TRUE)::integer
                WHEN lease.compacted THEN queen._count_messages(c.partition_id, lease.first_offset, lease.upto)
                ELSE greatest(lease.upto - lease.first_offset + 1, 0) END,
            p_conflated => CASE WHEN c.lease_conflated AND lease.partial IS NOT TRUE THEN lease.upto - lease.committed - 1 END
        ) AS result, c.partition_id, lease.earlier, lease.upto,
            -- A task records every completion, and any other queue only one that replaces messages.
            (lease.records AND lease.first_offset <= lease.upto)
                OR (c.lease_conflated AND lease.partial IS NOT TRUE AND lease.first_offset < lease.upto) AS has_outcome,
            lease.partial IS NOT TRUE AND queen._is_long_lease(c.lease_acquired_at, clock_timestamp()) AS was_long
    LOOP
        v_completions := array_append(v_completions, r_done.result);
        IF r_done.was_long THEN
            v_long_ids := array_append(v_long_ids, r_done.partition_id);
            v_long_groups := array_append(v_long_groups, r_done.consumer_group);
        END IF;
        IF (r_done.queue_id = v_queue_id AND r_done.consumer_group = v_group) IS NOT TRUE THEN
            v_queue_id := r_done.queue_id;
            v_group := r_done.consumer_group;
            PERFORM queen._touch_group(v_queue_id, v_group);
        END IF;
        IF r_done.has_outcome THEN
            v_outcomes := array_append(v_outcomes, queen._completion_outcome(r_done.earlier, r_done.upto));
            -- If the cursor was already inside the batch, an earlier ack has completed jobs whose outputs the worker may not have sent
            -- yet, and has marked those as awaited (awaited_outputs.sql). The worker has now sent all, so _end_awaiting deletes the marks.
            IF p_from_worker AND (r_done.earlier).committed >= (r_done.earlier).attempt_offset THEN
                PERFORM queen._end_awaiting(p_tenant_id, r_done.partition_id, (r_done.earlier).worker_id, r_done.upto);
            END IF;
        END IF;
    END LOOP;
    IF v_outcomes IS NOT NULL THEN
        PERFORM queen._record_outcomes(v_outcomes);
    END IF;
    IF v_long_ids IS NOT NULL THEN
        PERFORM queen._record_lease_changes(v_long_ids, v_long_groups);
    END IF;
    RETURN v_completions;
END $$;
