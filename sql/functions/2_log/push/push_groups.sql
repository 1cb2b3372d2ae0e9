-- Stores any number of groups: creates missing partitions, checks encryption, locks the partitions and writes. Locks
-- and errors are those of log_push_v1. Timers pass p_message_ids and a transaction id for every message: the messages
-- are then stored under those ids, which must end in 20 zero bits, and are not deduplicated.
-- A restore passes an empty array, which only disables deduplication. p_is_spread marks the parts of spread groups. A
-- group is stored entirely or not at all, so with p_skip_locked one unavailable part makes the whole call busy, and so
-- does a locked id. p_is_chosen is for _own_ids, if it differs from p_is_spread.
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
    p_message_ids uuid[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL,
    p_is_spread boolean[] DEFAULT NULL,
    p_of_timers boolean DEFAULT false,
    p_is_chosen boolean[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._push_group;
    v_rows queen.push_row[] := '{}';
    v_resolved queen._push_group[] := queen._resolve_groups(p_queues, p_partitions, p_tenant_id, p_counts, p_nonces, NOT p_of_timers);
    v_groups queen._push_group[];
    v_later queen._push_group[];
    v_tids tid[];
    v_busy uuid[];
    v_previous uuid;
    v_task_ids uuid[]; -- including undecided queues
    v_own queen._own_id[];
    v_appended queen.push_row[];
    v_i integer;
BEGIN
    IF v_resolved[cardinality(v_resolved)].partition_id IS NULL THEN
        IF p_skip_locked THEN
            PERFORM queen._provision_unless_busy(p_queues, p_partitions, p_tenant_id);
        ELSE
            PERFORM queen._provision(p_queues, p_partitions, p_tenant_id);
        END IF;
        v_resolved := queen._resolve_groups(p_queues, p_partitions, p_tenant_id, p_counts, p_nonces, NOT p_of_timers);
        IF v_resolved[cardinality(v_resolved)].partition_id IS NULL AND NOT p_skip_locked THEN
            PERFORM queen._raise('40001', 'a queue was deleted meanwhile; retry the call');
        END IF;
    END IF;
    p_ids := queen._unless_all_null(p_ids);
    FOREACH r_group IN ARRAY v_resolved LOOP
        CONTINUE WHEN r_group.last_item < r_group.first_item;
        IF r_group.encrypted OR p_sealed[r_group.grp + 1] THEN
            -- _push_timers has examined the payloads for which it passes NULL.
            IF (NOT p_of_timers OR p_sealed[r_group.grp + 1] IS NOT NULL)
               AND queen._breaks_encryption(r_group, p_sealed[r_group.grp + 1], p_payloads) THEN
                v_rows := array_append(v_rows, queen._unstored_row(r_group.grp, 'failed', r_group.encrypted));
                CONTINUE;
            END IF;
        END IF;
        IF r_group.task_id IS NOT NULL THEN
            v_task_ids := array_append(array_remove(v_task_ids, r_group.task_id), r_group.task_id);
        END IF;
        IF r_group.partition_id = v_previous THEN
            v_later := array_append(v_later, r_group);
        ELSE
            v_groups := array_append(v_groups, r_group);
            v_previous := r_group.partition_id;
        END IF;
    END LOOP;
    IF v_groups IS NULL THEN
        RETURN v_rows;
    ELSIF v_task_ids IS NOT NULL THEN
        -- Timers decide nothing. Nor does a restore, which records its ids in case its messages are jobs.
        IF p_message_ids IS NULL AND NOT p_of_timers AND queen._decide_logs(v_task_ids) THEN
            RETURN queen._push_groups(p_queues, p_partitions, p_counts, p_payloads, p_ids, p_keys, p_nonces, p_skip_locked,
                p_tenant_id, p_trace_ids, p_producer_subs, p_sealed, p_message_ids => NULL, p_headers => p_headers,
                    p_is_spread => p_is_spread, p_of_timers => false, p_is_chosen => p_is_chosen);
        END IF;
    END IF;
    v_tids := queen._lock_partitions(v_groups, p_skip_locked);
    IF p_is_spread IS NOT NULL THEN
        v_tids := queen._all_parts_or_none(v_groups, v_later, v_tids, p_is_spread);
    END IF;
    IF v_task_ids IS NOT NULL AND p_ids IS NOT NULL THEN
        v_own := queen._own_ids(v_groups || v_later, p_partitions, coalesce(p_is_chosen, p_is_spread), p_ids, p_keys, p_message_ids IS NULL,
            p_moves => p_message_ids IS NULL AND NOT p_of_timers);
    END IF;
    -- The ids of several passes are claimed together, so that they are locked in order, and no later pass has to wait.
    IF v_own IS NOT NULL AND v_later IS NOT NULL THEN
        IF queen._claim_ids(v_own, p_skip_locked) = 'busy' THEN
            RETURN v_rows || queen._busy_id_rows(v_groups || v_later, v_own);
        END IF;
    END IF;
    v_appended := queen._append_groups(v_groups, v_tids, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs,
        p_message_ids, p_headers, p_max_times => NULL, p_own => v_own, p_skip_locked => p_skip_locked);
    IF v_appended IS NULL THEN
        RETURN v_rows || queen._busy_id_rows(v_groups || v_later, v_own);
    END IF;
    v_rows := v_rows || v_appended;
    FOREACH v_i IN ARRAY array_positions(v_tids, NULL) LOOP
        v_rows := array_append(v_rows, queen._unstored_row(v_groups[v_i].grp, 'busy'));
        v_busy := array_append(v_busy, v_groups[v_i].partition_id);
    END LOOP;
    IF v_later IS NOT NULL THEN
        RETURN v_rows || queen._push_later_groups(v_later, v_busy, p_payloads, p_ids, p_keys, p_trace_ids,
            p_producer_subs, p_message_ids, p_headers, v_own);
    END IF;
    RETURN v_rows;
END $$;

-- Reports whether a group has plaintext for an encrypted queue, or whether p_sealed disagrees with the queue.
CREATE OR REPLACE FUNCTION queen._breaks_encryption(r_group queen._push_group, p_sealed boolean, p_payloads text[])
RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (p_sealed <> r_group.encrypted OR r_group.encrypted
        AND NOT queen._are_envelopes(queen._elements(p_payloads, r_group.first_item, r_group.last_item))) IS TRUE;
END $$;

-- Returns the result for a group that was not stored: busy, or failed because its encryption does not match the
-- queue's.
CREATE OR REPLACE FUNCTION queen._unstored_row(
    p_grp integer,
    p_status text,
    p_encrypted boolean DEFAULT NULL
) RETURNS queen.push_row
LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_grp, p_status, NULL, -1, NULL, NULL, 0, 0, NULL, NULL, NULL,
        CASE WHEN p_status = 'failed' THEN 'QN409' END,
        CASE p_encrypted
            WHEN true THEN 'the queue is encrypted: send its messages and jobs over HTTP, not in a transaction'
            WHEN false THEN 'the queue is not encrypted: its payloads are stored as they are'
        END, NULL, NULL)::queen.push_row
$$;

-- Returns the result for the groups of a call that has met a locked id. Those that may have it come first, and have a code.
CREATE OR REPLACE FUNCTION queen._busy_id_rows(p_groups queen._push_group[], p_own queen._own_id[]) RETURNS queen.push_row[]
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    r_row queen.push_row := queen._unstored_row(p_grp => NULL, p_status => 'busy');
    v_rows queen.push_row[];
BEGIN
    FOR r_row.grp, r_row.code IN
        SELECT u.grp, max(u.code)
        FROM (SELECT g.grp, NULL FROM unnest(p_groups) g UNION ALL SELECT o.grp, '55P03' FROM unnest(p_own) o) u (grp, code)
        GROUP BY 1 ORDER BY 2, 1
    LOOP
        v_rows := array_append(v_rows, r_row);
    END LOOP;
    RETURN v_rows;
END $$;
