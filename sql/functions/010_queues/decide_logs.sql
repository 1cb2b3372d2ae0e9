/*
 * Makes those of the queues logs that are undecided, and reports whether there were any. A push must not wait for a
 * transaction that writes to another partition. It therefore leaves a locked queue to its holder, or else to the next push.
 *
 * Locks:     the undecided queues FOR NO KEY UPDATE SKIP LOCKED.
 */
CREATE OR REPLACE FUNCTION queen._decide_logs(p_queue_ids uuid[]) RETURNS boolean
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_id uuid;
    v_decided boolean := false;
BEGIN
    FOREACH v_id IN ARRAY p_queue_ids LOOP
        PERFORM FROM queen.queues q WHERE q.id = v_id AND q.kind = 'undecided' FOR NO KEY UPDATE SKIP LOCKED;
        CONTINUE WHEN NOT FOUND;
        UPDATE queen.queues q SET kind = 'log' WHERE q.id = v_id;
        v_decided := true;
    END LOOP;
    RETURN v_decided;
END $$;
