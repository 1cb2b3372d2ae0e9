/*
 * Completes leases on a single open message by deleting their rows with one statement, and returns a row for each element that it
 * applied. It leaves out other leases, and those whose row is locked. Consecutive messages that one pop has given to one worker
 * share an outcome.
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
    r_run queen._job_outcome; -- the outcome that is being extended
    v_completions queen.completion_row[];
    v_position integer;
    v_outcomes queen._job_outcome[];
    v_now timestamptz := clock_timestamp();
    -- The queue and group of r_run, and whether that queue records completions.
    v_queue_id uuid;
    v_group text;
    v_records boolean;
    -- The cursors whose leases have lasted so long that servers must be told of their end.
    v_long_ids uuid[];
    v_long_groups text[];
    -- These have an element for each partition that the tenant owns.
    v_partition_ids uuid[];
    v_queue_ids uuid[];
    v_recording boolean[];
BEGIN
    SELECT array_agg(p.id), array_agg(o.queue_id), array_agg(o.records) INTO v_partition_ids, v_queue_ids, v_recording
    FROM (SELECT DISTINCT unnest(p_partition_ids) AS id) p
    CROSS JOIN LATERAL queen._completing_queue(p_tenant_id, p.id) o
    WHERE o.records IS NOT NULL;
    FOR r_done IN
        DELETE FROM queen.log_open_messages m
        USING (
            SELECT given.item, locked.ctid
            FROM (
                -- A loop's query gets flat copies of arrays, in which each subscript of text would be a linear search.
                SELECT unnest(p_partition_ids) AS id, unnest(p_offsets) AS at, unnest(p_groups) AS consumer_group,
                       unnest(p_lease_ids) AS lease_id, generate_series(0, cardinality(p_partition_ids) - 1) AS item
                ORDER BY 1, 2
            ) given
            CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_open_messages x
                WHERE x.partition_id = given.id AND x.consumer_group = given.consumer_group AND x."offset" = given.at
                  AND array_position(v_partition_ids, given.id) > 0 -- the tenant owns the partition
                  AND x.lease_id = given.lease_id COLLATE "C" AND x.due_at > v_now AND queen._is_single_lease(x.lease_id)
                FOR UPDATE SKIP LOCKED
            ) locked
            OFFSET 0
        ) completed
        WHERE m.ctid = completed.ctid
        RETURNING queen._completion_result(completed.item, p_lease_released => true, p_completed => 1) AS result,
            m.partition_id AS id, m.consumer_group, m."offset", m.leased_at, m.attempts, m.last_error, m.worker_name
    LOOP
        v_completions := array_append(v_completions, r_done.result);
        -- Extend the current run if this message follows it, or else save the run and begin another. The attempts and the error of a
        -- run are those of its first message, so the others must have had one attempt and no error.
        IF r_done."offset" = r_run.last_offset + 1 AND r_done.id = r_run.partition_id AND r_done.consumer_group = v_group
           AND r_done.leased_at = r_run.started_at AND r_done.worker_name IS NOT DISTINCT FROM r_run.worker_name
           AND r_done.attempts = 1 AND r_done.last_error IS NULL THEN
            r_run.last_offset := r_done."offset";
            CONTINUE;
        ELSIF v_records THEN
            v_outcomes := array_append(v_outcomes, r_run);
        END IF;
        r_run := ROW(r_done.id, r_done.consumer_group, r_done."offset" /* first_offset */, r_done."offset" /* last_offset */, 'completed',
            NULL /* replaced_by */, r_done.attempts, r_done.last_error, r_done.worker_name, r_done.leased_at)::queen._job_outcome;
        IF queen._is_long_lease(r_done.leased_at, clock_timestamp()) THEN
            v_long_ids := array_append(v_long_ids, r_done.id);
            v_long_groups := array_append(v_long_groups, r_done.consumer_group);
        END IF;
        v_position := array_position(v_partition_ids, r_done.id);
        IF (v_queue_ids[v_position] = v_queue_id AND r_done.consumer_group = v_group) IS NOT TRUE THEN
            v_queue_id := v_queue_ids[v_position];
            v_group := r_done.consumer_group;
            v_records := v_recording[v_position];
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
    RETURN v_completions;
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
    PERFORM queen._record_outcomes(r_completed.outcomes) FROM queen._owner(r_ack.partition_id) o
    WHERE queen._records_completions(o.queue_id);
    IF queen._is_long_lease(r_completed.leased_at, clock_timestamp()) THEN
        PERFORM queen._record_lease_changes(ARRAY[r_ack.partition_id], ARRAY[r_ack.consumer_group]);
    END IF;
    RETURN r_completed.offsets;
END $$;
