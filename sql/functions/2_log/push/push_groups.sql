/*
 * Stores any number of groups: creates missing partitions, checks encryption, locks the partitions and writes. A group is
 * stored entirely or not at all. With skip_locked, one unavailable part of a spread group therefore makes the whole call busy,
 * and so does a locked id.
 *
 * Timers that are not deduplicated pass p_message_ids and a transaction id for every message. The messages are then stored
 * under those ids.
 *
 * The result has a row for each new segment, and rows for the duplicates and for the groups that are busy or have failed. README.md
 * defines the terms, and 1_library/shapes/pushing_rows.sql the fields of r_push.
 *
 * Locks:     missing queues and partitions, then partitions in id order, then the ids of jobs.
 * Raises:    QN400 for an invalid name; 40001 if a queue or partition is deleted concurrently.
 */
CREATE OR REPLACE FUNCTION queen._push_groups(
    r_push queen._push_request,
    p_payloads text[],
    p_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL,
    p_message_ids uuid[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- In the order of partition ids, so missing partitions come last.
    v_resolved queen._push_group[] := queen._resolve_groups(r_push.queues, r_push.partitions, r_push.tenant_id, r_push.counts,
        r_push.nonces, p_with_undecided => NOT r_push.of_timers);
    v_sealed boolean[] := r_push.sealed;
    r_group queen._push_group;
    v_groups queen._push_group[]; -- the first group of each partition
    v_later queen._push_group[];  -- the others
    v_previous_partition uuid;
    v_task_ids uuid[]; -- the ids of the queues that are tasks or undecided
    v_tids tid[];      -- for each of v_groups, its locked partition row, or NULL if that is busy
    v_position integer;
    v_busy_partitions uuid[];
    v_own queen._own_id[]; -- the ids that need a row in job_ids, or NULL
    v_appended queen.push_row[];
    v_rows queen.push_row[] := '{}';
BEGIN
    -- Create what is missing. If any partition is, the last group has no partition id.
    IF v_resolved[cardinality(v_resolved)].partition_id IS NULL THEN
        IF r_push.skip_locked THEN
            PERFORM queen._provision_unless_busy(r_push.queues, r_push.partitions, r_push.tenant_id);
        ELSE
            PERFORM queen._provision(r_push.queues, r_push.partitions, r_push.tenant_id);
        END IF;
        v_resolved := queen._resolve_groups(r_push.queues, r_push.partitions, r_push.tenant_id, r_push.counts, r_push.nonces,
            p_with_undecided => NOT r_push.of_timers);
        IF v_resolved[cardinality(v_resolved)].partition_id IS NULL AND NOT r_push.skip_locked THEN
            PERFORM queen._raise('40001', 'a queue was deleted meanwhile; retry the call');
        END IF;
    END IF;

    -- Refuse the groups with the wrong encryption, and divide the rest into v_groups and v_later.
    p_ids := queen._unless_all_null(p_ids);
    FOREACH r_group IN ARRAY v_resolved LOOP
        CONTINUE WHEN r_group.last_item < r_group.first_item; -- an empty group
        IF r_group.encrypted OR v_sealed[r_group.grp + 1] THEN
            -- For timers, a NULL in sealed means that _push_timers has already examined the payloads.
            IF (NOT r_push.of_timers OR v_sealed[r_group.grp + 1] IS NOT NULL)
               AND queen._breaks_encryption(r_group, v_sealed[r_group.grp + 1], p_payloads) THEN
                v_rows := array_append(v_rows, queen._unstored_row(r_group.grp, 'failed', r_group.encrypted));
                CONTINUE;
            END IF;
        END IF;
        IF r_group.task_id IS NOT NULL THEN
            v_task_ids := array_append(array_remove(v_task_ids, r_group.task_id), r_group.task_id); -- each id only once
        END IF;
        IF r_group.partition_id = v_previous_partition THEN
            v_later := array_append(v_later, r_group);
        ELSE
            v_groups := array_append(v_groups, r_group);
            v_previous_partition := r_group.partition_id;
        END IF;
    END LOOP;
    IF v_groups IS NULL THEN -- every group was empty or has been refused
        RETURN v_rows;
    ELSIF v_task_ids IS NOT NULL THEN
        -- A push makes an undecided queue a log, and then starts again. Timers decide nothing. Nor does a restore, which
        -- records its ids in case its messages are jobs.
        IF r_push.deduplicates AND NOT r_push.of_timers AND queen._decide_logs(v_task_ids) THEN
            RETURN queen._push_groups(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
        END IF;
    END IF;

    -- Lock the partitions, and find the ids that need a lock too.
    v_tids := queen._lock_partitions(v_groups, r_push.skip_locked);
    IF r_push.is_spread IS NOT NULL THEN
        v_tids := queen._all_parts_or_none(v_groups, v_later, v_tids, r_push.is_spread);
    END IF;
    IF v_task_ids IS NOT NULL AND p_ids IS NOT NULL THEN
        v_own := queen._own_ids(v_groups || v_later, r_push.partitions, r_push.is_chosen, p_ids, p_keys, r_push.deduplicates,
            p_moves => r_push.deduplicates AND NOT r_push.of_timers);
    END IF;
    -- v_later is written in further passes. The ids of all passes are claimed now, so that they are locked in order, and no pass waits.
    IF v_own IS NOT NULL AND v_later IS NOT NULL THEN
        IF queen._claim_ids(v_own, r_push.skip_locked) = 'busy' THEN
            RETURN v_rows || queen._busy_id_rows(v_groups || v_later, v_own);
        END IF;
    END IF;

    -- Write the first group of each partition, and then the later ones.
    v_appended := queen._append_groups(v_groups, v_tids,
        queen._new_append_options(r_push.deduplicates, p_message_ids, p_own_ids => v_own, p_skip_locked => r_push.skip_locked),
        p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    IF v_appended IS NULL THEN -- another transaction has one of the ids
        RETURN v_rows || queen._busy_id_rows(v_groups || v_later, v_own);
    END IF;
    v_rows := v_rows || v_appended;
    FOREACH v_position IN ARRAY array_positions(v_tids, NULL) LOOP -- the groups whose partition could not be locked
        v_rows := array_append(v_rows, queen._unstored_row(v_groups[v_position].grp, 'busy'));
        v_busy_partitions := array_append(v_busy_partitions, v_groups[v_position].partition_id);
    END LOOP;
    IF v_later IS NOT NULL THEN
        RETURN v_rows || queen._push_later_groups(v_later, v_busy_partitions,
            queen._new_append_options(r_push.deduplicates, p_message_ids, p_own_ids => v_own),
            p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    END IF;
    RETURN v_rows;
END $$;

-- Reports whether a group has plaintext for an encrypted queue, or whether p_sealed disagrees with the queue.
CREATE OR REPLACE FUNCTION queen._breaks_encryption(r_group queen._push_group, p_sealed boolean, p_payloads text[])
RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN (p_sealed <> r_group.encrypted
        OR (r_group.encrypted AND NOT queen._are_envelopes(queen._elements(p_payloads, r_group.first_item, r_group.last_item)))) IS TRUE;
END $$;

-- Returns the result for a group that was not stored: busy, or failed because its encryption does not match the
-- queue's.
CREATE OR REPLACE FUNCTION queen._unstored_row(
    p_grp integer,
    p_status text,
    p_encrypted boolean DEFAULT NULL
) RETURNS queen.push_row
LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_grp, p_status,
        NULL, -1, NULL, NULL, -- partition_id, base_offset, id_base, created_at
        0, 0, NULL, NULL, NULL, -- frames, first_item, items, item_ids, item_offsets
        CASE WHEN p_status = 'failed' THEN 'QN409' END, -- code
        CASE p_encrypted -- error
            WHEN true THEN 'the queue is encrypted: send its messages and jobs over HTTP, not in a transaction'
            WHEN false THEN 'the queue is not encrypted: its payloads are stored as they are'
        END,
        NULL, NULL -- referenced_partition, reference
    )::queen.push_row
$$;

-- Returns a busy row for each group of a call that has met a locked id. The groups that may have that id, because they have any
-- of p_own, come first and have the code 55P03 (lock_not_available).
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
