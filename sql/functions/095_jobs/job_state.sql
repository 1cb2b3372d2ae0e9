/*
 * Defines the state of a message for one group, and returns the fields of job_row that depend on it. p_committed is the
 * group's position as _read_positions has it, or NULL if the group does not read the queue yet.
 *
 * Of an ordered batch, only the first unfinished message is running. The others may wait for it for any length of time.
 *
 * Bounds:    a few index lookups.
 */
CREATE OR REPLACE FUNCTION queen._job_state(
    r_part queen.log_partitions,
    p_offset bigint,
    p_group text,
    p_committed bigint,
    p_now timestamptz
) RETURNS queen.job_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r queen.job_row;
    r_cursor queen.log_consumers := (
        SELECT c FROM queen.log_consumers c WHERE c.partition_id = r_part.id AND c.consumer_group = p_group);
    c queen.log_consumers := queen._cursor_at(r_cursor, p_offset);
    v_committed bigint := coalesce(c.committed, p_committed, -1);
    v_leased boolean := (c.lease_expires_at > p_now AND p_offset <= c.batch_end) IS TRUE;
    v_next boolean;
BEGIN
    r.consumer_group := p_group;
    r.limited := false;
    IF p_offset <= v_committed OR p_offset < r_part.log_start THEN
        RETURN queen._finished_state(r, r_part, p_offset, r_cursor);
    END IF;
    v_next := p_offset = v_committed + 1 OR c.lease_conflated AND p_offset <= c.attempt_end OR p_offset = (
        SELECT m.at FROM queen._message_offsets(r_part.id, p_group, greatest(v_committed + 1, r_part.log_start), 1) m);
    r.attempts := CASE WHEN v_next AND c.lease_conflated THEN c.attempt_count
        WHEN v_next THEN queen._deliveries(c, p_offset) ELSE 0 END;
    r.worker := CASE WHEN r.attempts > 0 THEN c.worker_name END;
    r.last_error := CASE WHEN r.attempts > 0 AND c.lease_expires_at <= p_now THEN 'the lease expired'
        WHEN p_offset = c.last_error_offset AND v_next THEN c.last_error END;
    IF queen._is_canceled(r_part.id, p_group, p_offset) THEN
        r.state := CASE WHEN v_leased THEN 'canceling' ELSE 'canceled' END;
    ELSIF v_leased THEN
        r.state := CASE WHEN v_next THEN 'running' ELSE 'pending' END;
    ELSE
        r.run_at := CASE WHEN v_next AND c.retry_at > p_now THEN c.retry_at END;
        r.state := CASE WHEN r.attempts > 0 OR r.run_at IS NOT NULL OR r.last_error IS NOT NULL THEN 'retrying'
            ELSE 'pending' END;
        r.limited := r.run_at IS NULL AND (queen._limited_until(r_part.queue_id, r_part.id, p_group, r_cursor.rate_tokens,
            r_cursor.rate_counted_at, r_cursor.counted_leases) > p_now) IS TRUE;
    END IF;
    RETURN r;
END $$;

-- Returns an offset below which a group has received nothing, because it subscribed later. After a seek that is unknown.
CREATE OR REPLACE FUNCTION queen._first_received(r_part queen.log_partitions, p_group text, r_cursor queen.log_consumers)
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF r_cursor.partition_id IS NULL THEN
        RETURN 9223372036854775807;
    ELSIF r_cursor.sought_past IS NOT NULL OR r_cursor.committed - r_cursor.total_consumed < r_part.log_start THEN
        RETURN 0;
    END IF;
    RETURN coalesce((
        SELECT least(queen._position_since(r_part.id, m.subscription_timestamp, NULL), r_cursor.committed - r_cursor.total_consumed) + 1
        FROM queen.consumer_groups_metadata m
        WHERE m.queue_id = r_part.queue_id AND m.consumer_group = p_group AND m.subscription_mode <> 'all' AND NOT m.kafka_only
        LIMIT 1), 0);
END $$;

