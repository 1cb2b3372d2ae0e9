-- Reports whether a tenant may acknowledge in a partition. For the default tenant it returns true for a missing
-- partition, and NULL for one of a deleted queue or another tenant; callers report both as an unknown consumer.
CREATE OR REPLACE FUNCTION queen._owns_partition(
    p_tenant_id uuid,
    p_partition_id uuid
) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_owner uuid;
BEGIN
    SELECT o.tenant_id INTO v_owner FROM queen._owner(p_partition_id) o;
    IF v_owner = p_tenant_id THEN
        RETURN true;
    ELSIF p_tenant_id <> '00000000-0000-0000-0000-000000000001' THEN -- the id of the default tenant
        RETURN false;
    END IF;
    RETURN CASE WHEN NOT FOUND THEN true END;
END $$;
