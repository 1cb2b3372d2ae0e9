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

-- Returns an expression in lower case, with one space between its fields.
CREATE OR REPLACE FUNCTION queen._normalize_cron(p_cron text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT btrim(regexp_replace(lower(p_cron COLLATE "C"), E'[ \\t]+', ' ', 'g'))
$$;

/*
 * Splits an expression other than @every into six fields, from the second to the day of week, with * for ?. It looks
 * for the mistakes that shift the fields, because an error about one field would then name the wrong one.
 *
 * Raises:    QN400.
 */
CREATE OR REPLACE FUNCTION queen._cron_fields(p_cron text) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_text text COLLATE "C" := queen._normalize_cron(p_cron);
    v_fields text[] := string_to_array(CASE v_text
        WHEN '@yearly' THEN '0 0 1 1 *' WHEN '@annually' THEN '0 0 1 1 *' WHEN '@monthly' THEN '0 0 1 * *'
        WHEN '@weekly' THEN '0 0 * * 0' WHEN '@daily' THEN '0 0 * * *' WHEN '@midnight' THEN '0 0 * * *'
        WHEN '@hourly' THEN '0 * * * *' ELSE v_text END, ' ');
    v_count integer := cardinality(v_fields);
    -- The first character that is not printable ASCII.
    v_character text := substring(v_text FROM '[^ -~]');
    -- A field with a space beside one of its operators, as in "1, 15" or "* /5".
    v_split_field text := substring(v_text FROM '[^ ]+(?: [,#-] ?| / ?(?=[0-9])|[,#/-] )[^ ]+');
    -- The areas are listed because mon/wed is a mistake in a field, and not a zone.
    v_names_zone boolean := v_text ~ ('(^| )[[(]?((cron_)?tz=|timezone=|utc|gmt|[+-][0-9]{2}:[0-9]{2}'
        '|([cemp][sd]t|[cew]es?t|[bijk]st)($|[^a-z])'
        '|(africa|america|antarctica|arctic|asia|atlantic|australia|canada|etc|europe|indian|pacific|us)/)');
    v_problem text := CASE
        WHEN v_character IS NOT NULL THEN format('has the character U+%s: use only ASCII, on one line',
            upper(lpad(to_hex(ascii(v_character)), greatest(length(to_hex(ascii(v_character))), 4), '0')))
        WHEN v_names_zone THEN 'must not name a time zone: set timezone instead'
        WHEN v_split_field IS NOT NULL THEN
            format('has a space in %s: remove it, because spaces separate the fields', to_json(left(v_split_field, 40)))
        WHEN v_fields[6] COLLATE "C" ~ '^(?!sun|mon|tue|wed|thu|fri|sat|l$)[a-z/.+]' THEN format(
            'has %s as its sixth field, which is no day of week: remove a command, or set timezone for a time zone',
            to_json(left(v_fields[6], 40)))
        WHEN v_count NOT BETWEEN 5 AND 7 THEN format('must have five fields (minute, hour, day of month, month, day of '
            'week) or six with leading seconds, or be @hourly, @daily, @weekly, @monthly, @yearly or @every DURATION; '
            'it has %s', queen._pluralize(v_count, 'field'))
        WHEN v_count = 7 AND v_fields[7] <> '*' THEN 'has a seventh field, the year, which can only be *'
        -- Amazon EventBridge writes five fields and a year, with ? in one of the day fields.
        WHEN v_count = 6 AND ('?' IN (v_fields[3], v_fields[5]) OR v_fields[6] ~ '^(19|2[01])[0-9]{2}') THEN
            'seems to end with a year: remove it, because six fields begin with the second'
    END;
BEGIN
    IF v_problem IS NOT NULL THEN
        PERFORM queen._raise('QN400', 'cron ' || v_problem, 'cron');
    ELSIF v_count = 5 THEN
        v_fields := array_prepend('0', v_fields);
    END IF;
    RETURN v_fields[1:3] || coalesce(nullif(v_fields[4], '?'), '*') || v_fields[5]
        || coalesce(nullif(v_fields[6], '?'), '*');
END $$;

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
    r_rule queen.schedule_rule;
BEGIN
    IF coalesce(char_length(p_cron), 0) NOT BETWEEN 1 AND 1000 THEN
        PERFORM queen._raise('QN400', 'cron must have 1 to 1000 characters', 'cron');
    END IF;
    PERFORM queen._check_timezone(p_timezone);
    v_text := queen._normalize_cron(p_cron);
    IF split_part(v_text, ' ', 1) = '@every' THEN
        r_rule.every_seconds := queen._parse_every(substr(v_text, 8)); -- what follows "@every "
        r_rule.starts_at := date_trunc('second', p_now, 'UTC');
        RETURN r_rule;
    END IF;
    v_fields := queen._cron_fields(p_cron);
    r_rule.timezone := lower(queen._zone_with_area(p_timezone) COLLATE "C");
    r_rule.seconds := queen._parse_cron_field(v_fields[1], 'second', 0, 59);
    r_rule.minutes := queen._parse_cron_field(v_fields[2], 'minute', 0, 59);
    r_rule.hours := queen._parse_cron_field(v_fields[3], 'hour', 0, 23);
    r_rule.days := queen._parse_cron_field(v_fields[4], 'day of month', 1, 31);
    r_rule.months := queen._parse_cron_field(v_fields[5], 'month', 1, 12,
        '{jan,feb,mar,apr,may,jun,jul,aug,sep,oct,nov,dec}');
    r_rule.weekdays := queen._parse_cron_field(v_fields[6], 'day of week', 0, 7, '{sun,mon,tue,wed,thu,fri,sat}');
    -- A day matches if either field does, so a field without a restriction must leave the choice to the other.
    IF string_to_array(v_fields[6], ',') && '{*,*/1}' THEN
        r_rule.weekdays := 0;
    ELSIF string_to_array(v_fields[4], ',') && '{*,*/1}' THEN
        r_rule.days := 0;
    END IF;
    -- Any start will do, because the search covers 41 years.
    IF queen._next_clock_time(r_rule, '2000-01-01') IS NULL THEN
        PERFORM queen._raise('QN400', 'cron never fires: none of its months has such a day', 'cron');
    END IF;
    RETURN r_rule;
END $$;

-- Returns a warning for each part of a valid expression and zone that their author has probably meant
-- differently. Each begins with the name of its field.
CREATE OR REPLACE FUNCTION queen._time_warnings(p_cron text, p_timezone text, r_rule queen.schedule_rule) RETURNS text[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_fields text[];
BEGIN
    -- The last two warnings concern only an expression that restricts the day of week. v_fields[4] is the day of month, and [6] that of
    -- week.
    IF r_rule.weekdays <> 0 THEN
        v_fields := queen._cron_fields(p_cron);
    END IF;
    RETURN array_remove(ARRAY[
        CASE WHEN r_rule.every_seconds IS NOT NULL AND p_cron COLLATE "C" ~ '[[:blank:]][0-9]+M[[:blank:]]*$' THEN
            'cron reads M after @every as minutes; write m for minutes, or use @monthly or five fields for months' END,
        CASE WHEN r_rule.every_seconds IS NULL AND lower(p_timezone COLLATE "C") IN ('est', 'mst') THEN format(
            'timezone %s ignores daylight saving time; name a zone with an area, such as America/New_York or America/Phoenix',
            to_json(p_timezone)) END,
        CASE WHEN r_rule.days <> 0 AND (v_fields[4] LIKE '*%' OR v_fields[6] LIKE '*%') THEN format(
            'cron fires on each day that matches either the day of month %s or the day of week %s, but crontab requires '
            'both if one begins with *; if you mean either, write a range such as 1-31/2', to_json(v_fields[4]), to_json(v_fields[6])) END,
        CASE WHEN strpos(p_cron, '?') > 0 AND v_fields[6] COLLATE "C" ~ '(^|[,-])[0-9]' THEN format(
            'cron reads the day of week %s with 1 as Monday, but Quartz with 1 as Sunday; use names such as mon',
            to_json(v_fields[6])) END
    ], NULL);
END $$;
