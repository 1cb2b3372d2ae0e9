-- These functions build the rows of 1_library/shapes/pushing_rows.sql, which describes their fields. Both are inlined.

CREATE OR REPLACE FUNCTION queen._new_push_request(
    p_tenant_id uuid,
    p_queues text[],
    p_partitions text[],
    p_counts integer[],
    p_nonces bigint[] DEFAULT NULL,
    p_sealed boolean[] DEFAULT NULL,
    p_skip_locked boolean DEFAULT false
) RETURNS queen._push_request
LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_tenant_id, p_queues, p_partitions, p_counts, p_nonces, p_sealed, p_skip_locked,
        true,  -- deduplicates
        false, -- of_timers
        NULL,  -- is_spread
        NULL   -- is_chosen
    )::queen._push_request
$$;

CREATE OR REPLACE FUNCTION queen._new_append_options(
    p_deduplicates boolean DEFAULT true,
    p_message_ids uuid[] DEFAULT NULL,
    p_max_times bigint[] DEFAULT NULL,
    p_own_ids queen._own_id[] DEFAULT NULL,
    p_skip_locked boolean DEFAULT false
) RETURNS queen._append_options
LANGUAGE sql IMMUTABLE AS $$
    SELECT ROW(p_deduplicates, p_message_ids, p_max_times, p_own_ids, p_skip_locked)::queen._append_options
$$;
