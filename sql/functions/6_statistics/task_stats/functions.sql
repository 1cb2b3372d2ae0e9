-- Django tasks without options share a queue, and each payload names its task. Here these are called the functions of the
-- queue. Each has its own rows in task_history. Only the statistics refresh reads their names, so pushes and acks do not.

-- Reports whether a queue has functions, judging by the last segments of the three partitions that were written last.
CREATE OR REPLACE FUNCTION queen._has_functions(p_queue_id uuid) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM (
            SELECT x.id FROM queen.log_partitions x WHERE x.queue_id = p_queue_id AND x.last_stamp IS NOT NULL
            ORDER BY x.last_write_at DESC LIMIT 3) p
        CROSS JOIN LATERAL (SELECT x.payloads FROM queen.log_segments x WHERE x.partition_id = p.id ORDER BY x.base_offset DESC LIMIT 1) s
        WHERE queen._django_task(s.payloads[1]) <> (SELECT q.name FROM queen.queues q WHERE q.id = p_queue_id));
END $$;

-- Returns an object with the function of each offset that has one. Anything but a dotted path may be data, and would
-- create a series for each job.
CREATE OR REPLACE FUNCTION queen._function_names(p_partition_id uuid, p_offsets int8multirange) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT jsonb_object_agg(n.at, n.name)
        FROM (SELECT p.at, queen._django_task(p.payload) AS name FROM queen._job_payloads(p_partition_id, 0, p_group => NULL,
            p_state => NULL, p_offsets => p_offsets) p OFFSET 0) n
        WHERE n.name COLLATE "C" ~ '^[^-@/: .]+([.][^-@/: .]+)+$'); -- such as shop.tasks.send_email
END $$;

-- Returns the subject_id of a function in task_history.
CREATE OR REPLACE FUNCTION queen._function_id(p_queue_id uuid, p_name text) RETURNS uuid
LANGUAGE sql STABLE AS $$
    SELECT encode(substr(sha256(uuid_send(p_queue_id) || convert_to(p_name, 'UTF8')), 1, 16), 'hex')::uuid
$$;

-- Returns the column functions of task_counts, from up to 1,000 failed jobs and 1,000 others.
CREATE OR REPLACE FUNCTION queen._count_functions(p_queue_id uuid, p_group text, p_now timestamptz) RETURNS jsonb
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT jsonb_object_agg(c.name, to_jsonb(c) - 'name')
        FROM (
            SELECT j.function_name AS name, count(*) FILTER (WHERE j.state = 'pending') AS pending,
                count(*) FILTER (WHERE j.state = 'running') AS running, count(*) FILTER (WHERE j.state = 'retrying') AS retrying,
                count(*) FILTER (WHERE j.state = 'postponed') AS postponed, count(*) FILTER (WHERE failed) AS failing,
                coalesce(sum(greatest(j.failures, 1)) FILTER (WHERE failed), 0) AS failures, sum(count(*)) OVER () >= 1000 AS approximate
            -- Two samples: one of the jobs that wait after a failure, and one of the others.
            FROM unnest('{t,f}'::boolean[]) failed, queen._sample_jobs(p_queue_id, p_group, failed, 1000, p_now) j
            WHERE j.function_name IS NOT NULL
            GROUP BY j.function_name
        ) c);
END $$;

-- Returns up to 200 functions of a task that have unfinished jobs or a history, each with its counts. The function is inlined.
CREATE OR REPLACE FUNCTION queen._task_functions(p_queue_id uuid, p_functions jsonb)
RETURNS TABLE (name text, subject_id uuid, counts queen.task_counts)
LANGUAGE sql STABLE AS $$
    SELECT n.name, queen._function_id(p_queue_id, n.name), jsonb_populate_record(NULL::queen.task_counts, p_functions -> n.name)
    FROM (
        SELECT jsonb_object_keys(p_functions) COLLATE "C"
        UNION
        (SELECT h.function_name FROM queen.task_history h WHERE h.queue_id = p_queue_id AND h.function_name IS NOT NULL LIMIT 200)
    ) n (name)
    ORDER BY n.name LIMIT 200
$$;
