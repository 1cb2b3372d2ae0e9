/*
 * Returns the text that is stored for a message's headers, or NULL if there are none.
 *
 * Raises:    QN400 unless they are an object of strings with at most 128 members and 16 KiB of names and values. Those that
 *            Regent adds do not count, so that headers which are valid for one job are so for any, and for its export.
 */
CREATE OR REPLACE FUNCTION queen._headers_text(p_headers jsonb) RETURNS text
LANGUAGE plpgsql STABLE STRICT AS $$
DECLARE
    v_text text;
    v_problem text := 'must be an object of strings';
BEGIN
    IF p_headers IN ('null', '{}') THEN
        RETURN NULL;
    ELSIF jsonb_typeof(p_headers) = 'object' THEN
        -- Numbers are not printed, because they can have very many digits.
        v_text := CASE WHEN NOT p_headers @? 'strict $.* ? (@.type() != "string")' THEN p_headers::text END;
        -- Most headers need no query. 129 members take more than 1000 bytes, and any control character except 0x7f is printed
        -- with a backslash. The last test looks for an empty name.
        IF octet_length(v_text) < 1000 AND NOT (v_text LIKE ANY (ARRAY[E'%\\\\%', E'%\x7f%']) OR p_headers ? '') THEN
            RETURN v_text;
        END IF;
        SELECT CASE
            WHEN count(*) > 128 THEN 'has more than 128 members'
            WHEN bool_or(jsonb_typeof(h.value) <> 'string') THEN 'must be an object of strings'
            WHEN bool_or(h.key = '' OR h.key COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]')
                THEN 'has a name that is empty or holds a control character'
            WHEN sum(octet_length(h.key) + CASE WHEN jsonb_typeof(h.value) = 'string'
                THEN octet_length(h.value #>> '{}') END) > 16384 THEN 'has more than 16384 bytes of names and values'
            END
        INTO v_problem
        FROM jsonb_each(p_headers) h
        -- Leave out the headers that Regent adds, unless they exceed their size.
        WHERE CASE WHEN jsonb_typeof(h.value) = 'string' THEN octet_length(h.value #>> '{}') > queen._added_header_bytes(h.key) ELSE true END;
    END IF;
    IF v_problem IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'headers ' || v_problem, 'headers');
    END IF;
    RETURN p_headers::text;
END $$;

-- Returns the size up to which a header that Regent adds does not count, or -1 for any other. wire.IsAddedHeader has the same rule.
CREATE OR REPLACE FUNCTION queen._added_header_bytes(p_name text) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_name = ANY (ARRAY[
        'regent-arguments', 'regent-deduplicate', 'regent-encoding', 'regent-expires-at', 'regent-expires-ms',
        'regent-failure-arguments', 'regent-failure-dead-letter', 'regent-failure-infer-arguments', 'regent-first-argument',
        'regent-for-group', 'regent-infer-arguments', 'regent-key', 'regent-only-group', 'regent-parent', 'regent-priority',
        'regent-schedule', 'regent-scheduled-at', 'regent-timestamp', 'regent-unique-key']) THEN 2000
    WHEN p_name = ANY (ARRAY[
        'regent-failure-error', 'regent-failure-reference', 'regent-kafka-headers', 'regent-kafka-key', 'regent-original-kafka-key',
        'regent-original-transaction-id']) THEN 2 * 1024 * 1024
    ELSE -1 END
$$;

-- Applies _headers_text to the headers of p_items messages.
CREATE OR REPLACE FUNCTION queen._headers_texts(p_headers jsonb[], p_items integer) RETURNS text[]
LANGUAGE plpgsql STABLE STRICT AS $$
BEGIN
    IF NOT queen._is_list(p_headers) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', 'p_headers');
    ELSIF cardinality(p_headers) <> p_items THEN
        PERFORM queen._raise('QN400', 'every array must have one element a payload', 'p_headers');
    END IF;
    RETURN ARRAY(SELECT queen._headers_text(h) FROM unnest(p_headers) h);
END $$;
