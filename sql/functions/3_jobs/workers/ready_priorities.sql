/*
 * Returns the highest priority among the jobs of an unordered queue that are ready for a group, or NULL if none of its
 * jobs has had a priority. If no job of high or normal priority is ready, the result is low.
 *
 * Bounds:    the spread partitions of the queue, and its oldest 1,000 arrivals.
 */
CREATE OR REPLACE FUNCTION queen._ready_priority(p_queue_id uuid, p_group text) RETURNS text
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_normal CONSTANT integer := 0; -- the values of arrivals.priority_base
    v_high CONSTANT integer := 3000;
    r_pop queen._pop_request;
    v_arrived integer[] := ARRAY(
        SELECT DISTINCT oldest.priority_base FROM (SELECT a.priority_base FROM queen._arrivals(p_queue_id) a LIMIT 1000) oldest);
BEGIN
    IF v_arrived <@ ARRAY[v_normal] AND NOT queen._has_priorities(p_queue_id) THEN
        RETURN NULL;
    END IF;
    r_pop.queue_id := p_queue_id;
    r_pop.consumer_group := p_group;
    RETURN CASE
        WHEN v_high = ANY (v_arrived) OR queen._ready_with_prefix(r_pop, queen._spread_prefix('high')) IS NOT NULL THEN 'high'
        WHEN v_normal = ANY (v_arrived) OR queen._ready_with_prefix(r_pop, queen._spread_prefix('normal')) IS NOT NULL THEN 'normal'
        ELSE 'low' END;
END $$;

-- Returns an object with the result of _ready_priority for each task of a report that waits for a slot. Such a task does not
-- pop, so its worker cannot see that an urgent job has arrived behind the backlog.
CREATE OR REPLACE FUNCTION queen._ready_priorities(p_tenant_id uuid, p_tasks jsonb) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    RETURN (
        SELECT json_strip_nulls(coalesce(json_object_agg(t.queue,
            queen._ready_priority(q.id, queen._definition_group(queen._full_definition(t.definition)))), '{}'))
        FROM jsonb_to_recordset(p_tasks) t (queue text, definition jsonb, "waitsFor" text)
        CROSS JOIN LATERAL queen._named_queue(p_tenant_id, t.queue) q
        -- Both reasons mean that the worker has no free slot.
        WHERE t."waitsFor" IN ('maxRunning', 'abandoned') AND NOT q.ordered);
END $$;
