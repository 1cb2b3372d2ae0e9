/*
 * Appends dead letters to partitions of one queue with transaction ids dlq:<id>, and deletes exactly those that were stored.
 * p_partition_ids has an element for each. Keys, headers, trace ids, producers and encryption envelopes are preserved. In an
 * encrypted queue, p_sealed_payload replaces a plaintext payload. Results follow the order of p_ids; a row that was moved or
 * deleted concurrently is reported as gone, and one whose unique key is held as a duplicate.
 *
 * Each dead letter becomes a replay without a result. Each rule then gives a result to the replays that it keeps back, and
 * the others are pushed.
 *
 * Locks:     the caller must have locked the partition rows in an earlier statement. Then as _lock_replays and
 *            _reserve_replay_keys.
 * Isolation: READ COMMITTED.
 * Bounds:    the given rows.
 */
CREATE OR REPLACE FUNCTION queen._move_dead_letters(
    r_queue queen.queues,
    p_ids uuid[],
    p_partition_ids uuid[],
    p_only_group boolean, -- each message goes only to the group that failed
    p_sealed_payload text,
    p_by_id boolean DEFAULT false, -- an operator has chosen each dead letter, so fewer rules keep one back
    p_include_caught boolean DEFAULT false, -- see caught_children.sql
    p_from_step text DEFAULT NULL -- to which the caller will rewind the jobs; see needs_rewind.sql
) RETURNS SETOF queen.replay_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_replays queen._replay[] := queen._lock_replays(p_ids, p_partition_ids, p_only_group,
        r_queue.encryption_enabled AND p_sealed_payload IS NULL);
    v_pushed queen._replay[];
    v_letters queen._replay[];
BEGIN
    v_replays := queen._keep_outdated(r_queue, v_replays, p_by_id);
    IF NOT (p_by_id OR p_include_caught) THEN
        v_replays := queen._keep_caught(v_replays);
    END IF;
    IF NOT p_by_id AND (r_queue.has_journals OR p_from_step IS NOT NULL) THEN
        v_replays := queen._keep_unrewound(v_replays, p_from_step);
    END IF;
    v_replays := queen._reserve_replay_keys(r_queue, v_replays);
    v_replays := queen._wait_behind_busy(r_queue, v_replays);
    -- A loop, because a segment is for all groups or for one.
    FOR v_letters IN
        SELECT array_agg(u ORDER BY u.partition_id, u.item) FROM unnest(v_replays) u WHERE u.result IS NULL
        GROUP BY u.only_group ORDER BY min(u.item)
    LOOP
        v_pushed := v_pushed || queen._push_replays(v_letters, r_queue.dedup_window_seconds,
            CASE WHEN r_queue.encryption_enabled THEN p_sealed_payload END);
    END LOOP;
    -- The new messages get their unique keys, and are linked to the old ones. _record_redrives also deletes the dead letters.
    PERFORM queen._assign_keys(r_queue.tenant_id, r_queue.name, array_agg(u.unique_key),
        array_agg(queen._encode_reference(r_queue.name, u.partition, 'dlq:' || u.dlq_id, u."offset", p_deliver_at => NULL)))
    FROM unnest(v_pushed) u WHERE u.result = 'moved' AND u.unique_key IS NOT NULL;
    PERFORM queen._record_redrives(array_agg(u.dlq_id), array_agg(u.partition_id), array_agg(u."offset"))
    FROM unnest(v_pushed) u WHERE u.result = 'moved';
    RETURN QUERY
    SELECT u.dlq_id, u.result, r_queue.name, u.partition, u.consumer_group, u.transaction_id, u.failed_at,
        -- A duplicate has the nil UUID as its message id.
        CASE WHEN u.result = 'duplicate' THEN '00000000-0000-0000-0000-000000000000' ELSE u.message_id END, u."offset", u.code, u.error
    FROM (SELECT * FROM unnest(v_pushed) UNION ALL SELECT * FROM unnest(v_replays) x WHERE x.result IS NOT NULL) u
    ORDER BY u.item;
END $$;
