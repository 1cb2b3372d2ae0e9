/*
 * Expands the push results of a transaction to one row per item, in input order. A duplicate within the call gets the
 * id and offset of its first occurrence, and one of a unique job those of that job. A previously stored id or a rejected
 * group aborts the call.
 *
 * An element of p_rows is a stored segment (status queued), or items of a group that were not stored. grp is the group, from 0.
 * items has their positions in it, or is NULL for frames items from first_item on. For duplicates, item_ids and item_offsets name
 * the earlier messages, and reference is set if that is a job with another id or without an offset.
 *
 * Bounds:    the items of the call.
 * Raises:    23505 'QDUP: ...' with detail p_transaction_ids[k], k counted from 0; QN409 with detail p_sealed[g] for
 *            an encryption mismatch.
 */
CREATE OR REPLACE FUNCTION queen._transaction_pushes(
    p_rows queen.push_row[],
    p_counts integer[]
) RETURNS SETOF queen.transaction_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_bad record;
    v_starts integer[] := 0 || queen._running_sums(p_counts); -- the number of items before each group
BEGIN
    SELECT r.grp, r.code, r.error INTO r_bad FROM unnest(p_rows) r WHERE r.status = 'failed' LIMIT 1;
    IF FOUND THEN
        PERFORM queen._raise(r_bad.code, r_bad.error, format('p_sealed[%s]', r_bad.grp));
    END IF;
    -- A duplicate within this call points at an offset that the call stored. A lower offset existed before.
    SELECT v_starts[r.grp + 1] + u.item AS item INTO r_bad
    FROM (
        SELECT x.*, min(x.base_offset) FILTER (WHERE x.status = 'queued') OVER (PARTITION BY x.grp, x.partition_id)
            AS first_stored
        FROM unnest(p_rows) x
    ) r
    CROSS JOIN LATERAL unnest(r.items, r.item_offsets) u (item, off)
    WHERE r.status = 'duplicate' AND r.reference IS NULL AND (u.off >= r.first_stored) IS NOT TRUE
    ORDER BY 1
    LIMIT 1;
    IF FOUND THEN
        PERFORM queen._raise('23505', 'QDUP: a pushed transaction id exists in its partition already',
            format('p_transaction_ids[%s]', r_bad.item));
    END IF;
    RETURN QUERY
    SELECT 'push' AS kind, v_starts[r.grp + 1] + a.at AS item, true AS success,
           CASE WHEN r.status = 'queued' THEN queen._frame_id(r.id_base, a.k) ELSE r.item_ids[a.k + 1] END AS message_id,
           r.status = 'duplicate' AS duplicate, r.partition_id,
           CASE WHEN r.status = 'queued' THEN r.base_offset + a.k ELSE r.item_offsets[a.k + 1] END AS "offset",
           false AS lease_released, false AS dlq, false AS noop, r.referenced_partition, r.reference
    FROM unnest(p_rows) r
    CROSS JOIN LATERAL (
        SELECT k, coalesce(r.items[k + 1], r.first_item + k) AS at
        FROM generate_series(0, coalesce(cardinality(r.items), r.frames) - 1) k
    ) a
    ORDER BY 2;
END $$;
