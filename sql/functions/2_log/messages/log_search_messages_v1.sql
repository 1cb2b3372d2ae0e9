/*
 * Performs one step of a search through the log. It visits queues and their partitions in name order, until the page is full or the
 * budget is spent. The result's next is then a cursor for p_after, with the queue, partition and offset at which to continue.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    p_budget units, which _search_partition defines, and at least one for each partition; returns about 4 MiB at most.
 * Raises:    QN400 for an invalid order, limit, cursor, offset or match; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen.log_search_messages_v1(
    p_queue text DEFAULT NULL,
    p_partition text DEFAULT NULL,
    p_transaction_id text DEFAULT NULL,
    p_key text DEFAULT NULL,
    p_text text DEFAULT NULL,
    p_from timestamptz DEFAULT NULL,
    p_to timestamptz DEFAULT NULL,
    p_offset bigint DEFAULT NULL,
    p_order text DEFAULT 'newest',
    p_limit integer DEFAULT 100,
    p_after text DEFAULT NULL,
    p_budget integer DEFAULT 5000,
    p_tenant_id uuid DEFAULT NULL,
    p_match json DEFAULT NULL,
    p_max_bytes integer DEFAULT NULL,
    p_message_id uuid DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    -- The decoded cursor: name is the queue, subname the partition and rank the offset. All are NULL on the first page.
    r_after record := queen._parse_page(p_order, '{newest,oldest}', p_limit, p_after);
    v_newest boolean := p_order = 'newest';
    v_budget bigint := greatest(p_budget, 1);
    r_filter queen._message_filter;
    v_messages json[] := '{}';
    v_bytes bigint := 0; -- of v_messages
    v_partitions bigint := 0; -- searched so far
    v_at bigint; -- the offset at which the search of a partition begins, and then that of each match
    v_low bigint;
    v_high bigint;
    v_next text;
    r_queue record;
    r_part queen.partition_head;
    r_found record;
BEGIN
    r_filter.transaction_id := p_transaction_id;
    r_filter.message_id := p_message_id;
    r_filter.key := p_key;
    r_filter.payload_text := p_text;
    r_filter.payload_json := queen._as_jsonb(p_match::text);
    IF p_offset IS NOT NULL AND num_nulls(p_queue, p_partition) > 0 THEN
        PERFORM queen._raise('QN400', 'offset requires a queue and a partition', 'offset');
    ELSIF p_match IS NOT NULL AND r_filter.payload_json IS NULL THEN
        PERFORM queen._raise('QN400', 'match must be JSON that the type jsonb accepts', 'match');
    ELSIF p_queue IS NOT NULL THEN
        PERFORM queen._find_queue(p_queue, v_tenant);
    END IF;
    -- Loops read both indexes in name order, and only as far as the budget reaches. Each begins at the name in the filter or the
    -- cursor, or else at '', because greatest ignores NULLs. With a filter, it ends at the first other name.
    <<queues>>
    FOR r_queue IN
        SELECT q.id, q.name FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.deleted_at IS NULL
          AND q.name >= greatest(p_queue, r_after.name, '' COLLATE "C")
        ORDER BY q.name
    LOOP
        EXIT WHEN r_queue.name <> p_queue;
        FOR r_part IN
            SELECT h.* FROM queen.partition_head h
            WHERE h.queue_id = r_queue.id AND h.name
                >= greatest(p_partition, CASE WHEN r_queue.name = r_after.name THEN r_after.subname END, '' COLLATE "C")
            ORDER BY h.name
        LOOP
            EXIT WHEN r_part.name <> p_partition;
            v_at := CASE WHEN (r_queue.name, r_part.name) = (r_after.name, r_after.subname) THEN r_after.rank
                ELSE coalesce(p_offset, CASE WHEN v_newest THEN r_part.head_offset ELSE 0 END) END;
            IF v_budget <= 0 THEN
                v_next := queen._page_cursor(p_order, v_at, r_queue.name, r_part.name);
                EXIT queues;
            END IF;
            v_partitions := v_partitions + 1;
            -- The offsets between p_from and p_to, from v_at on in the direction of the search.
            v_low := greatest(CASE WHEN NOT v_newest THEN v_at END, queen._offset_at_time(r_part.id, r_part.log_start,
                r_part.head_offset, r_part.oldest_live_at, r_part.head_stamp, coalesce(p_from, '-infinity')));
            v_high := least(CASE WHEN v_newest THEN v_at END, queen._offset_at_time(r_part.id, r_part.log_start,
                r_part.head_offset, r_part.oldest_live_at, r_part.head_stamp, coalesce(p_to, 'infinity')) - 1);
            r_found := queen._search_partition(r_part.id, v_low, v_high, r_part.txns_start, v_newest, r_filter,
                p_limit - cardinality(v_messages), v_budget);
            v_budget := v_budget - greatest(r_found.cost, 1);
            FOREACH v_at IN ARRAY r_found.offsets LOOP
                IF cardinality(v_messages) = p_limit OR v_bytes > 4194304 THEN -- 4 MiB
                    r_found.next_offset := v_at;
                    EXIT;
                END IF;
                v_messages := v_messages
                    || (SELECT m FROM queen._stored_message(r_queue.name, r_part.name, r_part.id, v_at, p_max_bytes, p_text) m);
                v_bytes := v_bytes + octet_length(v_messages[cardinality(v_messages)]::text);
            END LOOP;
            IF r_found.next_offset IS NOT NULL THEN
                v_next := queen._page_cursor(p_order, r_found.next_offset, r_queue.name, r_part.name);
                EXIT queues;
            END IF;
        END LOOP;
    END LOOP;
    RETURN json_build_object('messages', v_messages, 'scannedPartitions', v_partitions, 'next', v_next);
END $$;
COMMENT ON FUNCTION queen.log_search_messages_v1(text, text, text, text, text, timestamptz, timestamptz, bigint, text,
    integer, text, integer, uuid, json, integer, uuid) IS
'Works like search_messages_v1. A payload of more than p_max_bytes is null, and payloadPreview has a part of it: the '
'beginning, or else that around p_text. p_message_id selects the message with that id.';

-- Returns the first offset of a partition stored at or after p_at, or the head + 1. p_oldest and p_newest are the times of its first
-- and last messages, which often save the search.
CREATE OR REPLACE FUNCTION queen._offset_at_time(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_oldest timestamptz,
    p_newest timestamptz,
    p_at timestamptz
) RETURNS bigint
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_at <= p_oldest THEN p_log_start
                WHEN p_at > p_newest THEN p_head + 1
                ELSE coalesce(queen._first_base_since(p_partition_id, p_log_start, p_head, p_at), p_head + 1) END
$$;
