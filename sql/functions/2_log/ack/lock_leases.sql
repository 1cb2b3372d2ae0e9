-- Locks the cursors that hold the given leases, in (partition, group) order, FOR UPDATE.
CREATE OR REPLACE FUNCTION queen._lock_leases(p_partition_ids uuid[], p_groups text[], p_lease_ids text[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    -- One subquery per element locks in this order under any plan; a join can deadlock.
    PERFORM (
        SELECT true FROM queen.log_consumers c
        WHERE c.partition_id = u.id AND c.consumer_group = u.consumer_group AND c.worker_id = u.lease_id COLLATE "C"
        FOR UPDATE)
    FROM (
        SELECT * FROM unnest(p_partition_ids, p_groups, p_lease_ids) x (id, consumer_group, lease_id)
        ORDER BY x.id, x.consumer_group COLLATE "C"
    ) u;
END $$;
