/*
 * Repeats the step of the action cancel, retry, redrive or rerun until it is complete, and commits after each. A procedure
 * that commits has its caller's privileges and search_path, so it only calls the public steps, and qualifies every name.
 *
 * Locks:     those of one step at a time.
 * Isolation: READ COMMITTED, outside of a transaction block; any for a dry run.
 * Bounds:    1,000 jobs for each transaction, or 200,000 for each step of a dry run.
 * Raises:    2D000 inside a transaction block; the errors of a step, which _run_bulk_action lists.
 */
CREATE OR REPLACE PROCEDURE queen.log_change_jobs_v1(
    p_action text,
    p_filter jsonb,
    p_dry_run boolean,
    p_before timestamptz,
    p_tenant_id uuid,
    INOUT matched bigint,
    INOUT changed bigint,
    INOUT canceling bigint,
    INOUT kept bigint
)
LANGUAGE plpgsql AS $$
DECLARE
    v_filter jsonb := p_filter OPERATOR(pg_catalog.||) '{"strict": true}'::pg_catalog.jsonb;
    v_step json;
    r_step record;
    v_next text;
    v_reason text;
    v_notes text[];
    v_note text;
    v_notice_at timestamptz := '-infinity';
BEGIN
    SELECT 0, 0, 0, 0 INTO matched, changed, canceling, kept;
    LOOP
        IF pg_catalog.texteq(p_action, 'cancel') THEN
            v_step := queen.cancel_jobs_step_v1(v_filter, v_next, p_dry_run, p_before, p_tenant_id => p_tenant_id);
        ELSIF pg_catalog.texteq(p_action, 'retry') THEN
            v_step := queen.retry_jobs_step_v1(v_filter, v_next, p_dry_run, p_before, p_tenant_id => p_tenant_id);
        ELSIF pg_catalog.texteq(p_action, 'rerun') THEN
            v_step := queen.rerun_jobs_step_v1(v_filter, v_next, p_dry_run, p_before, p_tenant_id => p_tenant_id);
        ELSE
            v_step := queen.redrive_jobs_step_v1(v_filter, v_next, p_dry_run, p_before, p_tenant_id => p_tenant_id);
        END IF;
        -- Also after the only step, or a call in a transaction block would work until it met more jobs.
        IF NOT p_dry_run THEN
            COMMIT;
        END IF;
        SELECT * INTO r_step FROM pg_catalog.json_to_record(v_step)
            s (matched bigint, changed bigint, canceling bigint, kept bigint, reason pg_catalog.text, next pg_catalog.text,
                notes pg_catalog.text[]);
        -- A step that finds nothing explains why, which would mislead if an earlier one has found jobs.
        IF matched OPERATOR(pg_catalog.=) 0 THEN
            v_notes := r_step.notes;
        END IF;
        matched := matched OPERATOR(pg_catalog.+) r_step.matched;
        changed := changed OPERATOR(pg_catalog.+) r_step.changed;
        canceling := canceling OPERATOR(pg_catalog.+) r_step.canceling;
        kept := kept OPERATOR(pg_catalog.+) r_step.kept;
        v_reason := coalesce(v_reason, r_step.reason);
        v_next := r_step.next;
        EXIT WHEN v_next IS NULL;
        IF pg_catalog.clock_timestamp() OPERATOR(pg_catalog.>=) v_notice_at THEN
            RAISE NOTICE 'so far: % matched, % changed', matched, changed;
            v_notice_at := pg_catalog.clock_timestamp() OPERATOR(pg_catalog.+) interval '2 seconds';
        END IF;
    END LOOP;
    FOREACH v_note IN ARRAY v_notes LOOP
        RAISE NOTICE '%', v_note;
    END LOOP;
    IF v_reason IS NOT NULL THEN
        RAISE WARNING '%: %; the first because %',
            CASE WHEN pg_catalog.texteq(p_action, 'rerun') THEN 'jobs left out' ELSE 'dead letters kept' END, kept, v_reason;
    END IF;
END $$;
COMMENT ON PROCEDURE queen.log_change_jobs_v1(text, jsonb, boolean, timestamptz, uuid, bigint, bigint, bigint, bigint) IS
'Implements cancel_jobs_v1, retry_jobs_v1, redrive_jobs_v1 and rerun_jobs_v1.';
