-- A debounced job is a timer until it is due, and so is one that follows a running job; see held_keys.sql. Two things can then
-- keep it from being stored:
--
-- - With one_run_per, a later request for its key replaces it, whether that is still waiting or has run.
-- - If it has taken its unique key from a running job, it waits until that predecessor has ended, so that the two never run at once.

-- Reports whether a timer key is that of a job with a debounce key.
CREATE OR REPLACE FUNCTION queen._is_debounced(p_timer_key text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT strpos(p_timer_key, queen._debounce_prefix()) > 0
$$;

-- Reports whether, with one_run_per, a later request replaces the job of a timer.
CREATE OR REPLACE FUNCTION queen._is_replaceable(r queen.log_timers) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT queen._is_debounced(r.timer_key) OR r.key_role IS NOT DISTINCT FROM 'follows'
$$;

/*
 * Makes sure that only a job which can see the changes of a debounced job's caller counts as a later request. The time of the
 * timer must therefore not precede the newest message, even if the clock has stepped back. In an application's transaction,
 * later requests must also wait for the commit.
 *
 * Locks:     the caller holds the timer. With p_in_transaction the partition, as a push does.
 */
CREATE OR REPLACE FUNCTION queen._order_debounced(p_tenant_id uuid, p_queue text, r_job queen._new_job, p_in_transaction boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
BEGIN
    IF queen._is_default_or_spread(r_job.partition) OR NOT queen._has_one_run_per(p_tenant_id, p_queue) THEN
        RETURN;
    END IF;
    SELECT p.id INTO v_id FROM queen._named_queue(p_tenant_id, p_queue) q, queen._named_partition(q.id, r_job.partition) p;
    IF p_in_transaction AND v_id IS NULL THEN
        PERFORM queen._provision(ARRAY[p_queue], ARRAY[r_job.partition], p_tenant_id);
        v_id := (queen._partition_ids(ARRAY[p_queue], ARRAY[r_job.partition], p_tenant_id))[1];
    END IF;
    PERFORM FROM queen.log_partitions p WHERE p.id = v_id AND p_in_transaction FOR NO KEY UPDATE;
    -- updated_at is the time of the request, and head_stamp that of the partition's newest message.
    UPDATE queen.log_timers t SET updated_at = h.head_stamp
    FROM queen.partition_head h
    WHERE h.id = v_id AND t.tenant_id = p_tenant_id AND t.queue = p_queue AND t.timer_key = r_job.timer_key AND t.updated_at < h.head_stamp;
END $$;

/*
 * Applies these rules to due timers, and returns those that are to fire now, or NULL.
 *
 * Locks:     the caller holds the timers. With one_run_per, their partitions, SKIP LOCKED.
 * Bounds:    for each such job, as _holder_state and _later_request.
 */
CREATE OR REPLACE FUNCTION queen._settle_debounced(p_tenant_id uuid, p_timers tid[], p_now timestamptz) RETURNS tid[]
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    v_must_wait boolean;
    v_offset bigint;
    v_removed tid[] := '{}'; -- the timers that do not fire now
BEGIN
    -- A loop, because each job fires, waits or is replaced. It has the timers that one_run_per can replace (has_one_run), and those
    -- whose key has a predecessor. follows_later means that a later request for the partition fires before it in this step.
    FOR r IN
        SELECT d.*, d.has_one_run AND d.latest_before > d.updated_at AS follows_later, (
            SELECT p.id FROM queen._named_queue(p_tenant_id, d.queue) q, queen._named_partition(q.id, d.partition) p
            WHERE d.has_one_run) AS partition_id
        FROM (
            SELECT t.ctid AS id, t.queue, t.partition, t.updated_at, queen._unique_key(t.headers) AS unique_key,
                queen._is_replaceable(t) AND (t.expires_at <= p_now) IS NOT TRUE AND NOT queen._is_default_or_spread(t.partition)
                    AND queen._has_one_run_per(p_tenant_id, t.queue) AS has_one_run,
                max(t.updated_at) OVER (PARTITION BY t.queue, t.partition ORDER BY t.message_id) AS latest_before
            FROM queen.log_timers t WHERE t.ctid = ANY (p_timers)
        ) d
        WHERE d.has_one_run OR (
            SELECT k.predecessor FROM queen.unique_keys k
            WHERE k.tenant_id = p_tenant_id AND k.queue = d.queue AND k.key = d.unique_key) IS NOT NULL
    LOOP
        IF r.follows_later THEN
            v_removed := array_append(v_removed, r.id); -- it stays due, and the next step finds that request stored
            CONTINUE;
        END IF;
        PERFORM FROM queen.log_partitions p WHERE p.id = r.partition_id FOR NO KEY UPDATE SKIP LOCKED;
        -- It waits while another transaction holds the partition, and may be adding a request, or while its predecessor is unfinished.
        v_must_wait := (r.partition_id IS NOT NULL AND NOT FOUND) OR EXISTS (
            SELECT FROM queen.unique_keys k
            WHERE k.tenant_id = p_tenant_id AND k.queue = r.queue AND k.key = r.unique_key
              AND queen._holds_key(p_tenant_id, k.predecessor));
        v_offset := CASE WHEN NOT v_must_wait THEN queen._later_request(r.partition_id, r.updated_at) END;
        IF v_must_wait THEN
            UPDATE queen.log_timers t SET fire_at = queen._next_look(t.deliver_at, p_now) WHERE t.ctid = r.id;
        ELSIF v_offset IS NOT NULL THEN
            PERFORM queen._replace_timer(r.id, r.partition_id, v_offset);
        ELSE
            CONTINUE; -- it fires
        END IF;
        v_removed := array_append(v_removed, r.id);
    END LOOP;
    RETURN nullif(ARRAY(SELECT u.id FROM unnest(p_timers) u (id) WHERE u.id <> ALL (v_removed)), '{}');
END $$;

-- Reports whether a reference is that of a debounced job which a later request has replaced. It then leads to a message with another id.
CREATE OR REPLACE FUNCTION queen._is_replaced(r_place queen._job_place, r_ref queen._reference) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT (queen._id_at(r_place.partition_id, 0, r_place."offset") <> r_ref.transaction_id COLLATE "C") IS TRUE
$$;

-- Cancels such a job without the later request, to which its references then no longer lead. Locks its outcomes.
CREATE OR REPLACE FUNCTION queen._cancel_replaced(p_tenant_id uuid, r_place queen._job_place, r_ref queen._reference) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    UPDATE queen.log_timer_outcomes o
    SET state = 'canceled', partition_id = NULL, "offset" = NULL, ended_at = clock_timestamp(),
        expires_at = clock_timestamp() + queen._canceled_timer_retention(p_tenant_id, r_ref.queue)
    WHERE o.job_hash = queen._job_hash(p_tenant_id, r_ref.queue, r_ref.partition, r_ref.transaction_id)
      AND o.partition_id = r_place.partition_id AND o."offset" = r_place."offset";
    IF FOUND THEN
        PERFORM queen._record_task_event(q.id, 'canceled', 1) FROM queen._named_queue(p_tenant_id, r_ref.queue) q;
    END IF;
END $$;
