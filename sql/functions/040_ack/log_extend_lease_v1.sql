/*
 * Extends a lease in all its partitions. It never shortens a lease or revives an expired one. For an unknown lease or
 * that of another tenant, renewed is 0.
 *
 * Locks:     cursors in (partition, group) order, FOR UPDATE.
 * Isolation: READ COMMITTED only.
 */
CREATE OR REPLACE FUNCTION queen.log_extend_lease_v1(
    p_lease_id text,
    p_seconds integer DEFAULT 60,
    p_tenant_id uuid DEFAULT NULL
) RETURNS SETOF queen.lease_row
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET plan_cache_mode = force_generic_plan
SET enable_seqscan = off
SET enable_bitmapscan = off
AS $$
DECLARE
    r record;
    r_out queen.lease_row;
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_ids uuid[] := queen._lease_partitions(p_lease_id);
    v_until timestamptz;
BEGIN
    PERFORM queen._require_read_committed();
    r_out.renewed := 0;
    FOR r IN
        SELECT c.partition_id, c.consumer_group FROM queen.log_consumers c
        WHERE c.partition_id = ANY (v_ids) AND c.worker_id = p_lease_id
        ORDER BY 1, 2
    LOOP
        CONTINUE WHEN queen._owns_partition(v_tenant, r.partition_id) IS NOT TRUE;
        PERFORM FROM queen.log_consumers c
        WHERE c.partition_id = r.partition_id AND c.consumer_group = r.consumer_group FOR UPDATE;
        UPDATE queen.log_consumers c
        SET lease_expires_at = greatest(c.lease_expires_at,
            clock_timestamp() + make_interval(secs => greatest(p_seconds, 1)))
        WHERE c.partition_id = r.partition_id AND c.consumer_group = r.consumer_group
          AND c.worker_id = p_lease_id AND c.lease_expires_at > clock_timestamp()
        RETURNING c.lease_expires_at INTO v_until;
        IF FOUND THEN
            PERFORM queen._touch_lanes(ARRAY[r.partition_id], ARRAY[r.consumer_group], p_seconds);
            r_out.renewed := r_out.renewed + 1;
            r_out.expires_at := least(r_out.expires_at, v_until);
        END IF;
    END LOOP;
    IF r_out.renewed > 0 THEN
        UPDATE queen.log_lease_members m SET expires_at = greatest(m.expires_at, r_out.expires_at)
            WHERE m.lease_id = p_lease_id;
    END IF;
    RETURN NEXT r_out;
END $$;
COMMENT ON FUNCTION queen.log_extend_lease_v1(text, integer, uuid) IS
'Extends an active lease to at least p_seconds from now. Returns the number of partitions and the earliest expiry.';
REVOKE ALL ON FUNCTION queen.log_extend_lease_v1(text, integer, uuid) FROM PUBLIC;
