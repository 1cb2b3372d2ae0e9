-- A journal is stored under its job's first message. These functions find the job as it is now, after any redrives.

-- Returns the places of the messages that share a journal: the first, and then its redrives. Any of them may have been deleted.
CREATE OR REPLACE FUNCTION queen._journal_messages(p_partition_id uuid, p_offset bigint) RETURNS TABLE (partition_id uuid, at bigint)
LANGUAGE sql STABLE AS $$
    WITH RECURSIVE messages (partition_id, at) AS (
        SELECT p_partition_id, p_offset
        UNION
        SELECT x.partition_id, x."offset" FROM messages m CROSS JOIN LATERAL (
            SELECT * FROM queen.log_redrives y
            WHERE y.origin_partition_id = m.partition_id AND y.origin_offset = m.at AND m.at >= 0
              AND queen._continues_job(m.partition_id, y.consumer_group) OFFSET 0) x
    )
    SELECT * FROM messages
$$;

-- Returns the status of the job of a journal, which is that of its latest message, or NULL fields if that has been deleted.
CREATE OR REPLACE FUNCTION queen._latest_status(p_partition_id uuid, p_offset bigint) RETURNS queen.job_row_v2
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT status FROM queen._journal_messages(p_partition_id, p_offset) message
        CROSS JOIN LATERAL queen._owner(message.partition_id) owner
        CROSS JOIN LATERAL queen._message_jobs(message.partition_id, message.at, p_id => NULL,
            p_group => queen._task_group(owner.queue_id), p_now => clock_timestamp()) status
        -- The latest message is the one that has not been redriven.
        WHERE (
            SELECT true FROM queen.log_redrives x
            WHERE x.origin_partition_id = message.partition_id AND x.origin_offset = message.at
              AND queen._continues_job(message.partition_id, x.consumer_group) LIMIT 1) IS NULL
        LIMIT 1);
END $$;

-- Returns the place that a check must watch to learn of a job's end: its message, or else its timer.
-- A timer is watched as (_timer_place, its _job_hash), and the dead letter of a timer as (its partition, -1).
CREATE OR REPLACE FUNCTION queen._watched_place(p_tenant_id uuid, r_status queen.job_row_v2) RETURNS queen._journal_key
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN ROW(coalesce(r_status.partition_id, queen._timer_place()), coalesce(r_status."offset",
        CASE WHEN r_status.partition_id IS NULL
            THEN queen._job_hash(p_tenant_id, r_status.queue, r_status.partition, r_status.transaction_id) END, -1));
END $$;

-- Returns the tenant of a journal, and whether one of its messages is in an encrypted queue. Returns no row if all those queues are gone.
CREATE OR REPLACE FUNCTION queen._journal_owner(p_partition_id uuid, p_offset bigint) RETURNS TABLE (tenant_id uuid, is_encrypted boolean)
LANGUAGE sql STABLE AS $$
    SELECT q.tenant_id, q.encryption_enabled
    FROM queen._journal_messages(p_partition_id, p_offset) m CROSS JOIN LATERAL (
        SELECT x.tenant_id, x.encryption_enabled FROM queen.queues x
        WHERE x.id = (SELECT p.queue_id FROM queen.log_partitions p WHERE p.id = m.partition_id) OFFSET 0) q
    ORDER BY q.encryption_enabled DESC LIMIT 1
$$;
