-- Stores those of the jobs that are not delayed, with one push.
CREATE OR REPLACE FUNCTION queen._push_jobs(p_tenant_id uuid, p_queue text, p_jobs queen._new_job[], p_sealed boolean, p_producer_sub text)
RETURNS SETOF queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_items record;
    v_queues text[];
    v_ids text[];
    v_rows queen.push_row[];
    r_result queen.enqueued_job;
BEGIN
    IF cardinality(p_jobs) = 1 AND p_jobs[1].deliver_at IS NULL AND NOT p_sealed THEN
        r_result := queen._push_job(p_tenant_id, p_queue, p_jobs[1], p_producer_sub, p_skip_locked => false);
        IF r_result.item IS NOT NULL THEN
            RETURN NEXT r_result;
            RETURN;
        END IF;
    END IF;
    -- Make a group of each partition's jobs. The payloads are looked up afterward, because each step of the sort would copy them,
    -- and large ones to disk.
    SELECT array_agg(j.item) AS items, array_agg(p_jobs[j.place].payload) AS payloads, array_agg(j.id) AS ids,
        array_agg(j.headers) AS headers,
        array_agg(j.expires_at) AS expiries, array_agg(coalesce(j.producer_sub, p_producer_sub)) AS subs,
        array_agg(j.message_key) AS keys, array_agg(j.trace_id) AS trace_ids, array_agg(j.nonce) FILTER (WHERE j.is_first) AS nonces,
        array_agg(j.partition) FILTER (WHERE j.is_first) AS partitions, array_agg(j.size) FILTER (WHERE j.is_first) AS counts
    INTO r_items
    FROM (
        SELECT x.*, x.item = min(x.item) OVER w AS is_first, (count(*) OVER w)::integer AS size
        FROM (
            SELECT u.place, (u.job).item, (u.job).partition, (u.job).id, (u.job).headers, (u.job).expires_at, (u.job).producer_sub,
                (u.job).message_key, (u.job).trace_id, (u.job).nonce
            FROM (SELECT unnest(p_jobs) AS job, generate_subscripts(p_jobs, 1) AS place) u WHERE (u.job).deliver_at IS NULL
        ) x
        WINDOW w AS (PARTITION BY x.partition COLLATE "C")
        ORDER BY x.partition COLLATE "C", x.item
    ) j;
    IF r_items.items IS NULL THEN
        RETURN;
    END IF;
    v_queues := array_fill(p_queue, ARRAY[cardinality(r_items.counts)]);
    v_ids := r_items.ids;
    PERFORM queen._check_priorities(p_tenant_id, v_queues, r_items.partitions, r_items.counts, r_items.headers);
    v_rows := queen._push(
        queen._new_push_request(p_tenant_id, v_queues, r_items.partitions, r_items.counts,
            CASE WHEN r_items.nonces[1] IS NOT NULL THEN r_items.nonces END, array_fill(p_sealed, ARRAY[cardinality(r_items.counts)])),
        r_items.payloads, queen._unless_all_null(r_items.ids), queen._unless_all_null(r_items.keys),
        queen._unless_all_null(r_items.trace_ids), queen._unless_all_null(r_items.subs), queen._unless_all_null(r_items.headers));
    -- A row has a code if the queue's encryption does not match. The detail names the first group of the server's request.
    PERFORM queen._raise(u.code, u.error, 'p_sealed[0]') FROM unnest(v_rows) u WHERE u.code IS NOT NULL;
    PERFORM queen._record_expiries(v_rows, r_items.counts, r_items.expiries) WHERE array_remove(r_items.expiries, NULL) <> '{}';
    RETURN QUERY
    SELECT r_items.items[m.item], queen._encode_reference(p_queue, queen._partition_name(m.partition_id), m.id, m.at, p_deliver_at => NULL),
        m.status = 'duplicate' AS duplicate, m.id
    FROM (SELECT x.*, coalesce(v_ids[x.item], x.generated_id) AS id FROM queen._pushed_items(v_rows, r_items.counts) x OFFSET 0) m;
END $$;

-- Stores the only job of a call with _append_one, and returns NULL if that short path declines.
CREATE OR REPLACE FUNCTION queen._push_job(p_tenant_id uuid, p_queue text, r_job queen._new_job, p_producer_sub text, p_skip_locked boolean)
RETURNS queen.enqueued_job
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_appended queen._appended;
    r_row queen.push_row;
BEGIN
    PERFORM queen._check_priorities(p_tenant_id, ARRAY[p_queue], ARRAY[r_job.partition], '{1}', ARRAY[r_job.headers]);
    r_appended := queen._append_one(p_tenant_id, p_queue, r_job.partition, r_job.payload, r_job.id, r_job.message_key, r_job.headers,
        ROW(r_job.nonce, p_skip_locked, r_job.trace_id::uuid, coalesce(r_job.producer_sub, p_producer_sub))::queen._server_arguments);
    IF r_appended.at IS NULL THEN
        RETURN NULL;
    ELSIF r_job.expires_at IS NOT NULL THEN
        -- _record_expiries takes the result of a push, so this builds that of one group with one message.
        SELECT 'queued', r_appended.partition_id, r_appended.at, 0, 1
        INTO r_row.status, r_row.partition_id, r_row.base_offset, r_row.first_item, r_row.frames;
        PERFORM queen._record_expiries(ARRAY[r_row], '{1}', ARRAY[r_job.expires_at]);
    END IF;
    RETURN ROW(r_job.item,
        queen._encode_reference(p_queue, r_appended.partition, r_appended.transaction_id, r_appended.at, p_deliver_at => NULL),
        false, -- duplicate
        r_appended.transaction_id)::queen.enqueued_job;
END $$;
