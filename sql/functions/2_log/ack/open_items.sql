-- Locks the rows of the given offsets, and with p_cursor first the cursor. Returns false if the request has skip_locked
-- and one of them is locked.
CREATE OR REPLACE FUNCTION queen._lock_open_messages(r_ack queen._ack_request, p_offsets bigint[], p_cursor boolean)
RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_ack.skip_locked IS NOT TRUE THEN
        PERFORM FROM queen.log_consumers c
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group AND p_cursor FOR UPDATE;
        PERFORM FROM queen.log_open_messages m
        WHERE m.partition_id = r_ack.partition_id AND m.consumer_group = r_ack.consumer_group
          AND m."offset" = ANY (p_offsets) AND m.lease_id = r_ack.lease_id COLLATE "C"
        ORDER BY m."offset" FOR UPDATE;
        RETURN true;
    END IF;
    -- Each subquery locks its row, and is NULL if another transaction has it.
    RETURN NOT EXISTS (
        SELECT FROM queen.log_consumers c
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group AND p_cursor
          AND (SELECT true FROM queen.log_consumers x WHERE x.ctid = c.ctid FOR UPDATE SKIP LOCKED) IS NULL
        UNION ALL
        SELECT FROM queen.log_open_messages m
        WHERE m.partition_id = r_ack.partition_id AND m.consumer_group = r_ack.consumer_group
          AND m."offset" = ANY (p_offsets) AND m.lease_id = r_ack.lease_id COLLATE "C"
          AND (SELECT true FROM queen.log_open_messages x WHERE x.ctid = m.ctid FOR UPDATE SKIP LOCKED) IS NULL);
END $$;

-- Returns the offset of each item within its lease, or NULL. An id that occurs several times matches the open
-- occurrences first, each once.
CREATE OR REPLACE FUNCTION queen._resolve_open_items(r_ack queen._ack_request) RETURNS bigint[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_spans int8multirange := (
        SELECT range_agg(int8range(span.first_offset, span.last_offset, '[]'))
        FROM queen._lease_spans(r_ack.lease_id, r_ack.partition_id) span);
    v_found bigint[];
    v_position integer;
    v_item_hashes bigint[];
    -- These have an element for each message of the lease. A hash that an item has matched becomes NULL in v_unused_hashes.
    v_lease_hashes bigint[];
    v_unused_hashes bigint[];
    v_lease_offsets bigint[];
BEGIN
    FOR i IN 1..cardinality(r_ack.statuses) LOOP
        IF r_ack.offsets[i] >= 0 THEN -- the item names its offset
            v_found[i] := CASE WHEN r_ack.offsets[i] <@ v_spans THEN r_ack.offsets[i] END;
            CONTINUE;
        ELSIF v_item_hashes IS NULL THEN -- the first item that has only an id
            v_item_hashes := queen._id_hashes(r_ack.partition_id, r_ack.transaction_ids);
            SELECT array_agg(ordered.hash), array_agg(ordered.at) INTO v_lease_hashes, v_lease_offsets
            FROM (
                SELECT occurrence.hash, occurrence.at
                FROM unnest(v_spans) span
                CROSS JOIN LATERAL queen._span_occurrences(r_ack.partition_id, lower(span) - 1, upper(span) - 1) occurrence
                -- The messages that still have the lease come first.
                ORDER BY occurrence.at NOT IN (
                    SELECT m."offset" FROM queen._leased_messages(r_ack.lease_id, r_ack.partition_id,
                        r_ack.consumer_group) m), occurrence.at
            ) ordered;
            v_unused_hashes := v_lease_hashes;
        END IF;
        v_position := coalesce(array_position(v_unused_hashes, v_item_hashes[i]), array_position(v_lease_hashes, v_item_hashes[i]));
        v_found[i] := v_lease_offsets[v_position];
        IF v_position IS NOT NULL THEN
            v_unused_hashes[v_position] := NULL;
        END IF;
    END LOOP;
    RETURN v_found;
END $$;

-- Returns the result of item p_item, counted from 1, whose message does not have the request's lease.
CREATE OR REPLACE FUNCTION queen._reject_open_item(
    r_ack queen._ack_request,
    p_item integer,
    p_offset bigint,
    p_may_repeat boolean
) RETURNS queen.ack_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_committed bigint := (
        SELECT c.committed FROM queen.log_consumers c
        WHERE c.partition_id = r_ack.partition_id AND c.consumer_group = r_ack.consumer_group);
BEGIN
    -- A message that was handed out and is no longer open is finished.
    IF p_may_repeat AND p_offset <= v_committed AND NOT EXISTS (
        SELECT FROM queen.log_open_messages m
        WHERE m.partition_id = r_ack.partition_id AND m.consumer_group = r_ack.consumer_group AND m."offset" = p_offset) THEN
        RETURN queen._ack_result(p_item - 1, p_noop => true);
    END IF;
    RETURN queen._ack_result(p_item - 1, CASE
        WHEN v_committed IS NULL THEN 'consumer not found'
        WHEN p_offset IS NULL AND EXISTS (
            SELECT FROM queen._leased_messages(r_ack.lease_id, r_ack.partition_id, r_ack.consumer_group))
            THEN 'unresolvable: no delivered message has this transactionId; if it is leased it comes again'
        ELSE 'invalid or expired lease' END);
END $$;
