/*
 * Locks the cursors of runs that have the same group, and returns how many runs precede the first whose cursor is locked elsewhere.
 * It waits only for that of the first run, while it holds no other.
 */
CREATE OR REPLACE FUNCTION queen._lock_runs(p_runs queen._job_run[]) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM FROM queen.log_consumers c
    WHERE c.partition_id = p_runs[1].partition_id AND queen._matches_group(c.consumer_group, p_runs[1].consumer_group)
    ORDER BY c.consumer_group FOR UPDATE;
    RETURN coalesce((
        SELECT run.ordinality - 1 FROM unnest(p_runs) WITH ORDINALITY run
        CROSS JOIN LATERAL (
            SELECT x.consumer_group FROM queen.log_consumers x
            WHERE x.partition_id = run.partition_id AND queen._matches_group(x.consumer_group, run.consumer_group) OFFSET 0) c
        WHERE run.partition_id <> p_runs[1].partition_id AND (
            SELECT true FROM queen.log_consumers x WHERE x.partition_id = run.partition_id AND x.consumer_group = c.consumer_group
            FOR UPDATE SKIP LOCKED) IS NULL
        ORDER BY run.ordinality LIMIT 1), cardinality(p_runs));
END $$;

/*
 * Does what _end_backoff does for runs that have the same group, up to the first partition that it would have to wait for.
 * It leaves out the jobs that sleep or wait, because they would only wait again.
 *
 * That is, it makes jobs in a back-off due now. The result has the number of runs that it has dealt with, and in changed that of the
 * jobs.
 *
 * Locks:     the cursors, of which it waits only for the first; then the open messages.
 * Isolation: READ COMMITTED.
 * Bounds:    the given jobs.
 */
CREATE OR REPLACE FUNCTION queen._retry_runs(p_runs queen._job_run[]) RETURNS queen._job_changes
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_group text := p_runs[1].consumer_group;
    v_now timestamptz;
    v_ids uuid[];
    r_changes queen._job_changes;
BEGIN
    r_changes.runs := queen._lock_runs(p_runs);
    p_runs := p_runs[:r_changes.runs];
    v_now := clock_timestamp();
    IF (SELECT q.has_journals FROM queen.queues q WHERE q.id = p_runs[1].queue_id) THEN
        FOR i IN 1..r_changes.runs LOOP
            p_runs[i].offsets := p_runs[i].offsets - queen._suspended_offsets(p_runs[i], v_now);
        END LOOP;
        p_runs := ARRAY(SELECT run FROM unnest(p_runs) run WHERE NOT isempty(run.offsets));
    END IF;
    WITH messages AS (
        UPDATE queen.log_open_messages m SET due_at = v_now
        WHERE m.ctid = ANY (ARRAY(
            SELECT o.ctid FROM unnest(p_runs) run CROSS JOIN LATERAL (
                SELECT x.ctid FROM queen.log_open_messages x
                WHERE x.partition_id = run.partition_id AND x.consumer_group = v_group AND x."offset" >= lower(run.offsets)
                  AND x."offset" < upper(run.offsets) AND x."offset" <@ run.offsets AND x.lease_id IS NULL
                  AND x.due_at > v_now OFFSET 0) o))
        RETURNING m.partition_id
    ), ended AS (
        -- For each partition, open counts the open messages that are now due, and next the jobs that wait for the cursor's back-off.
        SELECT e.partition_id, sum(e.open) AS open, sum(e.next) AS next
        FROM (
            SELECT m.partition_id, 1 AS open, 0 AS next FROM messages m
            UNION ALL
            SELECT run.partition_id, 0 AS open,
                queen._count_offsets(run.offsets * queen._offsets(backing_off.committed + 1, upper(run.offsets))) AS next
            FROM unnest(p_runs) run CROSS JOIN LATERAL (
                SELECT x.committed FROM queen.log_consumers x
                WHERE x.partition_id = run.partition_id AND x.consumer_group = v_group AND x.retry_at > v_now OFFSET 0) backing_off
        ) e (partition_id, open, next)
        GROUP BY 1
    ), cursors AS (
        UPDATE queen.log_consumers c
        SET next_due = least(c.next_due, CASE WHEN e.open > 0 THEN v_now END),
            retry_at = CASE WHEN e.next = 0 THEN c.retry_at ELSE statement_timestamp() END
        FROM ended e
        WHERE c.ctid = (SELECT x.ctid FROM queen.log_consumers x WHERE x.partition_id = e.partition_id AND x.consumer_group = v_group)
    )
    SELECT coalesce(sum(e.open + e.next), 0), array_agg(e.partition_id) INTO r_changes.changed, v_ids FROM ended e;
    PERFORM queen._record_lease_changes(v_ids, array_fill(v_group, ARRAY[cardinality(v_ids)])) WHERE v_ids IS NOT NULL;
    RETURN r_changes;
END $$;

-- Returns the offsets of a run whose jobs are postponed for a sleep or a wait.
CREATE OR REPLACE FUNCTION queen._suspended_offsets(r_run queen._job_run, p_now timestamptz) RETURNS int8multirange
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT coalesce(range_agg(queen._just(postponed.at)), '{}')
        FROM queen._each_offset(queen._postponed_offsets(r_run.partition_id, r_run.consumer_group, r_run.offsets, p_now)) postponed
        CROSS JOIN LATERAL queen._journal_of(r_run.partition_id, postponed.at) journal
        WHERE (SELECT true FROM queen.job_journal e
            WHERE e.partition_id = journal.partition_id AND e."offset" = journal."offset" AND e.state = 'waiting' LIMIT 1));
END $$;
