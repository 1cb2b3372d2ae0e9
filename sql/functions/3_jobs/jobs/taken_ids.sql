-- An id is taken until its job has ended; see 2_log/push/job_ids.sql. That includes a delayed job, which a later job with its id
-- replaces, whether that is delayed or not.

-- Reports whether the job that was stored at an offset has yet to end, as that message or after a redrive.
CREATE OR REPLACE FUNCTION queen._is_unfinished_job(p_queue_id uuid, p_partition_id uuid, p_offset bigint) RETURNS boolean
LANGUAGE plpgsql STABLE STRICT
SET enable_sort = on AS $$
BEGIN
    RETURN EXISTS (
        SELECT FROM queen._message_jobs(p_partition_id, p_offset, p_id => NULL,
            p_group => coalesce(queen._task_group(p_queue_id), '__QUEUE_MODE__'), p_now => clock_timestamp()) j
        WHERE j.state IN ('pending', 'running', 'retrying', 'canceling'));
END $$;

-- Returns what precedes the id in the key of a delayed job's timer. The function is inlined.
CREATE OR REPLACE FUNCTION queen._timer_key_prefix(p_partition text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    -- The partition a/b gives a%2Fb/, and NULL gives ''.
    SELECT coalesce(replace(replace(p_partition, '%', '%25'), '/', '%2F') || '/', '')
$$;

/*
 * Returns the timer of the scheduled job that one with an id and a partition repeats, preferring the same partition. The function
 * is inlined.
 *
 * Bounds:    three index lookups; for Default also the timers with the id, up to the first of the queue.
 */
CREATE OR REPLACE FUNCTION queen._scheduled_with_id(p_tenant_id uuid, p_queue text, p_partition text, p_id text)
RETURNS TABLE (timer_key text, partition text, deliver_at timestamptz, key_role text)
LANGUAGE sql STABLE AS $$
    SELECT t.timer_key, t.partition, t.deliver_at, t.key_role
    FROM (
        -- The timer keys of a job with this partition, without one, and with Default given explicitly.
        SELECT x.* FROM unnest(ARRAY[queen._timer_key_prefix(p_partition) || p_id, p_id, 'Default/' || p_id]) k (key)
        CROSS JOIN LATERAL (
            SELECT * FROM queen.log_timers y WHERE y.tenant_id = p_tenant_id AND y.queue = p_queue AND y.timer_key = k.key OFFSET 0) x
        UNION ALL
        -- A job without a key repeats one with any key.
        SELECT * FROM queen.log_timers y
        WHERE p_partition = 'Default' AND hashtextextended(y.transaction_id, 0) = hashtextextended(p_id COLLATE "C", 0)
        OFFSET 0 -- keeps the other conditions from selecting the primary key
    ) t
    WHERE t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.transaction_id = p_id
      AND (p_partition = 'Default' OR t.partition IN (p_partition, 'Default'))
      AND queen._deduplicates(t.headers) AND strpos(t.timer_key, '%debounce/') = 0 -- it is a delayed job, and not debounced
    LIMIT 1
$$;

/*
 * Lets the jobs that a push has stored replace the scheduled ones with their ids, whose references then lead to them.
 *
 * Locks:     the timers and their unique keys, SKIP LOCKED. A locked timer is being fired, which makes it a duplicate, or being
 *            canceled or replaced.
 */
CREATE OR REPLACE FUNCTION queen._move_scheduled(p_ids queen._own_id[]) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    r_timer record;
BEGIN
    -- A loop, because few jobs replace one.
    FOR r IN
        SELECT q.tenant_id, q.name AS queue, t.timer_key, u.id, u.hash, u.scope
        FROM unnest(p_ids) u
        CROSS JOIN LATERAL (SELECT x.tenant_id, x.name FROM queen.queues x WHERE x.id = u.queue_id OFFSET 0) q
        CROSS JOIN LATERAL queen._scheduled_with_id(q.tenant_id, q.name, u.partition, u.id) t
    LOOP
        SELECT t.ctid AS id, queen._unique_key(t.headers) AS key INTO r_timer FROM queen.log_timers t
        WHERE t.tenant_id = r.tenant_id AND t.queue = r.queue AND t.timer_key = r.timer_key FOR UPDATE SKIP LOCKED;
        CONTINUE WHEN NOT FOUND;
        -- Free the unique key of the scheduled job, if that job still has it.
        UPDATE queen.unique_keys k SET reference = NULL
        WHERE k.ctid = (
            SELECT x.ctid FROM queen.unique_keys x
            WHERE x.tenant_id = r.tenant_id AND x.queue = r.queue AND x.key = r_timer.key
              AND CASE WHEN x.reference IS NOT NULL THEN (queen._parse_reference(x.reference)).transaction_id = r.id END
            FOR UPDATE SKIP LOCKED);
        PERFORM queen._replace_timer(r_timer.id, k.partition_id, k."offset")
        FROM queen.job_ids k WHERE k.hash = r.hash AND k.scope = r.scope;
    END LOOP;
END $$;
