-- For each group, a message is in one of these states. It is unfinished while it lies above the cursor or is open.
--
--   State      Meaning                                          Becomes                          As a job     As a message
--   pending    waits for its first delivery                     queued, running, any ending      pending      pending
--   queued     is leased, behind others of an ordered batch     pending, retrying, running       pending      processing
--   running    is leased, or a message that replaces it is      retrying, canceling, any ending  running      processing
--   retrying   was delivered, and its lease has ended           queued, running, any ending      retrying     pending
--   canceling  is canceled, but leased or its end is deferred   completed, canceled              canceling    processing
--
-- The other states are endings. A seek back, or the deletion of the group, makes the message pending again unless it
-- has been canceled, and deletes its outcome and output. Retention makes it unknown unless it has a dead letter.
--
--   completed    an ack has completed it, or the message that replaced it                        completed    completed
--   dead_letter  it has failed for good, and the dead letter exists                              dead_letter  dead_letter
--   discarded    likewise, but no dead letter was kept, or it has been deleted                   dead_letter  dead_letter
--   redriven     its dead letter has become a new message, which the job follows                 unknown      completed
--   canceled     see cancel.sql and expiry.sql; possibly before the cursor reaches it            canceled     canceled
--   skipped      a seek has passed it                                                            canceled     completed
--   unknown      it is deleted, older than the group, or redriven to another group alone         unknown      completed
--
-- Each ending is recorded in log_outcomes by finish.sql, except for a completion on a queue that no task has defined. A
-- finished message from the cursor's first_received on that has no outcome is therefore completed.

