/*
 * Returns one dead letter by id, or no row if the tenant has none with that id.
 *
 * Bounds:    one row.
 */
CREATE OR REPLACE FUNCTION queen.get_dead_letter_v1(
    p_id uuid,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.dead_letter_row
LANGUAGE plpgsql STABLE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    RETURN QUERY SELECT d.* FROM queen._dead_letter(queen._tenant(p_tenant_id), p_id) d;
END $$;
COMMENT ON FUNCTION queen.get_dead_letter_v1(uuid, uuid) IS
'Returns one dead letter by id, or no row if the tenant has none with that id. The row includes the group, the error '
'and the original payload.';
