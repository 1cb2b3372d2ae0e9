/*
 * Returns the id of the named queue, creating it if it does not exist.
 *
 * Locks:     none if the queue exists; otherwise as _create_queue.
 * Isolation: READ COMMITTED, with a new snapshot for each attempt. At higher levels a lost race raises 40001.
 * Bounds:    three attempts of one index lookup each.
 * Raises:    QN400 for an invalid name; 40001 if the queue is deleted concurrently on every attempt.
 */
CREATE OR REPLACE FUNCTION queen._ensure_queue(
    p_queue text,
    p_tenant_id uuid
) RETURNS uuid
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
    r_queue queen.queues;
BEGIN
    -- An attempt fails only if the queue that conflicted with the insert has since been deleted.
    FOR v_round IN 1..3 LOOP
        SELECT q.id INTO v_id
        FROM queen.queues q
        WHERE q.tenant_id = p_tenant_id
          AND q.name = p_queue COLLATE "C"
          AND q.deleted_at IS NULL;
        IF FOUND THEN
            RETURN v_id;
        END IF;
        r_queue := queen._create_queue(p_queue, p_tenant_id);
        IF r_queue.id IS NOT NULL THEN
            PERFORM queen._inherit_definition(r_queue);
            RETURN r_queue.id;
        END IF;
    END LOOP;
    PERFORM queen._raise('40001', format('queue %s is being deleted and created at the same time', to_json(p_queue)));
    RETURN NULL;
END $$;

/*
 * Creates a queue with the column defaults, the labels of its name and the encryption of its predecessor. Returns a row of
 * NULLs if the queue exists.
 *
 * Locks:     the new row and its name, then as _register_label_groups.
 * Raises:    QN400 for an invalid name.
 */
CREATE OR REPLACE FUNCTION queen._create_queue(p_queue text, p_tenant_id uuid) RETURNS queen.queues
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_queue queen.queues;
BEGIN
    PERFORM queen._check_name(p_queue, 'queue');
    INSERT INTO queen.queues (tenant_id, name, namespace, task, set_options)
    VALUES (p_tenant_id, p_queue, split_part(p_queue, '.', 1), split_part(p_queue, '.', 2), '{}')
    ON CONFLICT (tenant_id, name) WHERE deleted_at IS NULL DO NOTHING
    RETURNING * INTO r_queue;
    IF FOUND THEN
        r_queue.encryption_enabled := queen._keep_encryption(r_queue);
        PERFORM queen._register_label_groups(r_queue, p_is_new => true);
    END IF;
    RETURN r_queue;
END $$;
