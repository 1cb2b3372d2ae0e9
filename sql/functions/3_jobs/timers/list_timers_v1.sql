/*
 * Returns a page of a queue's timers. A custom plan turns the prefix into an index range.
 *
 * Bounds:    p_limit rows.
 * Raises:    QN400 for an invalid limit.
 */
CREATE OR REPLACE FUNCTION queen.list_timers_v1(
    p_queue text,
    p_prefix text DEFAULT NULL,
    p_after text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.timer_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    IF (p_limit BETWEEN 1 AND 10000) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', 'limit must be between 1 and 10000', 'p_limit');
    END IF;
    RETURN QUERY
    SELECT t.queue, t.timer_key, t.partition, t.deliver_at, t.transaction_id, t.message_id, NULL::json AS payload,
           t.encrypted, t.producer_sub, t.attempts, t.last_error, t.created_at, t.updated_at
    FROM queen.log_timers t
    WHERE t.tenant_id = v_tenant AND t.queue = p_queue AND t.timer_key > coalesce(p_after, '')
      AND starts_with(t.timer_key, coalesce(p_prefix, ''))
    ORDER BY t.timer_key
    LIMIT p_limit;
END $$;
COMMENT ON FUNCTION queen.list_timers_v1(text, text, text, integer, uuid) IS
'Lists the pending timers of a queue in byte order of their keys, without payloads. Pass the last key as p_after for '
'the next page.';
