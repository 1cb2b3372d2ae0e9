-- Stores any number of groups: creates missing partitions, checks encryption, locks the partitions and writes. Locks
-- and errors are those of log_push_v1. Timers pass p_message_ids and a transaction id for every message: the messages
-- are then stored under those ids, which must end in 20 zero bits, and are not deduplicated.
-- A restore passes an empty array, which only disables deduplication.
CREATE OR REPLACE FUNCTION queen._push_groups(
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_nonces bigint[],
    p_skip_locked boolean,
    p_tenant_id uuid,
    p_trace_ids text[],
    p_producer_subs text[],
    p_sealed boolean[],
    p_message_ids uuid[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_rows queen.push_row[];
    v_wide queen.push_row[];
    r_parts record;
    r_part queen.log_partitions;
    v_ends integer[];
    v_groups integer[]; -- the groups to store, in partition id order
    v_held integer[];   -- those whose partition is locked
    v_at integer := 1;  -- position in v_wide
    v_from integer;
    v_to integer;
    v_i integer;
BEGIN
    r_parts := queen._resolve_partitions(p_queues, p_partitions, p_tenant_id);
    IF array_position(r_parts.ids, NULL) IS NOT NULL THEN
        IF p_skip_locked THEN
            PERFORM queen._provision_unless_busy(p_queues, p_partitions, p_tenant_id);
        ELSE
            PERFORM queen._provision(p_queues, p_partitions, p_tenant_id);
        END IF;
        r_parts := queen._resolve_partitions(p_queues, p_partitions, p_tenant_id);
        IF array_position(r_parts.ids, NULL) IS NOT NULL AND NOT p_skip_locked THEN
            PERFORM queen._raise('40001', 'a queue was deleted meanwhile; retry the call');
        END IF;
    END IF;
    v_ends := queen._running_sums(p_counts);
    v_groups := ARRAY(SELECT u.ord::integer FROM unnest(r_parts.ids) WITH ORDINALITY u (id, ord)
        WHERE p_counts[u.ord] > 0 ORDER BY u.id, u.ord);
    IF true = ANY (r_parts.encrypted || p_sealed) THEN
        FOREACH v_i IN ARRAY v_groups LOOP
            IF coalesce(p_sealed[v_i], r_parts.encrypted[v_i]) <> r_parts.encrypted[v_i]
               OR r_parts.encrypted[v_i]
               AND NOT queen._are_envelopes(p_payloads[v_ends[v_i] - p_counts[v_i] + 1 : v_ends[v_i]]) THEN
                v_rows := v_rows || queen._unstored_row(v_i - 1, 'failed', r_parts.encrypted[v_i]);
                v_groups := array_remove(v_groups, v_i);
            END IF;
        END LOOP;
    END IF;
    v_held := queen._lock_partitions(r_parts.ids, v_groups, p_skip_locked);
    IF cardinality(v_held) > 1 THEN
        v_wide := queen._push_wide(v_held, r_parts.ids, r_parts.windows, p_counts, v_ends, p_payloads,
            queen._unless_all_null(p_ids), p_keys, p_trace_ids, p_producer_subs, p_nonces, p_message_ids);
    END IF;
    IF cardinality(v_wide) = cardinality(v_groups) THEN
        RETURN v_wide || v_rows;
    END IF;
    FOREACH v_i IN ARRAY v_groups
    LOOP
        IF v_i = (v_wide[v_at]).grp + 1 THEN
            v_at := v_at + 1;
            CONTINUE;
        ELSIF cardinality(v_held) < cardinality(v_groups) AND NOT v_i = ANY (v_held) THEN
            v_rows := v_rows || queen._unstored_row(v_i - 1, 'busy');
            CONTINUE;
        END IF;
        v_to := v_ends[v_i];
        v_from := v_to - p_counts[v_i] + 1;
        SELECT * INTO r_part FROM queen.log_partitions WHERE id = r_parts.ids[v_i];
        v_rows := v_rows || queen._push_group(v_i - 1, r_part, r_parts.windows[v_i], p_payloads[v_from : v_to],
            queen._unless_all_null(p_ids[v_from : v_to]), p_keys[v_from : v_to], p_trace_ids[v_from : v_to],
            p_producer_subs[v_from : v_to], p_nonces[v_i], p_message_ids[v_from : v_to]);
    END LOOP;
    RETURN v_wide || v_rows;
END $$;
REVOKE ALL ON FUNCTION queen._push_groups(text[], text[], integer[], text[], text[], text[], bigint[], boolean, uuid,
    text[], text[], boolean[], uuid[]) FROM PUBLIC;
