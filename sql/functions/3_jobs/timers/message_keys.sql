-- A pending timer or schedule holds the key of its message in the header regent-message-key, so that it is shown,
-- compared and exported with the other headers. When the timer fires, the header becomes the key.

CREATE OR REPLACE FUNCTION queen._with_message_key(p_headers jsonb, p_key text) RETURNS jsonb
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN p_key IS NULL THEN p_headers
        ELSE coalesce(nullif(p_headers, 'null'), '{}') || jsonb_build_object('regent-message-key', p_key) END
$$;

-- Returns the message key in the stored headers of a timer, or NULL.
CREATE OR REPLACE FUNCTION queen._message_key(p_headers text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN strpos(p_headers, '"regent-message-key"') > 0 THEN p_headers::jsonb ->> 'regent-message-key' END
$$;

-- Reports whether a timer asks that its message be deduplicated like a push. It then gets a new message id.
CREATE OR REPLACE FUNCTION queen._deduplicates(p_headers text) RETURNS boolean
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN strpos(p_headers, '"regent-deduplicate"') > 0
        THEN p_headers::jsonb @> '{"regent-deduplicate": "true"}' ELSE false END
$$;

-- Returns the headers of a timer's message, which lack those that were meant for the timer.
CREATE OR REPLACE FUNCTION queen._fired_headers(p_headers text) RETURNS text
LANGUAGE sql STABLE AS $$
    SELECT CASE WHEN strpos(p_headers, '"regent-message-key"') > 0 OR strpos(p_headers, '"regent-deduplicate"') > 0
        THEN nullif(p_headers::jsonb - 'regent-message-key' - 'regent-deduplicate', '{}')::text ELSE p_headers END
$$;
