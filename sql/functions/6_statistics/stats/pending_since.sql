/*
 * Returns the timestamp of the oldest message after offset p_done, or NULL if there is none. STABLE allows inlining.
 *
 * Bounds:    two index lookups; none if nothing is pending, or if all of an uncompacted partition is.
 */
CREATE OR REPLACE FUNCTION queen._pending_since(
    p_partition_id uuid,
    p_log_start bigint,
    p_head bigint,
    p_removed bigint,
    p_oldest_live_at timestamptz,
    p_done bigint
) RETURNS TABLE (at timestamptz)
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_head <= p_done THEN NULL
                -- The whole partition is pending and compaction has removed nothing, so its row has the time.
                WHEN p_done < p_log_start AND p_removed = 0 AND p_oldest_live_at IS NOT NULL THEN p_oldest_live_at
                ELSE (SELECT o.at FROM queen._oldest_pending_at(p_partition_id, p_log_start, p_done + 1) o) END
$$;
