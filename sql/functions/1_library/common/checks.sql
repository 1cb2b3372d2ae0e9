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

-- Inlinable form of _check_name for hot paths. Call _check_name afterwards to raise the error.
CREATE OR REPLACE FUNCTION queen._is_bad_name(p_value text) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT p_value IS NULL OR char_length(p_value) > 255 OR p_value COLLATE "C" ~ E'[\\x01-\\x1f\\x7f]'
$$;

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

-- Reports whether an array is NULL, empty, or one-dimensional with lower bound 1, as subscripting code assumes.
CREATE OR REPLACE FUNCTION queen._is_list(p_list anyarray) RETURNS boolean
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT coalesce(array_lower(p_list, 1) = 1 AND array_lower(p_list, 2) IS NULL, true)
$$;

-- Returns the length of an array for _check_lengths: NULL for NULL, and -1 unless it has one dimension and begins at 1.
CREATE OR REPLACE FUNCTION queen._list_length(p_list anyarray) RETURNS integer
LANGUAGE sql IMMUTABLE PARALLEL SAFE AS $$
    SELECT CASE WHEN queen._is_list(p_list) THEN cardinality(p_list) ELSE -1 END
$$;

-- Raises QN400 for p_field unless the arrays with the given _list_length are NULL or lists as long as the first.
CREATE OR REPLACE FUNCTION queen._check_lengths(p_field text, VARIADIC p_lengths integer[]) RETURNS void
LANGUAGE plpgsql STABLE AS $$
BEGIN
    IF -1 = ANY (p_lengths) THEN
        PERFORM queen._raise('QN400', 'every array must have one dimension and begin at 1', p_field);
    ELSIF p_lengths[1] <> ANY (p_lengths) THEN
        PERFORM queen._raise('QN400', 'the arrays must be equally long', p_field);
    END IF;
END $$;
