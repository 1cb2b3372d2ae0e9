-- In an encrypted queue, a server stores an error or stack trace as its type followed by [encrypted:PART:PART...]. The parts
-- are encrypted separately, and end after 200, 1000, 2000 and 16000 characters of the text. SQL may add words around them.

-- Returns the first p_length characters of an error or stack trace. p_length must be the end of a part.
CREATE OR REPLACE FUNCTION queen._clip_error(p_error text, p_length integer) RETURNS text
LANGUAGE plpgsql IMMUTABLE STRICT PARALLEL SAFE AS $$
DECLARE
    v_parts text;
BEGIN
    IF strpos(p_error COLLATE "C", '[encrypted:') BETWEEN 1 AND p_length THEN
        v_parts := regexp_substr(p_error COLLATE "C", '[[]encrypted:[0-9A-Za-z_:-]+(?=])');
    END IF;
    IF v_parts IS NULL THEN
        RETURN left(p_error, p_length);
    END IF;
    -- Keep the word before the first colon and the parts up to p_length: for 1000, width_bucket is 2, so two parts remain.
    -- A character takes less than six bytes of a part, so the limit of 7 * p_length cuts only a text that imitates the format.
    RETURN left(replace(p_error COLLATE "C", v_parts, array_to_string(
        (string_to_array(v_parts, ':'))[:1 + width_bucket(p_length, '{200,1000,2000,16000}'::integer[])], ':')), 7 * p_length);
END $$;

-- Returns an error with <encrypted> in place of its encrypted text. The function is inlined.
CREATE OR REPLACE FUNCTION queen._readable_error(p_error text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN strpos(p_error, '[encrypted:') > 0
        THEN regexp_replace(p_error, '[[]encrypted:[0-9A-Za-z_:-]+]', '<encrypted>', 'g') ELSE p_error END
$$;

-- Applies a filter to an error. Ciphertext never matches, although it contains most short texts. The function is inlined.
CREATE OR REPLACE FUNCTION queen._error_contains(p_error text, p_part text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT strpos(queen._readable_error(p_error), p_part COLLATE "C") > 0
$$;

-- Reports whether a filter on errors asks for more than a type, which is all that the database can read of an encrypted error.
-- The result is false for "ValueError" and "ValueError:", and true for "disk full".
CREATE OR REPLACE FUNCTION queen._reads_error_text(p_part text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT coalesce(p_part COLLATE "C" !~ '^(?:[0-9A-Za-z_.<>]*(?:Error|Exception|: ?))?$', false)
$$;
