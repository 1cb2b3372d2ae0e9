/*
 * Applies any acks of one (partition, group, lease) and returns one result per item. With p_allow_repeat, repeating an
 * ack of the cursor's last completed lease is a no-op instead of an error.
 *
 * Locks:     the cursor, FOR UPDATE. With p_skip_locked, returns no rows if it is locked.
 * Isolation: READ COMMITTED.
 * Bounds:    as _resolve_ids.
 */
CREATE OR REPLACE FUNCTION queen._ack_group(
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_ids text[],
    p_statuses text[],
    p_errors text[],
    p_require_lease boolean,
    p_skip_locked boolean,
    p_retry_after_ms integer[] DEFAULT NULL,
    p_default_retry_after_ms integer[] DEFAULT NULL,
    p_allow_repeat boolean DEFAULT false,
    p_offsets bigint[] DEFAULT NULL
) RETURNS SETOF queen.ack_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cur queen.log_consumers;
    r_resolved record;
    r_decision record;
    v_error text;
    v_status text;
BEGIN
    IF p_skip_locked THEN
        SELECT * INTO r_cur FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
        FOR UPDATE SKIP LOCKED;
        IF NOT FOUND THEN
            PERFORM FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
            IF FOUND THEN
                RETURN;
            END IF;
        END IF;
    ELSE
        SELECT * INTO r_cur FROM queen.log_consumers c
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
        FOR UPDATE;
    END IF;
    p_statuses := queen._lower_all(p_statuses);
    IF p_allow_repeat AND (r_cur.completed_lease_id = p_lease_id COLLATE "C") IS TRUE
       AND 'completed' = ALL (p_statuses)
       AND true = ALL ((queen._resolve_ids(p_partition_id, r_cur.committed, r_cur.committed, p_ids)).below) THEN
        RETURN QUERY SELECT g, true, NULL::text, false, false, true, NULL::bigint
        FROM generate_series(0, cardinality(p_ids) - 1) g;
        RETURN;
    END IF;
    v_error := queen._lease_error(r_cur, p_lease_id, p_require_lease);
    IF v_error IS NOT NULL THEN
        RETURN QUERY SELECT g::integer, false, v_error, false, false, false, NULL::bigint
            FROM generate_series(0, cardinality(p_ids) - 1) g;
        RETURN;
    END IF;

    IF r_cur.lease_conflated AND r_cur.batch_end IS NOT NULL THEN
        r_resolved := queen._resolve_latest(p_partition_id, r_cur.committed, r_cur.batch_end, p_ids);
    ELSE
        r_resolved := queen._resolve_ids(p_partition_id, r_cur.committed, r_cur.batch_end, p_ids);
    END IF;
    IF p_lease_id <> '' AND 0 <= ANY (p_offsets) THEN
        r_resolved := queen._resolve_offsets(r_cur, p_offsets, r_resolved.at, r_resolved.below);
    END IF;
    r_decision := queen._ack_decision(r_cur, r_resolved.at, p_statuses,
        0 <= ANY (p_retry_after_ms || p_default_retry_after_ms));
    v_status := p_statuses[r_decision.poison_item];
    IF v_status IN ('failed', 'dlq') THEN
        v_error := coalesce(nullif(p_errors[r_decision.poison_item], ''),
            (SELECT e.t FROM unnest(p_errors) WITH ORDINALITY e (t, ord) WHERE e.t <> '' ORDER BY e.ord LIMIT 1));
    END IF;
    IF r_decision.dead_lettered THEN
        PERFORM queen._file_dead_letter(p_partition_id, p_group, r_decision.poison, p_ids[r_decision.poison_item],
            v_error, r_cur.batch_retry_count);
    END IF;
    r_cur := queen._note_failure(r_cur, r_decision.finished, r_decision.poison, CASE v_status
        WHEN 'failed' THEN coalesce(v_error, 'the consumer reported a failure without an error text')
        WHEN 'retry' THEN nullif(p_errors[r_decision.poison_item], '') END);
    IF r_decision.cursor > r_cur.committed OR r_decision.released THEN
        UPDATE queen.log_consumers c
        SET committed = greatest(c.committed, r_decision.cursor),
            total_consumed = c.total_consumed + greatest(r_decision.cursor - c.committed, 0),
            batch_end = CASE WHEN NOT r_decision.released THEN c.batch_end END,
            worker_id = CASE WHEN NOT r_decision.released THEN c.worker_id END,
            lease_expires_at = CASE WHEN NOT r_decision.released THEN c.lease_expires_at END,
            completed_lease_id = CASE WHEN r_decision.finished AND r_decision.poison IS NULL
                THEN nullif(p_lease_id, '') ELSE c.completed_lease_id END,
            -- Consumers return unprocessed messages with retry, so those do not count as attempted.
            attempt_end = CASE WHEN (v_status IN ('retry', 'unstarted')) IS NOT TRUE THEN c.attempt_end END,
            retry_at = CASE WHEN r_decision.released AND NOT r_decision.finished THEN clock_timestamp()
                + interval '1 ms' * nullif(coalesce(nullif(p_retry_after_ms[r_decision.poison_item], -1),
                    nullif(r_decision.backoff_ms, 0), greatest(p_default_retry_after_ms[r_decision.poison_item], 0)), 0)
                END,
            batch_retry_count = r_decision.retries, last_error = r_cur.last_error,
            last_error_offset = r_cur.last_error_offset, last_error_at = r_cur.last_error_at,
            attempt_offset = CASE WHEN NOT r_decision.finished THEN c.attempt_offset END,
            attempt_count = CASE WHEN r_decision.finished THEN 0
                WHEN v_status = 'unstarted' AND r_decision.cursor < c.attempt_offset THEN c.attempt_count - 1
                ELSE c.attempt_count END
        WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    END IF;

    RETURN QUERY
    SELECT (u.ord - 1)::integer,
           v.error IS NULL,
           v.error,
           r_decision.released,
           coalesce(r_decision.dead_lettered AND u.at = r_decision.poison, false),
           u.at IS NULL AND u.below AND u.status = 'completed',
           CASE WHEN r_cur.lease_conflated AND r_decision.finished AND r_decision.poison IS NULL
                AND u.at = r_cur.batch_end THEN r_cur.batch_end - r_cur.committed - 1 END
    FROM unnest(r_resolved.at, r_resolved.below, p_statuses) WITH ORDINALITY u (at, below, status, ord)
    CROSS JOIN LATERAL (SELECT CASE
        WHEN u.at IS NULL AND NOT u.below
            THEN 'unresolvable: no delivered message has this transactionId; if it is leased it comes again'
        WHEN u.at IS NULL AND u.status <> 'completed' THEN 'already committed: the cursor has passed this message'
        WHEN u.status <> 'completed' AND r_cur.batch_end IS NULL THEN 'no leased batch'
    END AS error) v
    ORDER BY u.ord;
