-- How the cancellation of a job reaches its children.

/*
 * Cancels some children of the job of a journal, or only those of p_only_spawn, and reports whether it has found any. A
 * child follows its parent until a cancellation has reached it, so repeated calls come to an end.
 *
 * Most children are messages that have not started. It cancels those in bulk, and records their end at once. Any other gets
 * a check of its own, which also follows a timer or a redrive, and passes the cancellation on through a dead letter.
 *
 * Locks:     _cancellation_lock in shared mode, and the cursors and open messages of the children's jobs (see _cancel_runs);
 *            then the children, with their checks and counts.
 * Bounds:    1,000 children of one spawn.
 */
CREATE OR REPLACE FUNCTION queen._cancel_children(p_partition_id uuid, p_offset bigint, p_only_spawn text DEFAULT NULL)
RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- Each of the two states has its own index.
    v_children queen.job_children[] := ARRAY(
        (SELECT c FROM queen.job_children c
         WHERE c.partition_id = p_partition_id AND c."offset" = p_offset
           AND c.follows AND c.state = 'unfinished' AND (p_only_spawn IS NULL OR c.name = p_only_spawn COLLATE "C"))
        UNION ALL
        (SELECT c FROM queen.job_children c
         WHERE c.partition_id = p_partition_id AND c."offset" = p_offset
           AND c.follows AND c.state = 'dead_letter' AND (p_only_spawn IS NULL OR c.name = p_only_spawn COLLATE "C"))
        LIMIT 1000);
    v_spawn text := v_children[1].name; -- the one that this call handles
    v_items integer[] := ARRAY(SELECT c.item FROM unnest(v_children) c WHERE c.name = v_spawn);
    v_watches queen.job_checks[];
    v_runs queen._job_run[];
BEGIN
    IF v_spawn IS NULL THEN -- no child is left to cancel
        RETURN false;
    END IF;

    -- Cancel in bulk the children whose only check tells where their message is. One that has further checks may have moved,
    -- and a shared one is not canceled, but released by its own check (shared_children.sql).
    v_watches := ARRAY(
        SELECT requests.checks[1] FROM unnest(v_children) child CROSS JOIN LATERAL (
            SELECT array_agg(x) AS checks FROM queen.job_checks x
            WHERE x.partition_id = p_partition_id AND x."offset" = p_offset
              AND x.name = v_spawn COLLATE "C" AND x.item = child.item) requests
        WHERE child.name = v_spawn AND NOT child.shared AND cardinality(requests.checks) = 1);
    v_runs := queen._child_runs(p_partition_id, p_offset, v_spawn, v_watches);
    IF v_runs <> '{}' THEN
        v_runs := v_runs[:(queen._cancel_runs(v_runs)).runs]; -- it stops at a locked cursor
        PERFORM queen._record_task_event(v_runs[1].queue_id, 'changed');
        -- If the parent's cancellation is forced, so are theirs.
        PERFORM queen._force_cancellations(run.queue_id, run.partition_id, run.offsets) FROM unnest(v_runs) run
        WHERE (SELECT queen._is_forced(p_partition_id, p_offset));
        PERFORM queen._end_canceled_children(v_runs, v_watches);
    END IF;

    -- Request a check for each child that this has not ended.
    WITH reached AS (
        UPDATE queen.job_children c SET follows = false
        WHERE c.partition_id = p_partition_id AND c."offset" = p_offset AND c.name = v_spawn COLLATE "C" AND c.item = ANY (v_items)
          AND c.follows IS TRUE
        RETURNING c.item
    )
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, cancels)
    SELECT p_partition_id, p_offset, v_spawn, reached.item, true AS cancels FROM reached;
    RETURN true;
END $$;

/*
 * Cancels the job of one child. _is_under_hook finds a job's parent by the requests that watch the job, and the running
 * check has deleted those. This function therefore inserts one for the time of the cancellation.
 *
 * Locks:     the arrival, timer, delivery or dead letter of the child's job; see cancel_job_v2.
 */
CREATE OR REPLACE FUNCTION queen._cancel_child(p_tenant_id uuid, r_child queen.job_children) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_request tid;
BEGIN
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, watched_id, watched_offset)
    SELECT r_child.partition_id, r_child."offset", r_child.name, r_child.item, j.partition_id, j."offset"
    FROM queen._job_status(p_tenant_id, r_child.reference, p_group => NULL) j WHERE j."offset" IS NOT NULL
    RETURNING ctid INTO v_request;
    PERFORM queen.cancel_job_v2(r_child.reference, queen._is_forced(r_child.partition_id, r_child."offset"),
        p_tenant_id => p_tenant_id);
    DELETE FROM queen.job_checks k WHERE k.ctid = v_request;
