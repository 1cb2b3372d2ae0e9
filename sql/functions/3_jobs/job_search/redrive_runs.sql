/*
 * Redrives the dead letters of runs, up to the first partition that it would have to wait for. A job belongs to one
 * group, so no other receives the new message.
 *
 * Locks:     the partitions, of which it waits only for the first; then as _move_dead_letters and _rewind.
 */
CREATE OR REPLACE FUNCTION queen._redrive_runs(r_filter queen._job_filter, p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_changes queen._job_changes;
    r_queue queen.queues;
    v_destinations uuid[];
    r_letters record;
    v_results queen.replay_row[];
BEGIN
    PERFORM queen._require_push_unpaused();
    v_destinations := queen._lock_destinations(p_runs);
    r_changes.runs := cardinality(v_destinations);
    SELECT * INTO r_queue FROM queen.queues q WHERE q.id = p_runs[1].queue_id;
    SELECT array_agg(d.id) AS ids, array_agg(v_destinations[u.ordinality]) AS destinations
    INTO r_letters
    FROM unnest(p_runs[:r_changes.runs]) WITH ORDINALITY u CROSS JOIN LATERAL queen._letters_of_run(r_filter, p_runs[u.ordinality]) d
    WHERE r_queue.deleted_at IS NULL;
    IF r_filter.from_step IS NULL THEN
        v_results := ARRAY(
            SELECT x FROM queen._move_dead_letters(r_queue, r_letters.ids, r_letters.destinations, p_only_group => true,
                p_sealed_payload => NULL, p_include_caught => r_filter.includes_caught) x);
    ELSE
        v_results := ARRAY(
            SELECT queen._rewind_dead_letter(r_filter, r_queue, l.id, l.destination)
            FROM unnest(r_letters.ids, r_letters.destinations) l (id, destination));
    END IF;
    -- The result gone means that another transaction has redriven or deleted the dead letter. The reason is the first error.
    SELECT count(*) FILTER (WHERE x.result = 'moved'), count(*) FILTER (WHERE x.result NOT IN ('moved', 'gone')),
        (array_remove(array_agg(x.error), NULL))[1]
    INTO r_changes.changed, r_changes.kept, r_changes.reason FROM unnest(v_results) x;
    RETURN r_changes;
END $$;

/*
 * Returns the partition to which the dead letters of each run go, up to the first that it would have to wait for.
 *
 * Locks:     those partitions. It waits only for the first.
 */
CREATE OR REPLACE FUNCTION queen._lock_destinations(p_runs queen._job_run[]) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_run queen._job_run;
    v_destination uuid;
    v_destinations uuid[] := '{}';
BEGIN
    -- A loop, because it must stop at the first partition that is taken.
    FOREACH r_run IN ARRAY p_runs LOOP
        -- A job without a key can go to another partition of its pool if its own is locked.
        v_destination := CASE WHEN starts_with(r_run.name, queen._spread_prefix('normal'))
            THEN queen._same_or_pooled(r_run.partition_id) ELSE r_run.partition_id END;
        IF v_destinations = '{}' THEN -- the first
            PERFORM FROM queen.log_partitions p WHERE p.id = v_destination FOR NO KEY UPDATE;
        ELSE
            PERFORM FROM queen.log_partitions p WHERE p.id = v_destination FOR NO KEY UPDATE SKIP LOCKED;
            EXIT WHEN NOT FOUND;
        END IF;
        v_destinations := array_append(v_destinations, v_destination);
    END LOOP;
    RETURN v_destinations;
END $$;

-- Returns in order the dead letters of a run. After a seek, a message can have several, but it is one job. The function is inlined.
CREATE OR REPLACE FUNCTION queen._letters_of_run(r_filter queen._job_filter, r_run queen._job_run)
RETURNS TABLE (id uuid, headers text)
LANGUAGE sql STABLE AS $$
    SELECT DISTINCT ON (x."offset") x.id, x.headers
    FROM (
        SELECT y.id, y.headers, y."offset", y.failed_at FROM queen.log_dlq y
        WHERE y.partition_id = r_run.partition_id AND y."offset" >= lower(r_run.offsets) AND y."offset" < upper(r_run.offsets)
          AND y."offset" <@ r_run.offsets AND y.consumer_group = r_run.consumer_group OFFSET 0) x
    WHERE x.failed_at < r_filter.arrived_before -- one that has failed after the action began is left alone
    ORDER BY x."offset", x.failed_at DESC
$$;

-- Returns the entries that a redrive by filters forgets when it rewinds a job, or NULL if it leaves the job.
CREATE OR REPLACE FUNCTION queen._entries_to_rewind(r_letter queen.log_dlq, p_from_step text) RETURNS queen.job_journal[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_journal queen._journal_key := queen._journal_of(r_letter.partition_id, r_letter."offset");
BEGIN
    IF queen._rewind_error(r_letter, p_from_step) IS NOT NULL THEN
        RETURN NULL;
    END IF;
    RETURN queen._entries_to_forget(r_journal.partition_id, r_journal."offset", p_from_step);
END $$;

/*
 * Redrives a dead letter, and rewinds its job to r_filter.from_step.
 *
 * Locks:     the caller holds the destination. As _move_dead_letters and _rewind.
 */
CREATE OR REPLACE FUNCTION queen._rewind_dead_letter(r_filter queen._job_filter, r_queue queen.queues, p_id uuid, p_destination uuid)
RETURNS queen.replay_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_letter queen.log_dlq := (SELECT x FROM queen.log_dlq x WHERE x.id = p_id);
    -- This is read first, because the move deletes the entries whose failure has ended the job, and from_step can be one of them.
    v_forgotten queen.job_journal[] := queen._entries_to_rewind(r_letter, r_filter.from_step);
    r_status queen.job_row_v2;
    r_result queen.replay_row;
BEGIN
    SELECT * INTO r_status FROM queen._message_jobs(r_letter.partition_id, r_letter."offset",
        r_letter.transaction_id, r_letter.consumer_group, clock_timestamp())
    WHERE v_forgotten IS NOT NULL;
    SELECT * INTO r_result FROM queen._move_dead_letters(r_queue, ARRAY[p_id], ARRAY[p_destination], p_only_group => true,
        p_sealed_payload => NULL, p_include_caught => r_filter.includes_caught, p_from_step => r_filter.from_step);
    IF r_result.result = 'moved' THEN
        PERFORM queen._rewind(r_status, v_forgotten);
    END IF;
    RETURN r_result;
END $$;
