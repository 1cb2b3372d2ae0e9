/*
 * During a deployment, the workers of a task have different definitions. The newest active one is in force, where the
 * order is that in which they were first seen, so that no restart changes it. A definition lapses when it has had no
 * worker for _lapse_period while another had one, and is active again as soon as a worker returns with it. One that an
 * operator has retired stays so until it lapses, or until a worker that has started since then has it while no active
 * definition has a worker. 3_jobs/workers/lapse_removed_tasks.sql lets the last definition of a task lapse.
 *
 * A caller of define_job_queue_v1 that does not report itself, such as a script or a consumer in SQL, is seen only in that
 * call. Its definition ranks below those of workers that report themselves, and without any such worker the last call wins.
 */

-- Returns how long a definition stays active without a worker, while another has one.
CREATE OR REPLACE FUNCTION queen._lapse_period() RETURNS interval
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT interval '5 minutes'
$$;

-- Returns how long a worker counts as running after its last report. It sends one every 15 seconds.
CREATE OR REPLACE FUNCTION queen._worker_timeout() RETURNS interval
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT interval '1 minute'
$$;

-- Returns the new reported_since after a report. Time in which nobody could report, as in an outage, does not count.
CREATE OR REPLACE FUNCTION queen._reported_since(p_reported_at timestamptz, p_reported_since timestamptz) RETURNS timestamptz
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_reported_at > now() - queen._worker_timeout() THEN p_reported_since ELSE now() END
$$;

-- Reports whether a definition must lapse because of another one, which has just been reported.
CREATE OR REPLACE FUNCTION queen._must_lapse(r_absent queen.task_definitions, r_reported queen.task_definitions) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT r_reported.state = 'active' AND r_absent.state <> 'lapsed' AND r_absent.number <> r_reported.number
        AND greatest(r_absent.last_seen_at, r_reported.reported_since) < now() - queen._lapse_period()
$$;

