-- Returns the value of a number or name in a cron field, or NULL. p_names are those of the values from p_min on.
CREATE OR REPLACE FUNCTION queen._cron_value(p_text text, p_min integer, p_names text[]) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT CASE WHEN p_text COLLATE "C" ~ '^[0-9]{1,4}$' THEN p_text::integer
                ELSE array_position(p_names, p_text) + p_min - 1 END
$$;
REVOKE ALL ON FUNCTION queen._cron_value(text, integer, text[]) FROM PUBLIC;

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
    v_problem text;
BEGIN
    FOREACH v_item IN ARRAY string_to_array(p_text, ',')
    LOOP
        v_parts := regexp_match(v_item COLLATE "C", '^(?:[*]|([a-z0-9]+)(?:-([a-z0-9]+))?)(?:/([0-9]{1,4}))?$');
        v_step := coalesce(v_parts[3]::integer, 1);
        v_first := CASE WHEN v_parts[1] IS NULL THEN p_min ELSE queen._cron_value(v_parts[1], p_min, p_names) END;
        v_last := CASE WHEN v_parts[2] IS NOT NULL THEN queen._cron_value(v_parts[2], p_min, p_names)
                       WHEN v_parts[1] IS NULL OR v_parts[3] IS NOT NULL THEN greatest(v_open_end, v_first)
                       ELSE v_first END;
        IF v_weekdays AND v_last = 0 AND v_first > 0 THEN
            v_last := 7; -- as in fri-sun
        END IF;
        v_problem := CASE
            WHEN v_parts IS NULL THEN 'expected a value, a range or *, with an optional /step'
            WHEN (v_first BETWEEN p_min AND p_max AND v_last BETWEEN p_min AND p_max) IS NOT TRUE THEN
                format('values are %s to %s', p_min, p_max)
                    || coalesce(' or ' || p_names[1] || ' to ' || p_names[cardinality(p_names)], '')
            WHEN v_first > v_last THEN 'the range ends before it starts'
            WHEN v_step NOT BETWEEN 1 AND v_open_end - p_min + 1 THEN
                format('the step must be 1 to %s; use @every for other intervals', v_open_end - p_min + 1)
        END;
        IF v_problem IS NOT NULL THEN
            PERFORM queen._raise('QN400',
                format('cron has an invalid %s %s: %s', p_field, to_json(left(v_item, 40)), v_problem), 'cron');
        END IF;
        FOR v_value IN v_first .. v_last BY v_step
        LOOP
            v_mask := v_mask | (1::bigint << CASE WHEN v_weekdays THEN v_value % 7 ELSE v_value END);
        END LOOP;
    END LOOP;
    RETURN v_mask;
END $$;
REVOKE ALL ON FUNCTION queen._parse_cron_field(text, text, integer, integer, text[]) FROM PUBLIC;

/*
 * Returns the seconds of a duration such as 90s or 1h30m.
 *
 * Raises:    QN400.
 */
CREATE OR REPLACE FUNCTION queen._parse_every(p_duration text) RETURNS bigint
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_parts bigint[] := regexp_match(p_duration COLLATE "C",
        '^(?:([0-9]{1,9})d)?(?:([0-9]{1,9})h)?(?:([0-9]{1,9})m)?(?:([0-9]{1,9})s)?$')::bigint[];
    v_seconds bigint := coalesce(v_parts[1], 0) * 86400 + coalesce(v_parts[2], 0) * 3600
        + coalesce(v_parts[3], 0) * 60 + coalesce(v_parts[4], 0);
BEGIN
    IF v_seconds NOT BETWEEN 1 AND 3650 * 86400 THEN
        PERFORM queen._raise('QN400',
            'cron needs a duration of 1s to 3650d after @every, in whole d, h, m and s, such as 90s or 1h30m', 'cron');
    END IF;
    RETURN v_seconds;
END $$;
REVOKE ALL ON FUNCTION queen._parse_every(text) FROM PUBLIC;

/*
 * Parses a schedule expression. An @every interval counts from p_now.
 *
 * Raises:    QN400 for an invalid expression or zone, or an expression that never fires.
 */
CREATE OR REPLACE FUNCTION queen._parse_rule(p_cron text, p_timezone text, p_now timestamptz)
RETURNS queen.schedule_rule
LANGUAGE plpgsql VOLATILE AS $$
DECLARE
    v_text text;
    v_fields text[];
    r queen.schedule_rule;
BEGIN
    IF coalesce(char_length(p_cron), 0) NOT BETWEEN 1 AND 1000 THEN
        PERFORM queen._raise('QN400', 'cron must have 1 to 1000 characters', 'cron');
    END IF;
    PERFORM queen._check_timezone(p_timezone);
    v_text := btrim(regexp_replace(lower(p_cron COLLATE "C"), E'[ \\t]+', ' ', 'g'));
    IF split_part(v_text, ' ', 1) = '@every' THEN
        r.every_seconds := queen._parse_every(substr(v_text, 8));
        r.starts_at := date_trunc('second', p_now, 'UTC');
        RETURN r;
    END IF;
    v_fields := string_to_array(CASE v_text
        WHEN '@yearly' THEN '0 0 1 1 *' WHEN '@annually' THEN '0 0 1 1 *' WHEN '@monthly' THEN '0 0 1 * *'
        WHEN '@weekly' THEN '0 0 * * 0' WHEN '@daily' THEN '0 0 * * *' WHEN '@midnight' THEN '0 0 * * *'
        WHEN '@hourly' THEN '0 * * * *' ELSE v_text END, ' ');
    IF cardinality(v_fields) = 5 THEN
        v_fields := array_prepend('0', v_fields);
    ELSIF cardinality(v_fields) <> 6 THEN
        PERFORM queen._raise('QN400', 'cron must have five fields (minute, hour, day of month, month, day of week) or '
            'six with leading seconds, or be @hourly, @daily, @weekly, @monthly, @yearly or @every DURATION', 'cron');
    END IF;
    r.timezone := lower(p_timezone COLLATE "C");
    r.seconds := queen._parse_cron_field(v_fields[1], 'second', 0, 59);
    r.minutes := queen._parse_cron_field(v_fields[2], 'minute', 0, 59);
    r.hours := queen._parse_cron_field(v_fields[3], 'hour', 0, 23);
    r.days := queen._parse_cron_field(v_fields[4], 'day of month', 1, 31);
    r.months := queen._parse_cron_field(v_fields[5], 'month', 1, 12,
        '{jan,feb,mar,apr,may,jun,jul,aug,sep,oct,nov,dec}');
    r.weekdays := queen._parse_cron_field(v_fields[6], 'day of week', 0, 7, '{sun,mon,tue,wed,thu,fri,sat}');
    -- A day matches if either field does, so a field without a restriction must leave the choice to the other.
    IF string_to_array(v_fields[6], ',') && '{*,*/1}' THEN
        r.weekdays := 0;
    ELSIF string_to_array(v_fields[4], ',') && '{*,*/1}' THEN
        r.days := 0;
    END IF;
    IF queen._next_clock_time(r, '2000-01-01') IS NULL THEN
        PERFORM queen._raise('QN400', 'cron never fires: none of its months has such a day', 'cron');
    END IF;
    RETURN r;
END $$;
REVOKE ALL ON FUNCTION queen._parse_rule(text, text, timestamptz) FROM PUBLIC;
