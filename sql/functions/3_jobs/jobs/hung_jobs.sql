-- A job is hung if its handler is still running after its timeout. It keeps its lease, and with it its place under a limit.

-- Returns the job of a lease if it is hung.
CREATE OR REPLACE FUNCTION queen._hung_job(p_lease_id text, p_partition_id uuid, p_group text)
RETURNS TABLE (partition text, at bigint, transaction_id text, worker text)
LANGUAGE plpgsql STABLE STRICT ROWS 1 AS $$
DECLARE
    r_cursor queen.log_consumers;
BEGIN
    IF queen._is_open_lease(p_lease_id) THEN -- the lease is on open messages, and not on the cursor, whose worker_id is a lease id
        r_cursor := (SELECT queen._as_cursor(m) FROM queen._leased_messages(p_lease_id, p_partition_id, p_group) m ORDER BY m."offset" LIMIT 1);
    ELSE
        r_cursor := (SELECT x FROM queen.log_consumers x
            WHERE x.partition_id = p_partition_id AND x.consumer_group = p_group AND x.worker_id = p_lease_id COLLATE "C");
    END IF;
    IF r_cursor.lease_timed_out AND r_cursor.lease_expires_at > clock_timestamp() THEN
        RETURN QUERY
        -- The job that runs is the first of the lease, or with one_run_per the last.
        SELECT p.name, o.at, queen._id_at(p.id, p.log_start, o.at), r_cursor.worker_name
        FROM queen.log_partitions p
        CROSS JOIN LATERAL queen._message_offsets(p.id, p_group,
            greatest(CASE WHEN r_cursor.lease_conflated THEN r_cursor.batch_end ELSE r_cursor.committed + 1 END, p.log_start), 1) o
        WHERE p.id = p_partition_id;
    END IF;
END $$;

/*
 * Describes the hung jobs that hold the places of a partition or, for NULL, the slots of a group. It returns no row if
 * there are none. statements has those that free the places of the first five.
 *
 * Bounds:    the group's slots, or the partition's counted leases.
 */
CREATE OR REPLACE FUNCTION queen._describe_hung_jobs(r_queue queen.queues, p_group text, p_partition_id uuid)
RETURNS TABLE (explanation text, first_reference text, statements text)
LANGUAGE plpgsql STABLE ROWS 1 AS $$
BEGIN
    RETURN QUERY
    SELECT format('Still running after the timeout: %s%s. Canceling cannot end such a handler; restart its worker.',
            string_agg(concat('job ', to_json(left(h.transaction_id, 100)), ' in worker ' || to_json(h.worker)), ', ' ORDER BY h.n),
            ' and ' || nullif(max(h.total) - count(*), 0) || ' more'),
        min(queen.reference_v1(r_queue.name, h.partition, h.transaction_id, h.at)) FILTER (WHERE h.n = 1),
        string_agg(queen._dead_letter_statement(r_queue, p_group, h.partition, h.at), E'\n' ORDER BY h.n)
    FROM (
        SELECT j.*, row_number() OVER (ORDER BY j.partition, j.at) AS n, count(*) OVER () AS total
        FROM (
            -- The leases that hold the group's slots, or else those that count toward the partition's limit.
            SELECT s.lease_id COLLATE "C", s.partition_id FROM queen.group_slots s
            WHERE s.queue_id = r_queue.id AND s.consumer_group = p_group AND p_partition_id IS NULL
            UNION
            SELECT u.id COLLATE "C", c.partition_id FROM queen.log_consumers c, unnest(array_append(c.counted_leases, c.worker_id COLLATE "C")) u (id)
            WHERE c.partition_id = p_partition_id AND c.consumer_group = p_group
        ) l (lease_id, partition_id)
        CROSS JOIN LATERAL queen._hung_job(l.lease_id, l.partition_id, p_group) j
    ) h
    WHERE h.n <= 5
    HAVING count(*) > 0;
END $$;

-- Adds the result of _describe_hung_jobs to the reason why a job waits.
CREATE OR REPLACE FUNCTION queen._with_hung_jobs(r queen.job_wait_row, q queen.queues, p_group text, p_partition_id uuid)
RETURNS queen.job_wait_row
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_hung record;
BEGIN
    SELECT * INTO r_hung FROM queen._describe_hung_jobs(q, p_group, p_partition_id);
    r.explanation := concat_ws(' ', r.explanation, r_hung.explanation);
    r.blocked_by := coalesce(r.blocked_by, r_hung.first_reference);
    RETURN r;
END $$;
