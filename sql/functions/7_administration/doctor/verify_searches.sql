-- Checks that the search of every group visits the partitions in which it has pending messages. Isolation and bounds
-- are those of _hidden_partitions.
CREATE OR REPLACE FUNCTION queen._verify_searches(p_partition_ids uuid[]) RETURNS SETOF queen.verify_row
LANGUAGE sql STABLE AS $$
    SELECT 'hidden', q.name, p.name, p.id, NULL::bigint,
        format('group %s searches from %s, but the last write was at %s; the next maintenance pass repairs this',
            h.consumer_group, h.watermark, h.last_write_at)
    FROM queen._hidden_partitions(p_partition_ids) h
    JOIN queen.log_partitions p ON p.id = h.partition_id
    JOIN queen.queues q ON q.id = h.queue_id AND q.deleted_at IS NULL
$$;
