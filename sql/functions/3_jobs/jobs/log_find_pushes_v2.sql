/*
 * Finds out what a push has stored, for a server that has lost the response. Each group has a random nonce, by which
 * log_find_push_v1 finds its segments. This function takes names, because the push itself may have created the
 * partition.
 *
 * The server reports these messages with references that have p_reference_time instead of an offset, so their places are
 * recorded. If it has spooled the push, which is then one group, it has also reported duplicates, and ids that it has
 * generated itself. p_reported_ids has those of the stored messages in their order, followed by those of the duplicates.
 *
 * Locks:     the outcomes that it inserts, or as _note_inexact_references. If retention deletes a message meanwhile, its
 *            outcome stays until the partition is deleted.
 * Isolation: READ COMMITTED; the caller first makes sure that the push can no longer commit.
 * Bounds:    the segments written in the last p_within_seconds; as _locate_message for each duplicate, for five seconds
 *            or half the statement timeout, which would block the spool. The references of the rest stay unknown.
 * Raises:    QN400 for mismatched arrays.
 */
CREATE OR REPLACE FUNCTION queen.log_find_pushes_v2(
    p_queues text[],
    p_partitions text[],
    p_nonces bigint[],
    p_within_seconds integer,
    p_tenant_id uuid DEFAULT NULL,
    p_reference_time timestamptz DEFAULT NULL,
    p_reported_ids text[] DEFAULT NULL
) RETURNS SETOF queen.found_push_row_v2
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_since timestamptz := clock_timestamp() - make_interval(secs => p_within_seconds);
    v_deadline timestamptz := least(clock_timestamp() + interval '5 seconds',
        statement_timestamp() + nullif(current_setting('statement_timeout')::interval, '0') / 2);
    v_id text;
    v_reported text[] := p_reported_ids;
    r_found record;
    r_pushed queen.push_row;
