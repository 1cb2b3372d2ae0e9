-- Adds the settings of a queue and of the group's registration to a request. queue_id is NULL if the queue does not
-- exist. Raises QN409 for autoAck in the group of a task.
--
-- The last subquery sets conflates, which therefore stays NULL if the group is not registered.
CREATE OR REPLACE FUNCTION queen._load_queue(r_pop queen._pop_request, p_queue text) RETURNS queen._pop_request
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_kind text;
BEGIN
    SELECT q.kind, q.id,
           CASE WHEN r_pop.lease_seconds > 0 THEN r_pop.lease_seconds WHEN q.lease_time > 0 THEN q.lease_time ELSE 60 END,
           q.delayed_processing, q.window_buffer, q.min_pop_wait_time, q.max_deliveries, NOT q.ordered, q.records_completions,
           CASE WHEN q.records_completions THEN coalesce(q.retry_limit, 3) END, q.has_journals, q.has_emitted,
           q.has_controls OR queen._may_have_kafka_members(q.kafka_group_hashes, r_pop.consumer_group), (
               SELECT m.conflation FROM queen.consumer_groups_metadata m
               WHERE m.tenant_id = q.tenant_id AND m.consumer_group = r_pop.consumer_group AND m.queue_id = q.id
                 AND m.partition_name = '' AND m.namespace = '' AND m.task = '' AND NOT m.kafka_only)
    INTO v_kind, r_pop.queue_id, r_pop.lease_seconds, r_pop.delay_seconds, r_pop.window_seconds, r_pop.min_pop_wait_time,
        r_pop.max_deliveries, r_pop.unordered, r_pop.records_completions, r_pop.retry_limit, r_pop.has_journals,
        r_pop.has_emitted, r_pop.has_controls, r_pop.conflates
    FROM queen.queues q
    WHERE q.tenant_id = r_pop.tenant_id AND q.name = p_queue AND q.deleted_at IS NULL;
    IF r_pop.conflates THEN
        r_pop.unordered := false; -- conflation needs the order
    END IF;
    IF r_pop.auto_ack THEN
        IF v_kind = 'task' THEN
            PERFORM queen._refuse_in_task_group(r_pop.queue_id, r_pop.consumer_group, 'autoAck');
        END IF;
    END IF;
    RETURN r_pop;
END $$;
