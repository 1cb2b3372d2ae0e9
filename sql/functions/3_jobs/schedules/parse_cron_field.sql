-- Returns the value of a number or name in a cron field, or NULL. p_names are those of the values from p_min on.
CREATE OR REPLACE FUNCTION queen._cron_value(p_text text, p_min integer, p_names text[]) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_text COLLATE "C" ~ '^[0-9]{1,4}$' THEN p_text::integer
                ELSE array_position(p_names, p_text) + p_min - 1 END
$$;

-- Raises QN400 for one item of a cron field, unless p_problem is NULL.
CREATE OR REPLACE FUNCTION queen._refuse_cron_item(p_field text, p_item text, p_problem text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    IF p_problem IS NOT NULL THEN
        PERFORM queen._raise('QN400',
            format('cron has an invalid %s %s: %s', p_field, to_json(left(p_item, 40)), p_problem), 'cron');
    END IF;
END $$;

/*
 * Parses an item that names a day by its place in the month: L or L-3 as a day of month, and 5#3 or 5L as a day of
 * week. Returns the number of its bit, which _matches_day explains, or NULL for any other kind of item.
 *
 * Raises:    QN400.
 */
CREATE OR REPLACE FUNCTION queen._parse_relative_day(p_item text, p_field text, p_names text[]) RETURNS integer
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_item text COLLATE "C" := p_item;
    v_from_end text[] := regexp_match(v_item, '^l(?:-([0-9]{1,4}))?$'); -- l or l-3
    v_in_week text[] := regexp_match(v_item, '^([0-9]+|[a-z]{3})(?:l|#([0-9]{1,4}))$'); -- fril or fri#3, or with a number for the day
    v_day integer := queen._cron_value(v_in_week[1], 0, p_names);
BEGIN
    -- The item has no #, and no L or W other than within a name such as jul or wed.
    IF v_item !~ '#|(^|[^a-z])(lw?|w|[a-z]{3}l)($|[^a-z])' THEN
        RETURN NULL;
    END IF;
    PERFORM queen._refuse_cron_item(p_field, p_item, CASE
        WHEN v_item ~ '(^|[^a-z])l?w$' THEN 'W, the nearest weekday, is not supported'
        WHEN p_field <> 'day of week' AND v_item ~ '#' THEN '# is allowed only in the day of week'
        WHEN p_field = 'day of month' THEN CASE
            WHEN v_from_end IS NULL THEN 'write L for the last day, or L-3 for three days before it'
            WHEN v_from_end[1]::integer > 30 THEN 'the earliest day is L-30' END
        WHEN p_field <> 'day of week' THEN 'L is allowed only in the day of month and the day of week'
        WHEN v_in_week IS NULL THEN '# and L follow a single day, as in fri#3 or friL for the third or last Friday'
        WHEN (v_day <= 7) IS NOT TRUE THEN 'values are 0 to 7 or sun to sat'
        WHEN v_in_week[2]::integer NOT BETWEEN 1 AND 5 THEN 'the number after # must be 1 to 5'
    END);
    RETURN CASE WHEN p_field = 'day of month' THEN 32 + coalesce(v_from_end[1]::integer, 0)
                ELSE 7 * coalesce(v_in_week[2]::integer, 6) + v_day % 7 END;
END $$;

/*
 * Parses one field of a cron expression, given in lower case. Bit n of the result is set if the value n matches.
 *
 * Raises:    QN400.
 */
CREATE OR REPLACE FUNCTION queen._parse_cron_field(
    p_text text,
    p_field text,
    p_min integer,
    p_max integer,
    p_names text[] DEFAULT '{}'
) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_weekdays boolean := p_field = 'day of week';
    -- 7 is a second number for Sunday, which an open range must not reach.
    v_open_end integer := p_max - v_weekdays::integer;
    v_mask bigint := 0;
    v_item text;
    v_parts text[];
    v_first integer;
    v_last integer;
    v_step integer;
    v_bit integer;
BEGIN
    FOREACH v_item IN ARRAY string_to_array(p_text, ',')
    LOOP
        v_bit := queen._parse_relative_day(v_item, p_field, p_names);
        IF v_bit IS NOT NULL THEN
            v_mask := v_mask | (1::bigint << v_bit);
            CONTINUE;
        END IF;
        -- The parts of first-last/step, each of which can be NULL. * has no first, and first/step runs to the end of the range.
        v_parts := regexp_match(v_item COLLATE "C", '^(?:[*]|([a-z0-9]+)(?:-([a-z0-9]+))?)(?:/([0-9]{1,4}))?$');
        v_step := coalesce(v_parts[3]::integer, 1);
        v_first := CASE WHEN v_parts[1] IS NULL THEN p_min ELSE queen._cron_value(v_parts[1], p_min, p_names) END;
        v_last := CASE WHEN v_parts[2] IS NOT NULL THEN queen._cron_value(v_parts[2], p_min, p_names)
                       WHEN v_parts[1] IS NULL OR v_parts[3] IS NOT NULL THEN greatest(v_open_end, v_first)
                       ELSE v_first END;
        IF v_weekdays AND v_last = 0 AND v_first > 0 THEN
            v_last := 7; -- as in fri-sun
        END IF;
        PERFORM queen._refuse_cron_item(p_field, v_item, CASE
            WHEN strpos(v_item, '?') > 0 THEN '? is allowed only as the whole field for the day of month or of week'
            WHEN v_parts IS NULL THEN 'expected a value, a range or *, with an optional /step'
            WHEN (v_first BETWEEN p_min AND p_max AND v_last BETWEEN p_min AND p_max) IS NOT TRUE THEN
                format('values are %s to %s', p_min, p_max)
                    || coalesce(' or ' || p_names[1] || ' to ' || p_names[cardinality(p_names)], '')
            WHEN v_first > v_last THEN 'the range ends before it starts'
            WHEN v_step NOT BETWEEN 1 AND v_open_end - p_min + 1 THEN
                format('the step must be 1 to %s; use @every for other intervals', v_open_end - p_min + 1)
        END);
        FOR v_value IN v_first .. v_last BY v_step
        LOOP
            v_mask := v_mask | (1::bigint << CASE WHEN v_weekdays THEN v_value % 7 ELSE v_value END);
        END LOOP;
    END LOOP;
    RETURN v_mask;
END $$;
