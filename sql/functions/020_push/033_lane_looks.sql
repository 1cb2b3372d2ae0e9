/*
 * Purpose:     the id of a queue that takes plaintext, for the statement that locks a partition of it; a NULL tenant is the session's
 *              own. It is inlined. A subquery there, and no join, which would set up every column of both tables in each call.
 * Locks:       none.  Isolation: any.  Volatility: STABLE, or it would not be inlined.
 * Bounds:      two key probes.  Idempotency: reads only.  Raises: nothing.
 * Source:      E-5, design 4 (encryptionEnabled).
 */
CREATE OR REPLACE FUNCTION queen._plain_queue(p_queue text, p_tenant_id uuid) RETURNS TABLE (id uuid)
LANGUAGE sql STABLE AS $$
    SELECT q.id FROM queen.queues q
    WHERE q.tenant_id = coalesce(p_tenant_id, (
              -- As _current_tenant, which would be a statement of its own.
              SELECT t.tenant_id FROM queen.tenant_roles t WHERE t.role = pg_catalog.to_regrole(pg_catalog.quote_ident(session_user))
          ), '00000000-0000-0000-0000-000000000001')
      AND q.name = p_queue AND q.deleted_at IS NULL AND NOT q.encryption_enabled
$$;
REVOKE ALL ON FUNCTION queen._plain_queue(text, uuid) FROM PUBLIC;

/*
 * Purpose:     what a push goes on from: the last segment of a partition (no row without one), the running maximum of its sidecar row
 *              (NULL when that is purged), and the least stamp that the transaction's start and the clock marks allow. It is inlined.
 * Locks:       none; the caller locked the partition in an earlier statement.
 * Isolation:   READ COMMITTED.  Volatility: STABLE, or it would not be inlined.
 * Bounds:      three key probes.  Idempotency: reads only.  Raises: nothing.
 * Source:      design 3.2 rules 1, 5 and 6, 3.4, T-3.
 */
CREATE OR REPLACE FUNCTION queen._lane_tail(
    p_partition_id uuid,
    p_log_start bigint,
    p_txns_start bigint
) RETURNS TABLE (last bigint, created_at timestamptz, cum_bytes bigint, high text, earliest timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT s.end_offset, s.created_at, s.cum_bytes,
           (SELECT x.high FROM queen.log_txns x
            WHERE x.partition_id = p_partition_id AND x.base_offset = s.base_offset AND x.end_offset >= p_txns_start),
           coalesce((SELECT m.marked_at FROM queen.clock_marks m WHERE m.marked_at > now() ORDER BY m.marked_at DESC LIMIT 1), now())
    FROM queen.log_segments s
    WHERE s.partition_id = p_partition_id AND s.base_offset >= p_log_start
    ORDER BY s.base_offset DESC
    LIMIT 1
$$;
REVOKE ALL ON FUNCTION queen._lane_tail(uuid, bigint, bigint) FROM PUBLIC;
