/*
 * Lists the queues of all tenants that have a feed.
 *
 * Bounds:    one index entry per feed.
 * Raises:    QN403 unless the session may act for the default tenant.
 */
CREATE OR REPLACE FUNCTION queen.log_list_feeds_v1() RETURNS SETOF queen.feed_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
BEGIN
    PERFORM queen._require_whole_server();
    RETURN QUERY
    SELECT q.id, q.tenant_id, q.name::text, queen._feed_group(q.feed_queue)
    FROM queen.queues q
    WHERE q.feed_queue <> '' AND q.deleted_at IS NULL
    ORDER BY q.tenant_id, q.feed_queue;
END $$;
COMMENT ON FUNCTION queen.log_list_feeds_v1() IS
'Lists the queues of all tenants that have the option feedQueue, for log_feed_step_v1.';
