/*
 * Creates a queue or changes its options, and returns the full configuration. A dry run applies the change, takes a
 * retention preview and rolls the change back. Enabling encryption sends a NOTIFY, so that transaction cannot be
 * prepared.
 *
 * Locks:     the queue row FOR NO KEY UPDATE. This serializes changes without blocking pushes that create a partition
 *            (FOR KEY SHARE). Setting numberedPartitions does block them; see _adopt_partitions.
 * Isolation: READ COMMITTED only: the row must be read after the lock, or a concurrent change would be lost.
 * Bounds:    one queue row, and the partitions of numberedPartitions.
 * Raises:    QN400 with the option name, queue, options or mode as detail; 55P03 if the row stays locked for 5 s;
 *            40001 if the queue is deleted concurrently on every attempt.
 */
CREATE OR REPLACE FUNCTION queen.configure_queue_v1(
    p_queue text,
    p_options jsonb DEFAULT NULL,
    p_mode text DEFAULT NULL,
    p_tenant_id uuid DEFAULT NULL,
    p_dry_run boolean DEFAULT false
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp AS $$
DECLARE
    v_timeout text := queen._limit_lock_wait();
    v_tenant uuid := queen._tenant(p_tenant_id);
    v_columns jsonb;
    v_known boolean; -- the queue existed before the dry run
    v_result jsonb;
BEGIN
    PERFORM queen._require_read_committed();
    PERFORM queen._check_name(p_queue, 'queue');
    IF p_mode NOT IN ('merge', 'replace') THEN
        PERFORM queen._raise('QN400', format('mode must be "merge" or "replace", got %s', to_json(left(p_mode, 64))),
            'mode');
    END IF;
    v_columns := queen._parse_options(p_options, p_fill => coalesce(p_mode = 'replace', false));
    IF NOT coalesce(p_dry_run, false) THEN
        v_result := queen._configure_queue(p_queue, v_tenant, v_columns, coalesce(p_options, '{}'));
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN v_result;
    END IF;
    v_known := EXISTS (SELECT FROM queen.queues q
        WHERE q.tenant_id = v_tenant AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL);
    BEGIN
        v_result := queen._configure_queue(p_queue, v_tenant, v_columns, coalesce(p_options, '{}'));
        v_result := v_result || jsonb_build_object(
            'configured', false,
            'dryRun', true,
            'queueId', CASE WHEN v_known THEN v_result ->> 'queueId' ELSE '00000000-0000-0000-0000-000000000000' END,
            'retention', queen.get_retention_preview_v1(p_queue, p_tenant_id => p_tenant_id));
        PERFORM queen._raise('QN001', 'dry run'); -- rolls back the change; variables keep their values
    EXCEPTION WHEN SQLSTATE 'QN001' THEN -- a code that ends in 000 would match every error of its class
        v_timeout := set_config('lock_timeout', v_timeout, true);
        RETURN v_result;
    END;
END $$;
COMMENT ON FUNCTION queen.configure_queue_v1(text, jsonb, text, uuid, boolean) IS
'Creates a queue or changes its options, and returns the full configuration. Omitted options are kept, or reset to '
'their defaults if p_mode is replace. A null value resets that option. The defaults of a task''s queue are those of '
'the task. An unknown option is an error. With p_dry_run, changes nothing and returns the resulting configuration '
'and, as retention, the result of get_retention_preview_v1 under it.';

/*
 * Creates or updates the queue row from parsed column values. p_options has them as they were given, and is NULL if
 * they come from the queue's task.
 *
 * Locks:     if the labels change, as _register_label_groups; then as configure_queue_v1, _move_all_arrivals,
 *            _configure_feed, _configure_order and _configure_encryption.
 * Isolation: READ COMMITTED.
 * Bounds:    one row, and as _register_label_groups.
 * Raises:    QN400 for options that conflict with each other or with the queue; 40001, 55P03.
 */
CREATE OR REPLACE FUNCTION queen._configure_queue(
    p_queue text,
    p_tenant_id uuid,
    p_columns jsonb,
    p_options jsonb
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_columns jsonb := p_columns;
    r_queue queen.queues;
    r_before queen.queues;
    v_is_new boolean := false;
BEGIN
    -- 1. If the labels (namespace and task) change, register the groups that subscribe to the new ones. This comes first, because
    -- groups are locked before queues. The later call registers any that a concurrent change has added.
    PERFORM queen._register_label_groups(n, p_is_new => false)
    FROM queen.queues q, jsonb_populate_record(q, p_columns) n
    WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
      AND (coalesce(n.namespace, ''), coalesce(n.task, '')) <> (q.namespace, q.task);
    -- 2. Lock the row, or insert it. An attempt fails only if the queue that conflicted with the insert has since been deleted.
    FOR v_round IN 1..3 LOOP
        SELECT q.* INTO r_queue
        FROM queen.queues q
        WHERE q.tenant_id = p_tenant_id AND q.name = p_queue COLLATE "C" AND q.deleted_at IS NULL
        FOR NO KEY UPDATE;
        EXIT WHEN FOUND;
        INSERT INTO queen.queues (tenant_id, name, set_options)
        VALUES (p_tenant_id, p_queue, '{}')
        ON CONFLICT (tenant_id, name) WHERE deleted_at IS NULL DO NOTHING
        RETURNING * INTO r_queue;
        IF FOUND THEN
            v_is_new := true;
            -- A new queue gets the defaults of the catalog, and stays encrypted if a deleted one with its name was.
            v_columns := queen._parse_options(p_options => NULL, p_fill => true) || v_columns;
            r_queue.encryption_enabled := queen._keep_encryption(r_queue);
            IF r_queue.encryption_enabled AND p_options -> 'encryptionEnabled' IS DISTINCT FROM 'false' THEN
                v_columns := v_columns || '{"encryption_enabled": true}';
            END IF;
            EXIT;
        END IF;
    END LOOP;
    IF r_queue.id IS NULL THEN
        PERFORM queen._raise('40001', format('queue %s is being deleted and created at the same time',
            to_json(p_queue)));
    END IF;

    -- 3. Store the options.
    r_before := r_queue;
    IF p_options IS NOT NULL THEN
        v_columns := v_columns || queen._note_set_options(r_queue, p_columns, p_options);
    END IF;
    r_queue := queen._store_options(r_queue, v_columns || queen._hook_encryption(r_queue, p_options));
    -- 4. Apply their consequences: the queue's kind, its feed, order and partitions, its groups and its encryption.
    IF v_is_new AND EXISTS (SELECT FROM queen.queue_definitions d WHERE d.tenant_id = p_tenant_id AND d.queue = p_queue) THEN
        PERFORM queen._make_task(r_queue); -- the producers of a deleted task may still be running
    ELSIF r_queue.kind = 'undecided' AND (r_queue.numbered_partitions > 0 OR r_queue.cleanup_policy <> 'delete') THEN
        -- The subtransaction of _decide_logs would leave a multixact on the row, which defeats the update in _adopt_partitions.
        UPDATE queen.queues q SET kind = 'log' WHERE q.id = r_queue.id;
    END IF;
    IF r_queue.ordered AND NOT r_before.ordered THEN -- the earlier jobs of a key must not follow the ordered ones
        PERFORM queen._move_all_arrivals(r_queue.id);
    END IF;
    PERFORM queen._configure_feed(r_before, r_queue);
    PERFORM queen._configure_order(r_before, r_queue);
    PERFORM queen._number_partitions(r_before, r_queue);
    IF queen._spread_width(r_queue.spread_partitions, r_queue.ordered) > 0 AND NOT r_queue.ever_spread THEN
        UPDATE queen.queues q SET ever_spread = true WHERE q.id = r_queue.id;
    END IF;
    IF v_is_new OR (r_queue.namespace, r_queue.task) IS DISTINCT FROM (r_before.namespace, r_before.task) THEN
        PERFORM queen._register_label_groups(r_queue, v_is_new);
    END IF;
    PERFORM queen._configure_encryption(r_queue) WHERE r_queue.encryption_enabled <> r_before.encryption_enabled;
    -- 5. Describe the result. The member warnings is left out if there are none.
    RETURN jsonb_build_object(
        'configured', true,
        'queueId', r_queue.id,
        'partitionId', NULL,
        'queue', r_queue.name,
        'namespace', r_queue.namespace,
        'task', r_queue.task,
        'storage', 'segments',
        'options', queen._options_document(r_queue)::jsonb - ARRAY['namespace', 'task'])
        || jsonb_strip_nulls(jsonb_build_object('warnings', nullif(
            coalesce(queen._option_warnings(p_options, r_queue), '[]')
            || queen._spread_warnings(r_before, r_queue) || queen._feed_warnings(r_before, r_queue), '[]')));
END $$;
