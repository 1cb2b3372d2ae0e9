/*
 * Stores messages in a numbered queue without deduplication. p_numbers has the partition number of each message, and
 * the messages of one partition keep their order. Locks and errors are those of log_push_v1.
 */
CREATE OR REPLACE FUNCTION queen._push_numbered(
    p_tenant_id uuid,
    p_queue text,
    p_numbers integer[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_headers text[]
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_items integer[] := ARRAY(
        SELECT u.ord - 1 FROM unnest(p_numbers) WITH ORDINALITY u (number, ord) ORDER BY u.number, u.ord);
    r_groups record;
    r_push queen._push_request;
BEGIN
    SELECT array_agg(p_queue) AS queues, array_agg(queen._spread_name(g.number)) AS partitions,
           array_agg(g.size) AS counts
    INTO r_groups
    FROM (SELECT u.number, count(*)::integer AS size FROM unnest(p_numbers) u (number) GROUP BY 1 ORDER BY 1) g;
    r_push := queen._new_push_request(p_tenant_id, r_groups.queues, r_groups.partitions, r_groups.counts);
    r_push.deduplicates := false;
    RETURN queen._push_groups(r_push, queen._pick(p_payloads, v_items), queen._pick(p_ids, v_items), queen._pick(p_keys, v_items),
        queen._pick(p_trace_ids, v_items), queen._pick(p_producer_subs, v_items), queen._pick(p_headers, v_items));
END $$;
