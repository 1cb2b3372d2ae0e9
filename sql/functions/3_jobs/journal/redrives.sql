-- What a redrive does to a journal. A worker marks the entries whose failure has ended its run, and every redrive forgets those. A
-- rewind is a redrive that also forgets an entry of the operator's choice and all later ones.

/*
 * Returns the entries that a redrive forgets, or a rewind to p_from_step unless that is NULL.
 *
 * Raises:    QN400 if the journal has no step, wait or spawn of that name.
 */
CREATE OR REPLACE FUNCTION queen._entries_to_forget(p_partition_id uuid, p_offset bigint, p_from_step text) RETURNS queen.job_journal[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- Where the rewind begins. All three are NULL in a plain redrive.
    v_from_call integer; -- as _rewind_order counts
    v_from_position integer; -- for signals, which count by their arrival
    v_since timestamptz; -- for a step that has committed by itself, and so has no position
BEGIN
    IF p_from_step IS NOT NULL THEN
        SELECT min(queen._rewind_order(e)) FILTER (WHERE e.position > 0), min(e.position) FILTER (WHERE e.position > 0),
            min(e.created_at) FILTER (WHERE e.position = 0)
        INTO v_from_call, v_from_position, v_since FROM queen.job_journal e
        WHERE e.partition_id = p_partition_id AND e."offset" = p_offset AND e.name = p_from_step COLLATE "C"
          AND NOT queen._is_sent(e.kind) AND e.kind NOT IN ('rewind', 'mailbox_end');
        IF v_from_call IS NULL AND v_since IS NULL THEN
            PERFORM queen._raise('QN400', format('the job has no step, wait or spawn %s', to_json(left(p_from_step, 255))), 'fromStep');
        END IF;
    END IF;
    RETURN ARRAY(
        -- Only the keys, because a whole row would fetch its value.
        WITH entries AS MATERIALIZED (
            SELECT x.kind, x.name, x.number, x.state, (
                -- Every redrive forgets the marked entries, the errors of steps that have not ended, and the end of the mailbox.
                x.reopened OR x.state = 'retrying' OR x.kind = 'mailbox_end'
                -- The others apply only to a rewind, because their bounds are NULL otherwise.
                OR x.created_at >= v_since
                OR CASE WHEN x.kind = 'signal' THEN x.position >= v_from_position ELSE queen._rewind_order(x) >= v_from_call END
                OR (x.kind = 'step' AND x.state = 'started' AND p_from_step IS NOT NULL) -- it has committed by itself
                -- The signal of the chosen wait, which can have arrived before that began.
                OR (x.kind = 'signal' AND x.name = p_from_step COLLATE "C")) IS TRUE AS is_forgotten
            FROM queen.job_journal x
            WHERE x.partition_id = p_partition_id AND x."offset" = p_offset AND x.kind NOT IN ('rewind', 'mailbox_value')
        )
        -- A wait has no copy of its signal's value, so it cannot outlast the signal.
        SELECT f FROM entries entry CROSS JOIN LATERAL queen._entry(p_partition_id, p_offset, entry.kind, entry.name, entry.number) f
        WHERE entry.is_forgotten
           OR (entry.kind = 'signal_wait' AND entry.state = 'completed'
           AND entry.name IN (SELECT s.name FROM entries s WHERE s.kind = 'signal' AND s.is_forgotten)));
END $$;

/*
 * Deletes entries of one journal. The failed children of a forgotten wait are to run again, and the repeated wait does not end
 * before a check has arranged that. The values that the entries have taken from the mailbox are unread again.
 *
 * Locks:     the entries, and those values.
 * Bounds:    the entries, and those children.
 */
CREATE OR REPLACE FUNCTION queen._forget_entries(p_entries queen.job_journal[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._put_back_values(p_entries);
    WITH deleted AS (
        DELETE FROM queen.job_journal d WHERE d.ctid = ANY (ARRAY(
            SELECT e.ctid FROM unnest(p_entries) forgotten CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.job_journal x
                WHERE x.partition_id = forgotten.partition_id AND x."offset" = forgotten."offset"
                  AND x.kind = forgotten.kind AND x.name = forgotten.name
                  AND x.number = forgotten.number
                  AND x.created_at = forgotten.created_at -- a signal may have been replaced
                OFFSET 0) e))
        RETURNING d.partition_id, d."offset", d.kind, d.name
    )
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, redriven, redrives)
    SELECT wait.partition_id, wait."offset", wait.name, child.item, true AS redriven, true AS redrives
    FROM (SELECT DISTINCT * FROM deleted d WHERE d.kind = 'child_wait') wait
    CROSS JOIN LATERAL (
        SELECT x.item FROM queen.job_children x
        WHERE x.partition_id = wait.partition_id AND x."offset" = wait."offset" AND x.name = wait.name
          AND x.state NOT IN ('unfinished', 'completed')
        OFFSET 0) child;
END $$;

/*
 * Forgets what a redrive of dead letters forgets.
 *
 * Locks:     the caller holds the dead letters. The entries, SKIP LOCKED, because a worker that hangs in a step can hold one.
 */
CREATE OR REPLACE FUNCTION queen._forget_failures(p_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._forget_entries(ARRAY(
        SELECT forgotten FROM unnest(queen._entries_to_forget(journal.partition_id, journal."offset", p_from_step => NULL)) forgotten
        WHERE (
            SELECT true FROM queen.job_journal x
            WHERE x.partition_id = forgotten.partition_id AND x."offset" = forgotten."offset"
              AND x.kind = forgotten.kind AND x.name = forgotten.name
              AND x.number = forgotten.number
            FOR UPDATE SKIP LOCKED)))
    FROM unnest(p_ids) given (id)
    CROSS JOIN LATERAL (
        -- The dead letter of a timer has the offset -1, and its job has not run.
        SELECT x.partition_id, x."offset" FROM queen.log_dlq x WHERE x.id = given.id AND (x."offset" >= 0) IS TRUE OFFSET 0) letter
    CROSS JOIN LATERAL queen._journal_of(letter.partition_id, letter."offset") journal
    WHERE (SELECT true FROM queen.job_journal e WHERE e.partition_id = journal.partition_id
        AND e."offset" = journal."offset" LIMIT 1);
END $$;

/*
 * Completes the rewind of a job whose dead letter has just been redriven. r_status is from before that.
 *
 * Locks:     the forgotten entries, the values that they have taken from the mailbox, and the entries whose totals change.
 * Bounds:    the journal, the failed children of the forgotten waits, and the values that the forgotten steps have emitted.
 *            Checks do the work for the children of forgotten spawns.
 */
CREATE OR REPLACE FUNCTION queen._rewind(r_status queen.job_row_v2, p_entries queen.job_journal[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_journal queen._journal_key := queen._journal_of(r_status.partition_id, r_status."offset");
BEGIN
    UPDATE queen.log_redrives x SET rewound = true
    WHERE x.origin_partition_id = r_status.partition_id AND x.origin_offset = r_status."offset";
    PERFORM queen._forget_entries(p_entries), queen._recount_entries(r_journal);
    PERFORM queen._forget_spawn(e) FROM unnest(p_entries) e WHERE e.kind = 'spawn';
    PERFORM queen._retract_emitted(r_journal.partition_id, r_journal."offset", step)
    FROM unnest(queen._unfinished_emitters(r_journal)) step;
    -- A forgotten step can be in the generator of a spawn that is kept. That must read its items again.
    UPDATE queen.job_journal s SET state = 'started', ended_at = NULL
    WHERE s.partition_id = r_journal.partition_id AND s."offset" = r_journal."offset" AND s.kind = 'spawn' AND EXISTS (
        SELECT FROM unnest(p_entries) e WHERE e.kind <> 'signal' AND e.created_at > s.created_at AND e.created_at < s.ended_at);
END $$;

/*
 * Takes deleted entries out of the totals of the others, which can have been written later although they were called earlier.
 *
 * Locks:     the entries whose totals change.
 */
CREATE OR REPLACE FUNCTION queen._recount_entries(r_journal queen._journal_key) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_totals record;
BEGIN
    -- An entry's position is also the count of the entries up to it, and total_bytes the size of their values.
    FOR r_totals IN
        SELECT * FROM (
            SELECT x.ctid AS row_id, x.position, x.total_bytes, rank() OVER written AS entries,
                sum(queen._value_bytes(x.value, x.encrypted)) OVER written AS bytes
            FROM queen.job_journal x
            WHERE x.partition_id = r_journal.partition_id AND x."offset" = r_journal."offset" AND x.position > 0
            WINDOW written AS (ORDER BY x.position)) t
        WHERE t.entries < t.position OR t.bytes < t.total_bytes
    LOOP
        UPDATE queen.job_journal e
        -- Without a call_number, the position counts as that, so store it before the position changes.
        SET call_number = queen._call_of(e), position = least(e.position, r_totals.entries),
            total_bytes = least(e.total_bytes, r_totals.bytes)
        WHERE e.ctid = r_totals.row_id;
    END LOOP;
END $$;

-- Identifies the latest rewind of the job of a message, or returns NULL if it has had none.
CREATE OR REPLACE FUNCTION queen._latest_rewind(p_partition_id uuid, p_offset bigint) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_redrive queen.log_redrives;
BEGIN
    -- Follow the redrives backward, up to one that was a rewind, or to the job's first message or timer.
    LOOP
        SELECT * INTO r_redrive FROM queen.log_redrives x WHERE x.partition_id = p_partition_id AND x."offset" = p_offset;
        IF r_redrive.rewound OR (r_redrive.origin_offset >= 0) IS NOT TRUE THEN
            RETURN CASE WHEN r_redrive.rewound THEN concat_ws('/', p_partition_id, p_offset) END;
        END IF;
        p_partition_id := r_redrive.origin_partition_id;
        p_offset := r_redrive.origin_offset;
    END LOOP;
END $$;
