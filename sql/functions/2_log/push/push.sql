/*
 * Validates and stores groups of messages at any isolation level, and returns NULL if there are none. Above READ COMMITTED
 * the last segment may be invisible; the insert then collides with it, which is reported as 40001. READ COMMITTED needs no
 * exception block and so no subtransaction.
 *
 * Locks:     missing queues and partitions, then partitions in id order, then the ids of jobs.
 * Raises:    QN400 for mismatched arrays or invalid names; 40001.
 */
CREATE OR REPLACE FUNCTION queen._push(
    r_push queen._push_request,
    p_payloads text[],
    p_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE
AS $$
DECLARE
    r_spread queen._spread_groups;
BEGIN
    -- _check_push returns true or raises an error.
    IF coalesce(greatest(cardinality(r_push.queues), cardinality(p_payloads), cardinality(r_push.counts)), 0) = 0
       OR NOT queen._check_push(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers) THEN
        RETURN NULL;
    END IF;
    r_spread := queen._spread(r_push.tenant_id, r_push.queues, r_push.partitions, r_push.counts, p_ids, p_keys, r_push.nonces, p_headers);
    IF current_setting('transaction_isolation') = 'read committed' THEN
        IF r_spread.origins IS NULL THEN -- no group has been divided
            RETURN queen._push_groups(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
        END IF;
        RETURN queen._push_spread(r_push, r_spread, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    END IF;
    BEGIN
        IF r_spread.origins IS NULL THEN
            RETURN queen._push_groups(r_push, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
        END IF;
        RETURN queen._push_spread(r_push, r_spread, p_payloads, p_ids, p_keys, p_trace_ids, p_producer_subs, p_headers);
    EXCEPTION WHEN unique_violation THEN
        PERFORM queen._raise('40001', 'another push came first; retry the transaction');
    END;
    RETURN NULL;
END $$;
