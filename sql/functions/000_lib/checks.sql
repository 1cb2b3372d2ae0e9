/*
 * Rejects a name that is NULL, is longer than 255 characters or contains a control character.
 *
 * Raises:    QN400; the detail names the field.
 */
CREATE OR REPLACE FUNCTION queen._check_name(
    p_value text,
    p_field text
) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF p_value IS NULL THEN
        PERFORM queen._raise('QN400', format('%s must not be null', p_field), p_field);
    ELSIF char_length(p_value) > 255 THEN
        PERFORM queen._raise('QN400', format('%s is longer than 255 characters', p_field), p_field);
    ELSIF p_value COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]' THEN
        PERFORM queen._raise('QN400', format('%s holds a control character', p_field), p_field);
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._check_name(text, text) FROM PUBLIC;

-- Inlinable form of _check_name for hot paths. Call _check_name afterwards to raise the error.
CREATE OR REPLACE FUNCTION queen._is_bad_name(p_value text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_value IS NULL OR char_length(p_value) > 255 OR p_value COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]'
$$;
REVOKE ALL ON FUNCTION queen._is_bad_name(text) FROM PUBLIC;

-- Raises QN400 unless the transaction runs at READ COMMITTED.
CREATE OR REPLACE FUNCTION queen._require_read_committed() RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF current_setting('transaction_isolation') <> 'read committed' THEN
        PERFORM queen._raise(
            'QN400',
            format('this function needs READ COMMITTED, the transaction is %s',
                upper(current_setting('transaction_isolation'))),
            'transaction_isolation',
            'Call it outside of BEGIN ISOLATION LEVEL ..., or with default_transaction_isolation = '
            '''read committed''.');
    END IF;
END $$;
REVOKE ALL ON FUNCTION queen._require_read_committed() FROM PUBLIC;
