-- The rows of job_emitted, which deliveries and the functions of 3_jobs/emitted change. Whoever writes those of a job holds the
-- row of its lease or its dead letter.
--
-- A row is a batch of values, a truncation, or a retraction, which tells readers to discard the values of a step from retracts_from on.
-- The step '' stands for the code outside of steps. position numbers a job's items from 1, and is that of the row's last one.
-- total_bytes is a running sum, to which a retraction adds a negative size. p_journal_id and p_journal_offset are the partition and
-- offset of the job's first message.

-- Returns the latest row of a step, or no row. The function is inlined.
CREATE OR REPLACE FUNCTION queen._last_emitted(p_journal_id uuid, p_journal_offset bigint, p_step text) RETURNS SETOF queen.job_emitted
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.job_emitted e
    WHERE e.partition_id = p_journal_id AND e."offset" = p_journal_offset AND e.step >= p_step COLLATE "C" AND e.step <= p_step COLLATE "C"
    -- With an equality, the primary key would have this order too, and a scan of it could pass all rows of the other steps.
    ORDER BY e.step DESC, e.position DESC LIMIT 1
$$;

-- Returns the position of a job's last item and the size of its values, or no row. The function is inlined.
CREATE OR REPLACE FUNCTION queen._emitted_head(p_journal_id uuid, p_journal_offset bigint)
RETURNS TABLE ("position" bigint, total_bytes integer)
LANGUAGE sql STABLE AS $$
    SELECT e.position, e.total_bytes FROM queen.job_emitted e
    WHERE e.partition_id = p_journal_id AND e."offset" = p_journal_offset
    ORDER BY e.position DESC LIMIT 1
$$;

-- Stores a row after the others of its job. It sets position and total_bytes.
CREATE OR REPLACE FUNCTION queen._append_emitted(r_row queen.job_emitted) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    SELECT head.position, head.total_bytes INTO r_row.position, r_row.total_bytes
    FROM queen._emitted_head(r_row.partition_id, r_row."offset") head;
    r_row.position := coalesce(r_row.position, 0) + r_row.item_count;
    r_row.total_bytes := coalesce(r_row.total_bytes, 0) + r_row.bytes;
    INSERT INTO queen.job_emitted SELECT (r_row).*;
END $$;

/*
 * Replaces all rows of a step with one retraction, unless that is all it has. The retraction also stands for the step's earlier
 * ones, so a job that runs very often does not accumulate them. With p_lease_id and p_run, it precedes the first batch of that
 * run, so that a late batch of an earlier run is recognized even if this one stores no value.
 *
 * Bounds:    the rows of the step.
 */
CREATE OR REPLACE FUNCTION queen._retract_emitted(
    p_journal_id uuid,
    p_journal_offset bigint,
    p_step text,
    p_lease_id text DEFAULT NULL,
    p_run bigint DEFAULT NULL
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_retraction queen.job_emitted;
    v_replaced tid[];
BEGIN
    IF NOT EXISTS (SELECT FROM queen._last_emitted(p_journal_id, p_journal_offset, p_step) latest WHERE latest.kind <> 'retraction') THEN
        RETURN;
    END IF;
    SELECT array_agg(e.ctid), min(coalesce(e.retracts_from, e.position - e.item_count + 1)),
        -sum(e.bytes) FILTER (WHERE e.kind <> 'retraction')
    INTO v_replaced, r_retraction.retracts_from, r_retraction.bytes
    FROM queen.job_emitted e WHERE e.partition_id = p_journal_id AND e."offset" = p_journal_offset AND e.step = p_step COLLATE "C";
    r_retraction.partition_id := p_journal_id;
    r_retraction."offset" := p_journal_offset;
    r_retraction.step := p_step;
    r_retraction.kind := 'retraction';
    r_retraction.item_count := 1;
    r_retraction.lease_id := p_lease_id;
    r_retraction.run := p_run;
    r_retraction.batch := -1; -- before any batch of the run
    PERFORM queen._append_emitted(r_retraction); -- first, because the last row may be among those that it replaces
    DELETE FROM queen.job_emitted e WHERE e.ctid = ANY (v_replaced);
END $$;

/*
 * Retracts the values that the delivered jobs have emitted outside of steps, because the new run may emit none.
 *
 * Locks:     the caller holds the leases.
 * Bounds:    a few index lookups for each job, and the rows that it retracts.
 */
CREATE OR REPLACE FUNCTION queen._retract_earlier_runs(r_pop queen._pop_request, p_slices queen.slice_row[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_slices IS NULL OR NOT queen._is_task_group(r_pop.queue_id, r_pop.consumer_group) THEN
        RETURN;
    END IF;
    PERFORM queen._retract_emitted(journal.partition_id, journal."offset", '')
    FROM unnest(p_slices) slices
    CROSS JOIN LATERAL generate_subscripts(slices.payloads, 1) frame
    CROSS JOIN LATERAL queen._journal_of(slices.partition_id, coalesce(slices.offsets[frame], slices.first_offset + frame - 1)) journal
    CROSS JOIN LATERAL queen._last_emitted(journal.partition_id, journal."offset", '') latest;
END $$;

/*
 * The part of _forget_references for emitted values. Returns the number of rows.
 *
 * It deletes up to p_max rows of the offsets from p_from to below p_below in each partition of p_ids. NULL is no bound.
 *
 * Locks:     the rows, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._forget_emitted(p_ids uuid[], p_from bigint[], p_below bigint[], p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_count integer;
BEGIN
    DELETE FROM queen.job_emitted deleted WHERE deleted.ctid = ANY (ARRAY(
        SELECT locked.ctid FROM unnest(p_ids, p_from, p_below) span (id, first, below)
        CROSS JOIN LATERAL (
            SELECT e.ctid FROM queen.job_emitted e
            WHERE e.partition_id = span.id AND e."offset" >= coalesce(span.first, 0)
              AND e."offset" < coalesce(span.below, queen._max_offset())
              AND NOT queen._job_goes_on(span.id, e."offset")
            FOR UPDATE SKIP LOCKED) locked
        LIMIT p_max));
    GET DIAGNOSTICS v_count = ROW_COUNT;
    RETURN v_count;
END $$;
