/*
 * The last step of _deliver for ordered batches: records the leases on the cursors, or with autoAck moves the cursors past
 * the messages. p_last_slices has the position in p_slices of each batch's last slice, or NULL if it was not delivered. The
 * unordered batches, which have a kind, are left to _open_messages.
 *
 * Locks:     the caller holds the cursors.
 */
CREATE OR REPLACE FUNCTION queen._lease_batches(
    r_pop queen._pop_request,
    p_batches queen._batch[],
    p_slices queen.slice_row[],
    p_last_slices integer[],
    p_now timestamptz
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_pop.auto_ack THEN
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, p_slices[delivered.slice].last_offset),
            total_consumed = c.total_consumed + CASE WHEN r_pop.conflates THEN (delivered.batch).last_offset - c.committed
                ELSE least((delivered.batch).messages, p_slices[delivered.slice].last_offset - (delivered.batch).first_offset + 1) END,
            batch_end = NULL, worker_id = NULL, lease_expires_at = NULL, lease_acquired_at = NULL,
            lease_conflated = false, claimed_at = p_now, retry_at = NULL, skipped = NULL
        FROM (SELECT unnest(p_batches) AS batch, unnest(p_last_slices) AS slice) delivered
        WHERE c.ctid = (delivered.batch).cursor_tid AND delivered.slice IS NOT NULL AND (delivered.batch).kind IS NULL;
    ELSE
        UPDATE queen.log_consumers c
        SET worker_id = p_slices[delivered.slice].lease_id, lease_expires_at = p_slices[delivered.slice].lease_expires_at,
            batch_end = p_slices[delivered.slice].last_offset, lease_acquired_at = p_now,
            lease_conflated = r_pop.conflates IS TRUE, lease_ahead = r_pop.lease_ahead IS TRUE,
            attempt_offset = CASE WHEN r_pop.conflates THEN c.committed + 1 ELSE (delivered.batch).first_offset END,
            attempt_end = p_slices[delivered.slice].last_offset, attempt_count = p_slices[delivered.slice].delivery_attempt,
            claimed_at = p_now, retry_at = NULL, skipped = NULL,
            worker_name = nullif(coalesce(delivered.worker, r_pop.workers[1]), ''), lease_shared = r_pop.lease_shared,
            lease_timed_out = NULL, stalled_since = NULL, token_position = r_pop.token_position,
            -- A free cursor that still has a lease id was never acknowledged.
            last_error = CASE WHEN c.worker_id IS NULL THEN c.last_error ELSE 'the lease expired' END,
            last_error_offset = CASE WHEN c.worker_id IS NULL THEN c.last_error_offset ELSE (delivered.batch).first_offset END,
            last_error_at = CASE WHEN c.worker_id IS NULL THEN c.last_error_at ELSE least(c.lease_expires_at, p_now) END
        FROM (SELECT unnest(p_batches) AS batch, unnest(p_last_slices) AS slice, unnest(r_pop.workers) AS worker) delivered
        WHERE c.ctid = (delivered.batch).cursor_tid AND delivered.slice IS NOT NULL AND (delivered.batch).kind IS NULL;
    END IF;
END $$;
