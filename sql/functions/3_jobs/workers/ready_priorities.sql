/*
 * Returns an object with the highest ready priority of each task that waits for a slot of its worker. Such a task does
 * not pop, so the worker cannot see that an urgent job has arrived behind its backlog. Queues without priorities are left out.
 *
 * Bounds:    the spread partitions of those tasks.
 */
CREATE OR REPLACE FUNCTION queen._ready_priorities(p_tenant_id uuid, p_tasks jsonb) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_pop queen._pop_request;
    v_queue text;
    v_priorities jsonb := '{}'::jsonb;
BEGIN
    -- A loop, because _ready_with_prefix takes the request of a pop.
    FOR v_queue, r_pop.queue_id, r_pop.consumer_group IN
        SELECT t.queue, q.id, queen._definition_group(queen._full_definition(t.definition))
        FROM jsonb_to_recordset(p_tasks) t (queue text, definition jsonb, "waitsFor" text)
        CROSS JOIN LATERAL queen._named_queue(p_tenant_id, t.queue) q
        WHERE t."waitsFor" IN ('maxRunning', 'abandoned') AND NOT q.ordered
    LOOP
        CONTINUE WHEN NOT queen._has_priorities(r_pop.queue_id);
        v_priorities := v_priorities || jsonb_build_object(v_queue, CASE
            WHEN queen._ready_with_prefix(r_pop, queen._spread_prefix('high')) IS NOT NULL THEN 'high'
            WHEN queen._ready_with_prefix(r_pop, queen._spread_prefix('normal')) IS NOT NULL THEN 'normal'
            ELSE 'low' END);
    END LOOP;
    RETURN v_priorities::json;
END $$;
