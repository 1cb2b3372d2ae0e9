-- How the cancellation of a job reaches its children.

/*
 * Cancels some children of a job, or only of the spawn k.name, and reports whether it has found any.
 *
 * Most children are messages that have not started. It cancels those in bulk, and records their end at once. Any other gets a
 * check of its own, which also follows a timer or a redrive, and passes the cancellation on through a dead letter.
 *
 * Locks:     _cancellation_lock in shared mode, and the cursors and open messages of the children's jobs (see _cancel_runs);
 *            then the children, with their checks and counts.
 * Bounds:    1,000 children of one spawn.
 */
CREATE OR REPLACE FUNCTION queen._cancel_children(r_check queen.job_checks) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_children queen.job_children[] := ARRAY(
        (SELECT c FROM queen.job_children c
         WHERE c.partition_id = r_check.partition_id AND c."offset" = r_check."offset"
           AND c.follows AND c.state = 'unfinished' AND r_check.name IN ('', c.name))
        UNION ALL
        (SELECT c FROM queen.job_children c
         WHERE c.partition_id = r_check.partition_id AND c."offset" = r_check."offset"
           AND c.follows AND c.state = 'dead_letter' AND r_check.name IN ('', c.name))
        LIMIT 1000);
    v_name text := v_children[1].name;
    v_items integer[] := ARRAY(SELECT c.item FROM unnest(v_children) c WHERE c.name = v_name);
    v_watches queen.job_checks[];
    v_runs queen._job_run[];
BEGIN
    IF v_name IS NULL THEN
        RETURN false;
    END IF;
    -- A child that has further checks may have moved, and the check of a shared one releases it.
    v_watches := ARRAY(
        SELECT requests.checks[1] FROM unnest(v_children) child CROSS JOIN LATERAL (
            SELECT array_agg(x) AS checks FROM queen.job_checks x
            WHERE x.partition_id = r_check.partition_id AND x."offset" = r_check."offset"
              AND x.name = v_name COLLATE "C" AND x.item = child.item) requests
        WHERE child.name = v_name AND NOT child.shared AND cardinality(requests.checks) = 1);
    v_runs := queen._child_runs(r_check, v_name, v_watches);
    IF v_runs <> '{}' THEN
        v_runs := v_runs[:(queen._cancel_runs(v_runs)).runs];
        PERFORM queen._record_task_event(v_runs[1].queue_id, 'changed');
        PERFORM queen._force_cancellations(u.queue_id, u.partition_id, u.offsets) FROM unnest(v_runs) u
        WHERE (SELECT queen._is_forced(r_check.partition_id, r_check."offset"));
        PERFORM queen._end_canceled_children(v_runs, v_watches);
    END IF;
    WITH reached AS (
        UPDATE queen.job_children c SET follows = false
        WHERE c.partition_id = r_check.partition_id AND c."offset" = r_check."offset"
          AND c.name = v_name COLLATE "C" AND c.item = ANY (v_items)
          AND c.follows IS TRUE
        RETURNING c.item
    )
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, cancels)
    SELECT r_check.partition_id, r_check."offset", v_name, r.item, true FROM reached r;
    RETURN true;
END $$;

/*
 * Cancels one child for its check. That check has deleted the requests by which _is_under_hook finds the parent, so one is there
 * for the time of the cancellation.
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

-- Returns the watched messages of a spawn as runs for _cancel_runs. Under one run for each key, a job can stand for others, so it has none.
CREATE OR REPLACE FUNCTION queen._child_runs(r_check queen.job_checks, p_name text, p_watches queen.job_checks[])
RETURNS queen._job_run[]
LANGUAGE plpgsql STABLE
SET enable_sort = on AS $$
DECLARE
    v_queue_id uuid := (
        SELECT q.id FROM queen._child_counts(r_check.partition_id, r_check."offset", p_name) counts,
            queen._journal_owner(r_check.partition_id, r_check."offset") parent,
            queen._named_queue(parent.tenant_id, counts.task) q);
    v_group text := queen._task_group(v_queue_id);
BEGIN
    RETURN ARRAY(
        SELECT jsonb_populate_record(NULL::queen._job_run, jsonb_build_object('queue_id', v_queue_id, 'consumer_group', v_group,
            'partition_id', watch.watched_id, 'offsets', range_agg(int8range(watch.watched_offset, watch.watched_offset, '[]'))::text,
            'jobs', count(*)))
        FROM unnest(p_watches) watch
        WHERE v_group <> queen._definition_group('{"conflation": true}')
          AND (SELECT p.queue_id = v_queue_id AND p.log_start <= watch.watched_offset FROM queen.log_partitions p
              WHERE p.id = watch.watched_id)
        GROUP BY watch.watched_id ORDER BY watch.watched_id);
END $$;

/*
 * Does what _check_child would do for those watched children of one spawn whose messages are canceled.
 *
 * Locks:     the children, their checks and the counts of their spawn.
 */
