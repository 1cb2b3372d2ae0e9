-- Returns the reason why an ack may not change a cursor, or NULL. A lease id must be the active one. An ack without a
-- lease id is accepted, as clients expect, unless p_require_lease is set and a lease is active. In an unordered
-- partition it would move the cursor past messages that were never delivered, and in the group of a task past jobs that never ran.
CREATE OR REPLACE FUNCTION queen._lease_error(
    r_cursor queen.log_consumers,
    p_lease_id text,
    p_require_lease boolean
) RETURNS text
LANGUAGE sql VOLATILE AS $$
    SELECT CASE
        WHEN r_cursor.partition_id IS NULL THEN 'consumer not found'
        WHEN coalesce(p_lease_id, '') <> '' THEN
            CASE WHEN r_cursor.worker_id IS NOT NULL AND r_cursor.worker_id = p_lease_id COLLATE "C"
                AND r_cursor.lease_expires_at > clock_timestamp()
                 THEN NULL ELSE 'invalid or expired lease' END
        WHEN r_cursor.batch_end IS NULL AND (queen._is_unordered(r_cursor.partition_id, r_cursor.consumer_group)
            OR queen._first_due(r_cursor.partition_id, r_cursor.consumer_group, r_cursor.next_due) IS NOT NULL)
            THEN 'an ack needs its leaseId, because the queue is unordered'
        WHEN r_cursor.batch_end IS NULL AND queen._runs_jobs(r_cursor) THEN 'an ack needs its leaseId, because the queue is a task'
        WHEN p_require_lease AND r_cursor.worker_id IS NOT NULL AND r_cursor.lease_expires_at > clock_timestamp()
            THEN 'invalid or expired lease'
    END
$$;
