-- A subscription makes lag and retention count a group in all partitions of a topic, including those without a commit
-- and later ones. One that Kafka clients have made does not decide where a consumer starts.

-- Subscribes a group to those of the queues on which it has no subscription.
CREATE OR REPLACE FUNCTION queen._kafka_subscribe(p_group text, p_queue_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    INSERT INTO queen.consumer_groups_metadata (tenant_id, consumer_group, queue_id, subscription_mode,
        subscription_timestamp, kafka_only)
    SELECT q.tenant_id, p_group, q.id, 'all' AS subscription_mode, 'epoch' AS subscription_timestamp, true AS kafka_only
    FROM queen.queues q WHERE q.id = ANY (p_queue_ids) AND q.deleted_at IS NULL
    ON CONFLICT (tenant_id, consumer_group, queue_id, partition_name, namespace, task) DO NOTHING;
    PERFORM queen._touch_group(q.id, p_group) FROM (SELECT DISTINCT unnest(p_queue_ids)) q (id);
END $$;

/*
 * Ends the subscriptions that Kafka clients have made to those of the queues where the group has no cursor. A group
 * that never commits, like that of a console consumer, would otherwise hold retention for good.
 *
 * Locks:     the subscriptions, SKIP LOCKED, and as _delete_activity.
 */
CREATE OR REPLACE FUNCTION queen._kafka_unsubscribe(p_tenant_id uuid, p_group text, p_queue_ids uuid[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_ended uuid[];
BEGIN
    WITH ended AS (
        DELETE FROM queen.consumer_groups_metadata d
        WHERE d.ctid = ANY (ARRAY(
            SELECT m.ctid FROM queen.consumer_groups_metadata m
            WHERE m.tenant_id = p_tenant_id AND m.consumer_group = p_group AND m.queue_id = ANY (p_queue_ids)
              AND m.kafka_only AND NOT EXISTS (
                SELECT FROM queen.log_partitions p
                -- A join could search the cursors of all queues for the group.
                CROSS JOIN LATERAL (SELECT FROM queen.log_consumers x WHERE x.partition_id = p.id AND x.consumer_group = p_group OFFSET 0) c
                WHERE p.queue_id = m.queue_id)
            FOR UPDATE SKIP LOCKED))
        RETURNING d.queue_id
    )
    SELECT array_agg(e.queue_id) INTO v_ended FROM ended e;
    PERFORM queen._delete_activity(q.id, p_group) FROM unnest(v_ended) q (id);
END $$;