BEGIN
    IF NOT (queen._is_list(p_queues) AND queen._is_list(p_partitions) AND queen._is_list(p_nonces) AND queen._is_list(p_reported_ids)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_nonces');
    ELSIF cardinality(p_partitions) IS DISTINCT FROM cardinality(p_queues) OR cardinality(p_nonces) IS DISTINCT
        FROM cardinality(p_queues) THEN
        PERFORM queen._raise('QN400', 'p_queues, p_partitions and p_nonces must have one element a group', 'p_nonces');
    ELSIF p_reported_ids IS NOT NULL AND cardinality(p_queues) <> 1 THEN
        PERFORM queen._raise('QN400', 'p_reported_ids requires exactly one group', 'p_reported_ids');
    END IF;
    -- The option spreadPartitions may have changed since the push, so every partition that it can name is searched.
    FOR r_found IN
        SELECT request.ord, request.queue, request.partition, found_push AS pushed, candidate.number,
               CASE WHEN segment.offsets IS NULL THEN segment.keys END AS keys, -- offsets is set in a compacted segment
               CASE WHEN segment.offsets IS NULL THEN segment.transaction_ids ELSE queen._ids_as_pushed(segment) END AS ids
        FROM unnest(p_queues, p_partitions, queen._partition_ids(p_queues, p_partitions, v_tenant), p_nonces)
            WITH ORDINALITY request (queue, partition, id, nonce, ord)
        CROSS JOIN LATERAL (
            -- The candidates are the named partition and, for Default, each spread one. The nonce in a spread one is raised by its number.
            SELECT request.id, NULL::integer AS number WHERE request.id IS NOT NULL
            UNION ALL
            SELECT x.id, x.number
            FROM queen._named_queue(v_tenant, request.queue) q
            CROSS JOIN LATERAL queen._spread_partitions(q.id) x
            WHERE request.partition = 'Default'
        ) candidate
        CROSS JOIN LATERAL queen.log_find_push_v1(candidate.id, request.nonce + coalesce(candidate.number, 0), v_since) found_push
        CROSS JOIN LATERAL (
            SELECT * FROM queen.log_segments x WHERE x.partition_id = candidate.id AND x.base_offset = found_push.base_offset OFFSET 0
        ) segment
        ORDER BY request.ord, candidate.number, found_push.base_offset
    LOOP
        r_pushed := r_found.pushed;
        RETURN NEXT ROW(r_found.ord - 1, -- grp
            r_pushed.id_base, r_pushed.frames, r_found.ids, r_found.keys,
            r_found.number IS NOT NULL -- spread
        )::queen.found_push_row_v2;
        -- Record the place of each message under the id that the server has reported, and remove those ids from v_reported.
        CONTINUE WHEN p_reference_time IS NULL;
        INSERT INTO queen.log_timer_outcomes (job_hash, deliver_at, state, partition_id, "offset")
        SELECT queen._job_hash(v_tenant, r_found.queue, r_found.partition, coalesce(u.id, queen._frame_id(r_pushed.id_base, u.k)::text)),
            p_reference_time, 'fired', r_pushed.partition_id, r_pushed.base_offset + u.k
        FROM ROWS FROM (unnest(coalesce(v_reported[: r_pushed.frames], r_found.ids)), generate_series(0, r_pushed.frames - 1)) u (id, k)
        ON CONFLICT DO NOTHING;
        v_reported := v_reported[r_pushed.frames + 1 :];
    END LOOP;
    -- Here FOUND tells whether the loop has found any segment.
    IF NOT FOUND THEN
        RETURN;
    ELSIF p_reference_time IS NULL THEN
        PERFORM queen._note_inexact_references();
        RETURN;
    END IF;
    -- The remaining ids are those of duplicates. Their originals were stored within the deduplication window before the push.
    FOREACH v_id IN ARRAY coalesce(v_reported, '{}') LOOP
        EXIT WHEN clock_timestamp() > v_deadline;
        INSERT INTO queen.log_timer_outcomes (job_hash, deliver_at, state, partition_id, "offset")
        SELECT queen._job_hash(v_tenant, p_queues[1], p_partitions[1], v_id), p_reference_time, 'fired', l.partition_id, l.at
        FROM queen._named_queue(v_tenant, p_queues[1]) q,
            queen._locate_message(q.id, ROW(p_queues[1], p_partitions[1], v_id, NULL, r_pushed.created_at),
                tstzrange(r_pushed.created_at - make_interval(secs => greatest(q.dedup_window_seconds, 300)), r_pushed.created_at, '[]')) l
        WHERE l.at >= 0
        ON CONFLICT DO NOTHING;
    END LOOP;
END $$;
COMMENT ON FUNCTION queen.log_find_pushes_v2(text[], text[], bigint[], integer, uuid, timestamptz, text[]) IS
'Returns the segments recently stored by a push with an unknown commit outcome, and records where the references of their '
'messages lead. A group without a row did not commit.';

-- Returns the original transaction ids of a compacted segment: NULL for a generated id, and a control character, which
-- no id contains, where only the hash remains.
CREATE OR REPLACE FUNCTION queen._ids_as_pushed(
    r_seg queen.log_segments
) RETURNS text[]
LANGUAGE sql STABLE AS $$
    SELECT array_agg(CASE
        WHEN p.pos IS NOT NULL THEN r_seg.transaction_ids[p.pos] -- compaction has kept the message
        WHEN t.hashes[k + 1] = hashtextextended(queen._frame_id(r_seg.id_base, k)::text COLLATE "C",
            queen._id_seed(r_seg.partition_id)) THEN NULL
        ELSE E'\x01' END ORDER BY k)
    FROM generate_series(0, (r_seg.end_offset - r_seg.base_offset)::integer) k
    CROSS JOIN LATERAL (SELECT array_position(r_seg.offsets, r_seg.base_offset + k) AS pos) p
    LEFT JOIN queen.log_txns t ON t.partition_id = r_seg.partition_id AND t.base_offset = r_seg.base_offset
$$;