-- Returns the name of a state in the column "As a job".
CREATE OR REPLACE FUNCTION queen._job_word(p_state text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE p_state WHEN 'queued' THEN 'pending' WHEN 'discarded' THEN 'dead_letter' WHEN 'redriven' THEN 'unknown'
        WHEN 'skipped' THEN 'canceled' ELSE p_state END
$$;

-- Returns the name of a state in the column "As a message".
CREATE OR REPLACE FUNCTION queen._message_word(p_state text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_state IN ('queued', 'running', 'canceling') THEN 'processing' WHEN p_state = 'retrying' THEN 'pending'
        WHEN p_state = 'discarded' THEN 'dead_letter' WHEN p_state IN ('redriven', 'skipped', 'unknown') THEN 'completed'
        ELSE p_state END
$$;

/*
 * Defines the states of the offsets from p_from to p_to for a group, and returns a row for each state that occurs. If
 * the group does not read the queue, or is NULL, they are as for a group that has received nothing.
 *
 * Isolation: any; all reads use one snapshot.
 * Bounds:    the open messages, cancellations, dead letters, redrives and outcomes other than completed in the range.
 */
CREATE OR REPLACE FUNCTION queen._states(p_partition_id uuid, p_group text, p_from bigint, p_to bigint, p_now timestamptz)
RETURNS TABLE (state text, offsets int8multirange)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_stored record;
    r_delivered record;
    r_cursor queen.log_consumers;
    v_unassigned int8multirange := queen._offsets(p_from, p_to);
    v_for_other_groups int8multirange := '{}';
    v_unfinished int8multirange;
    v_expired int8multirange := '{}';
    v_deferred int8multirange := '{}';
    r_rule queen._state_rule;
BEGIN
    -- Read the partition, the cursor and the cancellations, and then work out the sets of offsets that the rules need.
    SELECT p AS part, (SELECT x FROM queen.log_consumers x WHERE x.partition_id = p.id AND x.consumer_group = p_group) AS cursor,
        cancellations.canceled, cancellations.deferred
    INTO r_stored FROM queen.log_partitions p, (
        SELECT coalesce(range_agg(queen._just(x."offset")), '{}') AS canceled,
            range_agg(queen._just(x."offset")) FILTER (WHERE x.mode = 'deferred') AS deferred
        FROM queen.log_cancellations x
        WHERE x.partition_id = p_partition_id AND x."offset" BETWEEN p_from AND p_to AND x.consumer_group IN ('', p_group)) cancellations
    WHERE p.id = p_partition_id;
    r_cursor := r_stored.cursor;
    IF r_cursor.partition_id IS NULL THEN -- act as if the group had a cursor at its starting position
        r_cursor.partition_id := p_partition_id;
        r_cursor.consumer_group := p_group;
        r_cursor.committed := coalesce((
            SELECT g.committed FROM queen._read_positions(p_partition_id, (r_stored.part).queue_id) g
            WHERE g.consumer_group = p_group), -1);
        r_cursor.first_received := r_cursor.committed + 1;
    END IF;
    -- Up to restricted_to, a message may have been redriven to a single group.
    IF (r_stored.part).restricted_to >= p_from THEN
        SELECT coalesce(range_agg(queen._just(x."offset")), '{}') INTO v_for_other_groups FROM queen.log_redrives x
        WHERE x.partition_id = p_partition_id AND x."offset" BETWEEN greatest(p_from, (r_stored.part).log_start) AND p_to
          AND x.consumer_group <> p_group AND (SELECT s.only_group <> p_group FROM queen._segment_at(p_partition_id, x."offset") s);
    END IF;
    r_delivered := queen._delivered_offsets(r_cursor, (r_stored.part).log_start, p_from, p_to, p_now);
    v_unfinished := (queen._offsets(r_cursor.committed + 1, p_to) + r_delivered.open) * queen._offsets((r_stored.part).log_start, p_to);
    IF (r_stored.part).last_gap > r_cursor.committed THEN
        v_unfinished := v_unfinished - queen._gaps(r_stored.part, greatest(p_from, r_cursor.committed + 1), p_to);
    END IF;
    IF v_unfinished && v_unassigned THEN
        v_expired := queen._expired_offsets(r_cursor, v_unfinished * v_unassigned, p_now);
    END IF;
    -- A job that is canceled or has expired stays canceling while its hook has yet to run.
    IF r_stored.deferred IS NOT NULL THEN
        v_deferred := queen._deferred_offsets(r_stored.part, r_cursor, r_stored.deferred, v_unfinished);
    END IF;
    IF NOT isempty(v_expired) THEN
        v_deferred := v_deferred
            + queen._expired_before_hook((r_stored.part).queue_id, p_partition_id, p_group, v_expired - r_stored.canceled);
    END IF;

    -- Each offset gets the state of the first rule that includes it. Between sets of offsets, * is the intersection and + the union.
    FOREACH r_rule IN ARRAY ARRAY[
        ('redriven to another group', 'unknown', v_for_other_groups),
        ('canceled during its lease, or before its hook', 'canceling', v_unfinished * r_stored.canceled * r_delivered.leased + v_deferred),
        ('canceled or expired', 'canceled', v_unfinished * r_stored.canceled + v_expired),
        ('its handler has it', 'running', v_unfinished * r_delivered.running),
        ('leased behind others', 'queued', v_unfinished * r_delivered.leased),
        ('delivered before', 'retrying', v_unfinished * r_delivered.retrying),
        ('any other unfinished one', 'pending', v_unfinished)
    ]::queen._state_rule[] LOOP
        state := r_rule.state;
        offsets := v_unassigned * r_rule.offsets;
        CONTINUE WHEN isempty(offsets);
        v_unassigned := v_unassigned - offsets;
        RETURN NEXT;
    END LOOP;
    IF NOT isempty(v_unassigned) THEN
        RETURN QUERY SELECT * FROM queen._endings(r_stored.part, r_cursor, v_unassigned, r_stored.canceled);
    END IF;
END $$;

-- Returns how often a cursor's next message has been delivered. As in a pop, deliveries behind another message of a
-- batch count as one.
CREATE OR REPLACE FUNCTION queen._deliveries(
    r_cursor queen.log_consumers,
    p_next_offset bigint
) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_next_offset = r_cursor.attempt_offset THEN r_cursor.attempt_count
                WHEN p_next_offset BETWEEN r_cursor.attempt_offset AND r_cursor.attempt_end THEN 1
                ELSE 0 END
$$;

-- Returns what has the lease, attempts and last error of a message: its open row if there is one, or else the cursor.
CREATE OR REPLACE FUNCTION queen._cursor_at(r_cursor queen.log_consumers, p_offset bigint) RETURNS queen.log_consumers
LANGUAGE sql STABLE AS $$
    SELECT coalesce(queen._open_cursor(r_cursor.partition_id, r_cursor.consumer_group, r_cursor.next_due, p_offset),
        r_cursor)
$$;
