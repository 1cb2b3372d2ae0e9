/*
 * Applies the members of p_changes to a group's controls. It ignores the read-only members of get_group_controls_v1, so
 * that a result can be edited and sent back.
 *
 * Raises:    QN400 with the member as detail.
 */
CREATE OR REPLACE FUNCTION queen._merge_controls(r_controls queen.group_controls, p_changes jsonb) RETURNS queen.group_controls
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    PERFORM queen._check_members(p_changes, 'controls', '',
        '{paused,maxConcurrency,rateLimit,partitionConcurrency,partitionRate}',
        '{queue,consumerGroup,subscribed,pausedAt,queuePaused,holds}');
    IF jsonb_typeof(p_changes -> 'paused') NOT IN ('boolean', 'null') THEN
        PERFORM queen._raise('QN400', 'paused must be true, false or null', 'paused');
    ELSIF p_changes ? 'paused' THEN
        r_controls.paused_at := CASE WHEN p_changes -> 'paused' = 'true' THEN coalesce(r_controls.paused_at, clock_timestamp()) END;
    END IF;
    IF p_changes -> 'maxConcurrency' = 'null' THEN
        r_controls.max_concurrency := NULL;
    ELSIF p_changes ? 'maxConcurrency' THEN
        r_controls.max_concurrency := queen._limit_value(p_changes -> 'maxConcurrency', 'maxConcurrency', 1000000);
    END IF;
    IF p_changes ? 'rateLimit' THEN
        SELECT v.messages, v.seconds INTO r_controls.rate_messages, r_controls.rate_seconds
        FROM queen._rate_value(p_changes -> 'rateLimit', 'rateLimit') v;
    END IF;
    RETURN r_controls;
END $$;

-- Returns the numbers of a rate limit, which are NULL for the JSON null. Raises QN400 for an invalid one.
CREATE OR REPLACE FUNCTION queen._rate_value(p_value jsonb, p_field text, OUT messages integer, OUT seconds integer)
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_value <> 'null' THEN
        PERFORM queen._check_members(p_value, p_field, p_field || '.', '{messages,perSeconds}', '{}');
        messages := queen._limit_value(p_value -> 'messages', p_field || '.messages', 1000000000);
        seconds := queen._limit_value(p_value -> 'perSeconds', p_field || '.perSeconds', 31536000); -- a year
    END IF;
END $$;

-- Raises QN400 unless a value is an object whose members are all in p_names or p_ignored. Ignoring a misspelled limit would leave the
-- group unlimited. An error names the object as p_field, and a member with p_prefix before it.
CREATE OR REPLACE FUNCTION queen._check_members(
    p_value jsonb,
    p_field text,
    p_prefix text,
    p_names text[],
    p_ignored text[]
) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF jsonb_typeof(p_value) IS DISTINCT FROM 'object' THEN
        PERFORM queen._raise('QN400', format('%s must be an object with %s', p_field, array_to_string(p_names, ', ')),
            p_field);
    END IF;
    PERFORM queen._raise('QN400', format('%s is unknown; the members are %s', to_json(p_prefix || left(k, 64)),
        array_to_string(p_names, ', ')), p_prefix || left(k, 64))
    FROM jsonb_object_keys(p_value) k
    WHERE k <> ALL (p_names || p_ignored);
END $$;

-- Returns a JSON value as an integer. Raises QN400 unless it is a whole number from 1 to p_max.
CREATE OR REPLACE FUNCTION queen._limit_value(p_value jsonb, p_field text, p_max integer) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_number numeric := CASE WHEN jsonb_typeof(p_value) = 'number' THEN p_value::numeric END;
BEGIN
    IF (v_number BETWEEN 1 AND p_max AND v_number = trunc(v_number)) IS NOT TRUE THEN
        PERFORM queen._raise('QN400', format('%s must be a whole number from 1 to %s', p_field, p_max), p_field);
    END IF;
    RETURN v_number::integer;
END $$;
