-- A patch records whether a job takes the new branch of a changed function. It can be added in the middle of a journal, where no
-- number is free, so it shares the call_number of the last entry that its run has reached.

/*
 * Reports whether a journal has a step, wait or spawn that follows those which a run has reached. p_call is the number that the
 * run would give to its next call.
 *
 * Locks:     _journal_lock, exclusively. That waits for a step's transaction from an earlier lease, which could still commit.
 * Isolation: READ COMMITTED.
 * Bounds:    the journal.
 */
CREATE OR REPLACE FUNCTION queen._has_passed(r_job queen._held_job, p_call integer) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM pg_advisory_xact_lock(queen._journal_lock(r_job.journal_id, r_job.journal_offset));
    -- A run is usually at the end of its journal, which can be told without sorting the entries.
    IF NOT EXISTS (
        SELECT FROM queen.job_journal e
        WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset
          AND (queen._call_of(e) >= p_call OR e.position = 0)) THEN
        RETURN false;
    END IF;
    RETURN EXISTS (
        WITH calls AS MATERIALIZED (
            SELECT e.kind, e.position, e.created_at, e.ended_at, queen._call_of(e) AS call,
                rank() OVER (PARTITION BY queen._call_of(e) ORDER BY e.position) > 1 AS was_inserted
            FROM queen.job_journal e
            WHERE e.partition_id = r_job.journal_id AND e."offset" = r_job.journal_offset AND NOT queen._is_sent(e.kind)
              AND e.kind NOT IN ('patch', 'hook', 'rewind', 'mailbox_end')
        ), reached_spawns AS (
            -- A replay skips the generator of a completed spawn, so it has also reached the entries from before that spawn's end.
            -- That does not hold for a spawn which later code has inserted before an existing entry, and which shares its number.
            SELECT coalesce(max(s.ended_at), '-infinity') AS ended_at FROM calls s
            WHERE s.kind = 'spawn' AND s.call < p_call AND NOT s.was_inserted
        )
        SELECT FROM calls, reached_spawns
        WHERE (calls.call >= p_call AND calls.created_at > reached_spawns.ended_at)
           OR calls.position = 0); -- a step that has committed by itself has no number, and no run gets past it
END $$;

-- Orders the entries for a rewind: a patch lies between the call whose number it shares and the next one. The function is inlined.
-- For example, the calls 3 and 4 have the orders 6 and 8, and a patch between them has 7.
CREATE OR REPLACE FUNCTION queen._rewind_order(r_entry queen.job_journal) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT 2 * queen._call_of(r_entry) + (r_entry.kind = 'patch')::integer
$$;
