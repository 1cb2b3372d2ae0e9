-- Returns the partition that a push of a message with an id would select. The function is inlined.
CREATE OR REPLACE FUNCTION queen._timer_partition(p_tenant_id uuid, p_queue text, p_partition text, p_id text, p_headers text)
RETURNS TABLE (name text)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(CASE WHEN p_partition = 'Default' THEN (
        SELECT queen._spread_target(p_partition, p_id, q.spread_partitions, q.numbered_partitions,
            queen._message_key(p_headers), p_headers, CASE WHEN NOT q.ordered THEN p_queue END)
        FROM queen._named_queue(p_tenant_id, p_queue) q) END, p_partition)
$$;

-- Returns the partition to which a timer's message goes. That is where a push would store it, with two exceptions for
-- the jobs of a task. One whose id is only that of its timer or schedule takes a reserved partition, and one from before
-- order was added, or of a schedule from then, goes where it would have gone then. The function is inlined.
CREATE OR REPLACE FUNCTION queen._fired_partition(
    p_tenant_id uuid, p_queue text, p_partition text, p_id text, p_headers text, p_message_id uuid, p_stored_at timestamptz
) RETURNS TABLE (name text)
LANGUAGE sql STABLE AS $$
    SELECT coalesce(CASE WHEN p_partition = 'Default' THEN (
        -- o.ordered is whether the queue was ordered when the timer or its schedule was stored. records_completions marks a task. A timer
        -- without an id of its own has its message id as p_id.
        SELECT CASE WHEN NOT o.ordered AND q.records_completions AND queen._message_key(p_headers) IS NULL
                AND (p_id = p_message_id::text OR strpos(p_headers, '"regent-schedule"') > 0)
            THEN queen._spread_name(queen._first_reserved() + queen._priority_base(p_headers))
            ELSE queen._spread_target(p_partition, p_id, queen._spread_width(q.spread_partitions, o.ordered), q.numbered_partitions,
                queen._message_key(p_headers), p_headers, CASE WHEN NOT o.ordered THEN p_queue END) END
        FROM queen.queues q
        CROSS JOIN LATERAL (
            SELECT q.ordered AND CASE WHEN q.ordered_at IS NULL THEN true
                ELSE least(p_stored_at, queen._schedule_created_at(p_tenant_id, p_queue, p_headers)) >= q.ordered_at END OFFSET 0) o (ordered)
        WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL) END, p_partition)
$$;

/*
 * Pushes the messages of timers in due order. Returns the timers of each partition with the status of their push: queued,
 * busy, failed or id_locked. With p_skip_locked, one locked id gives all of them the last.
 *
 * Envelopes and plaintext form separate groups, so that an encrypted queue rejects only the plaintext. The timers must agree
 * on _deduplicates.
 *
 * Locks:     the caller holds the timer rows, which keeps their tuple ids valid. Then as log_push_v1.
 * Raises:    QN400 for a message that a push would reject; 40001 if a partition is deleted concurrently.
 */
CREATE OR REPLACE FUNCTION queen._push_timers(p_tenant_id uuid, p_timers tid[], p_skip_locked boolean)
RETURNS TABLE (timers tid[], status text, error text)
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r record;
    v_ends integer[];
    r_push queen._push_request;
    v_rows queen.push_row[];
