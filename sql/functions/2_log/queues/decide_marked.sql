/*
 * Turns a missing or undecided queue into a task if a push has a job for it from the task's own code. p_own_options is true for
 * those messages. p_queues and p_counts have an element for each run of messages, as in log_push_v1.
 *
 * A client sends its definition first, but the task may have been deleted and forgotten since, and its job must not turn the name
 * into a log.
 *
 * Locks:     the rows of the undecided queues, in name order. With p_skip_locked, it gives up after 50 ms; the push then finds
 *            the queue busy too.
 */
CREATE OR REPLACE FUNCTION queen._decide_marked(p_tenant_id uuid, p_queues text[], p_counts integer[],
    p_own_options boolean[], p_skip_locked boolean)
RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_end integer := 0; -- the position of the current run's last message
    v_seen text[] := '{}';
    v_undecided text[];
    v_timeout text := current_setting('lock_timeout');
BEGIN
    FOR i IN 1..coalesce(cardinality(p_queues), 0) LOOP
        v_end := v_end + least(p_counts[i], cardinality(p_own_options));
        CONTINUE WHEN (true = ANY (p_own_options[v_end - p_counts[i] + 1 : v_end])) IS NOT TRUE OR p_queues[i] = ANY (v_seen);
        v_seen := v_seen || p_queues[i];
        PERFORM FROM queen.queues q
        WHERE q.tenant_id = p_tenant_id AND q.name = p_queues[i] AND q.deleted_at IS NULL AND q.kind <> 'undecided';
        v_undecided := CASE WHEN FOUND THEN v_undecided ELSE v_undecided || p_queues[i] END;
    END LOOP;
    IF v_undecided IS NULL THEN
        RETURN;
    END IF;
    BEGIN
        PERFORM queen._limit_lock_wait('50ms') WHERE p_skip_locked;
        PERFORM queen._decide_task(p_tenant_id, u.name) FROM (SELECT n FROM unnest(v_undecided) n ORDER BY n COLLATE "C") u (name);
        v_timeout := set_config('lock_timeout', v_timeout, true);
    EXCEPTION WHEN lock_not_available THEN
        IF p_skip_locked IS NOT TRUE THEN
            RAISE;
        END IF;
    END;
END $$;