-- The part of _job_state for a message that the group has passed, or that has been deleted.
CREATE OR REPLACE FUNCTION queen._finished_state(
    r queen.job_row,
    r_part queen.log_partitions,
    p_offset bigint,
    r_cursor queen.log_consumers
) RETURNS queen.job_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_letter record;
BEGIN
    -- An outcome from before the cursor belongs to a deleted group with the same name.
    SELECT o.state, o.attempts, o.last_error, o.worker_name INTO r.state, r.attempts, r.last_error, r.worker
    FROM queen.log_outcomes o
    WHERE o.partition_id = r_part.id AND o."offset" = p_offset AND o.consumer_group = r.consumer_group
      AND o.finished_at >= r_cursor.created_at;
    SELECT d.id, d.error, d.retry_count INTO r_letter FROM queen.log_dlq d
    WHERE d.partition_id = r_part.id AND d."offset" = p_offset AND d.consumer_group = r.consumer_group
    ORDER BY d.failed_at DESC LIMIT 1;
    IF FOUND THEN
        r.state := 'dead_letter';
        r.dead_letter_id := r_letter.id;
        r.last_error := r_letter.error;
        r.attempts := coalesce(r.attempts, r_letter.retry_count + 1);
    END IF;
    r.state := CASE
        WHEN r.state IS NOT NULL THEN r.state
        WHEN p_offset < r_part.log_start THEN 'unknown'
        WHEN p_offset <@ r_cursor.sought_past THEN 'canceled'
        WHEN p_offset < queen._first_received(r_part, r.consumer_group, r_cursor) THEN 'unknown'
        ELSE 'completed' END;
    RETURN r;
END $$;

/*
 * Returns the job of a message in each group that reads it, or only in p_group. A group whose dead letter has been
 * redriven gets the job of the new message.
 *
 * Bounds:    as _job_state, for each group and redrive.
 */
CREATE OR REPLACE FUNCTION queen._group_jobs(p_partition_id uuid, p_offset bigint, p_id text, p_group text, p_now timestamptz)
RETURNS SETOF queen.job_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_part queen.log_partitions := (SELECT p FROM queen.log_partitions p WHERE p.id = p_partition_id);
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = r_part.queue_id AND q.deleted_at IS NULL);
    r_group record;
    r_redrive queen.log_redrives;
    r queen.job_row;
    v_output jsonb;
BEGIN
    FOR r_group IN
        WITH groups AS (
            SELECT g.consumer_group AS name, g.committed FROM queen._read_positions(p_partition_id, r_part.queue_id) g
            WHERE queen._matches_group(g.consumer_group, p_group) AND p_offset >= 0)
        SELECT g.name, g.committed FROM groups g WHERE r_queue.id IS NOT NULL
        UNION ALL
        SELECT p_group, NULL WHERE r_queue.id IS NOT NULL AND NOT EXISTS (SELECT FROM groups)
    LOOP
        r := queen._job_state(r_part, p_offset, r_group.name, r_group.committed, p_now);
        IF p_offset < 0 THEN -- a timer that could not fire
            SELECT d.id, d.error, 'dead_letter' INTO r.dead_letter_id, r.last_error, r.state
            FROM queen._dead_letter_ids(p_partition_id, p_id, r_queue.tenant_id) i (id) JOIN queen.log_dlq d USING (id) LIMIT 1;
        END IF;
        SELECT * INTO r_redrive FROM queen.log_redrives x
        WHERE x.origin_partition_id = p_partition_id AND x.origin_hash = hashtextextended(p_id COLLATE "C", 0)
          AND x.origin_offset = p_offset AND (x.consumer_group = r_group.name OR p_offset < 0)
          AND coalesce(r.state, 'unknown') IN ('dead_letter', 'unknown') AND r.dead_letter_id IS NULL
        ORDER BY x.redriven_at DESC LIMIT 1;
        IF FOUND THEN
            RETURN QUERY SELECT * FROM queen._group_jobs(r_redrive.partition_id, r_redrive."offset",
                queen._id_at(r_redrive.partition_id, 0, r_redrive."offset"), r_group.name, p_now);
            CONTINUE;
        END IF;
        r.queue := r_queue.name;
        r.partition := r_part.name;
        r.partition_id := p_partition_id;
        r."offset" := nullif(p_offset, -1);
        v_output := queen._job_value(r_queue.tenant_id, queen._output_key(p_partition_id, p_offset, r_group.name));
        r.output := queen._as_json(v_output ->> 'output');
        IF r.state = 'completed' AND jsonb_typeof(v_output -> 'attempts') = 'number' THEN
            r.attempts := least((v_output -> 'attempts')::numeric, 2147483647);
            r.worker := v_output ->> 'worker';
        END IF;
        RETURN NEXT r;
    END LOOP;
END $$;
