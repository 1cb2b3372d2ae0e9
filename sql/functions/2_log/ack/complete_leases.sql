/*
 * Completes leases on cursors and on open messages, and returns a row for each element, even if it is invalid or repeats an earlier
 * completion. With p_skip_locked, an element whose cursor or message is locked has no row. Otherwise the call waits.
 * A NULL offset means the whole lease. p_from_worker means that no output of these messages can follow.
 *
 * The arrays have an element for each lease. The rows are in no particular order, and item is the element's position, from 0.
 *
 * Locks:     the cursors or open messages of the leases, FOR UPDATE. Where it waits, it takes the cursors in (partition, group)
 *            order, and the open messages after them.
 * Isolation: READ COMMITTED.
 */
CREATE OR REPLACE FUNCTION queen._complete_leases(
    p_tenant_id uuid,
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_offsets bigint[],
    p_skip_locked boolean,
    p_from_worker boolean
) RETURNS queen.completion_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_completion queen.completion_row;
    v_completions queen.completion_row[] := '{}';
    i integer;
    v_answered boolean[];
    v_is_open boolean := queen._is_open_lease(p_lease_ids[1]);
    -- A single cursor is usually free, and cannot be locked out of order.
    v_lock_first boolean := NOT p_skip_locked AND cardinality(p_partition_ids) > 1;
BEGIN
    -- The functions that complete leases skip locked rows, so a call that must wait takes the locks and tries again.
    LOOP
        IF v_lock_first THEN
            PERFORM queen._lock_leases(p_partition_ids, p_groups, p_lease_ids);
        END IF;
        -- Try both kinds of lease. Usually all are of the first one's kind, and the second call is not needed.
        FOREACH v_is_open IN ARRAY ARRAY[v_is_open, NOT v_is_open] LOOP
            v_completions := v_completions || CASE WHEN v_is_open
                THEN queen._complete_messages(p_tenant_id, p_partition_ids, p_groups, p_lease_ids, p_offsets)
                ELSE queen._advance_cursors(p_tenant_id, p_partition_ids, p_groups, p_lease_ids, p_offsets, p_from_worker) END;
            IF cardinality(v_completions) >= cardinality(p_partition_ids) THEN
                RETURN v_completions;
            END IF;
        END LOOP;
        -- Answer the others one by one: open leases of several messages, and invalid or repeated completions. An element that
        -- is left over after that had a locked cursor, or the same one as an earlier element.
        v_answered := array_fill(false, ARRAY[cardinality(p_partition_ids)]);
        FOREACH r_completion IN ARRAY v_completions LOOP
            v_answered[r_completion.item + 1] := true;
        END LOOP;
        FOREACH i IN ARRAY array_positions(v_answered, false) LOOP
            IF queen._is_open_lease(p_lease_ids[i]) THEN
                r_completion := queen._ack_open_lease(p_tenant_id, p_partition_ids[i], p_groups[i], p_lease_ids[i], p_offsets[i],
                    'completed', p_skip_locked, p_item => i - 1);
            ELSE
                r_completion := (
                    SELECT queen._completion_result(i - 1, checked.error, p_noop => checked.repeated IS TRUE)
                    FROM queen._check_completion(p_tenant_id, p_partition_ids[i], p_groups[i], p_lease_ids[i],
                        p_offsets[i]) checked
                    WHERE checked.error IS NOT NULL OR checked.repeated);
            END IF;
            IF r_completion.item IS NOT NULL THEN -- the element has an answer
                v_completions := array_append(v_completions, r_completion);
                PERFORM queen._end_awaiting(p_tenant_id, p_partition_ids[i], p_lease_ids[i], p_offsets[i]) WHERE p_from_worker;
            END IF;
        END LOOP;
        EXIT WHEN p_skip_locked OR cardinality(v_completions) >= cardinality(p_partition_ids);
        v_lock_first := true;
    END LOOP;
    RETURN v_completions;
END $$;
