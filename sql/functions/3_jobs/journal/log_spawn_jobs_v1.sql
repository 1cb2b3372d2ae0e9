/*
 * Enqueues a chunk of a job's children for a server. spawns.sql and spawn_items.sql have its parts.
 *
 * - p_position is the number of items that the same lease has sent before, and p_last completes the spawn.
 * - p_items has a text that identifies each job, and p_keyless_items the same as if no job had a partition key; see
 *   _item_identities.
 * - p_keyed tells whether those texts are keyed hashes. That must stay the same for a whole spawn, even if the queue's
 *   encryption changes.
 * - p_payloads, p_options, p_sealed and p_producer_sub are as in log_enqueue_v2, except that an option generatedId marks a
 *   job whose id is unique already.
 *
 * Locks:     _journal_lock in shared mode (see _leased_job); those of _free_spawn_name if the spawn was forgotten; the spawn
 *            and its items; then the children's unique keys, timers and partitions.
 * Isolation: READ COMMITTED.
 * Bounds:    1,000 jobs, and 100 ancestors.
 * Raises:    QN400 if a chunk is missing, and as _watch_children; QN409 with detail p_keyed; QN503 if the spawn needs
 *            p_keyless_items; as _leased_job, _add_entry, _require_encrypted_children and log_enqueue_v2.
 */
CREATE OR REPLACE FUNCTION queen.log_spawn_jobs_v1(
    p_partition_id uuid,
    p_offset bigint,
    p_lease_id text,
    p_name text,
    p_position integer,
    p_last boolean,
    p_queue text,
    p_payloads text[],
    p_options jsonb,
    p_items text[],
    p_keyed boolean DEFAULT false,
    p_sealed boolean DEFAULT false,
    p_producer_sub text DEFAULT NULL,
    p_group text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_call integer DEFAULT 0,
    p_keyless_items text[] DEFAULT NULL
) RETURNS json
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    r_job queen._held_job;
    v_jobs queen._new_job[];
    r_spawn queen.job_spawns;
    v_computes_keys boolean; -- the task computes the partition keys, so they do not identify an item
    v_keys uuid[]; -- of the new jobs in job_child_keys
    v_stored queen.enqueued_job_v2[];
BEGIN
    IF NOT (queen._is_list(p_payloads) AND queen._is_list(p_items) AND queen._is_list(coalesce(p_keyless_items, '{}'))) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_items');
    ELSIF (cardinality(array_remove(p_items, NULL)) = cardinality(p_payloads)) IS NOT TRUE
        OR cardinality(array_remove(p_keyless_items, NULL)) <> cardinality(p_payloads) THEN
        PERFORM queen._raise('QN400', 'items must have one element for each job', 'items');
    END IF;
    r_job := queen._leased_job(p_partition_id, p_offset, p_lease_id, p_group, p_tenant_id);
    r_spawn := queen._lock_spawn(r_job, p_name, p_queue, p_keyed IS TRUE, p_call);
    IF r_spawn.name IS NULL OR p_position < r_spawn.items THEN
        NULL; -- the spawn is complete or has this chunk, so the request has been repeated
    ELSIF (p_position = r_spawn.items) IS NOT TRUE THEN
        PERFORM queen._raise('QN400',
            format('position must be %s, the number of items that this lease has sent', r_spawn.items), 'position');
    -- An earlier pass has recorded items without their partition keys, which a server without p_keyless_items cannot match.
    ELSIF r_spawn.ignores_keys AND r_spawn.pass > 1 AND p_keyless_items IS NULL THEN
        PERFORM queen._raise('QN503', 'a newer server has begun this spawn, and only such a server can resume it');
    ELSE
        -- Keep the jobs that no earlier pass has given a child, and number them anew.
        v_computes_keys := p_keyless_items <> p_items AND queen._job_rules(r_job.tenant_id, p_queue) ? 'needsPartition';
        v_jobs := queen._parse_jobs(p_payloads, queen._child_options(r_job, r_spawn, p_options),
            queen._own_rules(r_job.tenant_id, p_queue, p_options, p_definition => NULL), 1000);
        SELECT array_agg(n.key ORDER BY n.item), array_agg(v_jobs[n.item] ORDER BY n.item) INTO v_keys, v_jobs
        FROM queen._new_items(r_spawn, queen._item_identities(r_spawn, p_items, p_keyless_items, v_computes_keys, p_options)) n;
        FOR i IN 1..coalesce(cardinality(v_jobs), 0) LOOP
            v_jobs[i].item := i;
        END LOOP;

        -- Enqueue them.
        IF v_jobs IS NOT NULL THEN
            PERFORM queen._require_encrypted_children(r_job, r_spawn);
            v_stored := ARRAY(SELECT e FROM queen._store_jobs(r_job.tenant_id, p_queue, v_jobs, p_in_transaction => false,
                p_sealed => p_sealed IS TRUE, p_producer_sub => p_producer_sub, p_finds_canceling => false, p_awaits_keys => true) e);
            PERFORM queen._watch_children(r_job, r_spawn, v_jobs, v_keys, v_stored);
        END IF;

        -- Record how far the spawn has come.
        UPDATE queen.job_spawns x
        SET pass = r_spawn.pass, lease_id = p_lease_id, queue = p_queue, keyed = r_spawn.keyed,
            items = r_spawn.items + cardinality(p_items),
            children = r_spawn.children + coalesce(cardinality(v_keys), 0),
            ignores_keys = r_spawn.ignores_keys OR v_computes_keys IS TRUE
        WHERE x.partition_id = r_spawn.partition_id AND x."offset" = r_spawn."offset" AND x.name = r_spawn.name;
        UPDATE queen.job_journal e SET state = 'completed', ended_at = clock_timestamp()
        WHERE p_last AND e.partition_id = r_spawn.partition_id AND e."offset" = r_spawn."offset" AND e.kind = 'spawn'
          AND e.name = r_spawn.name AND e.number = 0;
    END IF;
    v_timeout := set_config('lock_timeout', v_timeout, true);
    -- Count the new children. e.item counts from 0.
    RETURN (
        SELECT json_build_object('canceled', r_job.canceled,
            'pushed', count(*) FILTER (WHERE v_jobs[e.item + 1].deliver_at IS NULL),
            'scheduled', count(v_jobs[e.item + 1].deliver_at))
        FROM unnest(v_stored) e WHERE NOT e.duplicate);
END $$;
COMMENT ON FUNCTION queen.log_spawn_jobs_v1(uuid, bigint, text, text, integer, boolean, text, text[], jsonb, text[],
    boolean, boolean, text, text, uuid, integer, text[]) IS
'Enqueues up to 1,000 children of a leased job. A repeated call has no effect, and an item of an interrupted spawn gets no second child.';
