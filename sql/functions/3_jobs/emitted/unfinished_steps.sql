-- Steps whose values are not final.

-- Reports whether the journal has the result or the final error of a step.
CREATE OR REPLACE FUNCTION queen._has_step_ended(r_journal queen._journal_key, p_step text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen._entry(r_journal.partition_id, r_journal."offset", 'step', p_step, 0) e WHERE e.state IN ('completed', 'failed'));
END $$;

/*
 * Returns the names of the steps that have emitted values and have not ended, or NULL.
 *
 * Bounds:    a few index lookups for each step that has emitted.
 */
CREATE OR REPLACE FUNCTION queen._unfinished_emitters(r_journal queen._journal_key) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        -- Find the distinct names with one index lookup each, beginning after the empty one, which is that of a job without steps.
        WITH RECURSIVE steps (name) AS (
            SELECT '' COLLATE "C"
            UNION ALL
            SELECT following.step FROM steps CROSS JOIN LATERAL (
                SELECT e.step FROM queen.job_emitted e
                WHERE e.partition_id = r_journal.partition_id AND e."offset" = r_journal."offset" AND e.step > steps.name
                ORDER BY e.step LIMIT 1) following
        )
        SELECT array_agg(steps.name)
        FROM steps CROSS JOIN LATERAL queen._last_emitted(r_journal.partition_id, r_journal."offset", steps.name) latest
        WHERE steps.name <> '' AND latest.kind <> 'retraction' AND NOT queen._has_step_ended(r_journal, steps.name));
END $$;
