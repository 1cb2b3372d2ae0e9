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
CREATE OR REPLACE FUNCTION queen._cancel_children(k queen.job_checks) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_children queen.job_children[] := ARRAY(
        (SELECT c FROM queen.job_children c
         WHERE c.partition_id = k.partition_id AND c."offset" = k."offset"
           AND c.follows AND c.state = 'unfinished' AND k.name IN ('', c.name))
        UNION ALL
        (SELECT c FROM queen.job_children c
         WHERE c.partition_id = k.partition_id AND c."offset" = k."offset"
           AND c.follows AND c.state = 'dead_letter' AND k.name IN ('', c.name))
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
        SELECT w.checks[1] FROM unnest(v_children) i CROSS JOIN LATERAL (
            SELECT array_agg(x) AS checks FROM queen.job_checks x
            WHERE x.partition_id = k.partition_id AND x."offset" = k."offset" AND x.name = v_name COLLATE "C" AND x.item = i.item) w
        WHERE i.name = v_name AND NOT i.shared AND cardinality(w.checks) = 1);
    v_runs := queen._child_runs(k, v_name, v_watches);
    IF v_runs <> '{}' THEN
        v_runs := v_runs[:(queen._cancel_runs(v_runs)).runs];
        PERFORM queen._record_task_event(v_runs[1].queue_id, 'changed');
        PERFORM queen._force_cancellations(u.queue_id, u.partition_id, u.offsets) FROM unnest(v_runs) u
        WHERE (SELECT queen._is_forced(k.partition_id, k."offset"));
        PERFORM queen._end_canceled_children(v_runs, v_watches);
    END IF;
    WITH reached AS (
        UPDATE queen.job_children c SET follows = false
        WHERE c.partition_id = k.partition_id AND c."offset" = k."offset" AND c.name = v_name COLLATE "C" AND c.item = ANY (v_items)
          AND c.follows IS TRUE
        RETURNING c.item
    )
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, cancels)
    SELECT k.partition_id, k."offset", v_name, r.item, true FROM reached r;
    RETURN true;
END $$;

/*
 * Cancels one child for its check. That check has deleted the requests by which _is_under_hook finds the parent, so one is there
 * for the time of the cancellation.
 *
 * Locks:     the arrival, timer, delivery or dead letter of the child's job; see cancel_job_v2.
 */
CREATE OR REPLACE FUNCTION queen._cancel_child(p_tenant_id uuid, c queen.job_children) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_request tid;
BEGIN
    INSERT INTO queen.job_checks (partition_id, "offset", name, item, watched_id, watched_offset)
    SELECT c.partition_id, c."offset", c.name, c.item, j.partition_id, j."offset"
    FROM queen._job_status(p_tenant_id, c.reference, p_group => NULL) j WHERE j."offset" IS NOT NULL
    RETURNING ctid INTO v_request;
    PERFORM queen.cancel_job_v2(c.reference, queen._is_forced(c.partition_id, c."offset"), p_tenant_id => p_tenant_id);
    DELETE FROM queen.job_checks k WHERE k.ctid = v_request;
END $$;

-- Returns the watched messages of a spawn as runs for _cancel_runs. Under one run for each key, a job can stand for others, so it has none.
CREATE OR REPLACE FUNCTION queen._child_runs(k queen.job_checks, p_name text, p_watches queen.job_checks[]) RETURNS queen._job_run[]
LANGUAGE plpgsql STABLE
SET enable_sort = on AS $$
DECLARE
    v_queue_id uuid := (
        SELECT q.id FROM queen._child_counts(k.partition_id, k."offset", p_name) c, queen._journal_owner(k.partition_id, k."offset") o,
            queen._named_queue(o.tenant_id, c.task) q);
    v_group text := queen._task_group(v_queue_id);
BEGIN
    RETURN ARRAY(
        SELECT jsonb_populate_record(NULL::queen._job_run, jsonb_build_object('queue_id', v_queue_id, 'consumer_group', v_group,
            'partition_id', w.watched_id, 'offsets', range_agg(int8range(w.watched_offset, w.watched_offset, '[]'))::text,
            'jobs', count(*)))
        FROM unnest(p_watches) w
        WHERE v_group <> queen._definition_group('{"conflation": true}')
          AND (SELECT p.queue_id = v_queue_id AND p.log_start <= w.watched_offset FROM queen.log_partitions p WHERE p.id = w.watched_id)
        GROUP BY w.watched_id ORDER BY w.watched_id);
