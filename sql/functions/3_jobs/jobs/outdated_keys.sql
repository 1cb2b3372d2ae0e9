-- On a task with one_run_per, the last request for a key must run last. After "on" and "off", another "on" is therefore no
-- duplicate of the first, and takes its unique key. So does a request that arrives while the first is running. Both are in one
-- partition, so they never run at the same time.

-- Returns the jobs of a call, without the unique keys that a later one of them takes in this way.
CREATE OR REPLACE FUNCTION queen._keys_of_last_requests(p_jobs queen._new_job[]) RETURNS queen._new_job[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    i integer;
BEGIN
    -- That takes two jobs with the same unique key, and another between them.
    IF cardinality(p_jobs) < 3 THEN
        RETURN p_jobs;
    END IF;
    FOR i IN
        -- others_before counts the earlier jobs of the partition with other unique keys. For on, off, on it is 0, 1, 1. The first "on" has
        -- less than the most for its key, and so loses it.
        WITH jobs AS (
            SELECT j.ordinality, j.partition, j.unique_key, row_number() OVER (PARTITION BY j.partition ORDER BY j.item)
                - row_number() OVER (PARTITION BY j.partition, j.unique_key ORDER BY j.item) AS others_before
            FROM unnest(p_jobs) WITH ORDINALITY j WHERE NOT queen._is_default_or_spread(j.partition)
        )
        SELECT k.ordinality
        FROM (SELECT j.*, max(j.others_before) OVER (PARTITION BY j.partition, j.unique_key) AS most FROM jobs j) k
        WHERE k.others_before < k.most
    LOOP
        p_jobs[i].unique_key := NULL;
    END LOOP;
    RETURN p_jobs;
END $$;

-- Returns the references of the stored jobs whose unique keys the jobs of a call take in this way, or NULL. A redrive is no new
-- request, so only with p_or_running do they take that of a running job. With p_or_waiting they also take that of another
-- transaction's waiting message, which could start before they commit. Otherwise they replace it, as any later request does.
CREATE OR REPLACE FUNCTION queen._outdated_holders(
    p_tenant_id uuid, p_queue text, p_jobs queen._new_job[], p_or_running boolean DEFAULT false, p_or_waiting boolean DEFAULT false
) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (
        SELECT array_agg(k.reference)
        FROM (
            -- The first job of the call for each unique key.
            SELECT DISTINCT ON (x.unique_key) x.unique_key, x.partition, x.deliver_at, x.timer_key,
                x.item > min(x.item) OVER (PARTITION BY x.partition) AS follows_another
            FROM unnest(p_jobs) x ORDER BY x.unique_key, x.item
        ) j
        CROSS JOIN LATERAL (
            -- The job that has the key, and its predecessor. is_foreign means that another transaction has stored the former.
            SELECT h.reference, queen._parse_reference(h.reference) AS parts,
                h.reference = x.reference AND (x.taken_by = pg_current_xact_id_if_assigned()) IS NOT TRUE AS is_foreign
            FROM queen.unique_keys x, unnest(ARRAY[x.reference, x.predecessor]) h (reference)
            WHERE x.tenant_id = p_tenant_id AND x.queue = p_queue AND x.key = j.unique_key AND h.reference IS NOT NULL OFFSET 0) k
        WHERE (k.parts).partition = j.partition AND NOT queen._is_default_or_spread(j.partition)
          AND (j.follows_another -- a job of this call comes between the holder and the new job
            OR queen._has_successor(p_tenant_id, k.parts, greatest(j.deliver_at, clock_timestamp()), j.timer_key) -- or a stored one does
            OR (p_or_running AND queen._has_worker(p_tenant_id, k.reference))
            OR (p_or_waiting AND k.is_foreign AND j.deliver_at IS NULL
                AND (queen._find_job(p_tenant_id, k.parts)).partition_id IS NOT NULL)));
END $$;

/*
 * Reports whether another job will have followed a job in its partition by p_until, or has been requested after it and could
 * replace it. The timer p_replaced will not fire.
 *
 * Bounds:    the lookups that find a job by its reference, and the delayed jobs of the partition, whose timer keys begin with its
 *            name.
 */
CREATE OR REPLACE FUNCTION queen._has_successor(p_tenant_id uuid, r_ref queen._reference, p_until timestamptz, p_replaced text)
RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    r_place queen._job_place := queen._find_job(p_tenant_id, r_ref);
    v_prefix text := replace(replace(r_ref.partition, '%', '%25'), '/', '%2F'); -- escaped as in _timer_key_prefix
    v_requested_at timestamptz := coalesce((r_place.timer).updated_at,
        (queen._request_times(r_place.partition_id, r_place."offset")).requested_at);
BEGIN
    -- The job is a timer, and a later request is already a message.
    IF queen._is_replaceable(r_place.timer) AND EXISTS (
        SELECT FROM queen._named_queue(p_tenant_id, r_ref.queue) q, queen._named_partition(q.id, r_ref.partition) p
        WHERE queen._later_request(p.id, v_requested_at) IS NOT NULL) THEN
        RETURN true;
    END IF;
    -- Or a message follows its own, or a timer of its partition is a later request or fires after it and by p_until. The range of timer
    -- keys has those that begin with the prefix and '/', because '0' is the next character.
    RETURN EXISTS (
        SELECT FROM queen.partition_head h
        WHERE h.id = r_place.partition_id AND (h.head_offset > r_place."offset" OR queen._is_replaced(r_place, r_ref))
    ) OR EXISTS (
        SELECT FROM queen.log_timers t
        WHERE t.tenant_id = p_tenant_id AND t.queue = r_ref.queue AND t.timer_key >= v_prefix || '/' AND t.timer_key < v_prefix || '0'
          AND t.timer_key IS DISTINCT FROM p_replaced AND (t.updated_at > v_requested_at
            OR ((t.deliver_at <= p_until) IS TRUE AND (t.message_id <= (r_place.timer).message_id) IS NOT TRUE))); -- ids sort in firing order
END $$;
