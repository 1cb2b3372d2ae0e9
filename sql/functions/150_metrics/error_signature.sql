/*
 * Normalizes an error message, so that similar errors can be grouped.
 *
 * Bounds:    reads 2000 characters and returns at most 120.
 */
CREATE OR REPLACE FUNCTION queen._error_signature(p_error text) RETURNS text
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT left(btrim(regexp_replace(regexp_replace(regexp_replace(regexp_replace(left(coalesce(p_error, ''), 2000),
        E'[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12}|\\m[0-9a-fA-F]{16,}\\M', '<id>',
        'g'),
        E'\\d{4}-\\d\\d-\\d\\d([T ]\\d\\d:\\d\\d(:\\d\\d(\\.\\d+)?)?(Z|[+-]\\d\\d:?\\d\\d)?)?', '<date>', 'g'),
        E'\\d+', '<n>', 'g'),
        E'\\s+', ' ', 'g')), 120)
$$;
COMMENT ON FUNCTION queen._error_signature(text) IS
'Replaces the ids, dates and numbers in an error message with <id>, <date> and <n>.';
