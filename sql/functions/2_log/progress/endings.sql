-- The part of _states for offsets that the group has finished, or that are deleted. p_canceled are those that have a
-- cancellation.
--
-- Returns a row for each state that occurs; state.sql defines them. A rule is a description, a state and the offsets to which it
-- applies.
CREATE OR REPLACE FUNCTION queen._endings(
    r_partition queen.log_partitions,
    r_cursor queen.log_consumers,
    p_offsets int8multirange,
    p_canceled int8multirange
) RETURNS TABLE (state text, offsets int8multirange)
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_recorded record;
    v_from bigint := lower(p_offsets);
    v_to bigint := upper(p_offsets) - 1;
    v_deleted int8multirange := queen._offsets(v_from, r_partition.log_start - 1) + queen._gaps(r_partition, v_from, upper(p_offsets) - 1);
    v_older int8multirange; -- the offsets from before the group's start
    v_rules queen._state_rule[];
    r_rule queen._state_rule;
BEGIN
    -- Collect the recorded offsets by kind. replaced are those that a conflated delivery has replaced, and shares_letter the runs whose
    -- delivered message has a dead letter. letters have a dead letter of their own, and unrecorded have one without an outcome.
    SELECT * INTO r_recorded
    FROM (
        SELECT coalesce(range_agg(o.run) FILTER (WHERE o.state = 'canceled'), '{}') AS canceled,
            coalesce(range_agg(o.run) FILTER (WHERE o.state = 'skipped'), '{}') AS skipped,
            coalesce(range_agg(o.run) FILTER (WHERE o.state = 'dead_letter'), '{}') AS failed,
            coalesce(range_agg(o.run) FILTER (WHERE o.state = 'redriven'), '{}') AS redriven,
            coalesce(range_agg(o.run - queen._just(o.replaced_by)) FILTER (WHERE o.replaced_by IS NOT NULL), '{}') AS replaced,
            coalesce(range_agg(o.run) FILTER (WHERE o.replaced_by IS NOT NULL
                AND queen._has_letter(r_partition.id, o.replaced_by, r_cursor.consumer_group)), '{}') AS shares_letter
        FROM (
            SELECT x.state, x.replaced_by, int8range(coalesce(x.first_offset, x."offset"), x."offset", '[]') AS run
            FROM queen.log_outcomes x
            WHERE x.partition_id = r_partition.id AND x.consumer_group = r_cursor.consumer_group AND x.state <> 'completed'
              -- An outcome is stored under the last offset of its run, so the one that includes v_to can lie beyond it.
              AND x."offset" BETWEEN v_from AND coalesce((
                SELECT y."offset" FROM queen.log_outcomes y
                WHERE y.partition_id = r_partition.id AND y.consumer_group = r_cursor.consumer_group AND y."offset" >= v_to
                ORDER BY y."offset" LIMIT 1), v_to)
        ) o
    ) outcomes, (
        SELECT coalesce(range_agg(queen._just(d."offset")), '{}') AS letters,
            coalesce(range_agg(queen._just(d."offset")) FILTER (WHERE NOT d.has_outcome), '{}') AS unrecorded
        FROM queen.log_dlq d
        WHERE d.partition_id = r_partition.id AND d."offset" BETWEEN v_from AND v_to AND d.consumer_group = r_cursor.consumer_group
    ) letters;
    -- sought_past has the offsets that seeks of release 5 or earlier have skipped.
    v_older := queen._offsets(v_from, r_cursor.first_received - 1) - coalesce(r_cursor.sought_past, '{}');
    -- A cancellation also counts for a message that was skipped or is older than the group, and if it preceded the ending.
    r_recorded.canceled := r_recorded.canceled + p_canceled * (r_recorded.skipped + v_older);
    IF NOT isempty(p_canceled * p_offsets - r_recorded.canceled) THEN
        r_recorded.canceled := r_recorded.canceled
            + queen._canceled_before_end(r_partition.id, r_cursor.consumer_group, p_canceled * p_offsets - r_recorded.canceled);
    END IF;
    -- As in _states, each offset gets the state of the first rule that includes it.
    v_rules := ARRAY[
        ('deleted, but has a dead letter', 'dead_letter', v_deleted * r_recorded.letters),
        ('deleted', 'unknown', v_deleted),
        ('canceled', 'canceled', r_recorded.canceled),
        ('failed, and has a dead letter', 'dead_letter',
            r_recorded.letters * (r_recorded.failed + r_recorded.redriven - r_recorded.replaced)),
        ('replaced by one that has a dead letter', 'dead_letter', r_recorded.shares_letter),
        ('failed in a deleted group of this name', 'dead_letter', r_recorded.letters * v_older),
        ('failed, and has no dead letter', 'discarded', r_recorded.failed),
        ('redriven', 'redriven', r_recorded.redriven),
        ('passed by a seek', 'skipped', r_recorded.skipped)
    ]::queen._state_rule[];
    IF r_cursor.sought_past IS NOT NULL OR NOT isempty(r_recorded.unrecorded) THEN
        v_rules := v_rules || queen._older_rules(r_cursor, r_recorded.unrecorded, p_canceled);
    END IF;
    FOREACH r_rule IN ARRAY v_rules || ARRAY[
        ('older than the group', 'unknown', v_older),
        ('any other finished one', 'completed', p_offsets)
    ]::queen._state_rule[] LOOP
        state := r_rule.state;
        offsets := p_offsets * r_rule.offsets;
        CONTINUE WHEN isempty(offsets);
        p_offsets := p_offsets - offsets;
        RETURN NEXT;
    END LOOP;
END $$;

-- Returns those of the given offsets that were canceled before their end, except where the message's own handler has
-- completed it. Such an ending did not know of the cancellation, which had not committed or was for a replaced message.
CREATE OR REPLACE FUNCTION queen._canceled_before_end(p_partition_id uuid, p_group text, p_offsets int8multirange)
RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT coalesce(range_agg(queen._just(x."offset")), '{}')
        FROM queen.log_cancellations x CROSS JOIN LATERAL queen._outcome_at(p_partition_id, p_group, x."offset") o
        WHERE x.partition_id = p_partition_id AND x."offset" >= lower(p_offsets) AND x."offset" < upper(p_offsets)
          AND x."offset" <@ p_offsets AND x.consumer_group IN ('', p_group) AND x.canceled_at <= o.finished_at
          AND (o.state <> 'completed' OR o.started_at IS NULL OR o.replaced_by <> x."offset"));
END $$;

-- Returns the outcome whose run includes an offset, or no row. The function is inlined.
CREATE OR REPLACE FUNCTION queen._outcome_at(p_partition_id uuid, p_group text, p_offset bigint) RETURNS SETOF queen.log_outcomes
LANGUAGE sql STABLE AS $$
    SELECT *
    FROM (
        SELECT * FROM queen.log_outcomes x WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group AND x."offset" >= p_offset
        ORDER BY x."offset" LIMIT 1
    ) o
    WHERE coalesce(o.first_offset, o."offset") <= p_offset
$$;

-- Reports whether a message has a dead letter in a group, or in any if that is NULL.
CREATE OR REPLACE FUNCTION queen._has_letter(p_partition_id uuid, p_offset bigint, p_group text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.log_dlq d
        WHERE d.partition_id = p_partition_id AND d."offset" = p_offset AND queen._matches_group(d.consumer_group, p_group));
END $$;
