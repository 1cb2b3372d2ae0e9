-- A job with steps that has undone its work keeps its failure when it is redriven, so it would only fail again and repeat its
-- on_failure. A redrive by filters leaves it, unless it rewinds the job far enough. To *rewind* a job is to forget the entries
-- of its journal from the step p_from_step on, so that they run again.

/*
 * Returns the reason why a redrive by filters leaves a dead letter, or NULL. p_from_step is NULL for a redrive without a rewind.
 *
 * The journal does not tell a failure that has ended its job from one that the function has caught for good, so the job's error
 * decides. The clients name the remedy in it. If it is encrypted, its type and the marks of the journal must do.
 *
 * Bounds:    the journal, which it reads only for such an error or for a rewind.
 */
CREATE OR REPLACE FUNCTION queen._rewind_error(r_letter queen.log_dlq, p_from_step text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_error text := queen._readable_error(r_letter.error) COLLATE "C";
    v_names_remedy boolean := v_error COLLATE "C" ~ 'a redrive needs (from_step|[fF]romStep)';
    -- The error may come from a failure that the journal has recorded.
    v_may_be_recorded boolean := v_error COLLATE "C" ~ '^(<encrypted>|[A-Za-z_.]*(StepFailed|ChildFailed|SignalTimeout|ChildTimeout): )';
    v_is_own boolean; -- the dead letter is of the task's group, so the journal is its own
    r_journal queen._journal_key;
    r_counts record;
BEGIN
    -- Any other error needs no rewind. "must not commit" is the clients' error for a step that has committed its own transaction.
    IF p_from_step IS NULL AND (v_names_remedy OR v_may_be_recorded OR v_error COLLATE "C" ~ 'must not commit|<encrypted>') IS NOT TRUE THEN
        RETURN NULL;
    END IF;
    v_is_own := r_letter."offset" >= 0
        AND r_letter.consumer_group = coalesce(queen._task_group(r_letter.queue_id), r_letter.consumer_group);
    r_journal := queen._journal_of(r_letter.partition_id, r_letter."offset");
    -- committed counts the steps that have committed by themselves, and marked the failures that a redrive forgets anyway.
    SELECT count(*) AS entries, count(*) FILTER (WHERE e.name = p_from_step COLLATE "C") AS named,
        count(*) FILTER (WHERE e.kind = 'step' AND e.state = 'started') AS committed, count(*) FILTER (WHERE e.reopened) AS marked,
        count(*) FILTER (WHERE queen._is_failure(e)) AS failures
    INTO r_counts FROM queen.job_journal e
    WHERE v_is_own AND e.partition_id = r_journal.partition_id AND e."offset" = r_journal."offset" AND NOT queen._is_sent(e.kind)
      AND e.kind NOT IN ('hook', 'rewind', 'mailbox_end');
    IF p_from_step IS NOT NULL AND r_counts.named = 0 THEN
        RETURN format('it has no step, wait or spawn %s', to_json(p_from_step));
    ELSIF p_from_step IS NULL AND r_counts.committed > 0 THEN
        RETURN 'one of its steps has committed by itself; check what that has written, and redrive it with fromStep (--from-step)';
    ELSIF ((v_names_remedy AND r_counts.entries > 0)
        OR (v_may_be_recorded AND r_counts.marked = 0 AND r_counts.failures > 0)) IS NOT TRUE THEN
        RETURN NULL; -- neither the error nor the journal shows a failure that a redrive would keep
    ELSIF p_from_step IS NULL THEN
        RETURN 'it would fail again, because it has run steps after its failure; '
            'redrive it with fromStep (--from-step), from the first step that it has undone';
    ELSIF NOT EXISTS (
        SELECT FROM unnest(queen._entries_to_forget(r_journal.partition_id, r_journal."offset", p_from_step)) e
        -- Without a failed entry, a signal or a value of the mailbox has had the wrong type.
        WHERE queen._is_failure(e) OR (r_counts.failures = 0 AND e.kind IN ('signal_wait', 'mailbox_wait'))) THEN
        RETURN format('it would fail again, because its failure precedes %s; redrive it from an earlier step', to_json(p_from_step));
    END IF;
    RETURN NULL;
END $$;

-- Reports whether the replay of an entry raises an error. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_failure(r_entry queen.job_journal) RETURNS boolean
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN r_entry.kind = 'child_wait' AND r_entry.state = 'completed' THEN (r_entry.value::json ->> 'failed')::integer > 0
        ELSE r_entry.state IN ('failed', 'timed_out') END
$$;

-- Returns replays in which those that _rewind_error leaves have failed. Their code is not QN409, which a server would retry by id.
CREATE OR REPLACE FUNCTION queen._keep_unrewound(p_replays queen._replay[], p_from_step text) RETURNS queen._replay[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_kept record;
BEGIN
    FOR r_kept IN
        SELECT replay.item, letter.error FROM unnest(p_replays) replay CROSS JOIN LATERAL (
            SELECT queen._rewind_error(x, p_from_step) AS error FROM queen.log_dlq x WHERE x.id = replay.dlq_id OFFSET 0) letter
        WHERE letter.error IS NOT NULL AND replay.result IS DISTINCT FROM 'duplicate'
    LOOP
        p_replays[r_kept.item].result := 'failed';
        p_replays[r_kept.item].code := 'QN400';
        p_replays[r_kept.item].error := r_kept.error;
    END LOOP;
    RETURN p_replays;
END $$;

/*
 * Counts the dead letters that a redrive by filters leaves: first those of _rewind_error, and of the others the caught children.
 *
 * Bounds:    a few lookups for each dead letter, and its journal if _rewind_error reads that; 100 ancestors for each spawn.
 */
CREATE OR REPLACE FUNCTION queen._count_left(p_ids uuid[], p_from_step text, OUT unrewound bigint, OUT caught bigint)
LANGUAGE plpgsql STABLE AS $$
BEGIN
    SELECT count(d.error), queen._count_caught(array_agg(u.id) FILTER (WHERE d.error IS NULL)) INTO unrewound, caught
    FROM unnest(p_ids) u (id) CROSS JOIN LATERAL (
        SELECT CASE WHEN p_from_step IS NOT NULL OR (SELECT q.has_journals FROM queen.queues q WHERE q.id = x.queue_id)
            THEN queen._rewind_error(x, p_from_step) END AS error
        FROM queen.log_dlq x WHERE x.id = u.id OFFSET 0) d;
END $$;
