-- Calls _extend_lease, which waits for locks. For an unknown lease or that of another tenant, renewed is 0. Needs READ
-- COMMITTED.
CREATE OR REPLACE FUNCTION queen.log_extend_lease_v1(
    p_lease_id text,
    p_seconds integer DEFAULT 60,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.lease_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
AS $$
DECLARE
    r_out queen.lease_row;
BEGIN
    PERFORM queen._require_read_committed();
    SELECT e.renewed, e.expires_at INTO r_out.renewed, r_out.expires_at
    FROM queen._extend_lease(queen._tenant(p_tenant_id), p_lease_id, p_seconds, p_skip_locked => false,
        p_alone => false, p_timed_out => NULL, p_unstarted => NULL, p_group => NULL, p_alive => false, p_stopping => false,
        p_shared => false) e;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_extend_lease_v1(text, integer, uuid) IS
'Extends an active lease to at least p_seconds from now. Returns the number of partitions and the earliest expiry.';
