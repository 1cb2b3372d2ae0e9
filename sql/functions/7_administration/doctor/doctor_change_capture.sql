/*
 * Finds a connector such as Debezium that copies Regent's own tables into topics. Each record that it sends changes
 * those tables again, so it never ends. Only the connector knows which published tables it skips, so a publication is a
 * note. Its topics are named PREFIX.SCHEMA.TABLE, and one for a table of Regent is a warning.
 *
 * Bounds:    the queues and the publications.
 */
CREATE OR REPLACE FUNCTION queen._doctor_change_capture(p_tenant_id uuid) RETURNS SETOF queen.doctor_row
LANGUAGE sql STABLE AS $$
    WITH topics AS (
        SELECT q FROM queen.queues q
        WHERE q.deleted_at IS NULL AND (p_tenant_id IS NULL OR q.tenant_id = p_tenant_id) AND q.numbered_partitions > 0
    )
    SELECT 'change capture', 'warning', queen._queue_label(t.q),
        'a connector such as Debezium seems to copy Regent''s own messages into this topic, which never ends. List '
        'your tables in its table.include.list, and delete the topic', NULL::text
    FROM topics t WHERE (t.q).name COLLATE "C" ~ '[.]queen[.]log_segments$'
    UNION ALL
    SELECT 'change capture', 'note', format('publication %I', p.pubname),
        'it includes Regent''s messages. If Debezium sends it to Regent, set table.include.list and '
        'publication.autocreate.mode=filtered, or it copies its own output without end', NULL::text
    FROM pg_catalog.pg_publication_tables p
    WHERE p.schemaname = 'queen' AND p.tablename = 'log_segments' AND EXISTS (SELECT FROM topics)
$$;
