/*
 * Takes messages that a server cannot decrypt out of their leases, and returns the positions of those, from 0. Without
 * p_any_group, it takes only the jobs of a task.
 * Of an ordered lease the server names only the first such message. p_previous_offsets has the offset of the message before it
 * in that lease, which then ends there, or else -1.
 *
 * Only the server knows its keys, so no pop can leave these jobs out by itself.
 *
 * Locks:     the cursors in partition order, then as log_ack_v2; the definitions, SKIP LOCKED. Waits up to 5 s for each.
 * Isolation: READ COMMITTED only.
 * Bounds:    the messages of one pop.
 * Raises:    QN400 unless the arrays are lists of the same length; QN403 for another tenant; 55P03.
 */
CREATE OR REPLACE FUNCTION queen.log_withhold_jobs_v1(
    p_partition_ids uuid[],
    p_lease_ids text[],
    p_offsets bigint[],
    p_previous_offsets bigint[],
    p_group text,
    p_tenant_id uuid,
    p_any_group boolean DEFAULT false
) RETURNS integer[]
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_items integer[] := '{}';
    v_queues text[];
    r record;
    r_cursor queen.log_consumers;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_lengths('p_partition_ids', queen._list_length(p_partition_ids), queen._list_length(p_lease_ids),
        queen._list_length(p_offsets), queen._list_length(p_previous_offsets));
    -- A loop, because each message gets its own delay, and the cursors must be locked in order.
    FOR r IN
        SELECT u.*, q.id AS queue_id, q.name AS queue
        FROM unnest(p_partition_ids, p_lease_ids, p_offsets, p_previous_offsets) WITH ORDINALITY u (partition_id, lease_id, at, previous, n)
        CROSS JOIN LATERAL (
            SELECT x.id, x.name FROM queen.queues x
            WHERE x.id = (SELECT o.queue_id FROM queen._owner(u.partition_id) o WHERE o.tenant_id = v_tenant)
              AND queen._may_hold_envelopes(x) AND (p_any_group OR (
                SELECT p_group IN ('__QUEUE_MODE__', queen._definition_group(d.definition)) FROM queen.queue_definitions d
                WHERE d.tenant_id = x.tenant_id AND d.queue = x.name AND d.queue_id = x.id))
            OFFSET 0) q
        ORDER BY u.partition_id, u.at
    LOOP
        v_items := v_items || (r.n - 1)::integer;
        v_queues := v_queues || r.queue::text;
        r_cursor := queen._lock_cursor(r.partition_id, p_group);
        IF r.previous >= 0 THEN
            PERFORM queen._shorten_lease(r_cursor, r.queue_id, r.lease_id, r.previous);
        ELSE
            -- Acknowledge the one message ('{1}') by its offset, without an id ('{""}'), as not started. Unlike an explicit delay,
            -- a default one returns the token that the job has taken from a rate limit.
            PERFORM queen.log_ack_v2(ARRAY[r.partition_id], ARRAY[p_group], ARRAY[r.lease_id], '{1}', '{""}', '{unstarted}',
                p_tenant_id => v_tenant, p_offsets => ARRAY[r.at],
                p_default_retry_after_ms => ARRAY[queen._note_withheld(r.partition_id, p_group, r.at, r.lease_id)]);
        END IF;
    END LOOP;
    -- Note the time for _encryption_findings, at most every 10 seconds.
    UPDATE queen.queue_definitions d SET withheld_at = now()
    WHERE d.ctid = ANY (ARRAY(
        SELECT x.ctid FROM queen.queue_definitions x
        WHERE x.tenant_id = v_tenant AND x.queue = ANY (v_queues) AND (x.withheld_at > now() - interval '10 s') IS NOT TRUE
        FOR NO KEY UPDATE SKIP LOCKED));
    v_timeout := set_config('lock_timeout', v_timeout, true);
    RETURN v_items;
END $$;
COMMENT ON FUNCTION queen.log_withhold_jobs_v1(uuid[], text[], bigint[], bigint[], text, uuid, boolean) IS
'Gives back the leased messages that a server cannot decrypt, without counting an attempt, and returns which messages those are.';

-- Reports whether a payload of a queue that looks like an envelope is one. Elsewhere it is the application's own, and may
-- come from anybody, so it must not hold up a task. The jobs of a failure hook have the payloads of its task.
CREATE OR REPLACE FUNCTION queen._may_hold_envelopes(r_queue queen.queues) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN (r_queue.encryption_enabled OR r_queue.was_encrypted OR (
        SELECT t.encryption_enabled OR t.was_encrypted
        FROM queen.queues t
        WHERE t.tenant_id = r_queue.tenant_id AND t.name = queen._task_of_hook(r_queue.name) AND t.deleted_at IS NULL)) IS TRUE;
END $$;
