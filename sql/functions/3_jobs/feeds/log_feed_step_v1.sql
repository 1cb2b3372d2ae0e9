/*
 * Pops messages from a queue as the group of its feed, and pushes them to the target. The cursors move in the same
 * transaction as the push, so each message is copied once, and no lease is needed. The step does nothing while pushes
 * or pops are paused for maintenance, or while another session runs it for this queue.
 *
 * Locks:     tries the feed's lock; then as _pop; then the target's partitions. This takes partitions after cursors,
 *            so each wait is limited to 50 ms, less than deadlock_timeout.
 * Isolation: READ COMMITTED only.
 * Bounds:    p_max_rows messages (1 to 1000) and about 16 MiB.
 * Raises:    QN400 for p_max_rows below 1; QN403 unless the session may act for the default tenant; as _copy_feed.
 */
CREATE OR REPLACE FUNCTION queen.log_feed_step_v1(p_queue_id uuid, p_max_rows integer DEFAULT 1000)
RETURNS SETOF queen.feed_step_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait('50ms');
    r_out queen.feed_step_row := ROW(0, true, '{}'::text[]); -- copied, done, warnings
    r_source queen.queues;
    r_target queen.queues;
    r_pop queen._pop_request;
    v_slices queen.slice_row[];
BEGIN
    PERFORM queen._require_whole_server(), queen._require_read_committed();
    IF coalesce(p_max_rows, 0) < 1 THEN
        PERFORM queen._raise('QN400', 'p_max_rows must be at least 1', 'p_max_rows');
    END IF;
    IF pg_try_advisory_xact_lock(queen._feed_lock(p_queue_id)) THEN
        SELECT * INTO r_source FROM queen.queues q
        WHERE q.id = p_queue_id AND q.feed_queue <> '' AND q.deleted_at IS NULL;
    END IF;
    IF r_source.id IS NOT NULL THEN
        r_pop := queen._feed_pop(r_source, least(p_max_rows, 1000));
        IF queen._is_paused('maintenance_mode') OR queen._is_paused('pop_maintenance_mode') THEN
            PERFORM queen._touch_group(r_pop.queue_id, r_pop.consumer_group); -- the group is not idle, although it does not pop
        ELSE
            v_slices := queen._pop(r_pop, p_ids => NULL);
        END IF;
    END IF;
    IF cardinality(v_slices) > 0 THEN
        r_target := queen._find_queue(r_source.feed_queue, r_source.tenant_id);
        r_out := queen._copy_feed(r_target, queen._feed_messages(v_slices, r_target.numbered_partitions));
        r_out.warnings := r_out.warnings || ARRAY(
            SELECT format('retention deleted %s of partition %s before the feed copied them',
                queen._pluralize(s.skipped, 'message'), to_json(s.partition))
            FROM unnest(v_slices) s WHERE s.skipped > 0);
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_feed_step_v1(uuid, integer) IS
'Copies the next messages of a queue to its feedQueue, once and in the order of each partition. Repeat until done is '
'true. A message that cannot be copied blocks its partition, and is tried again later.';

-- Expands slices to their messages, in order, for a target with p_partitions partitions.
CREATE OR REPLACE FUNCTION queen._feed_messages(p_slices queen.slice_row[], p_partitions integer)
RETURNS queen._feed_message[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ARRAY(
        SELECT ROW(m.partition_id, m.partition, m.number, coalesce(m.kept, m.counted), m.payload, m.key, m.trace_id,
            m.producer_sub, m.headers)::queen._feed_message
        FROM (
            -- A slice is a run of messages from one segment. A compacted one lists the offsets that are kept; otherwise they are
            -- consecutive.
            SELECT s.partition_id, s.partition, s.number, unnest(s.offsets) AS kept,
                   generate_series(s.first_offset, s.first_offset + cardinality(s.payloads) - 1) AS counted,
                   unnest(s.payloads) AS payload, unnest(s.keys) AS key, unnest(s.trace_ids) AS trace_id,
                   unnest(s.producer_subs) AS producer_sub, unnest(s.headers) AS headers
            FROM (
                SELECT u.*, queen._key_number(u.partition, p_headers => NULL,
                    p_partitions => p_partitions) AS number FROM unnest(p_slices) u
                OFFSET 0 -- hashes once per slice
            ) s
        ) m);
END $$;
