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
    r_request queen._extension_request;
    r_out queen.lease_row; -- filled by name, so that the view can gain columns
BEGIN
    PERFORM queen._require_read_committed();
    r_request.tenant_id := queen._tenant(p_tenant_id);
    r_request.seconds := p_seconds;
    SELECT e.renewed, e.expires_at INTO r_out.renewed, r_out.expires_at FROM queen._extend_lease(r_request, p_lease_id) e;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_extend_lease_v1(text, integer, uuid) IS
'Extends an active lease to at least p_seconds from now. Returns the number of partitions and the earliest expiry.';