END $$;

-- Returns the watched messages of a spawn's children as runs for _cancel_runs. It returns none for a task with one run for
-- each key, because a job of that can stand for others.
-- A run is a set of offsets in one partition. p_watches has the request that watches each child.
CREATE OR REPLACE FUNCTION queen._child_runs(p_partition_id uuid, p_offset bigint, p_name text, p_watches queen.job_checks[])
RETURNS queen._job_run[]
LANGUAGE plpgsql STABLE
SET enable_sort = on AS $$
DECLARE
    v_queue_id uuid := (
        SELECT q.id FROM queen._child_counts(p_partition_id, p_offset, p_name) counts,
            queen._journal_owner(p_partition_id, p_offset) parent,
            queen._named_queue(parent.tenant_id, counts.task) q);
    v_group text := queen._task_group(v_queue_id);
BEGIN
    RETURN ARRAY(
        SELECT jsonb_populate_record(NULL::queen._job_run, jsonb_build_object('queue_id', v_queue_id, 'consumer_group', v_group,
            'partition_id', watch.watched_id, 'offsets', range_agg(int8range(watch.watched_offset, watch.watched_offset, '[]'))::text,
            'jobs', count(*)))
        FROM unnest(p_watches) watch
        WHERE v_group <> queen._definition_group('{"conflation": true}')
          -- The message is still stored, and in the spawn's queue. That also leaves out the timers.
          AND (SELECT p.queue_id = v_queue_id AND p.log_start <= watch.watched_offset FROM queen.log_partitions p
              WHERE p.id = watch.watched_id)
        GROUP BY watch.watched_id ORDER BY watch.watched_id);
END $$;

/*
 * Ends those watched children of one spawn whose messages are canceled, as _check_child would: it sets their state, deletes
 * their requests, and counts them as failed.
 *
 * Locks:     the children, their checks and the counts of their spawn.
 */
CREATE OR REPLACE FUNCTION queen._end_canceled_children(p_runs queen._job_run[], p_watches queen.job_checks[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_check queen.job_checks := p_watches[1]; -- for the key of the spawn, which all of them share
    v_items integer[] := ARRAY(
        WITH canceled AS MATERIALIZED (
            SELECT run.partition_id, message.at FROM unnest(p_runs) run
            CROSS JOIN LATERAL unnest(run.offsets) span (offsets)
            CROSS JOIN LATERAL queen._states(run.partition_id, run.consumer_group, lower(span.offsets),
                upper(span.offsets) - 1, clock_timestamp()) status
            CROSS JOIN LATERAL queen._each_offset(status.offsets) message
            WHERE status.state = 'canceled'
        )
        SELECT watch.item FROM unnest(p_watches) watch
        FULL JOIN canceled c ON c.partition_id = watch.watched_id AND c.at = watch.watched_offset -- FULL rules out a nested loop
        WHERE num_nonnulls(watch.item, c.at) = 2); -- only the rows that an inner join would have
BEGIN
    WITH ended AS (
        UPDATE queen.job_children c SET state = 'canceled', follows = false
        WHERE c.partition_id = r_check.partition_id AND c."offset" = r_check."offset"
          AND c.name = r_check.name AND c.item = ANY (v_items)
          AND (c.state = 'unfinished') IS TRUE
        RETURNING c.item
    ), unwatched AS (
        DELETE FROM queen.job_checks d
        WHERE d.partition_id = r_check.partition_id AND d."offset" = r_check."offset" AND d.name = r_check.name
          AND d.item = ANY (ARRAY(SELECT e.item FROM ended e))
    )
    INSERT INTO queen.job_child_counts AS n (partition_id, "offset", name, output_bytes, completed, failed, ended_at)
    SELECT r_check.partition_id, r_check."offset", r_check.name, 0 AS output_bytes, 0 AS completed, count(*) AS failed, clock_timestamp()
    FROM ended
    ON CONFLICT ON CONSTRAINT job_child_counts_pkey DO UPDATE SET failed = n.failed + excluded.failed, ended_at = excluded.ended_at;
END $$;

-- Requests the cancellation of the children of a dead letter, which itself stays as it is.
CREATE OR REPLACE FUNCTION queen._cancel_children_of(p_partition_id uuid, p_offset bigint) RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    INSERT INTO queen.job_checks (partition_id, "offset", cancels)
    SELECT j.partition_id, j."offset", true FROM queen._journal_of(p_partition_id, p_offset) j
    WHERE queen._has_spawns(j);
END $$;
