-- These functions read what was stored with the jobs of a page of the view jobs. A page is an array of runs (_job_run). A run is
-- a set of offsets in one partition whose jobs have the same state, or a single timer, which has no offsets and whose name is its
-- key. A job's message is in a segment, a dead letter or a timer, so the queries have a branch for each place. max() then picks
-- the one value that is not NULL. "at" is an offset.
--
-- Each column of a page is an array. The view matches their elements by position, so each query also has an empty row for each
-- offset: a job whose message is missing then has NULL, and cannot shift the values of those after it.

-- Returns the timer of a run, or no row. The function is inlined.
CREATE OR REPLACE FUNCTION queen._run_timer(p_tenant_id uuid, p_state text, p_queue text, p_timer_key text) RETURNS SETOF queen.log_timers
LANGUAGE sql STABLE AS $$
    SELECT * FROM queen.log_timers t
    WHERE p_state = 'scheduled' AND t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.timer_key = p_timer_key
    OFFSET 0
$$;

-- Returns the payloads of a page in order. The function is inlined.
CREATE OR REPLACE FUNCTION queen._page_payloads(p_tenant_id uuid, p_runs queen._job_run[]) RETURNS TABLE (payload text)
LANGUAGE sql STABLE AS $$
    SELECT max(j.payload COLLATE "C")
    FROM unnest(p_runs) WITH ORDINALITY u
    CROSS JOIN LATERAL (
        SELECT o.at, NULL AS payload FROM queen._each_offset(u.offsets) o
        UNION ALL
        SELECT m.at, m.payload FROM queen.log_partitions p, queen._job_payloads(p.id, p.log_start, u.consumer_group, u.state, u.offsets) m
        WHERE p.id = u.partition_id
        UNION ALL
        SELECT NULL, t.payload FROM queen._run_timer(p_tenant_id, u.state, u.queue, u.name) t
        OFFSET 0) j
    GROUP BY u.ordinality, j.at
    ORDER BY u.ordinality, j.at
$$;

-- Returns the references of the parents of a page in order. It reads each segment once. The function is inlined.
CREATE OR REPLACE FUNCTION queen._page_parents(p_tenant_id uuid, p_runs queen._job_run[]) RETURNS TABLE (parent text)
LANGUAGE sql STABLE AS $$
    SELECT max(CASE WHEN strpos(j.headers, '"regent-parent"') > 0 THEN j.headers::json ->> 'regent-parent' END)
    FROM unnest(p_runs) WITH ORDINALITY u
    CROSS JOIN LATERAL (
        SELECT o.at, NULL AS headers FROM queen._each_offset(u.offsets) o
        UNION ALL
        -- A compacted segment lists its offsets. In any other, they are consecutive.
        SELECT coalesce(s.offsets[h.place], s.base_offset + h.place - 1), h.headers
        FROM queen._segments_between(u.partition_id, lower(u.offsets), upper(u.offsets) - 1) s,
            unnest(s.headers) WITH ORDINALITY h (headers, place)
        WHERE coalesce(s.offsets[h.place], s.base_offset + h.place - 1) <@ u.offsets
        UNION ALL
        SELECT d."offset", d.headers FROM queen.log_dlq d
        WHERE u.state = 'dead_letter' AND d.partition_id = u.partition_id AND d."offset" >= lower(u.offsets)
          AND d."offset" < upper(u.offsets) AND d."offset" <@ u.offsets AND d.consumer_group = u.consumer_group
        UNION ALL
        SELECT NULL, t.headers FROM queen._run_timer(p_tenant_id, u.state, u.queue, u.name) t
        OFFSET 0) j
    GROUP BY u.ordinality, j.at
    ORDER BY u.ordinality, j.at
$$;

-- Returns a payload or an output as jsonb, or NULL if it is encrypted, or if converting or printing it could fail a query.
-- jsonb prints numbers without exponents, so a few kilobytes can become gigabytes.
CREATE OR REPLACE FUNCTION queen._queryable(p_text text) RETURNS jsonb
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    c_max_bytes CONSTANT integer := 16777216; -- 16 MiB
    v_value jsonb;
BEGIN
    v_value := CASE WHEN octet_length(p_text) <= c_max_bytes THEN p_text::jsonb END;
    RETURN CASE WHEN v_value IS NULL THEN NULL
        WHEN queen._is_envelope(p_text) THEN NULL
        WHEN octet_length(p_text) < 1000 THEN v_value -- prints as less than the limit
        WHEN queen._printed_digits(v_value) <= c_max_bytes THEN v_value END;
EXCEPTION WHEN data_exception OR program_limit_exceeded THEN
    RETURN NULL;
END $$;

