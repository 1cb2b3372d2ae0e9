-- Returns the default key of a payload. Servers compute the same for the payloads that they encrypt, and unfinished jobs
-- depend on it never changing. Raises QN413 as _check_comparable and _print_payloads.
CREATE OR REPLACE FUNCTION queen._payload_key(p_payload text) RETURNS text
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF octet_length(p_payload) > 2000000 THEN -- a smaller one cannot have a million values
        PERFORM queen._check_comparable(p_payload);
    END IF;
    -- jsonb sorts the members and has one form for each string, but cannot hold U+0000 and keeps the zeros that end a fraction.
    IF strpos(p_payload, E'\\u000') > 0 THEN
        -- Write U+0000 as two U+0001, and U+0001 as U+0001 U+0002, so that different strings stay different. Escaped backslashes are
        -- rewritten first, so that they cannot begin a match.
        p_payload := replace(replace(replace(p_payload, E'\\\\', E'\\u005c'), E'\\u0001', E'\\u0001\\u0002'), E'\\u0000', E'\\u0001\\u0001');
    END IF;
    p_payload := (queen._print_payloads(ARRAY[p_payload::jsonb]))[1]::text;
    IF p_payload COLLATE "C" ~ E'\\.[0-9]*0\\M' THEN
        -- Keep the strings as they are, and elsewhere shorten 1.50 to 1.5 and 1.0 to 1.
        p_payload := regexp_replace(p_payload COLLATE "C", E'("(?:[^"\\\\]|\\\\.)*")|(\\.[0-9]*[1-9])0+\\M|\\.0+\\M', E'\\1\\2', 'g');
    END IF;
    RETURN encode(sha256(convert_to(p_payload, 'UTF8')), 'hex');
END $$;

-- Raises QN413 for a payload with over a million members and elements, each of which takes about 100 bytes to convert.
CREATE OR REPLACE FUNCTION queen._check_comparable(p_payload text) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    -- Without the escaped quotes, every second part lies outside the strings. The commas in those parts count the values.
    IF 1000000 <= (
        SELECT sum(octet_length(p.part) - octet_length(replace(p.part, ',', '')))
        FROM string_to_table(replace(replace(p_payload COLLATE "C", E'\\\\', ''), E'\\"', ''), '"') WITH ORDINALITY p (part, n)
        WHERE p.n % 2 = 1
    ) THEN
        PERFORM queen._raise('QN413', 'payload has too many values to be compared with others; give a uniqueKey', 'payload');
    END IF;
END $$;

-- Returns by how much the text that _payload_key has hashed exceeds 32 times the size of its jsonb. Only large exponents
-- can cause that. As in _print_payloads, the payloads of one call share a limit.
CREATE OR REPLACE FUNCTION queen._excess_digits(p_payload text) RETURNS bigint
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_value jsonb := (CASE WHEN p_payload COLLATE "C" ~ '[0-9][eE][-+]?[0-9]{3}' THEN replace(p_payload, E'\\u0000', E'\\u0001') END)::jsonb;
BEGIN
    RETURN greatest(octet_length(v_value::text) - 32::bigint * pg_column_size(v_value), 0);
END $$;