CREATE OR REPLACE FUNCTION queen._end_canceled_children(p_runs queen._job_run[], p_watches queen.job_checks[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_check queen.job_checks := p_watches[1];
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
        WHERE num_nonnulls(watch.item, c.at) = 2);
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
    SELECT r_check.partition_id, r_check."offset", r_check.name, 0, 0, count(*), clock_timestamp() FROM ended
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

-- Reports whether the job of a journal has spawned children.
CREATE OR REPLACE FUNCTION queen._has_spawns(r_journal queen._journal_key) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen.job_spawns s WHERE s.partition_id = r_journal.partition_id AND s."offset" = r_journal."offset");
END $$;

/*
 * Counts the children for which a canceled job waits. When all have ended, those are the dead letters that a check is about to
 * cancel or has yet to find redriven.
 *
 * Bounds:    the spawns, and then the dead letters among the children.
 */
CREATE OR REPLACE FUNCTION queen._count_awaited_children(p_partition_id uuid, p_offset bigint) RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((
        SELECT nullif(sum(c.unfinished), 0) FROM queen.job_spawns s, queen._child_counts(s.partition_id, s."offset", s.name) c
        WHERE s.partition_id = p_partition_id AND s."offset" = p_offset), (
        SELECT count(DISTINCT (k.name, k.item)) FROM queen.job_checks k
        WHERE k.partition_id = p_partition_id AND k."offset" = p_offset AND (k.item > 0 AND (k.cancels OR k.redriven)) IS TRUE));
END $$;

/*
 * Counts the unfinished jobs that a cancellation of the children of some spawns would reach, at any depth, as the latest checks
 * have found them. It leaves out those in p_counted.
 *
 * Bounds:    the children in p_counted and of each spawn that it reaches. It looks for further spawns in up to 100,000 of them.
 */
CREATE OR REPLACE FUNCTION queen._count_following(p_tenant_id uuid, p_spawns queen.job_spawns[], p_counted queen._job_run[] DEFAULT '{}')
RETURNS bigint
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        WITH RECURSIVE spawn AS (
            SELECT parent.partition_id, parent."offset", parent.name, parent.queue FROM unnest(p_spawns) parent
            UNION
            SELECT next_spawn.partition_id, next_spawn."offset", next_spawn.name, next_spawn.queue FROM spawn parent
            CROSS JOIN LATERAL (
                SELECT c.item FROM queen.job_children c
                WHERE c.partition_id = parent.partition_id AND c."offset" = parent."offset" AND c.name = parent.name
                  AND (c.follows AND NOT c.shared AND c.state IN ('unfinished', 'dead_letter')) IS TRUE
                  AND (SELECT q.has_journals FROM queen.queues q WHERE q.id = (
                      SELECT x.id FROM queen._named_queue(p_tenant_id, parent.queue) x))
                LIMIT 100000) c
            CROSS JOIN LATERAL (
                SELECT k.watched_id, k.watched_offset FROM queen.job_checks k
                WHERE k.partition_id = parent.partition_id AND k."offset" = parent."offset"
                  AND k.name = parent.name AND k.item = c.item OFFSET 0) watch
            CROSS JOIN LATERAL queen._journal_of(watch.watched_id, watch.watched_offset) journal
            CROSS JOIN LATERAL (
                SELECT * FROM queen.job_spawns x
                WHERE x.partition_id = journal.partition_id AND x."offset" = journal."offset" OFFSET 0) next_spawn
        )
        SELECT count(*) FROM (
            SELECT parent.partition_id, parent."offset", parent.name, c.item FROM spawn parent CROSS JOIN LATERAL (
                SELECT c.item FROM queen.job_children c
                WHERE c.partition_id = parent.partition_id AND c."offset" = parent."offset" AND c.name = parent.name
                  AND (c.follows AND NOT c.shared AND c.state = 'unfinished') IS TRUE
                OFFSET 0) c
            EXCEPT
            SELECT watch.* FROM unnest(p_counted) u CROSS JOIN LATERAL (
                SELECT k.partition_id, k."offset", k.name, k.item FROM queen.job_checks k
                WHERE k.watched_id = u.partition_id AND k.watched_offset >= lower(u.offsets) AND k.watched_offset < upper(u.offsets)
                  AND k.watched_offset <@ u.offsets
                OFFSET 0) watch
            WHERE cardinality(p_spawns) > 0) x);
END $$;
