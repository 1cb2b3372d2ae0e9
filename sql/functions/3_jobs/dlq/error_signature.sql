/*
 * Normalizes an error message, so that the errors of one cause have the same text. It replaces what differs from job to
 * job, and keeps the codes that tell causes apart. Ids are replaced first, because they can contain anything else.
 *
 * After a word that announces a code, any other number becomes <number> instead of <n>.
 *
 * For example, "order 17 failed with status 503 on 2026-01-02" becomes "order <n> failed with status 503 on <date>".
 *
 * Bounds:    reads 2000 characters and returns at most 120.
 */
CREATE OR REPLACE FUNCTION queen._error_signature(p_error text) RETURNS text
LANGUAGE plpgsql IMMUTABLE PARALLEL SAFE AS $$
DECLARE
    c_before_code CONSTANT text := E'(?:(?:status|error|response|exit)[ _]?code|status|http(?:/[0-9.]+)?|errno|sqlstate|signal)[ :="'']+';
    c_before_status CONSTANT text := '(?:error|returned|responded|responded with|response|got|code) '; -- other numbers follow these too
    v_text text COLLATE "C" := left(coalesce(queen._readable_error(p_error), ''), 2000);
    v_done text COLLATE "C" := ''; -- the finished part of the result; v_text is the rest
    v_word text COLLATE "C";
    v_at integer;
BEGIN
    -- UUIDs and long hexadecimal ids, then dates with or without a time, then white space.
    v_text := regexp_replace(v_text,
        E'[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}|\\m[0-9a-fA-F]{16,}\\M', '<id>', 'g');
    v_text := regexp_replace(v_text,
        E'\\d{4}-\\d\\d-\\d\\d(?:[T ]\\d\\d:\\d\\d(?::\\d\\d(?:\\.\\d+)?)?(?:Z|[+-]\\d\\d:?\\d\\d)?)?', '<date>', 'g');
    v_text := regexp_replace(v_text, E'\\s\\s+|[\\t-\\r]', ' ', 'g');
    -- The conditions only save time: a summary normalizes 10,000 errors.
    IF strpos(v_text, '?') > 0 THEN
        v_text := regexp_replace(v_text, E'\\?[\\w.%-]+=[^ "'')]*', '?<query>', 'g');
    END IF;
    IF strpos(v_text, '@') > 0 THEN
        v_text := regexp_replace(v_text, E'[\\w.+-]+@[\\w-]+(?:\\.[\\w-]+)*\\.[a-zA-Z]{2,}', '<email>', 'g');
    END IF;
    IF strpos(v_text, '/tmp') > 0 THEN
        v_text := regexp_replace(v_text, E'/tmp[a-z0-9_]{8}\\M', '/tmp<id>', 'g'); -- as Python names temporary files
    END IF;
    IF strpos(lower(v_text), 'id') > 0 THEN -- a value after a label such as "request id:"
        v_text := regexp_replace(v_text,
            E'\\m((?:request|trace|correlation|host)[ _-]?id["'']? ?[:=#]? ?["'']?)[\\w+/=-]{8,}', E'\\1<id>', 'gi');
    END IF;
    IF strpos(v_text, '_') > 0 THEN -- an id with a prefix, such as cus_9s6XKzkN
        v_text := regexp_replace(v_text, E'\\m(req_(?=[a-z]{10})|[a-z]{2,10}_(?=[a-z]*[A-Z0-9]))[a-zA-Z0-9]{8,}\\M', E'\\1<id>', 'g');
    END IF;
    -- A short hexadecimal id can consist of digits alone, so it counts as a number.
    v_text := regexp_replace(v_text, E'\\m(?:0x[0-9a-fA-F]+|[0-9a-f]{8,15}|[0-9A-F]{8,15})\\M', '99999999', 'g');
    -- Random words of ten or more characters. The condition looks for letters beside digits, or frequent changes of case.
    IF v_text ~ '[0-9][a-zA-Z]|[a-zA-Z]{3}[0-9]|[A-Z][a-z]?[A-Z][a-z]{1,2}[A-Z]|[a-z][A-Z][a-z]?[A-Z]' THEN
        FOR v_word IN SELECT m[1] FROM regexp_matches(v_text, '[a-zA-Z0-9]{10,}', 'g') m WHERE queen._is_random(m[1]) LOOP
            v_text := replace(v_text, v_word, '<id>');
        END LOOP;
    END IF;
    -- A loop over the codes, because captures and lookbehind are several times slower.
    WHILE length(v_done) < 120 AND v_text ~ '[ :="''][0-9]' LOOP
        v_word := regexp_substr(lower(v_text), E'\\m(?:' || c_before_code || '|' || c_before_status || ')[0-9][0-9a-z]*');
        EXIT WHEN v_word IS NULL;
        v_at := strpos(lower(v_text), v_word);
        -- v_word is an announcing word with its number. It stays if that is from 400 to 599, or has up to five characters after
        -- c_before_code.
        v_done := v_done || regexp_replace(left(v_text, v_at - 1), E'\\d+', '<n>', 'g') || CASE
            WHEN v_word ~ ' [45][0-9][0-9]$' OR v_word ~ ('^' || c_before_code || '[0-9a-z]{1,5}$')
                THEN substr(v_text, v_at, length(v_word))
            ELSE regexp_replace(substr(v_text, v_at, length(v_word)), '[0-9][0-9a-zA-Z]*$', '<number>') END;
        v_text := substr(v_text, v_at + length(v_word));
    END LOOP;
    RETURN left(btrim(v_done || regexp_replace(v_text, E'\\d+', '<n>', 'g')), 120);
END $$;
COMMENT ON FUNCTION queen._error_signature(text) IS
'Replaces the ids, dates, email addresses, query strings and numbers in an error message with placeholders, but keeps status codes.';

-- Reports whether a run of letters and digits looks random. A name such as HTTPSConnectionPool or Base64DecodeError consists
-- mostly of syllables in lower case, and has at most one number. Capitals alone, as in ECONNREFUSED, are a name too.
CREATE OR REPLACE FUNCTION queen._is_random(p_word text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    -- One word with a number at an end is a name. Several numbers, a leading digit or alternating case are random. Otherwise the word is
    -- random if more than half of it is left without its syllables.
    SELECT CASE WHEN p_word COLLATE "C" ~ '^(?:[A-Z]?[a-z]+|[A-Z]+)?[0-9]*$|^[0-9]+[a-z]+$' THEN false
        WHEN p_word COLLATE "C" ~ '[0-9][a-zA-Z]+[0-9]|^[0-9]|[a-z][A-Z][a-z]?[A-Z][a-z]?[A-Z][a-z]?[A-Z][a-z](?![a-z])' THEN true
        ELSE length(regexp_replace(p_word COLLATE "C", '[A-Z]?(?=[a-z]*[aeiouy])[a-z]{2,}', '', 'g')) * 2 > length(p_word) END
$$;
