/*
 * Stores groups in many partitions with one statement. p_groups lists the groups, counted from 1, in partition id
 * order; the result has the same order. A group is left for _push_group if it contains a duplicate, needs several
 * segments or is not the first for its partition.
 *
 * Locks:     the caller must have locked the partition rows in an earlier statement.
 * Raises:    as _push_group.
 */
CREATE OR REPLACE FUNCTION queen._push_wide(
    p_groups integer[],
    p_partition_ids uuid[],
    p_windows integer[],
    p_counts integer[],
    p_ends integer[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_trace_ids text[],
    p_producer_subs text[],
    p_nonces bigint[],
    p_message_ids uuid[]
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE
SET enable_bitmapscan = on
AS $$
DECLARE
    v_rows queen.push_row[];
    v_heads uuid[];
BEGIN
    -- OFFSET 0 evaluates a subquery once per group, and by key, whatever the statistics say.
    WITH input AS (
        SELECT g.grp, p_partition_ids[g.grp] AS id, p_counts[g.grp] AS frames,
               p_ends[g.grp] - p_counts[g.grp] + 1 AS item, p_ends[g.grp] AS upto
        FROM unnest(p_groups) WITH ORDINALITY g (grp, ord)
        WHERE p_partition_ids[p_groups[g.ord - 1]] IS DISTINCT FROM p_partition_ids[g.grp] AND p_counts[g.grp] <= 1000
        OFFSET 0
    ), placed AS (
        SELECT g.*, p.part, t.next, t.cum, t.high COLLATE "C" AS high, greatest(t.stamp, clock_timestamp()) AS stamp,
               queen._id_seed(g.id) AS seed, coalesce(p_nonces[g.grp], queen._draw_nonce()) AS nonce,
               ARRAY(SELECT p_payloads[generate_series(g.item, g.upto)]) AS payloads,
               queen._elements(p_ids, g.item, g.upto) AS ids, queen._elements(p_keys, g.item, g.upto) AS keys
        FROM input g
        CROSS JOIN LATERAL (SELECT x AS part, x.* FROM queen.log_partitions x WHERE x.id = g.id OFFSET 0) p
        CROSS JOIN LATERAL queen._tail(p.id, p.log_start, p.txns_start, p.last_offset, p.last_stamp, p.last_cum) t
    ), accepted AS (
        SELECT g.*, b.id_base, s.*
        FROM placed g
        CROSS JOIN LATERAL (SELECT queen._id_base(g.stamp, g.nonce) AS id_base OFFSET 0) b
        CROSS JOIN LATERAL queen._summarize(g.payloads, g.ids, g.keys, b.id_base::text, g.seed) s
        WHERE CASE
            WHEN g.frames > 1 AND (s.bytes > 1048576 OR queen._has_repeats(g.ids)) THEN false
            WHEN g.ids IS NULL OR s.lo > g.high OR p_windows[g.grp] <= 0 OR p_message_ids IS NOT NULL THEN true
            ELSE NOT EXISTS (
                SELECT FROM (SELECT unnest(g.ids) AS id, unnest(s.hashes) AS hash) u
                CROSS JOIN LATERAL queen._stored_offset(g.id, (g.part).txns_start,
                    g.stamp - make_interval(secs => p_windows[g.grp]), u.id, u.hash) d
                WHERE u.id IS NOT NULL AND d.at IS NOT NULL) END
    ), segments AS (
        INSERT INTO queen.log_segments (
            partition_id, base_offset, end_offset, created_at, id_base, frames, bytes, orig_bytes, cum_bytes,
            payloads, transaction_ids, keys, trace_ids, producer_subs, message_ids)
        SELECT g.id, g.next, g.next + g.frames - 1, g.stamp, g.id_base, g.frames, g.bytes, g.bytes, g.cum + g.bytes,
               g.payloads, g.ids, g.keys, queen._elements(p_trace_ids, g.item, g.upto)::uuid[],
               queen._elements(p_producer_subs, g.item, g.upto), nullif(p_message_ids[g.item : g.upto], '{}')
        FROM accepted g
    ), sidecar AS (
        INSERT INTO queen.log_txns (
            partition_id, base_offset, end_offset, created_at, hashes, lo, hi, high, out_of_order)
        SELECT g.id, g.next, g.next + g.frames - 1, g.stamp, g.hashes, g.lo, g.hi, greatest(g.high, g.hi),
               g.lo <= g.high
        FROM accepted g
    )
    SELECT array_agg(ROW(g.grp - 1, 'queued', g.id, g.next, g.id_base, g.stamp, g.frames, 0,
                         NULL, NULL, NULL, NULL, NULL)::queen.push_row ORDER BY g.id),
           array_agg(g.id) FILTER (WHERE queen._writes_head(g.part, g.stamp))
    INTO v_rows, v_heads
    FROM accepted g;

    IF v_heads IS NOT NULL THEN
        -- Not a join, which may be planned as a scan of all partitions.
        UPDATE queen.log_partitions p
        SET (last_write_at, last_offset, last_stamp, last_cum, oldest_live_at, oldest_txn_at, settled) = (
            SELECT greatest(p.last_write_at, date_trunc('second', s.created_at)), s.end_offset, s.created_at,
                   s.cum_bytes, coalesce(p.oldest_live_at, s.created_at), coalesce(p.oldest_txn_at, s.created_at),
                   queen._push_settles(p.settled, p.last_stamp, s.created_at)
            FROM queen.log_segments s
            WHERE s.partition_id = p.id AND s.base_offset > p.last_offset
            ORDER BY s.base_offset DESC LIMIT 1)
        WHERE p.id = ANY (v_heads);
    END IF;
    RETURN v_rows;
END $$;
REVOKE ALL ON FUNCTION queen._push_wide(integer[], uuid[], integer[], integer[], integer[], text[], text[], text[],
    text[], text[], bigint[], uuid[]) FROM PUBLIC;
