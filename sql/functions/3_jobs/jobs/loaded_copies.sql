-- An export can have a message that was redriven to one group. regent push sends it alone, and renames its header regent-only-group
-- to regent-for-group. The stored header has the first name again, which restricts nothing if a consumer copies it.

-- Returns the only group that is to receive a message, or NULL. The function is inlined.
CREATE OR REPLACE FUNCTION queen._loaded_for(p_headers text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN strpos(p_headers, '"regent-for-group"') > 0 THEN p_headers::json ->> 'regent-for-group' END
$$;

-- Returns the headers with which such a message is stored.
CREATE OR REPLACE FUNCTION queen._loaded_headers(p_headers text, p_group text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT (p_headers::jsonb - 'regent-for-group' || jsonb_build_object('regent-only-group', p_group))::text
$$;

/*
 * Restricts a segment that has just been loaded or restored to one group. The states of other groups follow log_redrives, so it
 * gets rows there, without an origin.
 *
 * Locks:     the caller holds the partition row. Then its cursors, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._restrict_loaded(r queen.push_row, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._restrict_to_group(r.partition_id, p_group, r.base_offset, r.base_offset + r.frames - 1);
    INSERT INTO queen.log_redrives (partition_id, "offset", origin_partition_id, origin_offset, origin_hash, consumer_group)
    -- The nil UUID and the offset -1 stand for the missing origin.
    SELECT r.partition_id, o.at, '00000000-0000-0000-0000-000000000000', -1, hashtextextended(queen._id_at(r.partition_id, 0, o.at), 0), p_group
    FROM generate_series(r.base_offset, r.base_offset + r.frames - 1) o (at);
END $$;

/*
 * The part of _push_one for such a message.
 *
 * Locks:     the message's unique key if its task has one, its partition and its id, then the partition's cursors, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._push_loaded(p_tenant_id uuid, p_queue text, p_partition text, p_payload text, p_id text, p_key text,
    p_headers text) RETURNS queen.pushed_message
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_push queen._push_request := queen._new_push_request(p_tenant_id, ARRAY[p_queue], ARRAY[p_partition], '{1}', p_sealed => '{f}');
    v_ruled queen._ruled_group[] := queen._ruled_groups(r_push, ARRAY[p_payload], ARRAY[p_id], ARRAY[p_key], ARRAY[p_headers]);
    r_row queen.push_row := (queen._push_by_rules(r_push, v_ruled, ARRAY[p_payload], ARRAY[p_id], ARRAY[p_key],
        p_headers => ARRAY[p_headers]))[1];
    v_id uuid := coalesce(r_row.id_base, r_row.item_ids[1]);
BEGIN
    IF r_row.code IS NOT NULL THEN
        PERFORM queen._raise(r_row.code, r_row.error);
    END IF;
    -- The fields are item, status, message_id, transaction_id, offset and partition. item_ids and item_offsets are set for a duplicate.
    RETURN ROW(0, r_row.status, v_id, coalesce(p_id, v_id::text), coalesce(r_row.item_offsets[1], r_row.base_offset),
        coalesce(queen._partition_name(r_row.partition_id), p_partition))::queen.pushed_message;
END $$;
