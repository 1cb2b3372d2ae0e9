/*
 * Completes a change of the option encryptionEnabled, and passes it on to the queue of the task's failure hook. SQL has no key, so
 * it cannot encrypt the timers and schedules that wait, whose messages would be stored as plaintext or become dead letters.
 *
 * Locks:     the caller holds the queue row. Then as _set_hook_encryption.
 * Bounds:    the timers and schedules of the queue.
 * Raises:    QN400 with detail encryptionEnabled if one of those is plaintext.
 */
CREATE OR REPLACE FUNCTION queen._configure_encryption(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._raise('QN400', format('queue %s cannot be encrypted while it has a plaintext %s, such as %s; %s, or use a new queue',
        to_json(r_queue.name), w.kind, to_json(w.name), w.remedy), 'encryptionEnabled')
    FROM (
        -- A schedule with a definition is the cron of a task. It is an obstacle only if its payload contains text.
        SELECT 'schedule', s.name, CASE WHEN s.definition IS NULL THEN 'delete its schedules and set them again afterwards'
            ELSE 'remove the text from the payload of the task''s cron' END
        FROM queen.schedules s
        WHERE s.tenant_id = r_queue.tenant_id AND s.queue = r_queue.name AND NOT s.encrypted
          AND (s.definition IS NULL OR queen._has_text(s.definition -> 'payload'))
        UNION ALL
        -- Any timer that is not from a definition must be marked as encrypted, and have the form of an encrypted payload.
        SELECT 'timer or delayed job', t.timer_key, 'wait until all have fired, cancel them and set them again afterwards'
        FROM queen.log_timers t
        WHERE t.tenant_id = r_queue.tenant_id AND t.queue = r_queue.name AND t.from_definition IS NOT TRUE
          AND NOT CASE WHEN t.encrypted THEN queen._are_envelopes(ARRAY[t.payload]) ELSE false END
        LIMIT 1
    ) w (kind, name, remedy)
    WHERE r_queue.encryption_enabled;
    PERFORM queen._note_encryption(r_queue);
    PERFORM queen._set_hook_encryption(r_queue.tenant_id, r_queue.name || h.suffix, r_queue.encryption_enabled)
    FROM unnest(ARRAY['.on_cancel', '.on_failure']) h (suffix);
END $$;

-- Reports whether a JSON value contains a string that is not empty.
CREATE OR REPLACE FUNCTION queen._has_text(p_value jsonb) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_value @? 'strict $.** ? (@.type() == "string" && @ != "")'
$$;

/*
 * Turns the encryption of a hook's queue on or off, if there is such a hook.
 *
 * Locks:     that queue's row FOR NO KEY UPDATE.
 */
CREATE OR REPLACE FUNCTION queen._set_hook_encryption(p_tenant_id uuid, p_hook text, p_enabled boolean) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    r_hook queen.queues;
BEGIN
    UPDATE queen.queues h SET encryption_enabled = p_enabled
    WHERE h.tenant_id = p_tenant_id AND h.name = p_hook COLLATE "C" AND h.deleted_at IS NULL
      AND h.records_completions AND h.encryption_enabled <> p_enabled -- records_completions: a task has defined the queue
    RETURNING h.* INTO r_hook;
    IF FOUND THEN
        PERFORM queen._note_encryption(r_hook);
    END IF;
END $$;

/*
 * Encrypts a queue that has just become a hook of an encrypted task.
 *
 * Locks:     the task's queue FOR SHARE, because a concurrent change of its option cannot see the hook yet.
 */
CREATE OR REPLACE FUNCTION queen._inherit_encryption(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF (SELECT t.encryption_enabled FROM queen.queues t
        WHERE t.tenant_id = r_queue.tenant_id AND t.name = queen._task_of_hook(r_queue.name) AND t.deleted_at IS NULL FOR SHARE) THEN
        PERFORM queen._set_hook_encryption(r_queue.tenant_id, r_queue.name, p_enabled => true);
    END IF;
END $$;

-- Returns the name of the task whose hook would have the given queue, or NULL.
CREATE OR REPLACE FUNCTION queen._task_of_hook(p_queue text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT substring(p_queue FROM '^(.*)[.]on_(?:failure|cancel)$')
$$;

-- Returns the column value that keeps a hook of an encrypted task encrypted, or {} for any other queue. Raises QN400 if p_options
-- turns that off.
CREATE OR REPLACE FUNCTION queen._hook_encryption(r_queue queen.queues, p_options jsonb) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF (r_queue.records_completions
        AND (SELECT t.encryption_enabled FROM queen._named_queue(r_queue.tenant_id, queen._task_of_hook(r_queue.name)) t)) IS NOT TRUE THEN
        RETURN '{}';
    ELSIF p_options -> 'encryptionEnabled' = 'false' THEN
        PERFORM queen._raise('QN400', format('encryptionEnabled of a hook follows its task; change it for queue %s',
            to_json(queen._task_of_hook(r_queue.name))), 'encryptionEnabled');
    END IF;
    RETURN '{"encryption_enabled": true}';
END $$;

/*
 * Records that a queue can still hold envelopes, or notifies all servers at commit that it is now encrypted. A server without a key
 * then stops spooling its messages even if the database becomes unavailable before the next poll. The notification holds a hash,
 * never the name.
 *
 * Locks:     the caller holds the queue row. The NOTIFY lock, at commit.
 */
CREATE OR REPLACE FUNCTION queen._note_encryption(r_queue queen.queues) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF r_queue.encryption_enabled THEN
        PERFORM pg_notify('queen_wake', 'sealed - '
            || left(encode(sha256(convert_to(r_queue.tenant_id::text || ' ' || r_queue.name, 'UTF8')), 'hex'), 16));
    ELSE
        UPDATE queen.queues q SET was_encrypted = true WHERE q.id = r_queue.id;
    END IF;
END $$;

-- Reports whether a queue is encrypted, or will be when it is created again.
CREATE OR REPLACE FUNCTION queen._is_encrypted(p_tenant_id uuid, p_queue text) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
BEGIN
    RETURN coalesce((SELECT q.encryption_enabled FROM queen._named_queue(p_tenant_id, p_queue) q),
        EXISTS (SELECT FROM queen.encrypted_names n WHERE n.tenant_id = p_tenant_id AND n.queue = p_queue COLLATE "C"));
END $$;

/*
 * Encrypts a queue that has just been created, if its deleted predecessor was encrypted. Its producers may still be running.
 * Returns whether it did.
 *
 * Locks:     the caller has inserted the queue row. Then the row of encrypted_names.
 */
CREATE OR REPLACE FUNCTION queen._keep_encryption(r_queue queen.queues) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    DELETE FROM queen.encrypted_names n WHERE n.tenant_id = r_queue.tenant_id AND n.queue = r_queue.name;
    IF FOUND THEN
        UPDATE queen.queues q SET encryption_enabled = true WHERE q.id = r_queue.id;
    END IF;
    RETURN FOUND;
END $$;
