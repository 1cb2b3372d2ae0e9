/*
 * Registers the queues that are new to a sink, and returns those that p_holder may claim now, longest due first.
 *
 * A new queue is archived from its first message. With p_latest_ms, a queue that is older than the sink starts that
 * many milliseconds ago instead.
 *
 * A run on a queue without new messages only moves its pointer. A sink with more than 20 queues postpones such runs by
 * a tenth of a second per further queue, and by at most four minutes, because after five the queue counts as stopped.
 *
 * Locks:     the sink's row of system_state, then the new rows, in name order.
 * Bounds:    the queues of the sink.
 * Raises:    QN400 for an invalid name; QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_sink_due_v1(
    p_sink text,
    p_holder text,
    p_queues text[] DEFAULT NULL,
    p_latest_ms bigint DEFAULT NULL
) RETURNS text[]
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_queues text[] := p_queues;
    v_key text := queen._all_queues_key(p_sink);
    v_postponed_to timestamptz;
BEGIN
    PERFORM queen._require_whole_server();
    IF NOT queen._is_list(p_queues) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_queues');
    ELSIF p_sink IS NULL OR p_sink COLLATE "C" !~ '^[A-Za-z0-9._-]{1,64}$' THEN
        PERFORM queen._raise('QN400', 'p_sink must be 1 to 64 letters, digits, dots, underscores or hyphens', 'p_sink');
    END IF;
    PERFORM queen._check_name(n, 'p_queues') FROM unnest(p_queues) n WHERE queen._is_bad_name(n);
    IF p_queues IS NULL THEN
        v_queues := ARRAY(
            SELECT q.name FROM queen.queues q WHERE q.tenant_id = queen._sink_tenant() AND q.deleted_at IS NULL);
        -- Retention must also wait in the queues that are created before the next call.
        INSERT INTO queen.system_state (key, value)
        SELECT v_key, jsonb_build_object('sink', p_sink)
        WHERE NOT EXISTS (SELECT FROM queen.system_state s WHERE s.key = v_key AND s.updated_at > clock_timestamp() - interval '1 minute')
        ON CONFLICT (key) DO UPDATE SET updated_at = EXCLUDED.updated_at;
    ELSIF EXISTS (SELECT FROM queen.system_state s WHERE s.key = v_key) THEN
        DELETE FROM queen.system_state s WHERE s.key = v_key;
    END IF;
    -- Register the new queues. The sink is as old as its first registration, and epoch stands for a queue's first message.
    WITH added AS (
        INSERT INTO queen.sink_queues (queue, sink, archived_until)
        SELECT n.name, p_sink, CASE
            WHEN p_latest_ms IS NOT NULL AND EXISTS (
                SELECT FROM queen.queues q
                WHERE q.tenant_id = queen._sink_tenant() AND q.name = n.name AND q.deleted_at IS NULL
                  AND q.created_at < (
                      SELECT coalesce(min(a.registered_at), 'infinity') FROM queen.sink_queues a WHERE a.sink = p_sink))
            THEN clock_timestamp() - queen._maintenance_period(greatest(p_latest_ms, 0))
            ELSE 'epoch' END
        FROM (
            SELECT unnest(v_queues) COLLATE "C"
            EXCEPT
            SELECT a.queue FROM queen.sink_queues a WHERE a.sink = p_sink
        ) n (name)
        ORDER BY n.name
        ON CONFLICT DO NOTHING
        RETURNING queue
    )
    -- This period gives the shortest lease. The schedule is set by log_sink_release_v1.
    INSERT INTO queen.maintenance_leases (task, period_ms)
    SELECT queen._sink_lease_name(p_sink, a.queue), 2000 FROM added a
    ON CONFLICT DO NOTHING;
    v_postponed_to := clock_timestamp() - least(cardinality(v_queues) - 20, 2400) * interval '100 ms'; -- 2,400 make four minutes
    RETURN ARRAY(
        SELECT archive.queue
        FROM queen.sink_queues archive
        JOIN queen.maintenance_leases lease ON lease.task = queen._sink_lease_name(archive.sink, archive.queue)
        LEFT JOIN queen.queues live ON live.tenant_id = queen._sink_tenant() AND live.name = archive.queue
            AND live.deleted_at IS NULL
        LEFT JOIN (SELECT DISTINCT x.queue FROM queen.sink_losses x WHERE x.sink = p_sink) losses ON losses.queue = archive.queue
        WHERE archive.sink = p_sink AND (p_queues IS NULL OR archive.queue = ANY (p_queues))
          AND queen._sink_claimable(lease, p_holder)
          -- An intent or a loss must be committed even for a deleted queue. An existing one is due after its postponement,
          -- after a failure, or if it has been written since the pointer.
          AND (archive.has_intent OR losses.queue IS NOT NULL OR (live.id IS NOT NULL AND (
              lease.next_due_at <= v_postponed_to OR archive.failure IS NOT NULL
              -- last_write_at is truncated to the second and can lag the newest write by another.
              OR (SELECT w.written FROM queen._written_since(live.id, archive.archived_until - interval '2 seconds') w))))
        ORDER BY lease.next_due_at);
END $$;
COMMENT ON FUNCTION queen.log_sink_due_v1(text, text, text[], bigint) IS
'Registers queues with a sink (all queues if p_queues is null) and returns those that are due.';
