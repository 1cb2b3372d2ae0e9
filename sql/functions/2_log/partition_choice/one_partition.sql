-- The short paths of a push choose one partition for all of their messages.

/*
 * Returns the number of the spread partition for one message, as _group_numbers does for many. In an ordered queue, it also notes
 * that the transaction has pushed to it; see spread_locks.sql.
 *
 * Locks:     for a message without a key or id, a free spread partition, without waiting.
 */
CREATE OR REPLACE FUNCTION queen._one_number(
    r_queue queen._spread_queue, p_id text, p_key text, p_headers text, p_nonce bigint
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_number integer;
    v_base integer;
    v_setting text; -- unused; an assignment is cheaper than PERFORM
BEGIN
    -- Most jobs have a generated id, and this part of _message_number is much cheaper to set up than all of it.
    IF NOT r_queue.ordered AND p_key IS NULL AND queen._looks_generated(p_id) THEN
        v_number := queen._reserved_number(r_queue.name, p_id);
    END IF;
    IF v_number IS NULL THEN
        v_number := queen._message_number(p_id, p_key, p_headers, r_queue.spread, r_queue.numbered,
            CASE WHEN NOT r_queue.ordered THEN r_queue.name END);
    END IF;
    -- v_number is still NULL if the message has neither a key nor an id. It then takes a partition that is free.
    IF r_queue.ordered THEN
        IF v_number IS NULL THEN
            v_number := (queen._free_numbers(r_queue, p_nonce, 1, p_alone => true))[1];
        END IF;
        v_setting := queen._record_spread(r_queue.name);
    ELSIF p_headers IS NOT NULL OR v_number IS NULL THEN -- the headers may have a priority
        v_base := CASE WHEN p_headers IS NULL THEN 0 ELSE queen._priority_base(p_headers) END;
        v_number := coalesce(v_number + v_base, queen._lock_pooled(r_queue, p_nonce, v_base));
    END IF;
    RETURN v_number;
END $$;

/*
 * Returns the number of the partition if all messages of a group for an unordered queue go to the same one at normal
 * priority, so that the group need not be divided. They do if none has a key or id, and usually if a client has
 * generated the ids of a task's jobs. Otherwise it returns NULL.
 *
 * Locks:     a free pooled partition if no message has a key or id, without waiting.
 */
CREATE OR REPLACE FUNCTION queen._common_number(
    r_queue queen._spread_queue, p_ids text[], p_keys text[], p_headers text[], p_nonce bigint
) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_number integer := queen._message_number(p_ids[1], p_keys[1], p_headers => NULL, p_spread => r_queue.spread, p_numbered => 0,
        p_unordered_queue => r_queue.name);
BEGIN
    IF r_queue.ordered OR strpos(array_to_string(p_headers, ''), '"regent-priority"') > 0 THEN
        RETURN NULL;
    END IF;
    -- Look for a message that goes to another partition than the first.
    PERFORM FROM (SELECT unnest(p_ids) AS id, unnest(p_keys) AS key) u
    WHERE queen._message_number(u.id, u.key, p_headers => NULL, p_spread => r_queue.spread, p_numbered => 0,
        p_unordered_queue => r_queue.name) IS DISTINCT FROM v_number
    LIMIT 1;
    RETURN CASE WHEN NOT FOUND THEN coalesce(v_number, queen._lock_pooled(r_queue, p_nonce, 0)) END;
END $$;
