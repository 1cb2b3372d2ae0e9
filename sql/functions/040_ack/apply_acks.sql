/*
 * Applies any acks of one (partition, group, lease) and returns one result per item.
 *
 * Locks:     the cursor, FOR UPDATE.
 * Isolation: READ COMMITTED.
 * Bounds:    as _resolve_ids.
 */
CREATE OR REPLACE FUNCTION queen._apply_acks(r_ack queen._ack_request) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
    r_resolved record;
    r_decision record;
    v_ids text[] := r_ack.transaction_ids;
    v_statuses text[] := queen._lower_all(r_ack.statuses);
    v_error text;
    v_stack text;
    v_delay integer; -- the delay that the item at which the ack stops asks for
BEGIN
    IF r_ack.skip_locked THEN
        SELECT * INTO r_cursor FROM queen.log_consumers c
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group
        FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN
            PERFORM FROM queen.log_consumers c
            WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group;
            IF FOUND THEN
                RETURN;
            END IF;
        END IF;
    ELSE
        SELECT * INTO r_cursor FROM queen.log_consumers c
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group
        FOR UPDATE;
    END IF;
    IF (r_ack.allow_repeat AND r_cursor.completed_lease_id = r_ack.lease_id COLLATE "C") IS TRUE
       AND 'completed' = ALL (v_statuses)
       AND true = ALL ((queen._resolve_ids(r_ack.partition_id, r_cursor.committed, r_cursor.committed, v_ids)).below)
    THEN
        RETURN QUERY
        SELECT r.* FROM generate_series(0, cardinality(v_ids) - 1) i, queen._ack_result(i, p_noop => true) r;
        RETURN;
    END IF;
    v_error := queen._lease_error(r_cursor, r_ack.lease_id, r_ack.require_lease);
    IF v_error IS NOT NULL THEN
        RETURN QUERY SELECT r.* FROM generate_series(0, cardinality(v_ids) - 1) i, queen._ack_result(i, v_error) r;
        RETURN;
    END IF;

    IF r_cursor.lease_conflated AND r_cursor.batch_end IS NOT NULL THEN
        r_resolved := queen._resolve_latest(r_ack.partition_id, r_cursor.committed, r_cursor.batch_end, v_ids);
    ELSE
        r_resolved := queen._resolve_ids(r_ack.partition_id, r_cursor.committed, r_cursor.batch_end, v_ids);
    END IF;
    IF r_ack.lease_id <> '' AND 0 <= ANY (r_ack.offsets) THEN
        r_resolved := queen._resolve_offsets(r_cursor, r_ack.offsets, r_resolved.at, r_resolved.below);
    END IF;
    r_decision := queen._decide_ack(r_cursor, r_resolved.at, v_statuses,
        p_has_delay => 0 <= ANY (r_ack.retry_after_ms || r_ack.default_retry_after_ms));
    IF r_decision.stop_status IN ('failed', 'dlq') THEN
        v_error := queen._text_of_item(r_ack.errors, r_decision.stop_item);
        v_stack := left(queen._text_of_item(r_ack.stacks, r_decision.stop_item), 16000);
    END IF;
    IF r_cursor.token_position IS NOT NULL AND r_decision.stop_status IS NOT NULL THEN
        PERFORM queen._refund_tokens(r_cursor, r_resolved.at, v_statuses, r_ack.retry_after_ms);
    END IF;
    IF r_decision.dead_lettered THEN
        PERFORM queen._file_dead_letter(r_ack.partition_id, r_ack.consumer_group, r_decision.stop_offset,
            v_ids[r_decision.stop_item], v_error, r_cursor.batch_retry_count, v_stack);
    END IF;
    v_error := CASE r_decision.stop_status
        WHEN 'failed' THEN coalesce(v_error, 'the consumer reported a failure without an error text')
        WHEN 'retry' THEN nullif(r_ack.errors[r_decision.stop_item], '') END;
    IF r_decision.finished OR v_error IS NOT NULL THEN
        -- Every later update copies the row, so only the first 1000 characters are kept.
        r_cursor.last_error := CASE WHEN NOT r_decision.finished THEN left(v_error, 1000) END;
        r_cursor.last_error_offset := CASE WHEN NOT r_decision.finished THEN r_decision.stop_offset END;
        r_cursor.last_error_at := CASE WHEN NOT r_decision.finished THEN clock_timestamp() END;
    END IF;
    v_delay := nullif(r_ack.retry_after_ms[r_decision.stop_item], -1);
    IF r_decision.stop_status = 'failed' AND NOT r_decision.finished THEN
        r_cursor.failed_offset := r_decision.stop_offset;
        r_cursor.last_stack := v_stack;
    ELSIF r_decision.committed >= r_cursor.failed_offset THEN
        r_cursor.last_stack := NULL;
    END IF;
    IF r_decision.stop_status = 'split' THEN
        r_cursor.handling := 'singly';
        r_cursor.handling_to := r_cursor.batch_end;
    ELSIF r_decision.stop_status IN ('failed', 'dlq') OR v_delay IS NOT NULL AND r_cursor.handling = 'alone' THEN
        r_cursor.handling := NULL; -- the responsible message is known, or its handler has returned without a crash
    END IF;
    IF r_decision.committed > r_cursor.committed OR r_decision.released THEN
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, r_decision.committed),
            total_consumed = c.total_consumed + greatest(r_decision.committed - c.committed, 0),
            batch_end = CASE WHEN NOT r_decision.released THEN c.batch_end END,
            worker_id = CASE WHEN NOT r_decision.released THEN c.worker_id END,
            lease_expires_at = CASE WHEN NOT r_decision.released THEN c.lease_expires_at END,
            completed_lease_id = CASE WHEN r_decision.finished AND r_decision.stop_offset IS NULL
                THEN nullif(r_ack.lease_id, '') ELSE c.completed_lease_id END,
            -- Consumers return unprocessed messages with retry, so those do not count as attempted.
            attempt_end = CASE WHEN (r_decision.stop_status IN ('retry', 'split', 'unstarted')) IS NOT TRUE
                THEN c.attempt_end END,
            retry_at = CASE WHEN r_decision.released AND NOT r_decision.finished THEN clock_timestamp()
                + interval '1 ms' * nullif(coalesce(v_delay, nullif(r_decision.backoff_ms, 0),
                    greatest(r_ack.default_retry_after_ms[r_decision.stop_item], 0)), 0) END,
            batch_retry_count = r_decision.retries, last_error = r_cursor.last_error,
            last_error_offset = r_cursor.last_error_offset, last_error_at = r_cursor.last_error_at,
            failed_offset = r_cursor.failed_offset, last_stack = r_cursor.last_stack, stalled_since = NULL,
            handling = r_cursor.handling, handling_to = r_cursor.handling_to,
            attempt_offset = CASE WHEN NOT r_decision.finished THEN c.attempt_offset END,
            attempt_count = CASE WHEN r_decision.finished THEN 0
                WHEN r_decision.stop_status IN ('split', 'unstarted') AND r_decision.committed < c.attempt_offset
                    THEN c.attempt_count - 1
                ELSE c.attempt_count END
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group;
        IF r_cursor.retry_at > clock_timestamp() THEN
            -- This ack has ended a back-off, and servers would otherwise not look at the partition before that time.
            PERFORM queen._record_queue_changes(ARRAY[p.queue_id])
            FROM queen.log_partitions p WHERE p.id = r_ack.partition_id;
        ELSIF r_decision.released AND queen._is_long_lease(r_cursor.lease_acquired_at, clock_timestamp()) THEN
            PERFORM queen._record_lease_changes(ARRAY[r_ack.partition_id], ARRAY[r_ack.consumer_group]);
        END IF;
    END IF;

    RETURN QUERY
    SELECT (u.ord - 1)::integer AS item, v.error IS NULL AS success, v.error, r_decision.released,
           coalesce(r_decision.dead_lettered AND u.at = r_decision.stop_offset, false) AS dlq,
           u.at IS NULL AND u.below AND u.status = 'completed' AS noop,
           CASE WHEN r_cursor.lease_conflated AND r_decision.finished AND r_decision.stop_offset IS NULL
                AND u.at = r_cursor.batch_end THEN r_cursor.batch_end - r_cursor.committed - 1 END AS conflated
    FROM unnest(r_resolved.at, r_resolved.below, v_statuses) WITH ORDINALITY u (at, below, status, ord)
    CROSS JOIN LATERAL (SELECT CASE
        WHEN u.at IS NULL AND NOT u.below
            THEN 'unresolvable: no delivered message has this transactionId; if it is leased it comes again'
        WHEN u.at IS NULL AND u.status <> 'completed' THEN 'already committed: the cursor has passed this message'
        WHEN u.status <> 'completed' AND r_cursor.batch_end IS NULL THEN 'no leased batch'
    END AS error) v
    ORDER BY u.ord;
END $$;

-- Returns the reason why an ack may not change a cursor, or NULL. A lease id must be the active one. An ack without a
-- lease id is accepted, as clients expect, unless p_require_lease is set and a lease is active.
CREATE OR REPLACE FUNCTION queen._lease_error(
    r_cursor queen.log_consumers,
    p_lease_id text,
    p_require_lease boolean
) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT CASE
        WHEN r_cursor.partition_id IS NULL THEN 'consumer not found'
        WHEN coalesce(p_lease_id, '') <> '' THEN
            CASE WHEN r_cursor.worker_id IS NOT NULL AND r_cursor.worker_id = p_lease_id COLLATE "C"
                AND r_cursor.lease_expires_at > clock_timestamp()
                 THEN NULL ELSE 'invalid or expired lease' END
        WHEN p_require_lease AND r_cursor.worker_id IS NOT NULL AND r_cursor.lease_expires_at > clock_timestamp()
            THEN 'invalid or expired lease'
    END
$$;
