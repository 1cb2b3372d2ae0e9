-- Returns a dead letter of a tenant's live queues. It uses lookups, because a join could reach it through its partition. The
-- function is inlined.
CREATE OR REPLACE FUNCTION queen._dead_letter(p_tenant_id uuid, p_id uuid) RETURNS SETOF queen.dead_letter_row
LANGUAGE sql STABLE AS $$
    SELECT d.id, d.transaction_id, d.partition_id, q.name, p.name, d.consumer_group, d.error, d.retry_count, d.payload,
           d.failed_at, d.message_id, d."offset"
    FROM (SELECT * FROM queen.log_dlq x WHERE x.id = p_id OFFSET 0) d
    CROSS JOIN LATERAL (SELECT x.name, x.queue_id FROM queen.log_partitions x WHERE x.id = d.partition_id OFFSET 0) p
    CROSS JOIN LATERAL (SELECT x.name, x.tenant_id, x.deleted_at FROM queen.queues x WHERE x.id = p.queue_id OFFSET 0) q
    WHERE q.tenant_id = p_tenant_id AND q.deleted_at IS NULL
$$;

-- Returns the id by which the dead letters of a queue, or of one of its partitions, are indexed in the order of their failure.
-- It is NULL without a queue, and the nil UUID if there is no such queue or partition.
CREATE OR REPLACE FUNCTION queen._dead_letter_scope(p_tenant_id uuid, p_queue text, p_partition text) RETURNS uuid
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_id uuid := (SELECT q.id FROM queen._named_queue(p_tenant_id, p_queue COLLATE "C") q);
BEGIN
    IF p_partition IS NOT NULL THEN
        v_id := (SELECT p.id FROM queen._named_partition(v_id, p_partition COLLATE "C") p);
    END IF;
    RETURN CASE WHEN p_queue IS NOT NULL THEN coalesce(v_id, '00000000-0000-0000-0000-000000000000') END;
END $$;
