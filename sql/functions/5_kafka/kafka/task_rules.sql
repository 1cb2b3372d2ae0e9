-- The records of a topic that is a task's queue are its jobs. Their keys select their partitions, and such a queue is
-- ordered, so only two of the task's rules concern them.

-- Returns why a task cannot take records, or NULL. A producer expects an offset for each record, so none can be a duplicate.
CREATE OR REPLACE FUNCTION queen._kafka_refusal(p_rules jsonb, p_in_transaction boolean) RETURNS text
LANGUAGE plpgsql IMMUTABLE AS $$
BEGIN
    RETURN CASE WHEN p_rules ?| '{unique,needsUniqueKey}' THEN 'the topic is a task whose jobs are unique; enqueue them over HTTP or in SQL'
        WHEN p_rules ? 'expiresMs' AND p_in_transaction
            THEN 'the topic is a task whose jobs expire; produce them outside a transaction' END;
END $$;

-- Gives the expiry of a task to the records that the caller is storing from p_offset on.
CREATE OR REPLACE FUNCTION queen._expire_records(p_partition_id uuid, p_offset bigint, p_count integer, p_rules jsonb) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_row queen.push_row;
BEGIN
    SELECT 'queued', p_partition_id, p_offset, 0, p_count
    INTO r_row.status, r_row.partition_id, r_row.base_offset, r_row.first_item, r_row.frames;
    PERFORM queen._record_expiries(ARRAY[r_row], ARRAY[p_count],
        array_fill(date_trunc('milliseconds', queen._job_time(p_rules, 'expiresMs', 'expiresAt', clock_timestamp())), ARRAY[p_count]));
END $$;
