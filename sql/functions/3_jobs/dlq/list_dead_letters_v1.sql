/*
 * Returns dead letters, newest first, optionally for one queue or group.
 *
 * Bounds:    p_offset + p_limit rows (p_limit at most 1000), plus the rows that the filters skip.
 * Raises:    QN400 for a negative limit or offset.
 */
CREATE OR REPLACE FUNCTION queen.list_dead_letters_v1(
    p_queue text DEFAULT NULL,
    p_consumer_group text DEFAULT NULL,
    p_limit integer DEFAULT 100,
    p_offset integer DEFAULT 0,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.dead_letter_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._check_page(p_limit, p_offset);
    RETURN QUERY
    SELECT d.*
    FROM queen._dead_letter_page(queen._letter_filter(v_tenant, p_queue, p_consumer_group),
        p_offset::bigint + least(p_limit, 1000), p_newest_first => true) WITH ORDINALITY b
    CROSS JOIN LATERAL queen._dead_letter(v_tenant, b.id) d
    WHERE b.ordinality > p_offset
    ORDER BY b.ordinality;
END $$;
COMMENT ON FUNCTION queen.list_dead_letters_v1(text, text, integer, integer, uuid) IS
'Returns dead letters, newest first, optionally for one queue or group. Each row includes the group, the error and '
'the original payload.';
