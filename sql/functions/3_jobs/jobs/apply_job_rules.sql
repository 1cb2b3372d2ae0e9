-- The member jobs of a task's definition has the rules for each of its jobs: unique, needsUniqueKey, needsPartition,
-- priority and expiresMs. They apply to every call but those of the task's own code, when the call is accepted.
-- message_rules.sql applies them to pushes and timers, and 3_jobs/job_queues/other_schedules.sql to schedules.
-- apply_parameters.sql applies the further rule of a Python task.

-- Returns the rules of a task. NULL means that the queue has no definition, or one without them.
CREATE OR REPLACE FUNCTION queen._job_rules(p_tenant_id uuid, p_queue text) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT d.definition -> 'jobs' FROM queen.queue_definitions d WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue);
END $$;

-- Returns the partition for a key of a task. That is the key itself, unless it names a partition for the jobs without a
-- key. The client libraries do the same. The function is inlined.
CREATE OR REPLACE FUNCTION queen._key_partition(p_key text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN queen._is_default_or_spread(p_key) THEN 'regent-key:' || p_key ELSE p_key END
$$;

/*
 * Returns the options of a job together with those that it lacks of its task's rules. Invalid options are left to
 * _parse_job.
 *
 * Raises:    QN400 if the job lacks a key that the task's code computes.
 */
CREATE OR REPLACE FUNCTION queen._apply_job_rules(p_options jsonb, p_rules jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF coalesce(p_rules, '{}') = '{}' OR jsonb_typeof(p_options) NOT IN ('object', 'null') THEN
        RETURN p_options;
    ELSIF p_rules ? 'needsPartition' AND nullif(p_options -> 'partition', 'null') IS NULL THEN
        PERFORM queen._raise('QN400', 'partition is required: give the key that the task''s code computes for this job', 'partition');
    ELSIF p_rules ? 'needsUniqueKey' AND nullif(p_options -> 'uniqueKey', 'null') IS NULL THEN
        PERFORM queen._raise('QN400',
            'uniqueKey is required: give the unique key that the task''s code computes for this job', 'uniqueKey');
    END IF;
    IF p_rules ? 'needsPartition' AND queen._is_default_or_spread(p_options ->> 'partition') THEN
        p_options := p_options || jsonb_build_object('partition', queen._key_partition(p_options ->> 'partition'));
    END IF;
    -- An option that is the JSON null counts as missing.
    RETURN coalesce(nullif(p_options, 'null'), '{}') || jsonb_strip_nulls(jsonb_build_object(
        'unique', CASE WHEN coalesce(p_options -> 'unique', 'null') IN ('null', 'false') THEN p_rules -> 'unique' END,
        -- The task's priority applies only if the job has none, as an option or a header, and has no key either.
        'priority', CASE WHEN coalesce(nullif(p_options -> 'priority', 'null'), nullif(p_options #> '{headers,regent-priority}', 'null'),
            nullif(nullif(p_options -> 'partition', 'null'), '"Default"')) IS NULL AND NOT p_rules ? 'needsPartition'
            THEN p_rules -> 'priority' END,
        'expiresMs', CASE WHEN coalesce(nullif(p_options -> 'expiresMs', 'null'), nullif(p_options -> 'expiresAt', 'null')) IS NULL
            THEN p_rules -> 'expiresMs' END));
END $$;
