/*
 * _advance_cursors for leases on a single open message: deletes their rows with one statement. Other elements are not
 * applied, nor are those whose row is locked. Consecutive messages that one pop has given to one worker share an outcome.
 *
 * Locks:     the rows, FOR UPDATE SKIP LOCKED, and no cursor; see also _touch_group. Never waits.
 */
CREATE OR REPLACE FUNCTION queen._complete_messages(
    p_tenant_id uuid,
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_offsets bigint[]
) RETURNS queen.completion_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_done record;
    r_run queen._job_outcome;
    v_rows queen.completion_row[];
    v_queue_id uuid;
    v_group text;
    v_long_ids uuid[];
    v_long_groups text[];
    v_records boolean;
    v_partition integer;
    v_outcomes queen._job_outcome[];
    v_now timestamptz := clock_timestamp();
    -- These have an element for each partition that the tenant owns.
    v_ids uuid[];
    v_queue_ids uuid[];
    v_recording boolean[];
BEGIN
    SELECT array_agg(p.id), array_agg(o.queue_id), array_agg(o.records) INTO v_ids, v_queue_ids, v_recording
    FROM (SELECT DISTINCT unnest(p_partition_ids) AS id) p
    CROSS JOIN LATERAL queen._completing_queue(p_tenant_id, p.id) o
    WHERE o.records IS NOT NULL;
    FOR r_done IN
        DELETE FROM queen.log_open_messages m
        USING (
            SELECT u.item, x.ctid
            FROM (
                -- A loop's query gets flat copies of arrays, in which each subscript of text would be a linear search.
                SELECT unnest(p_partition_ids) AS id, unnest(p_offsets) AS at, unnest(p_groups) AS consumer_group,
                       unnest(p_lease_ids) AS lease_id, generate_series(0, cardinality(p_partition_ids) - 1) AS item
                ORDER BY 1, 2
            ) u
            CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_open_messages x
                WHERE x.partition_id = u.id AND x.consumer_group = u.consumer_group AND x."offset" = u.at
                  AND array_position(v_ids, u.id) > 0
                  AND x.lease_id = u.lease_id COLLATE "C" AND x.due_at > v_now AND queen._is_single_lease(x.lease_id)
                FOR UPDATE SKIP LOCKED
            ) x
            OFFSET 0
        ) l
        WHERE m.ctid = l.ctid
        RETURNING queen._completion_result(l.item, p_lease_released => true, p_completed => 1) AS result,
            m.partition_id AS id, m.consumer_group, m."offset", m.leased_at, m.attempts, m.last_error, m.worker_name
    LOOP
        v_rows := array_append(v_rows, r_done.result);
        -- The attempts and the error of a run are those of its first message. The others had one attempt and no error.
        IF r_done."offset" = r_run.last_offset + 1 AND r_done.id = r_run.partition_id AND r_done.consumer_group = v_group
           AND r_done.leased_at = r_run.started_at AND r_done.worker_name IS NOT DISTINCT FROM r_run.worker_name
           AND r_done.attempts = 1 AND r_done.last_error IS NULL THEN
            r_run.last_offset := r_done."offset";
            CONTINUE;
        ELSIF v_records THEN
            v_outcomes := array_append(v_outcomes, r_run);
        END IF;
        r_run := ROW(r_done.id, r_done.consumer_group, r_done."offset", r_done."offset", 'completed', NULL, r_done.attempts,
            r_done.last_error, r_done.worker_name, r_done.leased_at)::queen._job_outcome;
        IF queen._is_long_lease(r_done.leased_at, clock_timestamp()) THEN
            v_long_ids := array_append(v_long_ids, r_done.id);
            v_long_groups := array_append(v_long_groups, r_done.consumer_group);
        END IF;
        v_partition := array_position(v_ids, r_done.id);
        IF (v_queue_ids[v_partition] = v_queue_id AND r_done.consumer_group = v_group) IS NOT TRUE THEN
            v_queue_id := v_queue_ids[v_partition];
            v_group := r_done.consumer_group;
            v_records := v_recording[v_partition];
            PERFORM queen._touch_group(v_queue_id, v_group);
        END IF;
    END LOOP;
    IF v_records THEN
        v_outcomes := array_append(v_outcomes, r_run);
    END IF;
    IF v_outcomes IS NOT NULL THEN
        PERFORM queen._record_outcomes(v_outcomes);
    END IF;
    IF v_long_ids IS NOT NULL THEN
        PERFORM queen._record_lease_changes(v_long_ids, v_long_groups);
    END IF;
    RETURN v_rows;
END $$;

-- Completes those of the given open messages that have the lease of an ack, and returns their offsets. The caller holds them.
CREATE OR REPLACE FUNCTION queen._complete_locked(r_ack queen._ack_request, p_offsets bigint[]) RETURNS bigint[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_completed record;
BEGIN
    WITH done AS (
        DELETE FROM queen.log_open_messages m
        WHERE m.partition_id = r_ack.partition_id AND m.consumer_group = r_ack.consumer_group AND m."offset" = ANY (p_offsets)
          AND m.lease_id = r_ack.lease_id COLLATE "C" AND m.due_at > clock_timestamp()
        RETURNING m."offset", m.leased_at, queen._message_outcome(m, 'completed') AS outcome
    )
    SELECT array_agg(d."offset") AS offsets, min(d.leased_at) AS leased_at, array_agg(d.outcome) AS outcomes INTO r_completed FROM done d;
    PERFORM queen._record_outcomes(r_completed.outcomes) FROM queen._owner(r_ack.partition_id) o WHERE queen._records_completions(o.queue_id);
    IF queen._is_long_lease(r_completed.leased_at, clock_timestamp()) THEN
        PERFORM queen._record_lease_changes(ARRAY[r_ack.partition_id], ARRAY[r_ack.consumer_group]);
    END IF;
    RETURN r_completed.offsets;
END $$;
