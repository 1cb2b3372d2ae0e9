-- Validates and stores groups of messages at any isolation level. Above READ COMMITTED the last segment may be
-- invisible; the insert then collides with it, which is reported as 40001. READ COMMITTED needs no exception block and
-- so no subtransaction. The arguments, the locks and the errors are those of log_push_v1.
--
-- The messages travel through the functions of this folder as parallel arrays. A composite of them would be copied on
-- each call, which makes a push of 100 messages 7% more expensive.
CREATE OR REPLACE FUNCTION queen._push(
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_payloads text[],
    p_ids text[],
    p_keys text[],
    p_nonces bigint[],
    p_skip_locked boolean,
    p_tenant_id uuid,
    p_trace_ids text[],
    p_producer_subs text[],
    p_sealed boolean[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL
) RETURNS queen.push_row[]
LANGUAGE plpgsql VOLATILE
AS $$
DECLARE
    r_spread queen._spread_groups;
BEGIN
    IF coalesce(greatest(cardinality(p_queues), cardinality(p_payloads), cardinality(p_counts)), 0) = 0
       OR NOT queen._check_push(p_queues, p_partitions, p_counts, p_payloads, p_ids, p_keys, p_trace_ids,
           p_producer_subs, p_nonces, p_sealed, p_headers) THEN
        RETURN NULL;
    END IF;
    r_spread := queen._spread(p_tenant_id, p_queues, p_partitions, p_counts, p_ids, p_keys, p_nonces, p_headers);
    IF current_setting('transaction_isolation') = 'read committed' THEN
        IF r_spread.origins IS NULL THEN
            RETURN queen._push_groups(p_queues, p_partitions, p_counts, p_payloads, p_ids, p_keys, p_nonces,
                p_skip_locked, p_tenant_id, p_trace_ids, p_producer_subs, p_sealed, p_message_ids => NULL, p_headers => p_headers);
        END IF;
        RETURN queen._push_spread(r_spread, p_payloads, p_ids, p_keys, p_skip_locked, p_tenant_id,
            p_trace_ids, p_producer_subs, p_sealed, p_headers);
    END IF;
    BEGIN
        IF r_spread.origins IS NULL THEN
            RETURN queen._push_groups(p_queues, p_partitions, p_counts, p_payloads, p_ids, p_keys, p_nonces,
                p_skip_locked, p_tenant_id, p_trace_ids, p_producer_subs, p_sealed, p_message_ids => NULL, p_headers => p_headers);
        END IF;
        RETURN queen._push_spread(r_spread, p_payloads, p_ids, p_keys, p_skip_locked, p_tenant_id,
            p_trace_ids, p_producer_subs, p_sealed, p_headers);
    EXCEPTION WHEN unique_violation THEN
        PERFORM queen._raise('40001', 'another push came first; retry the transaction');
    END;
    RETURN NULL;
END $$;
