-- These functions apply the rules of tasks to a call with groups of messages, whose arguments are those of _push. The
-- caller passes the result of _ruled_groups to _push_by_rules. A group is a run of items for one queue and partition. r_push has
-- arrays with an element for each group, such as queues and counts, and the other arrays have one for each item.

/*
 * Returns an element for each group, or NULL if no message needs the rules of a task. The element has the group's jobs, or is
 * NULL if the group is pushed as it is. p_own_options marks the items that a task's own code has sent, which keep their options.
 * p_accepted_at has a time for each group, if the messages have been accepted earlier.
 *
 * Raises:    without p_accepted_at, QN400 for an invalid or ambiguous message, or one that cannot meet the task's rules; QN413.
 */
CREATE OR REPLACE FUNCTION queen._ruled_groups(
    r_push queen._push_request,
    p_payloads text[],
    p_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL,
    p_own_options boolean[] DEFAULT NULL,
    p_accepted_at timestamptz[] DEFAULT NULL
) RETURNS queen._ruled_group[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_task record;
    r_queue queen.queues;
    r_group queen._ruled_group;
    v_groups queen._ruled_group[];
    v_ends integer[]; -- by group, its last item
    v_partitions text[];
    v_grp integer;
    v_from integer;
    v_to integer;
    v_is_ruled boolean;
BEGIN
    FOR r_task IN SELECT * FROM queen._message_rules(r_push.tenant_id, r_push.queues) LOOP
        CONTINUE WHEN r_task.rules = '{}';
        -- The arguments are checked once, when the first task with rules is found.
        IF v_ends IS NULL THEN
            PERFORM queen._check_push(r_push, p_payloads, p_ids, p_keys, p_headers => p_headers);
            v_partitions := r_push.partitions;
            v_ends := queen._running_sums(r_push.counts);
        END IF;
        FOREACH v_grp IN ARRAY array_positions(r_push.queues, r_task.queue) LOOP
            v_to := v_ends[v_grp];
            v_from := v_to - r_push.counts[v_grp] + 1;
            -- If one item needs the rules, all items of its group become jobs.
            v_is_ruled := false;
            FOR i IN v_from..v_to LOOP
                v_is_ruled := p_own_options[i] IS NOT TRUE
                    AND queen._needs_rules(r_task.rules, v_partitions[v_grp], p_headers[i], p_payloads[i]);
                EXIT WHEN v_is_ruled;
            END LOOP;
            CONTINUE WHEN v_is_ruled IS NOT TRUE;
            r_queue := queen._queue_of_task(r_push.tenant_id, r_task.queue);
            r_group.sealed := r_queue.encryption_enabled IS TRUE;
            CONTINUE WHEN r_push.sealed[v_grp] <> r_group.sealed; -- _push refuses the group
            r_group.queue := r_task.queue;
            r_group.has_order := r_queue.ordered OR v_partitions[v_grp] <> 'Default';
            BEGIN
                r_group.jobs := queen._jobs_of_messages(r_queue, r_task.rules, p_payloads[v_from:v_to],
                    array_fill(v_partitions[v_grp], ARRAY[r_push.counts[v_grp]]), p_ids[v_from:v_to], p_keys[v_from:v_to],
                    p_headers[v_from:v_to], p_own_options[v_from:v_to], p_accepted_at[v_grp]);
            EXCEPTION WHEN SQLSTATE 'QN400' OR SQLSTATE 'QN413' OR data_exception THEN
                CONTINUE WHEN p_accepted_at IS NOT NULL; -- it is too late to refuse the group, so it is pushed as it is
                RAISE;
            END;
            -- The array is created with the first such group, so that the result stays NULL if there is none.
            v_groups := coalesce(v_groups, array_fill(NULL::queen._ruled_group, ARRAY[cardinality(r_push.queues)]));
            v_groups[v_grp] := r_group;
        END LOOP;
    END LOOP;
    RETURN v_groups;
END $$;

/*
 * Reserves the unique keys of _ruled_groups, for a caller that locks partitions before it calls _push_by_rules.
 *
 * Locks:     the unique keys that are free, by queue and key.
 */
CREATE OR REPLACE FUNCTION queen._reserve_ruled_keys(p_tenant_id uuid, p_groups queen._ruled_group[]) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
DECLARE
    r record;
BEGIN
    -- A loop guarantees the lock order.
    FOR r IN
        SELECT g.queue COLLATE "C" AS queue, array_agg(j.unique_key) AS keys FROM unnest(p_groups) g, unnest(g.jobs) j
        WHERE j.unique_key IS NOT NULL GROUP BY 1 ORDER BY 1
    LOOP
        PERFORM FROM queen._reserve_keys(p_tenant_id, r.queue, r.keys);
    END LOOP;
END $$;

/*
 * Stores the jobs of one of _ruled_groups, and returns a row for each segment, timer and duplicate. p_grp counts from 0.
 *
 * Locks:     unique keys, timers in key order, partitions in id order, then the ids of jobs. With p_skip_locked, the group is busy if
 *            it would have to wait.
 */
CREATE OR REPLACE FUNCTION queen._push_ruled_group(p_tenant_id uuid, p_grp integer, r_group queen._ruled_group, p_skip_locked boolean)
RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text;
    v_jobs queen._new_job[] := r_group.jobs;
    v_rows queen.push_row[];
    r_row queen.push_row;
    r_job record;
BEGIN
    -- _store_jobs cannot skip locks, so the function calls itself with a very short wait.
    IF p_skip_locked THEN
        BEGIN
            v_timeout := queen._limit_lock_wait('1ms');
            v_rows := queen._push_ruled_group(p_tenant_id, p_grp, r_group, p_skip_locked => false);
            v_timeout := set_config('lock_timeout', v_timeout, true);
            RETURN v_rows;
        EXCEPTION WHEN lock_not_available THEN
            r_row := queen._unstored_row(p_grp, 'busy');
            IF NOT r_group.has_order THEN -- as for a locked id, which lets the server's later pushes go ahead
                r_row.items := '{}';
                r_row.code := '55P03';
            END IF;
            RETURN ARRAY[r_row];
        END;
    END IF;
    -- Convert the results of the jobs to those of a push. r_row collects consecutive messages of one segment.
    FOR r_job IN
        SELECT j.*, m.* FROM queen._store_jobs(p_tenant_id, r_group.queue, v_jobs,
            p_in_transaction => false, p_sealed => r_group.sealed, p_producer_sub => NULL, p_finds_canceling => false,
            p_awaits_keys => false) j
        CROSS JOIN LATERAL queen._message_of_job(p_tenant_id, j.reference) m
        ORDER BY j.duplicate, m.partition_id, m.at, j.item
    LOOP
        -- Callers derive a message's id from its position in the row.
        IF NOT r_job.duplicate AND r_job.partition_id = r_row.partition_id
           AND r_job.message_id = queen._frame_id(r_row.id_base, r_row.frames) THEN
            r_row.items := r_row.items || r_job.item;
            r_row.frames := r_row.frames + 1;
            CONTINUE;
        ELSIF r_row.status IS NOT NULL THEN -- it is NULL only before the first job
            v_rows := array_append(v_rows, r_row);
        END IF;
        -- Begin a new row. The offset -1 stands for a job that is still a timer.
        r_row := queen._unstored_row(p_grp, 'duplicate');
        r_row.items := ARRAY[r_job.item];
        r_row.partition_id := r_job.partition_id;
        r_row.referenced_partition := r_job.partition;
        IF r_job.duplicate THEN
            r_row.item_ids := ARRAY[r_job.message_id];
            r_row.item_offsets := ARRAY[coalesce(r_job.at, -1)];
        ELSE
            r_row.status := 'queued';
            r_row.frames := 1;
            r_row.id_base := r_job.message_id;
            r_row.base_offset := coalesce(r_job.at, -1);
        END IF;
        -- The server cannot build the reference of a timer, nor that of a job with another id, which is repeated by its unique key.
        IF r_job.at IS NULL OR (r_job.duplicate AND r_job.transaction_id IS DISTINCT FROM v_jobs[r_job.item + 1].id) THEN
            r_row.reference := r_job.reference;
        END IF;
    END LOOP;
    RETURN array_append(v_rows, r_row);
END $$;

/*
 * Does what _push does, and stores the groups that have an element in p_groups as jobs. A group of one message can be for
 * one consumer group; see loaded_copies.sql.
 *
 * Locks:     partitions in id order, then the ids of jobs. If a group has jobs or is for one consumer group, each group takes its
 *            locks in turn, beginning with its unique keys and timers.
 */
CREATE OR REPLACE FUNCTION queen._push_by_rules(
    r_push queen._push_request,
    p_groups queen._ruled_group[],
    p_payloads text[],
    p_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_group queen._ruled_group;
    r_job queen._new_job;
    v_jobs queen._new_job[];
    r_row queen.push_row;
    v_rows queen.push_row[] := '{}';
    v_queues text[];
    v_partitions text[];
    v_from integer;
    v_to integer := 0;
    v_only_group text;
BEGIN
    -- The usual call has neither jobs nor a message for a single consumer group, and is one plain push.
    IF p_groups IS NULL AND (strpos(array_to_string(p_headers, ''), '"regent-for-group"') > 0) IS NOT TRUE THEN
        RETURN queen._push(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    END IF;
    v_queues := r_push.queues;
    v_partitions := r_push.partitions;
    -- A loop keeps the order of the groups that have the same partition.
    FOR v_grp IN 1..cardinality(v_queues) LOOP
        v_from := v_to + 1;
        v_to := v_to + r_push.counts[v_grp];
        CONTINUE WHEN r_push.counts[v_grp] = 0;
        r_group := p_groups[v_grp];
        v_only_group := CASE WHEN v_from = v_to THEN queen._loaded_for(p_headers[v_from]) END;
        IF v_only_group IS NOT NULL THEN
            p_headers[v_from] := queen._loaded_headers(p_headers[v_from], v_only_group);
        END IF;
        IF r_group.queue IS NULL THEN -- the group needs no rules, and gets a push of its own
            FOREACH r_row IN ARRAY queen._push(
                queen._new_push_request(r_push.tenant_id, ARRAY[v_queues[v_grp]], ARRAY[v_partitions[v_grp]], r_push.counts[v_grp:v_grp],
                    r_push.nonces[v_grp:v_grp], r_push.sealed[v_grp:v_grp], r_push.skip_locked),
                p_payloads[v_from:v_to], p_ids[v_from:v_to], p_keys[v_from:v_to], p_trace_ids[v_from:v_to], p_producer_subs[v_from:v_to],
                p_headers[v_from:v_to])
            LOOP
                r_row.grp := v_grp - 1; -- its position in the whole call, from 0
                v_rows := array_append(v_rows, r_row);
            END LOOP;
        ELSE
            -- Add what the server has sent beside the messages, and store them as jobs.
            v_jobs := '{}';
            FOREACH r_job IN ARRAY r_group.jobs LOOP
                r_job.trace_id := p_trace_ids[v_from + r_job.item - 1];
                r_job.producer_sub := p_producer_subs[v_from + r_job.item - 1];
                r_job.nonce := r_push.nonces[v_grp];
                IF v_only_group IS NOT NULL THEN
                    r_job.headers := queen._loaded_headers(r_job.headers, v_only_group);
                END IF;
                v_jobs := array_append(v_jobs, r_job);
            END LOOP;
            r_group.jobs := v_jobs;
            v_rows := v_rows || queen._push_ruled_group(r_push.tenant_id, v_grp - 1, r_group, r_push.skip_locked);
        END IF;
        -- Restrict the message to its consumer group if it has been stored. A timer has the offset -1.
        IF v_only_group IS NOT NULL THEN
            PERFORM queen._restrict_loaded(u, v_only_group) FROM unnest(v_rows) u
            WHERE u.grp = v_grp - 1 AND u.status = 'queued' AND u.base_offset >= 0;
        END IF;
    END LOOP;
    RETURN v_rows;
END $$;