BEGIN
    -- Arrange the timers as the arguments of a push: items has an element for each timer, and groups one for each queue, partition and
    -- encryption. is_chosen means that the partition was chosen for Default. sealed marks an envelope, or the payload of a definition.
    WITH due AS (
        SELECT t.ctid AS id, t.queue, t.message_id, t.transaction_id, t.payload, t.producer_sub, t.expires_at,
               queen._message_key(t.headers) AS key, queen._fired_headers(t.headers) AS headers,
               queen._deduplicates(t.headers) AS deduplicates, t.partition = 'Default' AS is_chosen,
               (SELECT p.name FROM queen._fired_partition(p_tenant_id, t.queue, t.partition, t.transaction_id,
                   t.headers, t.message_id, t.updated_at) p) AS partition,
               CASE WHEN t.encrypted THEN queen._are_envelopes(ARRAY[t.payload]) ELSE t.from_definition IS TRUE END AS sealed
        FROM queen.log_timers t
        WHERE t.ctid = ANY (p_timers)
        ORDER BY t.queue, partition, sealed, t.message_id
    )
    SELECT * INTO r
    FROM (
        SELECT array_agg(d.id) AS timers, array_agg(d.payload) AS payloads, array_agg(d.transaction_id) AS ids,
               array_agg(d.message_id) FILTER (WHERE NOT d.deduplicates) AS message_ids,
               array_agg(d.producer_sub) AS subs, array_agg(d.headers) AS headers, array_agg(d.key) AS keys,
               array_agg(d.expires_at) AS expiries
        FROM due d
    ) items, (
        -- A NULL in sealed lets envelopes into a queue that is no longer encrypted. Servers still decrypt them.
        -- It also lets plaintext jobs into one that is: those of a definition, and those from before the encryption, with their
        -- failure hooks. The database already has these payloads, so a dead letter would protect nothing.
        SELECT array_agg(g.queue) AS queues, array_agg(g.partition) AS partitions, array_agg(g.size) AS counts,
               array_agg(nullif(g.sealed OR EXISTS (
                   SELECT FROM queen._named_queue(p_tenant_id, g.queue) q
                   WHERE CASE WHEN q.encryption_enabled THEN queen._records_completions(q.id) END), true)) AS sealed,
               array_agg(g.is_chosen) AS is_chosen
        FROM (
            SELECT d.queue, d.partition, d.sealed, count(*)::integer AS size, bool_or(d.is_chosen) AS is_chosen FROM due d
            GROUP BY 1, 2, 3 ORDER BY 1, 2, 3
        ) g
    ) groups;
    -- Push. The timers that are not deduplicated keep their message ids.
    r_push := queen._new_push_request(p_tenant_id, r.queues, r.partitions, r.counts, p_sealed => r.sealed, p_skip_locked => p_skip_locked);
    r_push.of_timers := true;
    r_push.deduplicates := r.message_ids IS NULL;
    r_push.is_chosen := r.is_chosen;
    v_rows := queen._push_groups(r_push, r.payloads, r.ids, queen._unless_all_null(r.keys),
        p_producer_subs => queen._unless_all_null(r.subs), p_headers => queen._unless_all_null(r.headers), p_message_ids => r.message_ids);
    IF array_remove(r.expiries, NULL) <> '{}' THEN
        PERFORM queen._record_expiries(v_rows, r.counts, r.expiries);
    END IF;
    -- Record where the references of the timers now lead, with a row for each time that they may have.
    -- An id that the timer has generated is never used again, so a search for it finds the right message. The job of a
    -- task gets a row all the same, from which a bulk cancellation learns when it was enqueued.
    PERFORM queen._record_places(v_rows, r.counts, array_agg(ROW(u.i, queen._job_hash(p_tenant_id, t.queue, t.partition, t.transaction_id),
        d.at, t.updated_at)::queen._timed_job), 'fired')
    FROM unnest(r.timers) WITH ORDINALITY u (id, i)
    CROSS JOIN LATERAL (
        SELECT x AS timer, x.* FROM queen.log_timers x
        WHERE x.ctid = u.id AND (x.transaction_id <> x.message_id::text OR x.queue = ANY (ARRAY(
            SELECT n.name FROM (SELECT DISTINCT unnest(r.queues)) n (name), queen._named_queue(p_tenant_id, n.name) q
            WHERE queen._records_completions(q.id)))) OFFSET 0) t
    CROSS JOIN LATERAL unnest(queen._timer_times(t.timer)) d (at);
    -- Return the timers of each group. grp counts from 0, and v_ends has the last item of each. The code 55P03 marks a locked id.
    v_ends := queen._running_sums(r.counts);
    RETURN QUERY
    SELECT r.timers[coalesce(v_ends[u.grp], 0) + 1 : v_ends[u.grp + 1]], u.status,
           CASE WHEN u.status = 'failed' THEN 'the queue became encrypted after the timer was scheduled' END
    FROM (
        SELECT DISTINCT x.grp, CASE WHEN x.status = 'duplicate' THEN 'queued'
            WHEN x.status = 'busy' AND EXISTS (SELECT FROM unnest(v_rows) y WHERE y.code = '55P03') THEN 'id_locked' ELSE x.status END AS status
        FROM unnest(v_rows) x) u;
END $$;
