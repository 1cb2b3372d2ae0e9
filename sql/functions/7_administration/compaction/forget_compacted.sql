/*
 * Deletes what is recorded about the messages just removed from the middle of a log. An old key or job can keep the
 * log start in place for ever, so retention would never call _forget_jobs for them.
 * The outcome of a dead letter stays.
 *
 * Locks:     the rows, SKIP LOCKED.
 * Bounds:    the rows of the rewritten segments.
 */
CREATE OR REPLACE FUNCTION queen._forget_compacted(p_partition_id uuid, p_offsets int8multirange) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_gap record;
BEGIN
    -- There is nothing to do in a partition without any such records.
    IF NOT EXISTS (
        SELECT FROM queen.log_outcomes x WHERE x.partition_id = p_partition_id
        UNION ALL SELECT FROM queen.log_cancellations x WHERE x.partition_id = p_partition_id
        UNION ALL SELECT FROM queen.log_timer_outcomes x WHERE x.partition_id = p_partition_id
        UNION ALL SELECT FROM queen.job_journal x WHERE x.partition_id = p_partition_id
        UNION ALL SELECT FROM queen.job_emitted x WHERE x.partition_id = p_partition_id
        UNION ALL SELECT FROM queen.log_redrives x WHERE x.partition_id = p_partition_id) THEN
        RETURN;
    END IF;
    PERFORM queen._delete_outputs(array_agg(p_partition_id), array_agg(lower(u)), array_agg(upper(u)), p_group => NULL, p_max => NULL)
    FROM unnest(queen._unneeded_outputs(p_partition_id, p_offsets)) u;
    FOR r_gap IN SELECT lower(gap) AS first, upper(gap) AS below FROM unnest(p_offsets) gap LOOP
        -- The job of a message goes on, and keeps its records, if it has a dead letter or has been redriven.
        DELETE FROM queen.log_cancellations d WHERE d.ctid = ANY (ARRAY(
            SELECT x.ctid FROM queen.log_cancellations x
            WHERE x.partition_id = p_partition_id AND x."offset" >= r_gap.first AND x."offset" < r_gap.below
              AND NOT queen._job_goes_on(p_partition_id, x."offset")
            FOR UPDATE SKIP LOCKED));
        -- An outcome covers a run of offsets, and is deleted when none of them has a message. The last run may end behind
        -- the gap.
        DELETE FROM queen.log_outcomes d WHERE d.ctid = ANY (ARRAY(
            SELECT emptied.ctid
            FROM queen.log_consumers reader
            CROSS JOIN LATERAL (
                SELECT run.ctid FROM queen.log_outcomes run
                WHERE run.partition_id = p_partition_id AND run.consumer_group = reader.consumer_group
                  AND run."offset" >= r_gap.first
                  AND run."offset" <= coalesce((
                      SELECT last_run."offset" FROM queen._outcome_at(p_partition_id, reader.consumer_group, r_gap.below - 1) last_run
                  ), r_gap.below - 1)
                  -- Either the run lies within the gap, or the first stored message from its start on lies after its end.
                  AND ((coalesce(run.first_offset, run."offset") >= r_gap.first AND run."offset" < r_gap.below) OR (
                      SELECT first_stored.at > run."offset"
                      FROM queen._message_offsets(p_partition_id, reader.consumer_group,
                          coalesce(run.first_offset, run."offset"), 1) first_stored))
                  AND NOT queen._job_goes_on(p_partition_id, run."offset")
                FOR UPDATE SKIP LOCKED
            ) emptied
            WHERE reader.partition_id = p_partition_id));
    END LOOP;
    PERFORM queen._forget_references(array_agg(p_partition_id), array_agg(lower(gap)), array_agg(upper(gap))) FROM unnest(p_offsets) gap;
END $$;

-- Returns the offsets whose outputs no job needs now that p_removed are gone. In a conflating group, the jobs that a message
-- has replaced share its output, so that is deleted with the last of them, which may be an earlier message.
CREATE OR REPLACE FUNCTION queen._unneeded_outputs(p_partition_id uuid, p_removed int8multirange) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_queue_id uuid := (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = p_partition_id);
    v_groups text[] := ARRAY(
        SELECT c.consumer_group FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND queen._conflates(v_queue_id, c.consumer_group));
BEGIN
    RETURN (
        -- The offsets of the shared outputs of the runs at both ends of each gap. Only those runs can reach beyond it.
        WITH shared AS (
            SELECT DISTINCT outcome.replaced_by AS at
            FROM unnest(v_groups) group_name, unnest(p_removed) gap, unnest(ARRAY[lower(gap), upper(gap) - 1]) edge,
                queen._outcome_at(p_partition_id, group_name, edge) outcome
            WHERE outcome.replaced_by BETWEEN outcome.first_offset AND outcome."offset")
        -- + and - are the union and difference of multiranges, and _just is the range of one offset.
        SELECT p_removed + coalesce(range_agg(queen._just(shared.at)), '{}')
            -- An output stays while one of the jobs that share it is still stored.
            - coalesce(range_agg(queen._just(shared.at)) FILTER (WHERE EXISTS (
                SELECT FROM unnest(v_groups) group_name,
                    queen._outcome_at(p_partition_id, group_name, shared.at) outcome,
                    queen._message_offsets(p_partition_id, group_name, outcome.first_offset, 1) first_stored
                WHERE outcome.replaced_by = shared.at AND first_stored.at <= outcome."offset")), '{}')
        FROM shared);
END $$;
