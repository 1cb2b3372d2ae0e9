/*
 * Purpose:     apply, for many cursors at once, the acks that are as ordinary as can be: the whole of a leased batch, in the
 *              order it was delivered, all completed, one group of items for the cursor. What they do is what _ack_group does
 *              with them. Answers the positions (from 1) of the groups that were carried out; the others were not touched.
 * Locks:       consumer rows, FOR UPDATE SKIP LOCKED; never a partition row. See also _touch_group.
 * Isolation:   READ COMMITTED: the sidecar is read after the cursors are locked.
 * Volatility:  VOLATILE: writes.
 * Bounds:      a few key probes a group.
 * Idempotency: the cursor moves only through greatest; a repeat finds no lease and is left to _ack_group.
 * Raises:      nothing.
 * Source:      A-4..A-9, A-13, design 3.4; perf 4 (push, take and ack of one message a call by many callers).
 */
CREATE OR REPLACE FUNCTION queen._ack_plain(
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
    SELECT array_agg(g.ord) AS ords, array_agg(c.ctid) AS places, array_agg(o.queue_id) AS queues, array_agg(c.committed + 1) AS firsts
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
        -- One message needs neither a call nor a slice, which copies its whole array first.
        WHEN h.cnt = 1 THEN hashtextextended(p_transaction_ids[h.upto] COLLATE "C", queen._id_seed(h.id)) = (
            SELECT x.hashes[h.first - x.base_offset + 1] FROM queen.log_txns x
            WHERE x.partition_id = h.id AND x.base_offset BETWEEN h.first - 999 AND h.first
            ORDER BY x.base_offset DESC
            LIMIT 1)
        ELSE queen._id_hashes(h.id, p_transaction_ids[h.upto - h.cnt + 1 : h.upto]) = ARRAY(
            -- As _span_hashes, whose call would cost more than it does. Where a row is purged the array is short, and so differs.
            SELECT unnest(x.hashes[h.first - x.base_offset + 1 : h.first + h.cnt - x.base_offset])
            FROM queen.log_txns x
            WHERE x.partition_id = h.id AND x.base_offset < h.first + h.cnt AND x.base_offset >= (
                SELECT y.base_offset FROM queen.log_txns y
                WHERE y.partition_id = h.id AND y.base_offset BETWEEN h.first - 999 AND h.first
                ORDER BY y.base_offset DESC
                LIMIT 1)
            ORDER BY x.base_offset) END;

    -- A row that is locked stays in its place.
    UPDATE queen.log_consumers c
    SET committed = greatest(c.committed, c.batch_end), total_consumed = c.total_consumed + c.batch_end - c.committed,
        batch_end = NULL, worker_id = NULL, lease_expires_at = NULL, batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0
    WHERE c.ctid = ANY (r_done.places);
    PERFORM queen._touch_group(u.queue_id, p_consumer_groups[u.ord])
    FROM unnest(r_done.queues, r_done.ords) u (queue_id, ord)
    GROUP BY u.queue_id, p_consumer_groups[u.ord];
    RETURN coalesce(r_done.ords, '{}');
END $$;
REVOKE ALL ON FUNCTION queen._ack_plain(uuid, uuid[], text[], text[], integer[], text[], text[]) FROM PUBLIC;

/*
 * Purpose:     the same for one cursor, by statements of one table each, which is less to set up. False, and nothing written,
 *              when anything is out of the common; _ack_group then judges it.
 * Locks:       the consumer row, FOR UPDATE SKIP LOCKED; kept also when the answer is false. See also _touch_group.
 * Isolation:   READ COMMITTED: the sidecar is read after the cursor is locked.
 * Volatility:  VOLATILE: writes.
 * Bounds:      the sidecar rows of the batch.
 * Idempotency: as _ack_plain.  Raises: nothing.
 * Source:      A-4..A-9, A-13, design 3.4; perf 4 (push, take and ack at once).
 */
CREATE OR REPLACE FUNCTION queen._ack_batch(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_ids text[],
    p_statuses text[]
) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_queue_id uuid;
    r_cur record;
BEGIN
    SELECT o.queue_id INTO v_queue_id FROM queen._owner(p_partition_id) o WHERE o.tenant_id = p_tenant_id;
    IF NOT FOUND OR NOT 'completed' = ALL (p_statuses) THEN
        RETURN false;
    END IF;
    SELECT c.committed, c.batch_end INTO r_cur
    FROM queen.log_consumers c
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
      AND c.worker_id = p_lease_id COLLATE "C" AND c.lease_expires_at > clock_timestamp()
      AND NOT c.lease_conflated AND c.batch_end - c.committed = cardinality(p_ids)
    FOR UPDATE SKIP LOCKED;
    IF NOT FOUND OR (queen._span_hashes(p_partition_id, r_cur.committed + 1, r_cur.batch_end) = queen._id_hashes(p_partition_id, p_ids)) IS NOT TRUE THEN
        RETURN false;
    END IF;
    UPDATE queen.log_consumers c
    SET committed = r_cur.batch_end, total_consumed = c.total_consumed + r_cur.batch_end - r_cur.committed,
        batch_end = NULL, worker_id = NULL, lease_expires_at = NULL, batch_retry_count = 0, attempt_offset = NULL, attempt_count = 0
    WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group;
    PERFORM queen._touch_group(v_queue_id, p_group);
    RETURN true;
END $$;
REVOKE ALL ON FUNCTION queen._ack_batch(uuid, uuid, text, text, text[], text[]) FROM PUBLIC;
