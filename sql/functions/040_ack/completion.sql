/*
 * Completes a partition's leased batch with one update, if p_ids lists all of it in delivery order. Otherwise it
 * changes nothing and returns false, and _ack_group applies. The hashes can be read in the locking statement, because
 * they were written before the lease and never change.
 *
 * Locks:     the cursor; with p_skip_locked, returns false instead of waiting; see also _touch_group.
 */
CREATE OR REPLACE FUNCTION queen._complete_batch(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_ids text[],
    p_skip_locked boolean
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_now timestamptz := clock_timestamp();
    v_hashes bigint[] := queen._id_hashes(p_partition_id, p_ids);
    v_queue_id uuid;
    v_active boolean;
BEGIN
    SELECT o.queue_id, EXISTS (
               SELECT FROM queen.group_activity a
               WHERE a.queue_id = o.queue_id AND a.consumer_group = p_group
                 AND a.last_active_at > v_now - interval '1 second'
               OFFSET 0)
    INTO v_queue_id, v_active
    FROM queen._owner(p_partition_id) o WHERE o.tenant_id = p_tenant_id;
    IF FOUND AND p_skip_locked THEN
        PERFORM FROM queen.log_consumers c WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
        FOR UPDATE SKIP LOCKED;
    END IF;
    IF NOT FOUND THEN
        RETURN false;
    END IF;
    UPDATE queen.log_consumers c
    SET committed = c.batch_end, total_consumed = c.total_consumed + c.batch_end - c.committed,
        completed_lease_id = c.worker_id, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL,
        batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group AND c.worker_id = p_lease_id COLLATE "C"
      AND c.lease_expires_at > v_now AND NOT c.lease_conflated AND c.batch_end - c.committed = cardinality(p_ids)
      AND v_hashes = ARRAY(SELECT s.hash FROM queen._span_hashes(p_partition_id, c.committed + 1, c.batch_end) s);
    IF NOT FOUND THEN
        RETURN false;
    ELSIF NOT v_active THEN
        PERFORM queen._touch_group(v_queue_id, p_group);
    END IF;
    RETURN true;
END $$;
REVOKE ALL ON FUNCTION queen._complete_batch(uuid, uuid, text, text, text[], boolean) FROM PUBLIC;

/*
 * The set-based form of _complete_batch, for cursors with exactly one group in the call. Returns the groups that it
 * completed, counted from 1; _ack_group handles the rest.
 *
 * Locks:     cursors, FOR UPDATE SKIP LOCKED; see also _touch_group.
 */
CREATE OR REPLACE FUNCTION queen._complete_batches(
    p_tenant_id uuid,
    p_partition_ids uuid[],
    p_consumer_groups text[],
    p_lease_ids text[],
    p_counts integer[],
    p_transaction_ids text[],
    p_statuses text[]
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_held record;
    r_done record;
    v_ends integer[] := queen._running_sums(p_counts);
    v_completed boolean := 'completed' = ALL (p_statuses);
BEGIN
    SELECT array_agg(g.ord) AS ords, array_agg(c.ctid) AS places, array_agg(o.queue_id) AS queues,
        array_agg(c.committed + 1) AS firsts
    INTO r_held
    FROM (
        SELECT x.id, x.grp COLLATE "C" AS grp, min(x.ord)::integer AS ord
        FROM unnest(p_partition_ids, p_consumer_groups) WITH ORDINALITY x (id, grp, ord)
        GROUP BY 1, 2
        HAVING count(*) = 1
    ) g
    CROSS JOIN LATERAL queen._owner(g.id) o
    CROSS JOIN LATERAL (
        SELECT k.ctid, k.committed FROM queen.log_consumers k
        WHERE k.partition_id = g.id AND k.consumer_group = g.grp AND o.tenant_id = p_tenant_id
          AND k.worker_id = p_lease_ids[g.ord] COLLATE "C" AND k.lease_expires_at > clock_timestamp()
          AND NOT k.lease_conflated AND k.batch_end - k.committed = p_counts[g.ord]
        FOR UPDATE SKIP LOCKED
    ) c
    WHERE p_counts[g.ord] > 0 AND p_lease_ids[g.ord] <> ''
      AND (v_completed OR 'completed' = ALL (p_statuses[v_ends[g.ord] - p_counts[g.ord] + 1 : v_ends[g.ord]]));

    SELECT array_agg(h.ord) AS ords, array_agg(h.place) AS places, array_agg(h.queue_id) AS queues INTO r_done
    FROM (
        SELECT u.*, p_partition_ids[u.ord] AS id, p_counts[u.ord] AS cnt, v_ends[u.ord] AS upto
        FROM unnest(r_held.ords, r_held.places, r_held.queues, r_held.firsts) u (ord, place, queue_id, first)
    ) h
    WHERE CASE
        -- Avoid a slice for one message, because slicing copies the whole array.
        WHEN h.cnt = 1 THEN hashtextextended(p_transaction_ids[h.upto] COLLATE "C", queen._id_seed(h.id)) = (
            SELECT x.hashes[h.first - x.base_offset + 1] FROM queen.log_txns x
            WHERE x.partition_id = h.id AND x.base_offset BETWEEN h.first - 999 AND h.first
            ORDER BY x.base_offset DESC
            LIMIT 1)
        ELSE queen._id_hashes(h.id, p_transaction_ids[h.upto - h.cnt + 1 : h.upto]) = ARRAY(
            SELECT s.hash FROM queen._span_hashes(h.id, h.first, h.first + h.cnt - 1) s) END;

    -- The ctid of a locked row does not change.
    UPDATE queen.log_consumers c
    SET committed = greatest(c.committed, c.batch_end), total_consumed = c.total_consumed + c.batch_end - c.committed,
        completed_lease_id = c.worker_id, batch_end = NULL, worker_id = NULL, lease_expires_at = NULL,
        batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0
    WHERE c.ctid = ANY (r_done.places);
    PERFORM queen._touch_group(u.queue_id, p_consumer_groups[u.ord])
    FROM unnest(r_done.queues, r_done.ords) u (queue_id, ord)
    GROUP BY u.queue_id, p_consumer_groups[u.ord];
    RETURN coalesce(r_done.ords, '{}');
END $$;
REVOKE ALL ON FUNCTION queen._complete_batches(uuid, uuid[], text[], text[], integer[], text[], text[]) FROM PUBLIC;
