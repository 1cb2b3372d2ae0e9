-- A task with one_run_per has the conflating group tasks, and a partition for each key. Unlike a plain conflating group, it
-- promises that a job is replaced only by a newer request with the same key. Besides pops, 080_dlq/replay_order.sql and
-- 095_jobs/outdated_keys.sql keep that promise.

CREATE OR REPLACE FUNCTION queen._has_one_run_per(p_tenant_id uuid, p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen.queue_definitions d
        WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue AND d.expires_at IS NULL AND d.definition -> 'conflation' = 'true');
END $$;

-- Reports whether a conflating group must receive every message of a partition, because they are jobs without a key.
CREATE OR REPLACE FUNCTION queen._runs_every_job(p_queue_id uuid, p_group text, p_partition text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_group <> 'tasks' OR NOT queen._is_default_or_spread(p_partition) THEN
        RETURN false;
    END IF;
    RETURN (SELECT queen._has_one_run_per(q.tenant_id, q.name) FROM queen.queues q WHERE q.id = p_queue_id);
END $$;