-- Returns the ids, keys, priorities, times of enqueueing and references of a page, as log_query_jobs_v1 has them.
CREATE OR REPLACE FUNCTION queen._page_messages(p_tenant_id uuid, p_runs queen._job_run[]) RETURNS queen._job_columns
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_columns queen._job_columns;
BEGIN
    SELECT array_agg(queen._original_id(job.id, queen._job_headers(job.partition_id, job.consumer_group, job.state, job.at))),
        array_agg(job.key), array_agg(job.priority), array_agg(job.created_at),
        array_agg(queen._encode_reference(p_runs[1].queue, job.partition, job.id, job.at, job.deliver_at))
    INTO r_columns.ids, r_columns.keys, r_columns.priorities, r_columns.enqueued_at, r_columns.refs
    FROM (
        SELECT message.at, coalesce(timer.transaction_id, message.id) AS id,
            coalesce(timer.updated_at, message.created_at) AS created_at, placement.*,
            least(greatest(timer.deliver_at, 'epoch'), '2200-01-01Z') AS deliver_at, run.partition_id,
            run.consumer_group, run.state
        FROM unnest(p_runs) WITH ORDINALITY run
        LEFT JOIN LATERAL queen._run_timer(p_tenant_id, run.state, run.queue, run.name) timer ON true
        CROSS JOIN LATERAL (
            SELECT n.partition, queen._job_key(n.partition) AS key, queen._job_priority(n.partition, timer.headers) AS priority
            FROM (SELECT coalesce(timer.partition, run.name)) n (partition) OFFSET 0) placement
        LEFT JOIN LATERAL (
            SELECT x.at, coalesce(max(x.letter_id), max(x.id)) AS id, max(x.created_at) AS created_at
            FROM (
                SELECT o.at, NULL AS letter_id, NULL AS id, NULL::timestamptz AS created_at FROM queen._each_offset(run.offsets) o
                UNION ALL
                SELECT d."offset", d.transaction_id AS letter_id, NULL AS id, NULL AS created_at FROM queen.log_dlq d
                WHERE run.state = 'dead_letter' AND d.partition_id = run.partition_id AND d."offset" >= lower(run.offsets)
                  AND d."offset" < upper(run.offsets) AND d."offset" <@ run.offsets AND d.consumer_group = run.consumer_group
                UNION ALL
                SELECT i.at, NULL AS letter_id, i.id, i.created_at FROM queen._stored_ids(run.partition_id, run.offsets) i
            ) x
            GROUP BY x.at) message ON true
        ORDER BY run.ordinality, message.at
    ) job;
    RETURN r_columns;
END $$;

-- Returns the ids and times of those offsets whose messages are stored. It reads each segment once. The function is inlined.
CREATE OR REPLACE FUNCTION queen._stored_ids(p_partition_id uuid, p_offsets int8multirange)
RETURNS TABLE (at bigint, id text, created_at timestamptz)
LANGUAGE sql STABLE AS $$
    -- kept is a frame's offset in a compacted segment, and counted that in any other. The three set-returning functions below
    -- advance together, and are NULL where the segment has no such array. A message without a stored id has a derived one.
    SELECT coalesce(m.kept, m.counted), coalesce(m.id, queen._frame_id(m.id_base, coalesce(m.kept, m.counted) - m.base_offset)::text),
        m.created_at
    FROM (SELECT greatest(x.log_start, lower(p_offsets)) FROM queen.log_partitions x WHERE x.id = p_partition_id OFFSET 0) p (first)
    CROSS JOIN LATERAL (
        SELECT unnest(s.offsets) AS kept, generate_series(s.base_offset, s.base_offset + s.frames - 1) AS counted,
            unnest(s.transaction_ids) AS id, s.id_base, s.base_offset, s.created_at
        FROM queen._segments_between(p_partition_id, p.first, upper(p_offsets) - 1) s
        WHERE int8range(s.base_offset, s.end_offset, '[]') && p_offsets
    ) m
    WHERE coalesce(m.kept, m.counted) >= p.first AND coalesce(m.kept, m.counted) <@ p_offsets
$$;

-- Returns a part of the columns for a run of arrivals.
CREATE OR REPLACE FUNCTION queen._arrival_columns(p_part text, p_queue_id uuid, r_run queen._job_run) RETURNS queen._job_columns
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_columns queen._job_columns;
BEGIN
    SELECT array_agg(queen._django_task(a.payload)) FILTER (WHERE p_part = 'names'),
        array_agg(queen._queryable(a.payload)) FILTER (WHERE p_part = 'payloads'),
        array_agg(a.headers::json ->> 'regent-parent') FILTER (WHERE p_part = 'parents'),
        array_agg(queen._arrival_reference(r_run.queue, a)) FILTER (WHERE p_part = 'messages'),
        array_agg(queen._job_key(a.key)), array_agg(queen._job_priority('Default', a.headers)), array_agg(a.id::text), array_agg(a.enqueued_at),
        array_agg(0) AS attempts, array_agg(CASE WHEN r_run.state = 'canceled' THEN a.canceled_at END)
    INTO r_columns.names, r_columns.payloads, r_columns.parents, r_columns.refs, r_columns.keys, r_columns.priorities,
        r_columns.ids, r_columns.enqueued_at, r_columns.attempts, r_columns.finished_at
    FROM queen._arrivals_at(p_queue_id, r_run.offsets) a;
    RETURN r_columns;
END $$;
