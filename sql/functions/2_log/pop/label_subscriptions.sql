/*
 * Registers the groups that have subscribed to the labels of a queue. Call it when the queue is created, with p_is_new,
 * and when its labels change.
 *
 * A new queue needs neither cursors nor advisory locks, of which a transaction that creates many queues would take too
 * many. A subscription that this transaction cannot see is made up for by the group's next pop; see _pop_labelled.
 *
 * Locks:     the subscriptions FOR KEY SHARE SKIP LOCKED, which delays a deletion of their group; unless p_is_new, then
 *            as _register_group.
 * Bounds:    the label subscriptions of the tenant; unless p_is_new, as _register_group for each.
 */
CREATE OR REPLACE FUNCTION queen._register_label_groups(r_queue queen.queues, p_is_new boolean) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_subscription queen.label_subscriptions;
    r_pop queen._pop_request;
BEGIN
    -- If a group has several matching subscriptions, the oldest decides.
    FOR r_subscription IN
        SELECT * FROM queen.label_subscriptions l
        -- An empty label in a subscription matches any.
        WHERE l.tenant_id = r_queue.tenant_id AND l.namespace IN ('', r_queue.namespace)
          AND l.task IN ('', r_queue.task)
        ORDER BY l.consumer_group, l.subscribed_at
        FOR KEY SHARE SKIP LOCKED
    LOOP
        IF p_is_new THEN
            INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode,
                subscription_timestamp, conflation)
            VALUES (r_subscription.tenant_id, r_subscription.consumer_group, r_queue.id, r_subscription.subscription_mode,
                r_subscription.subscription_timestamp, r_subscription.conflation)
            ON CONFLICT DO NOTHING;
        -- The group has no subscription to the queue, or only one that a Kafka commit has made.
        ELSIF (queen._stored_subscription(r_queue.id, r_subscription.consumer_group)).kafka_only IS NOT FALSE
            -- A reset waits for the queue row while it holds the group's locks, and the next pop can register instead.
            AND NOT queen._has_reset(r_queue.id, r_subscription.consumer_group) THEN
            r_pop := queen._new_pop(r_subscription.tenant_id, r_subscription.consumer_group,
                p_subscription_mode => r_subscription.subscription_mode,
                p_subscription_from => CASE r_subscription.subscription_mode
                    WHEN 'timestamp' THEN queen._utc(r_subscription.subscription_timestamp) END);
            r_pop.queue_id := r_queue.id;
            BEGIN
                PERFORM queen._register_group(r_pop, r_subscription.conflation);
            EXCEPTION WHEN lock_not_available THEN
                IF NOT queen._has_reset(r_queue.id, r_subscription.consumer_group) THEN -- one may have begun during the wait
                    RAISE;
                END IF;
            END;
        END IF;
        -- Without any recorded activity, the group could never become idle.
        PERFORM queen._touch_group(r_queue.id, r_subscription.consumer_group)
        WHERE NOT EXISTS (
            SELECT FROM queen.group_activity a WHERE a.queue_id = r_queue.id AND a.consumer_group = r_subscription.consumer_group);
    END LOOP;
END $$;

-- Locks a group's subscriptions to labels in id order, and returns their ids. Call it before taking the group's
-- advisory locks or locking its registrations, which is the order of _register_label_groups.
CREATE OR REPLACE FUNCTION queen._lock_label_subscriptions(p_tenant_id uuid, p_group text) RETURNS uuid[]
LANGUAGE sql VOLATILE AS $$
    SELECT ARRAY(
        SELECT l.id FROM queen.label_subscriptions l
        WHERE l.tenant_id = p_tenant_id AND l.consumer_group = p_group
        ORDER BY l.id
        FOR NO KEY UPDATE)
$$;
