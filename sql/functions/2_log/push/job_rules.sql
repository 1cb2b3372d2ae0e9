-- These functions find the messages that need the rules of a task. 3_jobs/jobs/message_rules.sql applies the rules.

-- Returns the rules for the pushes and timers of a queue, or no row if it has no definition. A task that shares another
-- program's log has no row either, because its rules would drop or refuse that program's messages. The function is inlined.
CREATE OR REPLACE FUNCTION queen._message_rules(p_tenant_id uuid, p_queues text[]) RETURNS TABLE (queue text, rules jsonb)
LANGUAGE sql STABLE AS $$
    SELECT d.queue, coalesce(d.definition -> 'jobs', '{}') FROM queen.queue_definitions d
    WHERE d.tenant_id = p_tenant_id AND d.queue = ANY (p_queues) AND d.created_queue
$$;

-- Reports whether rules change or refuse a message. The priority of a task with a key only ranks it among the tasks of a
-- worker. The function is inlined.
CREATE OR REPLACE FUNCTION queen._needs_rules(p_rules jsonb, p_partition text, p_headers text, p_payload text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN p_rules ?| '{unique,needsUniqueKey,expiresMs}' THEN true -- these concern every message
        WHEN p_rules ? 'parameters' AND queen._changes_call(p_rules -> 'parameters', p_payload, p_headers) THEN true
        WHEN p_rules ? 'needsPartition' THEN queen._is_default_or_spread(p_partition)
        WHEN p_rules ? 'priority' THEN p_partition = 'Default' AND strpos(coalesce(p_headers, ''), '"regent-priority"') = 0
        ELSE false END
$$;

-- Returns the rules of a queue's task if they change or refuse a message, and otherwise NULL.
CREATE OR REPLACE FUNCTION queen._rules_of_message(p_tenant_id uuid, p_queue text, p_partition text, p_headers text, p_payload text)
RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_rules jsonb;
BEGIN
    SELECT d.definition -> 'jobs' INTO v_rules FROM queen.queue_definitions d -- as _message_rules, which takes longer to start
    WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue AND d.created_queue;
    IF v_rules <> '{}' THEN
        RETURN CASE WHEN queen._needs_rules(v_rules, p_partition, p_headers, p_payload) THEN v_rules END;
    END IF;
    RETURN NULL;
END $$;
