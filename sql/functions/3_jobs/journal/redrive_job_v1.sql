/*
 * Redrives the dead letter of a job. With p_from_step it rewinds the job: see redrives.sql. p_sealed_payload is as in
 * replay_dead_letter_v1.
 *
 * Locks:     the job's unique key, its partition and the dead letter, then the entries that change; it waits at most 5 s for
 *            each. None in a dry run.
 * Isolation: READ COMMITTED only, except in a dry run.
 * Bounds:    the journal, and the children of the spawns and waits that it forgets.
 * Raises:    QN400 for an unknown p_from_step; QN404 for an unknown job; QN409 for one that is not a dead letter or cannot be
 *            redriven; as get_job_v2 and replay_dead_letter_v1.
 */
CREATE OR REPLACE FUNCTION queen.redrive_job_v1(
    p_reference text,
    p_from_step text DEFAULT NULL,
    p_dry_run boolean DEFAULT false,
    p_tenant_id uuid DEFAULT NULL,
    p_sealed_payload text DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    r_status queen.job_row_v2 := queen._job_status(v_tenant, p_reference, p_group => NULL);
    r_place queen.job_journal := queen._signal_place(v_tenant, r_status);
    v_forgotten queen.job_journal[];
    v_spawns text[]; -- the names of the forgotten ones
    v_result json;
    r_result queen.replay_row;
BEGIN
    IF p_dry_run IS NULL THEN
        PERFORM queen._raise('QN400', 'p_dry_run must not be null', 'p_dry_run');
    ELSIF r_status.dead_letter_id IS NULL OR r_status.state <> 'dead_letter' THEN
        PERFORM queen._raise('QN409', CASE WHEN r_status.state = 'dead_letter' THEN 'the dead letter of the job has been deleted'
            ELSE format('the job is %s, and only a dead letter can be redriven', r_status.state) END, 'reference');
    END IF;
    -- Build the result first, because the redrive deletes entries.
    v_forgotten := queen._entries_to_forget(r_place.partition_id, r_place."offset", p_from_step);
    v_spawns := ARRAY(SELECT f.name FROM unnest(v_forgotten) f WHERE f.kind = 'spawn');
    SELECT json_build_object(
        'kept', coalesce(json_agg(e.document ORDER BY e.call, e.created_at) FILTER (WHERE NOT e.is_forgotten), '[]'),
        'forgotten', coalesce(json_agg(e.document ORDER BY e.call, e.created_at) FILTER (WHERE e.is_forgotten), '[]'),
        'canceledChildren', queen._count_following(v_tenant, ARRAY(
            SELECT s FROM queen.job_spawns s
            WHERE s.partition_id = r_place.partition_id AND s."offset" = r_place."offset" AND s.name = ANY (v_spawns))),
        'redrivenChildren', (
            SELECT count(*) FROM queen.job_children c
            WHERE c.partition_id = r_place.partition_id AND c."offset" = r_place."offset" AND c.state NOT IN ('unfinished', 'completed')
              AND (c.state = 'dead_letter' OR (c.state = 'canceled' AND c.error IS NOT NULL)) -- only an expiry leaves an error
              -- Its spawn is kept, and the wait for it is forgotten.
              AND c.name <> ALL (v_spawns) AND c.name IN (SELECT f.name FROM unnest(v_forgotten) f WHERE f.kind = 'child_wait')))
    INTO v_result
    FROM (
        SELECT x.created_at, (x.kind, x.name, x.number) IN (SELECT f.kind, f.name, f.number FROM unnest(v_forgotten) f) AS is_forgotten,
            -- A step that has committed by itself has no number, and follows the entries that were written before it.
            CASE WHEN x.position > 0 THEN queen._call_of(x) ELSE max(queen._call_of(x)) OVER (ORDER BY x.created_at) END AS call,
            queen._entry_document(x, queen._children_document(x)) AS document
        FROM queen.job_journal x WHERE x.partition_id = r_place.partition_id AND x."offset" = r_place."offset" AND r_place."offset" >= 0
          AND x.kind NOT IN ('rewind', 'mailbox_end')
    ) e;
    IF NOT p_dry_run THEN
        SELECT * INTO r_result
        FROM queen.replay_dead_letter_v1(r_status.dead_letter_id, p_tenant_id => v_tenant, p_sealed_payload => p_sealed_payload);
        IF r_result.result <> 'moved' THEN
            PERFORM queen._raise('QN409', coalesce(r_result.error, 'the dead letter has just been redriven or deleted'),
                CASE WHEN r_result.result = 'failed' THEN 'payload' ELSE 'reference' END);
        ELSIF p_from_step IS NOT NULL THEN
            PERFORM queen._rewind(r_status, v_forgotten);
        END IF;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_result;
END $$;
COMMENT ON FUNCTION queen.redrive_job_v1(text, text, boolean, uuid, text) IS
'Runs a job that is a dead letter again, and returns the entries of its journal as kept and forgotten. With p_from_step, it also '
'forgets the step, wait or spawn of that name and all later entries. canceledChildren and redrivenChildren count the children that this '
'cancels or runs again. p_dry_run changes nothing.';
