/*
 * Creates those of a group's cursors that do not exist, in the given order, and returns their number. p_skipped is the
 * number of deleted messages that the first delivery must report.
 *
 * Locks:     the caller keeps the partitions from being deleted, and must leave out the cursors that it can see, because
 *            ON CONFLICT waits for a transaction that is updating one.
 */
CREATE OR REPLACE FUNCTION queen._create_cursors(
    p_group text,
    p_ids uuid[],
    p_positions bigint[],
    p_skipped bigint DEFAULT NULL,
    p_created_at timestamptz DEFAULT NULL
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer;
BEGIN
    INSERT INTO queen.log_consumers (partition_id, consumer_group, committed, first_received, skipped, created_at)
    SELECT given.id, p_group, first_message.at - 1, first_message.at, p_skipped, coalesce(p_created_at, clock_timestamp())
    FROM (SELECT unnest(p_ids) AS id, unnest(p_positions) AS committed) given CROSS JOIN LATERAL (
        -- A position is the offset before the first message to receive, and -1 is the partition's start. That is above 0 if the
        -- partition continues after the offsets of deleted ones, which used_offsets records.
        SELECT greatest(given.committed + 1, CASE WHEN given.committed < 0 AND EXISTS (SELECT FROM queen.used_offsets)
            THEN (SELECT p.first_offset FROM queen.log_partitions p WHERE p.id = given.id) END) OFFSET 0) first_message (at)
    ON CONFLICT (partition_id, consumer_group) DO NOTHING;
    GET DIAGNOSTICS v_count = ROW_COUNT;
    RETURN v_count;
END $$;

/*
 * Moves the cursors of distinct partitions for a seek, or with p_kafka_metadata for a Kafka commit, and returns their
 * number. A seek skips the messages that it passes, including open ones, whereas a commit consumes them. Those above the
 * new position start again. Even an expired lease is ended, because its late ack must not move the cursor.
 * p_kafka_offsets has the committed offsets that are outside the log.
 *
 * The arrays have an element for each partition. In the update, target.metadata is NULL exactly for a seek.
 *
 * Locks:     the caller holds the cursors. Then their open messages, and as _forget_endings.
 */
CREATE OR REPLACE FUNCTION queen._move_cursors(
    p_group text,
    p_ids uuid[],
    p_positions bigint[],
    p_kafka_metadata bytea[] DEFAULT NULL,
    p_kafka_offsets bigint[] DEFAULT NULL,
    p_kafka_epochs integer[] DEFAULT NULL
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_moved record;
BEGIN
    -- A seek first removes all open messages.
    PERFORM queen._skip_open(target.id, p_group, p_from => -1, p_to => queen._max_offset(), p_skipped_to => target.position)
    FROM unnest(p_ids, p_positions) target (id, position)
    WHERE p_kafka_metadata IS NULL AND (
        SELECT true FROM queen.log_open_messages m WHERE m.partition_id = target.id AND m.consumer_group = p_group LIMIT 1);
    WITH moved AS (
        UPDATE queen.log_consumers c
        SET committed = target.position, kafka_metadata = target.metadata, kafka_offset = target.outside, kafka_leader_epoch = target.epoch,
            kafka_offset_at = CASE WHEN target.outside IS NOT NULL THEN target.position END,
            first_received = least(coalesce(c.first_received, 0), target.position + 1),
            total_consumed = c.total_consumed
                + CASE WHEN target.metadata IS NULL THEN 0 ELSE greatest(target.position - old_cursor.first_passed + 1, 0) END,
            sought_past = nullif(c.sought_past * queen._offsets(part.log_start, target.position), '{}'),
            batch_end = NULL, worker_id = NULL, lease_expires_at = NULL, lease_acquired_at = NULL, lease_conflated = false,
            batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0, retry_at = NULL, completed_lease_id = NULL,
            isolated_to = NULL, expired_offset = NULL, skipped = NULL, last_error = NULL, last_stack = NULL, handling = NULL,
            next_due = NULL
        FROM (SELECT unnest(p_ids) AS id, unnest(p_positions) AS position, unnest(p_kafka_metadata) AS metadata,
            unnest(p_kafka_offsets) AS outside, unnest(p_kafka_epochs) AS epoch) target
        CROSS JOIN LATERAL (SELECT x.log_start FROM queen.log_partitions x WHERE x.id = target.id OFFSET 0) part
        CROSS JOIN LATERAL (
            SELECT x.ctid, x AS earlier, greatest(x.committed + 1, part.log_start) AS first_passed FROM queen.log_consumers x
            WHERE x.partition_id = target.id AND x.consumer_group = p_group OFFSET 0) old_cursor
        WHERE c.ctid = old_cursor.ctid
        -- restarts means that the outcomes above the new position must be deleted. skipped is the outcome of what a seek passes.
        RETURNING target.id, target.position, target.metadata IS NULL OR target.position < (old_cursor.earlier).committed AS restarts,
            CASE WHEN target.metadata IS NULL AND old_cursor.first_passed <= target.position
                THEN queen._run_outcome(old_cursor.earlier, old_cursor.first_passed, target.position, 'skipped') END AS skipped
    )
    SELECT count(*) AS cursors, array_agg(m.id) FILTER (WHERE m.restarts) AS ids,
        array_agg(m.position) FILTER (WHERE m.restarts) AS positions,
        array_agg(m.skipped) FILTER (WHERE (m.skipped).state IS NOT NULL) AS skipped
    INTO r_moved FROM moved m;
    PERFORM queen._forget_endings(p_group, r_moved.ids, r_moved.positions), queen._record_outcomes(r_moved.skipped);
    RETURN r_moved.cursors;
END $$;

/*
 * Removes a cursor's open messages in a range of offsets on an operator's behalf, and returns their number. They do not
 * count as consumed. Those up to p_skipped_to end as skipped, and the caller restarts the others or ends them in another way.
 *
 * Locks:     the caller holds the cursor. Then the rows.
 */
CREATE OR REPLACE FUNCTION queen._skip_open(p_partition_id uuid, p_group text, p_from bigint, p_to bigint, p_skipped_to bigint)
RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers := queen._lock_cursor(p_partition_id, p_group);
    v_outcomes queen._job_outcome[];
    v_count bigint;
BEGIN
    WITH deleted AS (
        DELETE FROM queen.log_open_messages m
        WHERE m.partition_id = p_partition_id AND m.consumer_group = p_group AND m."offset" BETWEEN p_from AND p_to
        RETURNING queen._message_outcome(m, 'skipped') AS outcome
    )
    SELECT array_agg(d.outcome) FILTER (WHERE (d.outcome).last_offset <= p_skipped_to), count(*) INTO v_outcomes, v_count FROM deleted d;
    r_cursor.total_consumed := r_cursor.total_consumed - v_count;
    PERFORM queen._record_outcomes(v_outcomes), queen._store_cursor(r_cursor) WHERE v_count > 0;
    RETURN v_count;
END $$;

-- Moves a locked cursor past a message that an operator has given up on. The caller records the failure.
CREATE OR REPLACE FUNCTION queen._pass_given_up(r_cursor queen.log_consumers, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._cancel_expired(r_cursor, p_offset);
    r_cursor := queen._after_offset(r_cursor, p_offset);
    IF (r_cursor.lease_conflated AND r_cursor.attempt_offset > p_offset) IS NOT TRUE THEN
        r_cursor.attempt_offset := NULL;
        r_cursor.attempt_count := 0;
    END IF;
    r_cursor.isolated_to := NULL;
    r_cursor.handling := NULL;
    PERFORM queen._store_cursor(r_cursor);
END $$;

-- Moves a locked cursor forward to an offset, past messages that are deleted, unreadable or for another group.
CREATE OR REPLACE FUNCTION queen._pass_unreceived(r_cursor queen.log_consumers, p_offset bigint, p_log_start bigint) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_cursor.committed < p_offset THEN
        r_cursor.skipped := queen._unreported(r_cursor, p_log_start);
        r_cursor.committed := p_offset;
        PERFORM queen._store_cursor(r_cursor);
    END IF;
END $$;

-- Returns how many deleted messages the next delivery must report once a cursor has reached the log start, or NULL.
CREATE OR REPLACE FUNCTION queen._unreported(r_cursor queen.log_consumers, p_log_start bigint) RETURNS bigint
LANGUAGE sql IMMUTABLE AS $$
    SELECT nullif(coalesce(r_cursor.skipped, 0) + greatest(p_log_start - r_cursor.committed - 1, 0), 0)
$$;

/*
 * Deletes a group's cursors in the given partitions, with their open messages, outcomes and outputs, and returns their
 * number.
 *
 * Locks:     the cursors in partition id order; then their open messages, and as _forget_endings.
 */
CREATE OR REPLACE FUNCTION queen._delete_cursors(p_ids uuid[], p_group text) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ids uuid[] := ARRAY(
        SELECT x.partition_id FROM queen.log_consumers x WHERE x.consumer_group = p_group AND x.partition_id = ANY (p_ids)
        ORDER BY x.partition_id FOR UPDATE);
BEGIN
    DELETE FROM queen.log_consumers c WHERE c.consumer_group = p_group AND c.partition_id = ANY (v_ids);
    PERFORM queen._forget_endings(p_group, v_ids, array_fill(-1::bigint, ARRAY[cardinality(v_ids)]));
    RETURN cardinality(v_ids);
END $$;
