/*
 * Works like log_pop_v1 on all queues with the given labels, in random order, under one lease and one budget. An empty
 * label matches any. Without p_lease_seconds, each queue's own lease time applies. Creates no queue.
 *
 * Locks:     as _register_unless_busy, in queue id order; then as _pop_queue.
 * Isolation: READ COMMITTED only.
 * Raises:    as _check_pop and _check_labels.
 */
CREATE OR REPLACE FUNCTION queen.log_pop_discovery_v1(
    p_namespace text,
    p_task text,
    p_consumer_group text DEFAULT NULL,
    p_batch integer DEFAULT 200,
    p_max_partitions integer DEFAULT NULL,
    p_lease_seconds integer DEFAULT NULL,
    p_auto_ack boolean DEFAULT false,
    p_subscription_mode text DEFAULT NULL,
    p_subscription_from text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_conflation boolean DEFAULT false,
    p_waited_ms integer DEFAULT NULL
) RETURNS SETOF queen.pop_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
SET enable_sort = off
SET jit = off
AS $$
DECLARE
    r_row queen.pop_row;
    r_found record;
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_group text := coalesce(p_consumer_group, '__QUEUE_MODE__');
    v_left integer := greatest(p_batch, 1);
    v_queues queen.queues[] := '{}'::queen.queues[];
    v_policies boolean[] := '{}'::boolean[];
    v_policy boolean;
    v_any boolean := false;
    v_conflict boolean := false;
    v_from text := p_subscription_from;
    v_cap integer;
    v_i integer;
    v_claimed uuid[] := '{}'::uuid[];
    v_lease_id text;
    v_expires_at timestamptz;
BEGIN
    p_auto_ack := coalesce(p_auto_ack, false);
    p_conflation := coalesce(p_conflation, false);
    PERFORM queen._check_pop(v_group, p_auto_ack, p_conflation);
    PERFORM queen._check_labels(p_namespace, p_task);
    IF p_waited_ms > 0 THEN
        v_from := queen._since_wait(p_subscription_mode, v_from, p_waited_ms);
    END IF;
    -- Registration can wait briefly, so it follows id order.
    FOR r_found IN
        SELECT q AS queue, m.conflation AS policy
        FROM queen._labelled(v_tenant, p_namespace, p_task) q
        LEFT JOIN queen.consumer_groups_metadata m
               ON m.tenant_id = v_tenant AND m.consumer_group = v_group AND m.queue_id = q.id
              AND m.partition_name = '' AND m.namespace = '' AND m.task = ''
        ORDER BY q.id
    LOOP
        v_policy := coalesce(r_found.policy,
            queen._register_unless_busy((r_found.queue).name, v_tenant, v_group, p_subscription_mode, v_from,
                p_conflation,
                (r_found.queue).id));
        CONTINUE WHEN v_policy IS NULL;
        v_any := v_any OR v_policy;
        v_conflict := v_conflict OR v_policy <> p_conflation;
        v_queues := array_append(v_queues, r_found.queue);
        v_policies := v_policies || v_policy;
    END LOOP;
    PERFORM queen._touch_group(u.id, v_group,
        CASE WHEN NOT p_auto_ack THEN queen._lease_seconds(p_lease_seconds, u.lease_time) END)
    FROM unnest(v_queues) u;
    IF v_any OR p_conflation THEN
        r_row := queen._pop_policy(v_group, v_any OR v_queues = '{}', p_conflation);
        r_row.conflation_conflict := v_conflict;
        RETURN NEXT r_row;
    END IF;
    v_cap := greatest(queen._partition_cap(p_max_partitions, v_any, v_left), 0);
    FOR v_i IN SELECT i FROM generate_subscripts(v_queues, 1) i ORDER BY random() LOOP
        FOR r_row IN
            SELECT * FROM queen._pop_queue(v_queues[v_i], v_group, v_left, v_cap - cardinality(v_claimed),
                queen._lease_seconds(p_lease_seconds, (v_queues[v_i]).lease_time), p_auto_ack,
                p_subscription_mode, v_from, v_policies[v_i], false, NULL, v_lease_id)
        LOOP
            IF v_claimed[cardinality(v_claimed)] IS DISTINCT FROM r_row.partition_id THEN
                v_claimed := v_claimed || r_row.partition_id;
            END IF;
            v_lease_id := nullif(r_row.lease_id, '');
            v_expires_at := greatest(v_expires_at, r_row.lease_expires_at);
            v_left := v_left - cardinality(r_row.payloads);
            RETURN NEXT r_row;
        END LOOP;
        CONTINUE WHEN NOT FOUND;
        EXIT WHEN v_left = 0 OR cardinality(v_claimed) = v_cap;
        -- An isolated message does not share its lease.
        EXIT WHEN (SELECT c.batch_end <= c.isolated_to FROM queen.log_consumers c
                   WHERE c.partition_id = v_claimed[1] AND c.consumer_group = v_group);
    END LOOP;
    IF v_lease_id IS NOT NULL AND cardinality(v_claimed) > 1 THEN
        PERFORM queen._record_lease_members(v_lease_id, v_claimed, v_expires_at);
    END IF;
END $$;
COMMENT ON FUNCTION queen.log_pop_discovery_v1(text, text, text, integer, integer, integer, boolean, text, text, uuid,
    boolean, integer) IS
'Leases the next messages of all queues with a namespace, a task or both, under one lease. Returns slices of segments '
'in offset order.';
REVOKE ALL ON FUNCTION queen.log_pop_discovery_v1(text, text, text, integer, integer, integer, boolean, text, text,
    uuid, boolean, integer) FROM PUBLIC;

-- Returns a tenant's queues with the given labels. An empty label matches any.
CREATE OR REPLACE FUNCTION queen._labelled(
    p_tenant_id uuid,
    p_namespace text,
    p_task text
) RETURNS SETOF queen.queues
LANGUAGE sql STABLE AS $$
    SELECT q.* FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
      AND (coalesce(p_namespace, '') = '' OR q.namespace = p_namespace)
      AND (coalesce(p_task, '') = '' OR q.task = p_task)
$$;
REVOKE ALL ON FUNCTION queen._labelled(uuid, text, text) FROM PUBLIC;

-- Raises QN400 if both labels are empty or one is invalid.
CREATE OR REPLACE FUNCTION queen._check_labels(
    p_namespace text,
    p_task text
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF coalesce(p_namespace, '') = '' AND coalesce(p_task, '') = '' THEN
        PERFORM queen._raise('QN400', 'namespace or task is required', 'namespace');
    END IF;
    PERFORM queen._check_name(coalesce(p_namespace, ''), 'namespace');
    PERFORM queen._check_name(coalesce(p_task, ''), 'task');
END $$;
REVOKE ALL ON FUNCTION queen._check_labels(text, text) FROM PUBLIC;
