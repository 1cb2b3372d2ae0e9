/*
 * Deletes one dead letter.
 *
 * Locks:     the dead letter FOR UPDATE.
 * Isolation: READ COMMITTED only.
 * Bounds:    one row.
 * Raises:    55P03 if the row stays locked for 5 s.
 */
CREATE OR REPLACE FUNCTION queen.delete_dead_letter_v1(
    p_id uuid,
    p_tenant_id uuid DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_tenant uuid := queen._tenant(p_tenant_id);
BEGIN
    PERFORM queen._require_read_committed();
    RETURN queen._delete_dead_letters(ARRAY(SELECT d.id FROM queen._dead_letter(v_tenant, p_id) d)) > 0;
END $$;
COMMENT ON FUNCTION queen.delete_dead_letter_v1(uuid, uuid) IS
'Deletes one dead letter by id and returns whether it existed.';
