/*
 * Records a worker's report. p_tasks has objects with queue, definition, running and waitsFor, and
 * p_schedules with queue and name.
 *
 * It changes no queue, because it would then hold the locks of many. Instead it returns as unsettled the positions in
 * p_tasks, from 0, for which the server must call define_job_queue_v1.
 *
 * A *program* is a set of workers with the same tasks. 3_jobs/job_queues/README.md explains definitions and their states.
 *
 * Locks:     the worker's row; task_definitions and schedules, SKIP LOCKED; as _lapse_removed_tasks.
 * Isolation: READ COMMITTED only.
 * Bounds:    the definitions of the worker's tasks, the tenant's workers, and as _unattended.
 * Raises:    QN400 for an invalid name.
 */
CREATE OR REPLACE FUNCTION queen.log_report_worker_v1(
    p_id uuid,
    p_name text,
    p_tasks jsonb,
    p_schedules jsonb,
    p_change_limits boolean,
    p_tenant_id uuid
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_queues text[];
    v_definitions jsonb[];
    v_running jsonb;
    v_hashes jsonb; -- the hash of its definition for each of the worker's queues
    v_ended text[]; -- warnings about the schedules that this report ends
    r_worker queen.workers;
BEGIN
    PERFORM queen._require_read_committed(), queen._check_name(p_name, 'name');
    SELECT array_agg(t.queue ORDER BY t.n), array_agg(queen._full_definition(t.definition) ORDER BY t.n),
        coalesce(jsonb_agg(jsonb_strip_nulls(jsonb_build_object('queue', t.queue, 'running', t.running, 'waitsFor', t.waits_for))
            ORDER BY t.n), '[]')
    INTO v_queues, v_definitions, v_running
    FROM ROWS FROM (jsonb_to_recordset(p_tasks) AS (queue text, definition jsonb, running integer, "waitsFor" text))
        WITH ORDINALITY t (queue, definition, running, waits_for, n);
    SELECT coalesce(jsonb_object_agg(u.queue, jsonb_hash_extended(u.definition, 0)), '{}') INTO v_hashes
    FROM unnest(v_queues, v_definitions) u (queue, definition) WHERE u.queue IS NOT NULL;
    INSERT INTO queen.workers AS w (tenant_id, id, started_at, reported_at, reported_since, name, tasks, definition_hashes)
    VALUES (v_tenant, p_id, now(), now(), now(), p_name, v_running, v_hashes)
    ON CONFLICT (tenant_id, id) DO UPDATE
    SET reported_at = now(), reported_since = queen._reported_since(w.reported_at, w.reported_since), name = p_name, tasks = v_running,
        definition_hashes = v_hashes
    RETURNING w.* INTO r_worker;

    -- Note that the worker's definitions and schedules are still in use. Many workers share these rows, so each is written only if
    -- it is not recent. A definition with schedules also gets worker_tasks, by which _lapse_removed_tasks recognizes a later version
    -- of this program. They leave out a task q that another program has without this task, if that program is too old to be
    -- such a version, or if q was left out before. The latter keeps q out while the other program replaces its workers.
    -- programs has those that lack one of this worker's tasks.
    WITH programs AS MATERIALIZED (
        SELECT w.definition_hashes || '{}' AS tasks, min(w.started_at) AS started_at FROM queen.workers w -- || decompresses it once
        WHERE w.tenant_id = v_tenant AND w.reported_at > now() - queen._worker_timeout() AND NOT w.definition_hashes ?& v_queues
        GROUP BY 1
    )
    UPDATE queen.task_definitions t
    SET last_seen_at = now(), reported_at = now(), reported_since = queen._reported_since(t.reported_at, t.reported_since),
        worker_tasks = CASE WHEN t.definition ? 'schedules' THEN ARRAY(
            SELECT q FROM unnest(v_queues[:100]) q WHERE NOT EXISTS (
                SELECT FROM programs p WHERE p.tasks ? q AND NOT p.tasks ? t.queue
                  AND (p.started_at < queen._successors_from(t) OR q <> ALL (t.worker_tasks)))) ELSE '{}' END
    WHERE t.ctid = ANY (ARRAY(
        SELECT x.ctid FROM unnest(v_queues, v_definitions) u (queue, definition), LATERAL (
            SELECT d.ctid FROM queen.task_definitions d
            WHERE d.tenant_id = v_tenant AND d.queue = u.queue AND d.definition = u.definition
              AND (d.reported_at < now() - interval '10 s' OR (d.reported_at IS NOT NULL AND d.worker_tasks IS NULL))
            FOR NO KEY UPDATE SKIP LOCKED) x));
    UPDATE queen.schedules s SET declared_at = now()
    WHERE s.ctid = ANY (ARRAY(
        SELECT x.ctid FROM jsonb_to_recordset(p_schedules) u (queue text, name text), LATERAL (
            SELECT d.ctid FROM queen.schedules d
            WHERE d.tenant_id = v_tenant AND d.queue = u.queue AND d.name = u.name
              AND (d.declared_at > now() - interval '1 minute') IS NOT TRUE
            FOR NO KEY UPDATE SKIP LOCKED) x));
    IF r_worker.reported_since < now() - queen._lapse_period() THEN
        v_ended := queen._lapse_removed_tasks(r_worker, v_queues);
    END IF;

    RETURN json_build_object(
        'priorities', queen._ready_priorities(v_tenant, p_tasks),
        'unsettled', ARRAY(
            SELECT u.n - 1 FROM unnest(v_queues, v_definitions) WITH ORDINALITY u (queue, definition, n)
            -- A task is settled if all of the following hold.
            WHERE NOT EXISTS (
                SELECT FROM queen.task_definitions own
                JOIN queen.queue_definitions applied USING (tenant_id, queue)
                CROSS JOIN LATERAL queen._definition_in_force(own.tenant_id, own.queue) in_force
                CROSS JOIN LATERAL queen._withheld_members(applied.created_queue, in_force.may_change_limits) withheld
                WHERE own.tenant_id = v_tenant AND own.queue = u.queue AND own.definition = u.definition
                  -- The worker's definition is active, is known to be reported, and has the worker's permission to change limits.
                  AND own.state = 'active' AND own.reported_at IS NOT NULL AND (own.may_change_limits OR NOT p_change_limits)
                  -- The queue exists, and has the definition in force, apart from the members that it cannot get.
                  AND applied.expires_at IS NULL AND applied.definition - withheld = in_force.definition - withheld
                  -- None of its schedules is missing.
                  AND NOT EXISTS (
                      SELECT FROM jsonb_array_elements(in_force.definition -> 'schedules') m WHERE (
                          SELECT true FROM queen.schedules s
                          WHERE s.tenant_id = own.tenant_id AND s.queue = own.queue AND s.name = m ->> 'name') IS NULL)
                  -- No other definition is due to lapse.
                  AND NOT EXISTS (
                      SELECT FROM queen.task_definitions o
                      WHERE o.tenant_id = own.tenant_id AND o.queue = own.queue AND queen._must_lapse(o, own))
                OFFSET 0)
              -- A worker with a retired definition changes nothing, unless that definition must return.
              AND NOT EXISTS (
                SELECT FROM queen.task_definitions t
                WHERE t.tenant_id = v_tenant AND t.queue = u.queue AND t.definition = u.definition AND t.state = 'retired'
                  AND ((r_worker.started_at > t.retired_at) IS NOT TRUE OR queen._has_active_worker(t.tenant_id, t.queue))
                OFFSET 0)),
        'warnings', v_ended || ARRAY(
            SELECT format('queue %s: %s', to_json(f.queue), f.finding)
            FROM (
                SELECT u.queue, u.finding FROM queen._unattended(v_tenant) u WHERE u.queue = ANY (v_queues)
                UNION ALL
                SELECT e.queue, e.finding FROM queen._encryption_findings(v_tenant, v_queues) e
            ) f
            ORDER BY 1 LIMIT 100));
END $$;
COMMENT ON FUNCTION queen.log_report_worker_v1(uuid, text, jsonb, jsonb, boolean, uuid) IS
'Records that a worker is running with its tasks and schedules. Returns the tasks that must be defined again, and warnings '
'about their encryption, their schedules that no worker declares, and those that this report has ended.';
