-- The id, key, priority and headers that a job shows, which differ from what its message stores.

-- Returns the id with which a job was enqueued, although a redrive gives its message a new one. The function is
-- inlined, so p_headers is evaluated only for a redriven job.
CREATE OR REPLACE FUNCTION queen._original_id(p_id text, p_headers text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT coalesce(CASE WHEN starts_with(p_id, 'dlq:') THEN p_headers::json ->> 'regent-original-transaction-id' END, p_id)
$$;

-- Returns the id that a job shows, given that of its message. On a task, that is the one with which it was enqueued.
CREATE OR REPLACE FUNCTION queen._job_id(p_id text, p_partition_id uuid, p_group text, p_state text, p_offset bigint) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF starts_with(p_id, 'dlq:') IS NOT TRUE THEN
        RETURN p_id;
    END IF;
    RETURN CASE WHEN (SELECT queen._records_completions(o.queue_id) FROM queen._owner(p_partition_id) o)
        THEN queen._original_id(p_id, queen._job_headers(p_partition_id, p_group, p_state, p_offset)) ELSE p_id END;
END $$;

-- Returns the key of the jobs in a partition, or NULL. It is the inverse of _key_partition.
CREATE OR REPLACE FUNCTION queen._job_key(p_partition text) RETURNS text
LANGUAGE sql STABLE AS $$
    -- A key that looks like Default or Default-3 is stored with the prefix regent-key:, which has 11 characters.
    SELECT CASE WHEN p_partition = queen._key_partition(substr(p_partition, 12)) THEN substr(p_partition, 12)
        WHEN NOT queen._is_default_or_spread(p_partition) THEN p_partition END
$$;

-- Returns the priority of a job. A timer or an arrival has it in its headers, and a message in the name of its partition.
CREATE OR REPLACE FUNCTION queen._job_priority(p_partition text, p_timer_headers text) RETURNS text
LANGUAGE sql STABLE AS $$
    -- The numbers of the partitions begin at 0 for normal, 3000 for high and 6000 for low priority, so the quotient selects the word.
    SELECT ('{normal,high,low}'::text[])[1 + CASE WHEN p_partition = 'Default' THEN queen._priority_base(p_timer_headers)
        WHEN queen._is_default_or_spread(p_partition) AND p_partition ~ 'high|low' THEN queen._number_of(p_partition) ELSE 0 END / 3000]
$$;

-- Returns the stored headers of a job that is not scheduled.
CREATE OR REPLACE FUNCTION queen._job_headers(p_partition_id uuid, p_group text, p_state text, p_offset bigint) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce(
        (SELECT d.headers FROM queen.log_dlq d
         WHERE p_state = 'dead_letter' AND d.partition_id = p_partition_id AND d."offset" = p_offset
           AND d.consumer_group = p_group LIMIT 1),
        (SELECT s.headers[queen._frame_position(s, p_offset)] FROM queen._segment_at(p_partition_id, p_offset) s));
END $$;
