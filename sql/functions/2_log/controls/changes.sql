/*
 * Serializes the changes to the controls of a queue and its groups, and returns the queue's id.
 *
 * Locks:     the queue row FOR NO KEY UPDATE, which does not block pushes or pops.
 * Raises:    QN400 for an invalid name or an isolation level other than READ COMMITTED; QN404 for an unknown queue.
 */
CREATE OR REPLACE FUNCTION queen._lock_queue_controls(p_queue text, p_tenant_id uuid) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._require_read_committed(), queen._check_name(p_queue, 'queue');
    PERFORM FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
    FOR NO KEY UPDATE;
    RETURN (queen._find_queue(p_queue, p_tenant_id)).id;
END $$;

-- Tells pops and servers that the controls of a group have changed, or those of the whole queue if p_group is NULL. The
-- groups count as active from now on, so that groupIdleSeconds does not count the time of a pause.
CREATE OR REPLACE FUNCTION queen._controls_changed(p_queue_id uuid, p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.queues q
    SET has_controls = q.paused_at IS NOT NULL OR EXISTS (SELECT FROM queen.group_controls c WHERE c.queue_id = q.id)
        OR EXISTS (SELECT FROM queen.group_resets r WHERE r.queue_id = q.id)
        OR EXISTS (SELECT FROM queen.held_groups h WHERE h.queue_id = q.id)
    WHERE q.id = p_queue_id;
    PERFORM queen._record_queue_changes(ARRAY[p_queue_id]);
    -- The first branch lists all groups, and the second only p_group.
    PERFORM queen._touch_group(p_queue_id, g.consumer_group)
    FROM (
        SELECT a.consumer_group FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND p_group IS NULL
        UNION
        SELECT a.consumer_group FROM queen.group_activity a WHERE a.queue_id = p_queue_id AND a.consumer_group = p_group
    ) g;
END $$;

-- Pauses or resumes all groups of a queue, and returns the result of pause_queue_v1.
CREATE OR REPLACE FUNCTION queen._set_queue_paused(p_queue text, p_tenant_id uuid, p_paused boolean) RETURNS json
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_queue_id uuid := queen._lock_queue_controls(p_queue, p_tenant_id);
BEGIN
    UPDATE queen.queues q SET paused_at = CASE WHEN p_paused THEN clock_timestamp() END
    WHERE q.id = v_queue_id AND (q.paused_at IS NOT NULL) <> p_paused;
    IF FOUND THEN
        PERFORM queen._controls_changed(v_queue_id, p_group => NULL);
    END IF;
    PERFORM queen._lift_holds(v_queue_id, p_group => NULL) WHERE NOT p_paused;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN (
        SELECT json_build_object('queue', q.name, 'paused', p_paused, 'pausedAt', queen._utc_ms(q.paused_at),
            'pausedGroups', ARRAY(
                SELECT c.consumer_group FROM queen.group_controls c
                WHERE c.queue_id = q.id AND c.paused_at IS NOT NULL ORDER BY 1))
        FROM queen.queues q WHERE q.id = v_queue_id);
END $$;

-- Deletes the controls of a group on the given queues. If its task declares limits, only the pause ends, because no worker
-- would set them again.
CREATE OR REPLACE FUNCTION queen._delete_controls(p_queue_ids uuid[], p_group text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    -- The queues whose task runs in this group and declares limits.
    v_limited_ids uuid[] := ARRAY(
        SELECT q.id FROM queen.queues q WHERE q.id = ANY (p_queue_ids) AND (
            SELECT queen._definition_group(d.definition) = p_group AND d.definition ?| queen._definition_limits()
            FROM queen.queue_definitions d WHERE d.tenant_id = q.tenant_id AND d.queue = q.name AND d.queue_id = q.id));
BEGIN
    DELETE FROM queen.partition_controls l
    WHERE l.queue_id = ANY (p_queue_ids) AND l.queue_id <> ALL (v_limited_ids) AND l.consumer_group = p_group;
    -- The row with four NULLs has no pause and no limits, so _store_controls deletes the stored one.
    PERFORM queen._store_controls(c, CASE WHEN c.queue_id = ANY (v_limited_ids) THEN queen._merge_controls(c, '{"paused": false}')
            ELSE ROW(c.queue_id, p_group, NULL, NULL, NULL, NULL)::queen.group_controls END),
        queen._record_queue_changes(ARRAY[c.queue_id])
    FROM queen.group_controls c
    WHERE c.queue_id = ANY (p_queue_ids) AND c.consumer_group = p_group;
END $$;

-- Returns the members of a definition that are controls of a group.
CREATE OR REPLACE FUNCTION queen._definition_limits() RETURNS text[]
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT '{maxConcurrency,partitionConcurrency,partitionRate,rateLimit}'::text[]
$$;
