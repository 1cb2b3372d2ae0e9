/*
 * Looks up a partition by name. The function is inlined. The ordered range forces the index on names: for an equality,
 * a plan that was made on a small table may use another index, which reads all partitions of the queue. A
 * backward scan usually meets the current version of the row before those that an old snapshot keeps.
 *
 * Bounds:    one index lookup.
 */
CREATE OR REPLACE FUNCTION queen._named_partition(p_queue_id uuid, p_partition text) RETURNS TABLE (id uuid)
LANGUAGE sql STABLE AS $$
    SELECT p.id FROM queen.log_partitions p
    WHERE p.queue_id = p_queue_id AND p.name BETWEEN p_partition AND p_partition
    ORDER BY p.name DESC LIMIT 1
$$;
