/*
 * Sets the kind of each given queue to log if it is still undecided, and reports whether any was. A push must not wait for a
 * transaction that writes to another partition, or fail because of one. It therefore leaves a queue that is locked, or has changed
 * since its snapshot, to that transaction or else to the next push.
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
        PERFORM FROM queen.queues q WHERE q.id = v_id AND q.kind = 'undecided';
        CONTINUE WHEN NOT FOUND;
        BEGIN
            UPDATE queen.queues q SET kind = 'log'
            WHERE q.id = (SELECT x.id FROM queen.queues x WHERE x.id = v_id AND x.kind = 'undecided' FOR NO KEY UPDATE SKIP LOCKED);
            v_decided := v_decided OR FOUND;
        EXCEPTION WHEN serialization_failure THEN
            NULL;
        END;
    END LOOP;
    RETURN v_decided;
END $$;
