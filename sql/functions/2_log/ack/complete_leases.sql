/*
 * Completes leases of both kinds, and returns a row for each element, even if it is invalid or repeats an earlier
 * completion. With p_skip_locked, an element whose cursor or message is locked has no row. Otherwise the call waits.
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
    r_row queen.completion_row;
    v_rows queen.completion_row[] := '{}';
    i integer;
    v_answered boolean[];
    v_open boolean := queen._is_open_lease(p_lease_ids[1]);
    -- A single cursor is usually free, and cannot be locked out of order.
    v_wait boolean := NOT p_skip_locked AND cardinality(p_partition_ids) > 1;
BEGIN
    LOOP
        IF v_wait THEN
            PERFORM queen._lock_leases(p_partition_ids, p_groups, p_lease_ids);
        END IF;
        -- Usually all leases are of the first one's kind.
        FOREACH v_open IN ARRAY ARRAY[v_open, NOT v_open] LOOP
            v_rows := v_rows || CASE WHEN v_open
                THEN queen._complete_messages(p_tenant_id, p_partition_ids, p_groups, p_lease_ids, p_offsets)
                ELSE queen._advance_cursors(p_tenant_id, p_partition_ids, p_groups, p_lease_ids, p_offsets, p_from_worker) END;
            IF cardinality(v_rows) >= cardinality(p_partition_ids) THEN
                RETURN v_rows;
            END IF;
        END LOOP;
        -- An element that is left over although it is valid had a locked cursor, or the same one as an earlier element.
        v_answered := array_fill(false, ARRAY[cardinality(p_partition_ids)]);
        FOREACH r_row IN ARRAY v_rows LOOP
            v_answered[r_row.item + 1] := true;
        END LOOP;
        FOREACH i IN ARRAY array_positions(v_answered, false) LOOP
            IF queen._is_open_lease(p_lease_ids[i]) THEN
                r_row := queen._ack_open_lease(p_tenant_id, p_partition_ids[i], p_groups[i], p_lease_ids[i], p_offsets[i],
                    'completed', p_skip_locked, p_item => i - 1);
            ELSE
                r_row := (
                    SELECT queen._completion_result(i - 1, r.error, p_noop => r.repeated IS TRUE)
                    FROM queen._check_completion(p_tenant_id, p_partition_ids[i], p_groups[i], p_lease_ids[i],
                        p_offsets[i]) r
                    WHERE r.error IS NOT NULL OR r.repeated);
            END IF;
            IF r_row.item IS NOT NULL THEN
                v_rows := array_append(v_rows, r_row);
                PERFORM queen._end_awaiting(p_tenant_id, p_partition_ids[i], p_lease_ids[i], p_offsets[i]) WHERE p_from_worker;
            END IF;
        END LOOP;
        EXIT WHEN p_skip_locked OR cardinality(v_rows) >= cardinality(p_partition_ids);
        v_wait := true;
    END LOOP;
    RETURN v_rows;
END $$;