END $$;
REVOKE ALL ON FUNCTION queen._ack_group(uuid, text, text, text[], text[], text[], boolean, boolean, integer[],
    integer[], boolean, bigint[]) FROM PUBLIC;

-- Returns the reason why an ack may not change a cursor, or NULL. A lease id must be the active one. An ack without a
-- lease id is accepted, as clients expect, unless p_require_lease is set and a lease is active.
CREATE OR REPLACE FUNCTION queen._lease_error(
    r_cur queen.log_consumers,
    p_lease_id text,
    p_require_lease boolean
) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT CASE
        WHEN r_cur.partition_id IS NULL THEN 'consumer not found'
        WHEN coalesce(p_lease_id, '') <> '' THEN
            CASE WHEN r_cur.worker_id IS NOT NULL AND r_cur.worker_id = p_lease_id COLLATE "C"
                AND r_cur.lease_expires_at > clock_timestamp()
                 THEN NULL ELSE 'invalid or expired lease' END
        WHEN p_require_lease AND r_cur.worker_id IS NOT NULL AND r_cur.lease_expires_at > clock_timestamp()
            THEN 'invalid or expired lease'
    END
$$;
REVOKE ALL ON FUNCTION queen._lease_error(queen.log_consumers, text, boolean) FROM PUBLIC;

-- Returns a cursor with its last error set to p_error if that is given, or cleared if the batch is finished. Every
-- later update copies the row, so only the first 1000 characters are kept.
CREATE OR REPLACE FUNCTION queen._note_failure(
    r_cur queen.log_consumers,
    p_finished boolean,
    p_offset bigint,
    p_error text
) RETURNS queen.log_consumers
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_finished OR p_error IS NOT NULL THEN
        r_cur.last_error := CASE WHEN NOT p_finished THEN left(p_error, 1000) END;
        r_cur.last_error_offset := CASE WHEN NOT p_finished THEN p_offset END;
        r_cur.last_error_at := CASE WHEN NOT p_finished THEN clock_timestamp() END;
    END IF;
    RETURN r_cur;
END $$;
REVOKE ALL ON FUNCTION queen._note_failure(queen.log_consumers, boolean, bigint, text) FROM PUBLIC;
