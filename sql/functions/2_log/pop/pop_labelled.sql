/*
 * Delivers from all queues with the given labels, in random order, under one lease and one batch size. An empty label
 * matches any. Creates no queue. conflates tells whether the group conflates on any of the queues, and conflict whether
 * p_conflation differs from its setting on any.
 *
 * After its first pop, a group is registered on a matching queue as soon as that appears. It can still meet an unknown
 * one, if both happened at the same time or a lock was busy. The messages since its first pop then count as new.
 *
 * Locks:     on a first pop, the group's advisory locks and registration on each queue, in queue id order and with a wait of 50
 *            ms for each; then the cursors and due messages that it delivers from, which it skips if they are locked.
 * Raises:    QN400 if both labels are empty or one is invalid, and as _check_pop.
 */
CREATE OR REPLACE FUNCTION queen._pop_labelled(
    r_pop queen._pop_request,
    p_namespace text,
    p_task text,
    p_conflation boolean,
    p_waited_ms integer,
    OUT slices queen.slice_row[],
    OUT conflates boolean,
    OUT conflict boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue_pop queen._pop_request; -- the request with the settings of one queue
    r_found record;
    v_namespace text := coalesce(p_namespace, '');
    v_task text := coalesce(p_task, '');
    v_queue_pops queen._pop_request[] := '{}';
    v_names text[];
    v_name text;
    v_max_partitions integer;
BEGIN
    PERFORM queen._check_pop(r_pop, p_conflation);
    IF v_namespace = '' AND v_task = '' THEN
        PERFORM queen._raise('QN400', 'namespace or task is required', 'namespace');
    END IF;
    PERFORM queen._check_name(v_namespace, 'namespace'), queen._check_name(v_task, 'task');
    conflict := false;

    -- Subscribe to each queue. Registration can wait briefly, so it follows id order.
    SELECT ARRAY(SELECT q.name FROM queen._labelled(r_pop.tenant_id, v_namespace, v_task) q
                 WHERE NOT queen._refuses_labelled(r_pop, q) ORDER BY q.id),
           min(l.subscribed_at)
    INTO v_names, r_pop.new_since
    FROM queen.label_subscriptions l
    WHERE l.tenant_id = r_pop.tenant_id AND l.consumer_group = r_pop.consumer_group
      AND l.namespace = v_namespace AND l.task = v_task;
    IF r_pop.new_since IS NULL THEN -- the group has not popped with these labels before
        -- The first pop is recorded, so that the group also receives the queues that appear while it is away.
        INSERT INTO queen.label_subscriptions (tenant_id, consumer_group, namespace, task, subscription_mode,
            subscription_timestamp, conflation)
        SELECT r_pop.tenant_id, r_pop.consumer_group, v_namespace, v_task, s.mode, s.since, p_conflation IS TRUE
        FROM queen._subscription(r_pop) s;
    END IF;
    FOREACH v_name IN ARRAY v_names LOOP
        -- A p_waited_ms that is not NULL keeps _subscribe from creating a queue that has just been deleted.
        r_queue_pop := queen._subscribe(r_pop, v_name, p_partition => NULL, p_conflation => p_conflation,
            p_waited_ms => coalesce(p_waited_ms, 0));
        CONTINUE WHEN NOT queen._is_registered(r_queue_pop);
        PERFORM queen._touch_group(r_queue_pop.queue_id, r_pop.consumer_group,
            CASE WHEN r_pop.auto_ack IS NOT TRUE THEN r_queue_pop.lease_seconds ELSE 0 END);
        conflates := conflates IS TRUE OR r_queue_pop.conflates;
        conflict := conflict OR r_queue_pop.conflates <> (p_conflation IS TRUE);
        v_queue_pops := array_append(v_queue_pops, r_queue_pop);
    END LOOP;
    conflates := coalesce(conflates, p_conflation, false);

    -- Deliver from one queue after another, until the pop is full.
    v_max_partitions := queen._partition_limit(r_pop.max_partitions, conflates, r_pop.batch);
    FOR r_queue_pop IN SELECT q.* FROM unnest(v_queue_pops) q ORDER BY random() LOOP
        r_queue_pop.max_partitions := v_max_partitions;
        r_queue_pop.by_labels := true;
        IF slices IS NOT NULL THEN
            -- This queue continues the lease, with what the earlier ones have left of the limits.
            SELECT slices[1].lease_id, r_pop.batch - sum(cardinality(s.payloads)),
                   CASE WHEN v_max_partitions > 0 THEN v_max_partitions - count(DISTINCT s.partition_id) ELSE 0 /* no limit */ END
            INTO r_queue_pop.lease_id, r_queue_pop.batch, r_queue_pop.max_partitions
            FROM unnest(slices) s;
        END IF;
        -- Only _pop applies priorities, and it also records the members of its lease. Any other queue is searched directly.
        IF r_queue_pop.unordered AND queen._has_priorities(r_queue_pop.queue_id) THEN
            CONTINUE WHEN slices IS NOT NULL; -- an open lease cannot continue another
            slices := nullif(queen._pop(r_queue_pop, p_ids => NULL), '{}');
            CONTINUE WHEN slices IS NULL;
            RETURN;
        ELSIF r_queue_pop.has_controls THEN
            r_queue_pop := queen._load_controls(r_queue_pop);
            CONTINUE WHEN r_queue_pop.max_messages = 0;
        END IF;
        r_found := queen._search(r_queue_pop);
        CONTINUE WHEN coalesce(cardinality(r_found.slices), 0) = 0;
        IF r_queue_pop.has_emitted THEN
            PERFORM queen._retract_earlier_runs(r_queue_pop, r_found.slices);
        END IF;
        slices := slices || r_found.slices;
        EXIT WHEN r_found.is_full OR queen._is_open_lease(slices[1].lease_id); -- no other queue can continue that
    END LOOP;
    IF slices IS NOT NULL THEN
        PERFORM queen._record_lease_members(slices);
    END IF;
END $$;

-- Reports whether a pop by labels must leave out a task, because a pop that named it would be refused.
CREATE OR REPLACE FUNCTION queen._refuses_labelled(r_pop queen._pop_request, r_queue queen.queues) RETURNS boolean
LANGUAGE sql STABLE AS $$
    -- The task's own group must not use autoAck. If another group runs the jobs, queue mode must already be subscribed.
    SELECT CASE WHEN r_queue.kind <> 'task' THEN false
        WHEN queen._is_task_group(r_queue.id, r_pop.consumer_group) THEN r_pop.auto_ack IS TRUE
        ELSE r_pop.consumer_group = '__QUEUE_MODE__' AND (queen._stored_subscription(r_queue.id, '__QUEUE_MODE__')).id IS NULL END
$$;

-- Returns a tenant's queues with the given labels. An empty label matches any. The function is inlined, and each branch
-- has its own index.
CREATE OR REPLACE FUNCTION queen._labelled(p_tenant_id uuid, p_namespace text, p_task text) RETURNS SETOF queen.queues
LANGUAGE sql STABLE AS $$
    SELECT q.* FROM (
        -- The three branches are for a namespace with or without a task, for a task alone, and for no label.
        SELECT * FROM queen.queues x
        WHERE x.tenant_id = p_tenant_id AND x.namespace = p_namespace AND x.namespace <> ''
          AND (coalesce(p_task, '') = '' OR x.task = p_task)
        UNION ALL
        SELECT * FROM queen.queues x
        WHERE x.tenant_id = p_tenant_id AND x.task = p_task AND x.task <> '' AND coalesce(p_namespace, '') = ''
        OFFSET 0 -- without the test of deleted_at, the index on names cannot be chosen
    ) q
    WHERE q.deleted_at IS NULL
    UNION ALL
    SELECT q.* FROM queen.queues q
    WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL AND coalesce(p_namespace, '') = '' AND coalesce(p_task, '') = ''
$$;
