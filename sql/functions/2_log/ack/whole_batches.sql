/*
 * Returns p_lease_ids with NULL for each group of an ack that does not simply complete its lease: that is, list all ids
 * of the leased batch in delivery order, with the status completed. p_ends has the position of each group's last item.
 * No lock is needed, because the hashes were written before the lease and never change.
 */
CREATE OR REPLACE FUNCTION queen._whole_batches(
    p_partition_ids uuid[],
    p_groups text[],
    p_lease_ids text[],
    p_ends integer[],
    p_transaction_ids text[],
    p_statuses text[]
) RETURNS text[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_all_completed boolean := 'completed' = ALL (p_statuses);
BEGIN
    RETURN ARRAY(
        SELECT (
            -- The lease's id, if the group has as many items as the batch, all of them completed, and their hashes match in order.
            SELECT c.worker_id FROM queen.log_consumers c
            WHERE c.partition_id = acked.id AND c.consumer_group = acked.consumer_group AND c.worker_id = acked.lease_id COLLATE "C"
              AND NOT c.lease_conflated AND c.batch_end - c.committed = acked.last_item - acked.first_item + 1
              AND (v_all_completed OR 'completed' = ALL (queen._elements(p_statuses, acked.first_item, acked.last_item)))
              AND queen._id_hashes(acked.id, p_transaction_ids, acked.first_item, acked.last_item)
                  = ARRAY(SELECT s.hash FROM queen._span_hashes(acked.id, c.committed + 1, c.batch_end) s))
        FROM (
            SELECT p_partition_ids[i] AS id, p_groups[i] AS consumer_group, p_lease_ids[i] AS lease_id,
                   coalesce(p_ends[i - 1], 0) + 1 AS first_item, p_ends[i] AS last_item
            FROM (SELECT generate_series(1, cardinality(p_partition_ids)) AS i) n
        ) acked);
END $$;