-- Reports whether a running worker has an active definition of a task. One that no report has named yet, so that
-- worker_tasks is null, belongs to a worker that is starting.
CREATE OR REPLACE FUNCTION queen._has_active_worker(p_tenant_id uuid, p_queue text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT EXISTS (
        SELECT FROM queen.task_definitions t
        WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.state = 'active' AND t.last_seen_at > now() - queen._worker_timeout()
          AND (t.worker_tasks IS NULL OR EXISTS (
              SELECT FROM queen.workers w
              WHERE w.tenant_id = p_tenant_id AND w.reported_at > now() - queen._worker_timeout()
                AND (w.definition_hashes -> p_queue)::bigint = jsonb_hash_extended(t.definition, 0))))
$$;

-- Returns the definition in force. It needs order if any active one does, because their workers still rely on it.
CREATE OR REPLACE FUNCTION queen._definition_in_force(p_tenant_id uuid, p_queue text)
RETURNS TABLE (number integer, may_change_limits boolean, definition jsonb)
LANGUAGE sql STABLE AS $$
    SELECT t.number, t.may_change_limits,
        t.definition || jsonb_build_object('ordered', bool_or(t.definition -> 'ordered' = 'true') OVER ())
    FROM queen.task_definitions t
    WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.state = 'active'
    ORDER BY t.reported_at IS NULL, t.number DESC LIMIT 1 -- those of workers that report come first
$$;

-- Returns the members that a queue cannot get from its definition in force: ordered if the task shares the queue with another
-- program (not p_owns), and the limits if the definition's sender may not change them.
CREATE OR REPLACE FUNCTION queen._withheld_members(p_owns boolean, p_may_change_limits boolean) RETURNS text[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN NOT p_owns THEN '{ordered}'::text[] ELSE '{}' END
        || CASE WHEN NOT p_may_change_limits THEN queen._definition_limits() END
$$;

/*
 * Records that a worker has a definition, lets others lapse, and returns the worker's. The newest 100 are remembered.
 * If its definition is retired, the worker has started after that: log_report_worker_v1 causes no call for an earlier one.
 *
 * p_reports means that the caller is a worker that reports itself regularly.
 *
 * Locks:     the caller holds the queue row. Then the queue's task_definitions.
 */
CREATE OR REPLACE FUNCTION queen._rank_definition(
    r_queue queen.queues,
    p_definition jsonb,
    p_may_change_limits boolean,
    p_reports boolean
) RETURNS queen.task_definitions
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_own queen.task_definitions;
    v_replaces_all boolean;
BEGIN
    -- An unknown definition gets the next number.
    INSERT INTO queen.task_definitions (tenant_id, queue, number, definition)
    SELECT r_queue.tenant_id, r_queue.name, coalesce(max(t.number), 0) + 1, p_definition
    FROM queen.task_definitions t WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name
    HAVING bool_or(t.definition = p_definition) IS NOT TRUE;
    UPDATE queen.task_definitions t
    SET state = CASE WHEN t.state = 'retired' AND (NOT p_reports OR queen._has_active_worker(t.tenant_id, t.queue))
            THEN 'retired' ELSE 'active' END,
        may_change_limits = p_may_change_limits, last_seen_at = now(),
        reported_at = CASE WHEN p_reports THEN now() ELSE t.reported_at END,
        reported_since = CASE WHEN p_reports THEN queen._reported_since(t.reported_at, t.reported_since) ELSE t.reported_since END
    WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.definition = p_definition
    RETURNING t.* INTO r_own;

    -- A caller that does not report replaces all other definitions, unless a worker has reported one lately.
    v_replaces_all := r_own.state = 'active' AND NOT EXISTS (
        SELECT FROM queen.task_definitions t
        WHERE t.tenant_id = r_own.tenant_id AND t.queue = r_own.queue AND t.reported_at > now() - queen._lapse_period());
    UPDATE queen.task_definitions t SET state = 'lapsed'
    WHERE t.tenant_id = r_own.tenant_id AND t.queue = r_own.queue AND CASE WHEN p_reports THEN queen._must_lapse(t, r_own)
        ELSE v_replaces_all AND t.number <> r_own.number AND t.state <> 'lapsed' END;
    DELETE FROM queen.task_definitions t
    WHERE t.tenant_id = r_own.tenant_id AND t.queue = r_own.queue AND t.state = 'lapsed' AND t.number <= r_own.number - 100;
    RETURN r_own;
END $$;

/*
 * Applies the members in which the definition in force differs from the one that was last applied. An operator's change
 * therefore lasts until the code changes the same member. Returns changed and warnings.
 *
 * Locks:     the caller holds the queue row. Then as _apply_definition and _apply_task_schedules.
 */
CREATE OR REPLACE FUNCTION queen._enforce_definition(r_queue queen.queues) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    v_changes jsonb;
    v_warnings jsonb;
BEGIN
    SELECT f.definition AS wanted, d.definition AS applied, d.created_queue AS owns,
        queen._withheld_members(d.created_queue, f.may_change_limits) AS withheld
    INTO STRICT r
    FROM queen.queue_definitions d, queen._definition_in_force(d.tenant_id, d.queue) f
    WHERE d.tenant_id = r_queue.tenant_id AND d.queue = r_queue.name;
    -- A member that the code no longer has returns to the default of tasks, or else, as null, to that of queues.
    SELECT coalesce(jsonb_object_agg(k.key, coalesce(r.wanted -> k.key, queen._task_defaults(r_queue, r.owns) -> k.key, 'null')), '{}')
    INTO v_changes
    FROM jsonb_object_keys(r.wanted || r.applied) k (key)
    WHERE r.wanted -> k.key IS DISTINCT FROM r.applied -> k.key;
    v_warnings := queen._apply_definition(r_queue, queen._definition_group(r.wanted), v_changes - r.withheld)
        || queen._definition_warnings(r_queue.id, r.wanted, v_changes, r.owns);
    PERFORM queen._apply_task_schedules(r_queue, r.wanted -> 'schedules');
    -- Record what has been applied, without the members that the code has dropped.
    v_changes := v_changes - r.withheld;
    IF v_changes <> '{}' THEN
        PERFORM queen._store_definition(r_queue, (
            SELECT jsonb_object_agg(m.key, m.value) FROM jsonb_each(r.applied || v_changes) m
            WHERE r.wanted ? m.key OR NOT v_changes ? m.key), r.owns);
    END IF;
    RETURN jsonb_build_object(
        'changed', ARRAY(SELECT k FROM jsonb_object_keys(v_changes) k ORDER BY k COLLATE "C"), 'warnings', v_warnings);
END $$;

-- Compares a queue with the definition that has just been applied. p_changes has the members that are new in it,
-- including those that were withheld.
CREATE OR REPLACE FUNCTION queen._definition_warnings(p_queue_id uuid, p_wanted jsonb, p_changes jsonb, p_owns boolean)
RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues := (SELECT q FROM queen.queues q WHERE q.id = p_queue_id);
    v_actual jsonb := queen._controls_document(p_queue_id, queen._definition_group(p_wanted))::jsonb
        || jsonb_build_object(
            'ordered', r_queue.ordered, 'retryLimit', r_queue.retry_limit, 'retryBackoffMs', r_queue.retry_backoff_ms,
            'retryBackoffMaxMs', r_queue.retry_backoff_max_ms);
BEGIN
    RETURN (
        SELECT coalesce(jsonb_agg(CASE
            WHEN w.key = 'ordered' AND r_queue.ordered THEN format('queue %s is ordered, so its jobs wait for each other and cannot '
                'have priorities; set its option ordered to false unless another program needs the order', to_json(r_queue.name))
            ELSE format('%s of queue %s is %s instead of the task''s %s, because %s', w.key, to_json(r_queue.name),
                v_actual -> w.key, w.value, CASE WHEN p_changes ? w.key AND w.key <> 'ordered'
                    THEN 'changing a limit needs the role admin' ELSE 'an operator has changed it' END)
            END ORDER BY w.key COLLATE "C"), '[]')
        -- There is a warning for each member in which the queue differs, and one more if it never deletes completed jobs.
        FROM jsonb_each(p_changes || p_wanted) w
        WHERE v_actual -> w.key <> w.value AND (p_wanted ? w.key OR w.key = ANY (queen._definition_limits()))
    ) || CASE WHEN NOT r_queue.retention_enabled AND NOT r_queue.set_options @> '{retentionEnabled}'
        THEN jsonb_build_array(format('queue %s keeps its completed jobs, because %s; set its options retentionEnabled and '
            'completedRetentionSeconds', to_json(r_queue.name),
            CASE WHEN p_owns THEN 'its limit on age or size would also delete others' ELSE 'another program may use it' END)) ELSE '[]' END;
END $$;
