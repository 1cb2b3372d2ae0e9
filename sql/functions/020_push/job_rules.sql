-- The member jobs of a task's definition has the rules for each of its jobs: unique, needsUniqueKey, needsPartition,
-- priority and expiresMs. 095_jobs/apply_job_rules.sql applies them. Pushes and timers do not, so they warn.

-- Returns the rules of a task. NULL means that the queue has no task, or one whose client library has not sent them.
CREATE OR REPLACE FUNCTION queen._job_rules(p_tenant_id uuid, p_queue text) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (SELECT d.definition -> 'jobs' FROM queen.queue_definitions d WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue);
END $$;

-- Lists the rules of a definition, each with the warning for a message that skips it.
CREATE OR REPLACE FUNCTION queen._skippable_rules(p_queue text, p_definition jsonb) RETURNS SETOF queen.job_rule_row
LANGUAGE sql STABLE AS $$
    SELECT p_queue, r.rule, r.header, format('queue %s belongs to a task whose jobs %s, which this call has not applied; '
        'use the task''s own calls, regent job enqueue, queen.enqueue_v2 or POST /api/v1/enqueue', to_json(p_queue), r.description)
    FROM (VALUES
        ('needsPartition', '', 'have a key'),
        ('unique', 'regent-unique-key', 'are unique'),
        ('needsUniqueKey', 'regent-unique-key', 'are unique'),
        ('priority', 'regent-priority', 'have a priority'),
        ('expiresMs', 'regent-expires-', 'expire')) r (rule, header, description)
    WHERE CASE r.rule
        WHEN 'needsPartition' THEN p_definition -> 'jobs' ? r.rule OR p_definition -> 'conflation' = 'true'
        -- The priority of a task with a key only ranks it among the tasks of a worker.
        WHEN 'priority' THEN p_definition -> 'jobs' ? r.rule AND NOT p_definition -> 'jobs' ? 'needsPartition'
        ELSE p_definition -> 'jobs' ? r.rule END
$$;

-- Raises each warning once in a transaction, because a trigger would repeat it for every row.
CREATE OR REPLACE FUNCTION queen._warn_once(p_warning text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_raised text := coalesce(current_setting('regent.warnings', true), '');
    v_hash text := to_hex(hashtextextended(p_warning COLLATE "C", 0));
BEGIN
    IF strpos(v_raised, v_hash) = 0 THEN
        v_raised := set_config('regent.warnings', left(v_hash || v_raised, 1600), true);
        RAISE WARNING '%', p_warning;
    END IF;
END $$;

-- Warns if any of the messages with these partitions and stored headers skips a rule of the queue's task.
CREATE OR REPLACE FUNCTION queen._warn_of_skipped_rules(p_tenant_id uuid, p_queue text, p_partitions text[], p_headers text[])
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_definition jsonb;
BEGIN
    SELECT d.definition INTO v_definition FROM queen.queue_definitions d WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue;
    IF v_definition -> 'jobs' <> '{}' OR v_definition -> 'conflation' = 'true' THEN
        PERFORM queen._warn_once(r.warning) FROM queen._skippable_rules(p_queue, v_definition) r
        WHERE CASE WHEN r.header = '' THEN 'Default' = ANY (p_partitions)
            ELSE p_headers IS NULL OR EXISTS (SELECT FROM unnest(p_headers) h WHERE strpos(coalesce(h, ''), '"' || r.header) = 0) END;
    END IF;
END $$;