END $$;

/*
 * Does what _check_child would do for those watched children of one spawn whose messages are canceled.
 *
 * Locks:     the children, their checks and the counts of their spawn.
 */
CREATE OR REPLACE FUNCTION queen._end_canceled_children(p_runs queen._job_run[], p_watches queen.job_checks[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    k queen.job_checks := p_watches[1];
    v_items integer[] := ARRAY(
        WITH canceled AS MATERIALIZED (
            SELECT u.partition_id, o.at FROM unnest(p_runs) u
            CROSS JOIN LATERAL unnest(u.offsets) r (offsets)
            CROSS JOIN LATERAL queen._states(u.partition_id, u.consumer_group, lower(r.offsets), upper(r.offsets) - 1, clock_timestamp()) s
            CROSS JOIN LATERAL queen._each_offset(s.offsets) o
            WHERE s.state = 'canceled'
        )
        SELECT w.item FROM unnest(p_watches) w
        FULL JOIN canceled c ON c.partition_id = w.watched_id AND c.at = w.watched_offset -- FULL rules out a nested loop
        WHERE num_nonnulls(w.item, c.at) = 2);
BEGIN
    WITH ended AS (
        UPDATE queen.job_children c SET state = 'canceled', follows = false
        WHERE c.partition_id = k.partition_id AND c."offset" = k."offset" AND c.name = k.name AND c.item = ANY (v_items)
          AND (c.state = 'unfinished') IS TRUE
        RETURNING c.item
    ), unwatched AS (
        DELETE FROM queen.job_checks d
        WHERE d.partition_id = k.partition_id AND d."offset" = k."offset" AND d.name = k.name
          AND d.item = ANY (ARRAY(SELECT e.item FROM ended e))
    )
    INSERT INTO queen.job_child_counts AS n (partition_id, "offset", name, output_bytes, completed, failed, ended_at)
    SELECT k.partition_id, k."offset", k.name, 0, 0, count(*), clock_timestamp() FROM ended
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
CREATE OR REPLACE FUNCTION queen._has_spawns(k queen._journal_key) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (SELECT FROM queen.job_spawns s WHERE s.partition_id = k.partition_id AND s."offset" = k."offset");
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
            SELECT s.partition_id, s."offset", s.name, s.queue FROM unnest(p_spawns) s
            UNION
            SELECT n.partition_id, n."offset", n.name, n.queue FROM spawn s
            CROSS JOIN LATERAL (
                SELECT c.item FROM queen.job_children c
                WHERE c.partition_id = s.partition_id AND c."offset" = s."offset" AND c.name = s.name
                  AND (c.follows AND NOT c.shared AND c.state IN ('unfinished', 'dead_letter')) IS TRUE
                  AND (SELECT q.has_journals FROM queen.queues q WHERE q.id = (SELECT x.id FROM queen._named_queue(p_tenant_id, s.queue) x))
                LIMIT 100000) c
            CROSS JOIN LATERAL (
                SELECT k.watched_id, k.watched_offset FROM queen.job_checks k
                WHERE k.partition_id = s.partition_id AND k."offset" = s."offset" AND k.name = s.name AND k.item = c.item OFFSET 0) w
            CROSS JOIN LATERAL queen._journal_of(w.watched_id, w.watched_offset) j
            CROSS JOIN LATERAL (
                SELECT * FROM queen.job_spawns x WHERE x.partition_id = j.partition_id AND x."offset" = j."offset" OFFSET 0) n
        )
        SELECT count(*) FROM (
            SELECT s.partition_id, s."offset", s.name, c.item FROM spawn s CROSS JOIN LATERAL (
                SELECT c.item FROM queen.job_children c
                WHERE c.partition_id = s.partition_id AND c."offset" = s."offset" AND c.name = s.name
                  AND (c.follows AND NOT c.shared AND c.state = 'unfinished') IS TRUE
                OFFSET 0) c
            EXCEPT
            SELECT w.* FROM unnest(p_counted) u CROSS JOIN LATERAL (
                SELECT k.partition_id, k."offset", k.name, k.item FROM queen.job_checks k
                WHERE k.watched_id = u.partition_id AND k.watched_offset >= lower(u.offsets) AND k.watched_offset < upper(u.offsets)
                  AND k.watched_offset <@ u.offsets
                OFFSET 0) w
            WHERE cardinality(p_spawns) > 0) x);
END $$;
