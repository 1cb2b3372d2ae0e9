-- Returns the partitions that a lease may cover, in id order: its recorded members, or else those whose id starts with
-- the last ten digits of the lease id.
CREATE OR REPLACE FUNCTION queen._lease_partitions(p_lease_id text) RETURNS uuid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_prefix text COLLATE "C" := right(p_lease_id, 10);
    v_ids uuid[];
BEGIN
    SELECT m.partition_ids INTO v_ids FROM queen.log_lease_members m WHERE m.lease_id = p_lease_id;
    IF FOUND THEN
        RETURN ARRAY(SELECT DISTINCT unnest(v_ids) ORDER BY 1);
    ELSIF v_prefix ~ '^[0-9a-f]{10}$' THEN
        RETURN ARRAY(
            SELECT p.id FROM queen.log_partitions p
            WHERE p.id BETWEEN rpad(v_prefix, 32, '0')::uuid AND rpad(v_prefix, 32, 'f')::uuid ORDER BY p.id);
    END IF;
    RETURN '{}'::uuid[];
END $$;
