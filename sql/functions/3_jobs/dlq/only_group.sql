-- A redrive to one group appends the message like any other, in a segment that names the group. The pops of other
-- groups pass over such segments.

/*
 * Restricts the segments that a redrive has just written to one group. Other groups that had nothing pending move past
 * them now, so that they show no backlog even if they do not pop.
 *
 * Locks:     the caller holds the partition row. Then its cursors, SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._restrict_to_group(p_partition_id uuid, p_group text, p_from bigint, p_to bigint)
RETURNS void
LANGUAGE plpgsql VOLATILE STRICT AS $$
BEGIN
    UPDATE queen.log_segments s SET only_group = p_group
    WHERE s.partition_id = p_partition_id AND s.base_offset BETWEEN p_from AND p_to;
    -- restricted_to is the last offset that is for one group alone.
    UPDATE queen.log_partitions p SET restricted_to = p_to WHERE p.id = p_partition_id;
    PERFORM queen._pass_unreceived(c, p_to, p_log_start => 0)
    FROM unnest(ARRAY(
        SELECT x FROM queen.log_consumers x
        WHERE x.partition_id = p_partition_id AND x.consumer_group <> p_group AND x.committed = p_from - 1
        FOR UPDATE SKIP LOCKED)) c;
END $$;

-- Returns the group that alone receives a redriven dead letter, or NULL for all groups. No group has seen the message
-- of a timer that failed to fire.
CREATE OR REPLACE FUNCTION queen._only_group(r_letter queen.log_dlq, p_only_group boolean) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_only_group AND r_letter."offset" >= 0 THEN r_letter.consumer_group END
$$;

-- Returns the reason why a message for one group would never be delivered, or NULL.
CREATE OR REPLACE FUNCTION queen._only_group_error(p_partition_id uuid, p_group text) RETURNS text
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    c_remedy CONSTANT text :=
        '; to deliver it to every group, redrive it with allGroups (all_groups, --all-groups, or in SQL p_only_group => false)';
BEGIN
    RETURN CASE WHEN NOT EXISTS (
        SELECT FROM queen._owner(p_partition_id) o
        CROSS JOIN LATERAL queen._read_positions(p_partition_id, o.queue_id) g
        WHERE g.consumer_group = p_group
    ) THEN 'the group that failed has been deleted or does not read the destination' || c_remedy
    WHEN (SELECT queen._kafka_hold_seconds(o.queue_id, p_group) FROM queen._owner(p_partition_id) o) > 0
        THEN 'the group that failed has Kafka consumers, which cannot receive a message for one group' || c_remedy END;
END $$;

-- Returns the headers of a redriven message, in their original order, which Kafka consumers see. One that has been
-- redriven before keeps its first transaction id. None has an expiry.
CREATE OR REPLACE FUNCTION queen._redrive_headers(r_letter queen.log_dlq, p_group text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT '{' || string_agg(to_json(h.name)::text || ':' || h.value::text, ',') || '}'
    FROM (
        SELECT e.key, e.value FROM json_each(r_letter.headers::json) e
        WHERE e.key NOT IN ('regent-only-group', 'regent-original-transaction-id', 'regent-expires-at')
        UNION ALL
        SELECT 'regent-only-group', to_json(p_group)
        UNION ALL
        SELECT 'regent-original-transaction-id', to_json(coalesce(CASE WHEN starts_with(r_letter.transaction_id, 'dlq:')
            THEN r_letter.headers::json ->> 'regent-original-transaction-id' END, r_letter.transaction_id))
    ) h (name, value)
$$;
