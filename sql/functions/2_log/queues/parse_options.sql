/*
 * Validates and clamps one option value. JSON null yields the default.
 *
 * Raises:    QN400 with the option name as detail.
 */
CREATE OR REPLACE FUNCTION queen._parse_option(
    p_option queen.option_row,
    p_value jsonb
) RETURNS jsonb
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_text text := CASE WHEN jsonb_typeof(p_value) = p_option.json_type THEN p_value #>> '{}' END;
    v_ok boolean := jsonb_typeof(p_value) = p_option.json_type;
BEGIN
    IF p_value = 'null' THEN
        RETURN p_option.default_value;
    ELSIF p_option.key = 'cleanupPolicy' AND v_text ~ '^(compact *, *delete|delete *, *compact)$' THEN
        RETURN '"compact,delete"';
    END IF;
    IF v_ok AND p_option.json_type = 'number' THEN
        v_ok := v_text::numeric = trunc(v_text::numeric)
            AND v_text::numeric BETWEEN p_option.refuse_below AND p_option.refuse_above;
        IF v_ok AND p_option.pattern IS NOT NULL THEN
            v_ok := v_text::numeric::bigint::text ~ p_option.pattern;
        END IF;
    ELSIF v_ok AND p_option.json_type = 'string' THEN
        v_ok := v_text COLLATE "C" ~ p_option.pattern;
    END IF;
    IF NOT v_ok THEN
        PERFORM queen._raise('QN400', format('%s must be %s', p_option.key, p_option.demand), p_option.key);
    END IF;
    IF p_option.json_type = 'number' THEN
        -- greatest and least ignore a NULL bound.
        RETURN to_jsonb(least(greatest(v_text::numeric::bigint, p_option.clamp_below), p_option.clamp_above));
    END IF;
    RETURN p_value;
END $$;

/*
 * Converts an options object to column values. Omitted options are left out, or set to their defaults if p_fill is
 * true. The member replace, which the clients of Queen MQ send, has no effect.
 *
 * Raises:    QN400; the detail is the option name, or options if the argument is not an object.
 */
CREATE OR REPLACE FUNCTION queen._parse_options(
    p_options jsonb,
    p_fill boolean
) RETURNS jsonb
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_options jsonb := coalesce(nullif(p_options, 'null'), '{}');
BEGIN
    IF jsonb_typeof(v_options) <> 'object' THEN
        PERFORM queen._raise('QN400', 'options must be a JSON object', 'options');
    END IF;
    PERFORM queen._check_members(v_options, 'options', '', ARRAY(SELECT o.key FROM queen._option_catalog() o), '{replace}')
    WHERE v_options <> '{}';
    RETURN (
        SELECT coalesce(jsonb_object_agg(
            o.column_name,
            CASE WHEN v_options ? o.key THEN queen._parse_option(o, v_options -> o.key) ELSE o.default_value END), '{}')
        FROM queen._option_catalog() o
        WHERE p_fill OR v_options ? o.key);
END $$;
