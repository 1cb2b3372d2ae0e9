-- Reports whether each array is NULL or has exactly the element 1, and none of the first three is missing. A push whose only
-- count is 1 and which has no trace id then needs no further check. The function is inlined.
CREATE OR REPLACE FUNCTION queen._is_one_message(
    p_queues text[],
    p_partitions text[],
    p_payloads text[],
    p_nonces bigint[],
    p_sealed boolean[],
    p_ids text[],
    p_keys text[],
    p_producer_subs text[],
    p_headers text[]
) RETURNS boolean
LANGUAGE sql STABLE AS $$
    -- Comparing all dimensions as one text takes fewer operators than comparing each.
    -- Both sides are '[1:1] ' once for each array that is not NULL. The element '' adds the last space.
    SELECT p_queues IS NOT NULL AND p_partitions IS NOT NULL AND p_payloads[1] IS NOT NULL
        AND array_to_string(ARRAY[array_dims(p_queues), array_dims(p_partitions), array_dims(p_payloads), array_dims(p_nonces),
                array_dims(p_sealed), array_dims(p_ids), array_dims(p_keys), array_dims(p_producer_subs), array_dims(p_headers), ''], ' ')
            = repeat('[1:1] ', num_nonnulls(p_queues, p_partitions, p_payloads, p_nonces, p_sealed, p_ids, p_keys, p_producer_subs, p_headers))
$$;

-- Returns true, or raises QN400 if the arrays of a push do not match or a trace id is not a UUID. The messages name the
-- parameters of log_push_v1.
CREATE OR REPLACE FUNCTION queen._check_push(
    r_push queen._push_request,
    p_payloads text[],
    p_ids text[] DEFAULT NULL,
    p_keys text[] DEFAULT NULL,
    p_trace_ids text[] DEFAULT NULL,
    p_producer_subs text[] DEFAULT NULL,
    p_headers text[] DEFAULT NULL
) RETURNS boolean
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_items integer;
    v_groups integer;
    v_count integer;
    v_total bigint;
BEGIN
    IF r_push.counts = '{1}' AND p_trace_ids IS NULL THEN
        IF queen._is_one_message(r_push.queues, r_push.partitions, p_payloads, r_push.nonces, r_push.sealed, p_ids, p_keys,
            p_producer_subs, p_headers)
        THEN
            RETURN true;
        END IF;
    END IF;
    v_items := cardinality(p_payloads);
    v_groups := cardinality(r_push.queues);
    v_total := 0;
    FOREACH v_count IN ARRAY coalesce(r_push.counts, '{}') LOOP
        v_total := v_total + v_count;
    END LOOP;
    IF NOT (queen._is_list(r_push.queues) AND queen._is_list(r_push.partitions) AND queen._is_list(r_push.counts)
        AND queen._is_list(p_payloads)
        AND queen._is_list(p_ids) AND queen._is_list(p_keys) AND queen._is_list(p_trace_ids)
        AND queen._is_list(p_producer_subs) AND queen._is_list(p_headers)
        AND queen._is_list(r_push.nonces) AND queen._is_list(r_push.sealed)) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_payloads');
    ELSIF cardinality(r_push.partitions) IS DISTINCT FROM v_groups OR cardinality(r_push.counts) IS DISTINCT FROM v_groups
       OR cardinality(r_push.nonces) <> v_groups THEN
        PERFORM queen._raise('QN400', 'p_queues, p_partitions, p_counts and p_nonces must have one element a group',
            'p_counts');
    ELSIF cardinality(r_push.sealed) <> v_groups THEN
        PERFORM queen._raise('QN400', 'p_sealed must have one element a group', 'p_sealed');
    ELSIF (v_items = v_total) IS NOT TRUE OR 0 > ANY (r_push.counts) THEN
        PERFORM queen._raise('QN400', 'p_counts must add up to the number of payloads', 'p_counts');
    ELSIF cardinality(p_ids) <> v_items OR cardinality(p_keys) <> v_items OR cardinality(p_headers) <> v_items
       OR cardinality(p_trace_ids) <> v_items OR cardinality(p_producer_subs) <> v_items THEN
        PERFORM queen._raise('QN400', 'every array of items must have one element a payload', 'p_transaction_ids');
    ELSIF array_position(p_payloads, NULL) IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'a payload must not be null; write the JSON null', 'p_payloads');
    ELSIF p_trace_ids IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'a trace id must be a UUID', 'p_trace_ids')
        FROM unnest(p_trace_ids) t
        WHERE t !~* E'^([0-9a-f]{4}-?){7}[0-9a-f]{4}$|^\\{([0-9a-f]{4}-?){7}[0-9a-f]{4}\\}$'; -- 32 digits with optional hyphens and braces
    END IF;
    RETURN true;
END $$;

-- Raises QN400 for a transaction id over 65535 bytes, a key over 1024 bytes, or a control character in either.
CREATE OR REPLACE FUNCTION queen._check_items(
    p_ids text[],
    p_keys text[]
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF EXISTS (SELECT FROM unnest(p_ids) i WHERE octet_length(i) > 65535) THEN
        PERFORM queen._raise('QN400', 'a transaction id is longer than 65535 bytes', 'transaction_id');
    ELSIF array_to_string(p_ids, '') COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]' THEN
        PERFORM queen._raise('QN400', 'a transaction id holds a control character', 'transaction_id');
    ELSIF EXISTS (SELECT FROM unnest(p_keys) k WHERE octet_length(k) > 1024) THEN
        PERFORM queen._raise('QN400', 'a key is longer than 1024 bytes', 'key');
    ELSIF array_to_string(p_keys, '') COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]' THEN
        PERFORM queen._raise('QN400', 'a key holds a control character', 'key');
    END IF;
END $$;

-- Raises QN400 if a payload contains an unpaired surrogate escape, which the json type accepts but is not valid
-- Unicode.
CREATE OR REPLACE FUNCTION queen._check_surrogates(p_payloads json[]) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- Remove escaped backslashes, then complete pairs. Any remaining surrogate is unpaired.
    IF EXISTS (
        SELECT FROM unnest(p_payloads) p
        WHERE strpos(p::text, E'\\u') > 0
          AND regexp_replace(replace(p::text, E'\\\\', ' '),
              E'\\\\u[dD][89abAB][0-9a-fA-F]{2}\\\\u[dD][c-fC-F][0-9a-fA-F]{2}', ' ', 'g') COLLATE "C"
            ~ E'\\\\u[dD][89a-fA-F]') THEN
        PERFORM queen._raise('QN400', 'a payload holds half of a surrogate pair', 'payload');
    END IF;
END $$;

-- Reports whether every payload is an encryption envelope: an object with exactly the keys encrypted, iv, authTag and
-- kid.
CREATE OR REPLACE FUNCTION queen._are_envelopes(p_payloads text[]) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
BEGIN
    -- A SQL function of this size would not be inlined, and would be planned on every call.
    RETURN (
        SELECT coalesce(bool_and(CASE WHEN json_typeof(x::json) = 'object' THEN (
            SELECT array_agg(k COLLATE "C" ORDER BY k COLLATE "C") = ARRAY['authTag', 'encrypted', 'iv', 'kid']
            FROM json_object_keys(x::json) k
        ) ELSE false END), false)
        FROM unnest(p_payloads) x);
END $$;
