/*
 * Fires due timers of a tenant. Timers of a locked partition stay due, which keeps their order. If they are
 * part of a full batch, they could keep all others waiting, and are postponed by a second.
 *
 * Locks:     the due timers FOR UPDATE SKIP LOCKED, then their partitions; see log_push_v1.
 * Bounds:    p_limit timers and 8 MiB of payloads, or one larger payload.
 */
CREATE OR REPLACE FUNCTION queen._fire_timers(
    p_tenant_id uuid,
    p_limit integer,
    p_now timestamptz,
    p_max_attempts integer,
    p_backoff_min_ms integer,
    p_backoff_max_ms integer
) RETURNS SETOF queen.timer_fire_row
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_timers tid[];
    v_fired tid[];
    v_has_ids boolean;
    v_has_keys boolean;
    r_group record;
    r_out queen.timer_fire_row;
BEGIN
    SELECT d.timers, d.more INTO v_timers, r_out.more FROM queen._lock_due_timers(p_tenant_id, p_limit, p_now) d;
    -- Leave out the jobs that must wait for their id or key, or that another job has made unnecessary.
    SELECT bool_or(queen._has_own_id(t)), bool_or(queen._is_debounced(t.timer_key) OR strpos(t.headers, '"regent-unique-key"') > 0)
    INTO v_has_ids, v_has_keys FROM queen.log_timers t WHERE t.ctid = ANY (v_timers);
    IF v_has_ids THEN
        v_timers := queen._await_released_ids(p_tenant_id, v_timers, p_now);
    END IF;
    IF v_has_keys AND v_timers IS NOT NULL THEN
        v_timers := queen._settle_debounced(p_tenant_id, queen._settle_held_keys(p_tenant_id, v_timers, p_now), p_now);
    END IF;
    IF v_timers IS NULL THEN
        RETURN;
    END IF;
    -- A loop over partitions, because each outcome is handled differently.
    FOR r_group IN
        SELECT g.*, t.queue, t.partition, greatest(t.deliver_at, t.updated_at) AS due_since
        FROM queen._push_timers_in_turns(p_tenant_id, v_timers) g
        CROSS JOIN LATERAL (SELECT * FROM queen.log_timers x WHERE x.ctid = g.timers[1] OFFSET 0) t
    LOOP
        r_out.tenant_id := p_tenant_id;
        r_out.queue := r_group.queue;
        r_out.partition := r_group.partition;
        r_out.result := replace(r_group.status, 'id_locked', 'busy');
        r_out.timers := cardinality(r_group.timers);
        r_out.dead_letters := 0;
        r_out.late_seconds := greatest(date_part('epoch', clock_timestamp() - r_group.due_since), 0);
        r_out.error := r_group.error;
        IF r_group.status = 'queued' THEN
            r_out.result := 'fired';
            v_fired := v_fired || r_group.timers;
        ELSIF r_group.status = 'failed' THEN
            r_out.dead_letters := queen._fail_timers(r_out, r_group.timers, p_now,
                p_max_attempts, p_backoff_min_ms, p_backoff_max_ms);
        ELSIF r_out.more THEN -- they are busy, and other timers are due
            UPDATE queen.log_timers t SET fire_at = p_now + interval '1 second' WHERE t.ctid = ANY (r_group.timers);
        END IF;
        RETURN NEXT r_out;
    END LOOP;
    DELETE FROM queen.log_timers t WHERE t.ctid = ANY (v_fired);
END $$;

/*
 * Calls _try_push_timers for batches that agree on _deduplicates, in turns that keep the order of each partition. Once a
 * partition has been busy, so are its later timers, which would otherwise wait for the lock again or overtake.
 *
 * One push either deduplicates all of its timers or none. If the timers of a partition are D D N D, where D deduplicates, they go in three
 * turns: D D, then N, then D.
 */
CREATE OR REPLACE FUNCTION queen._push_timers_in_turns(p_tenant_id uuid, p_timers tid[])
RETURNS TABLE (timers tid[], status text, error text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_batch record;
    v_ready tid[];
    v_busy bigint[] := '{}'; -- the numbers of the partitions that have been busy
BEGIN
    IF (SELECT count(DISTINCT queen._deduplicates(t.headers)) FROM queen.log_timers t WHERE t.ctid = ANY (p_timers)) = 1 THEN
        RETURN QUERY SELECT * FROM queen._try_push_timers(p_tenant_id, p_timers);
        RETURN;
    END IF;
    -- A target is a partition, numbered for this call. Its next turn begins at each timer that differs from the one before it.
    -- A loop, because each batch depends on the outcome of those before it.
    FOR r_batch IN
        SELECT array_agg(numbered.id) AS ids, array_agg(numbered.target) AS targets
        FROM (
            SELECT compared.*,
                count(*) FILTER (WHERE compared.differs) OVER (PARTITION BY compared.target ORDER BY compared.message_id) AS turn
            FROM (
                SELECT t.ctid AS id, t.message_id, option.deduplicates, dense_rank() OVER (ORDER BY t.queue, fired.name) AS target,
                    option.deduplicates <> lag(option.deduplicates)
                        OVER (PARTITION BY t.queue, fired.name ORDER BY t.message_id) AS differs
                FROM queen.log_timers t
                CROSS JOIN LATERAL queen._fired_partition(p_tenant_id, t.queue, t.partition, t.transaction_id, t.headers,
                    t.message_id, t.updated_at) fired
                CROSS JOIN LATERAL (SELECT queen._deduplicates(t.headers)) option (deduplicates)
                WHERE t.ctid = ANY (p_timers)
            ) compared
        ) numbered
        GROUP BY numbered.turn, numbered.deduplicates
        ORDER BY numbered.turn
    LOOP
        RETURN QUERY
        SELECT array_agg(u.id), 'busy', NULL FROM unnest(r_batch.ids, r_batch.targets) u (id, target)
        WHERE u.target = ANY (v_busy) GROUP BY u.target;
        v_ready := ARRAY(SELECT u.id FROM unnest(r_batch.ids, r_batch.targets) u (id, target) WHERE u.target <> ALL (v_busy));
        CONTINUE WHEN v_ready = '{}';
        FOR timers, status, error IN SELECT * FROM queen._try_push_timers(p_tenant_id, v_ready) LOOP
            IF status = 'busy' THEN
                v_busy := v_busy || ARRAY(
                    SELECT DISTINCT u.target FROM unnest(r_batch.ids, r_batch.targets) u (id, target) WHERE u.id = ANY (timers));
            END IF;
            RETURN NEXT;
        END LOOP;
    END LOOP;
END $$;
