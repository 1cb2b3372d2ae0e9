-- Tells why a lease cannot be completed up to p_offset (NULL means to its end), or whether that has already been done.
CREATE OR REPLACE FUNCTION queen._check_completion(
    p_tenant_id uuid,
    p_partition_id uuid,
    p_group text,
    p_lease_id text,
    p_offset bigint,
    OUT error text,
    OUT repeated boolean
)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    SELECT c.* INTO r_cursor
    FROM queen._owner(p_partition_id) o
    JOIN queen.log_consumers c ON c.partition_id = p_partition_id AND c.consumer_group = p_group
    WHERE o.tenant_id = coalesce(p_tenant_id, o.tenant_id);
    IF NOT FOUND AND p_tenant_id IS NOT NULL AND NOT queen._owns_partition(p_tenant_id, p_partition_id) THEN
        error := 'partition not owned by tenant';
    ELSIF r_cursor.completed_lease_id = p_lease_id COLLATE "C" AND (p_offset > r_cursor.committed) IS NOT TRUE THEN
        repeated := true;
    ELSE
        -- A missing lease id becomes one that matches no lease, because _lease_error would accept it.
        error := coalesce(queen._lease_error(r_cursor, coalesce(nullif(p_lease_id, ''), '-'), p_require_lease => true),
            CASE WHEN r_cursor.batch_end IS NULL THEN 'no leased batch'
                 WHEN p_offset > r_cursor.batch_end THEN 'position beyond leased batch' END);
        repeated := error IS NULL AND p_offset <= r_cursor.committed AND p_offset < r_cursor.batch_end;
    END IF;
END $$;
