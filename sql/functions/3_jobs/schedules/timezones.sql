-- Returns the zone for which an IANA name without an area stands, and any other name as it is. PostgreSQL would read some
-- of them, such as CET, as an abbreviation with a fixed offset, and lacks others without the package tzdata-legacy.
CREATE OR REPLACE FUNCTION queen._zone_with_area(p_timezone text) RETURNS text
LANGUAGE sql IMMUTABLE AS $$
    SELECT coalesce('{
        "cet": "Europe/Brussels", "met": "Europe/Brussels", "eet": "Europe/Athens", "wet": "Europe/Lisbon",
        "est": "America/Panama", "mst": "America/Phoenix", "hst": "Pacific/Honolulu", "est5edt": "America/New_York",
        "cst6cdt": "America/Chicago", "mst7mdt": "America/Denver", "pst8pdt": "America/Los_Angeles",
        "gmt": "UTC", "gmt0": "UTC", "gmt+0": "UTC", "gmt-0": "UTC", "greenwich": "UTC", "uct": "UTC", "universal": "UTC", "zulu": "UTC",
        "cuba": "America/Havana", "egypt": "Africa/Cairo", "eire": "Europe/Dublin", "gb": "Europe/London", "gb-eire": "Europe/London",
        "hongkong": "Asia/Hong_Kong", "iceland": "Atlantic/Reykjavik", "iran": "Asia/Tehran", "israel": "Asia/Jerusalem",
        "jamaica": "America/Jamaica", "japan": "Asia/Tokyo", "kwajalein": "Pacific/Kwajalein", "libya": "Africa/Tripoli",
        "navajo": "America/Denver", "nz": "Pacific/Auckland", "nz-chat": "Pacific/Chatham", "poland": "Europe/Warsaw",
        "portugal": "Europe/Lisbon", "prc": "Asia/Shanghai", "roc": "Asia/Taipei", "rok": "Asia/Seoul",
        "singapore": "Asia/Singapore", "turkey": "Europe/Istanbul", "w-su": "Europe/Moscow"
    }'::jsonb ->> lower(p_timezone COLLATE "C"), p_timezone) COLLATE "default"
$$;

/*
 * Accepts UTC and the names of the IANA time zone database. AT TIME ZONE also takes abbreviations, which ignore
 * daylight saving time, and POSIX rules such as Europe/Berlin+1, whose sign is inverted. An abbreviation has no slash
 * and a POSIX rule needs a digit, so the pattern excludes both without the cost of reading pg_timezone_names.
 *
 * Raises:    QN400.
 */
CREATE OR REPLACE FUNCTION queen._check_timezone(p_timezone text) RETURNS void
LANGUAGE plpgsql VOLATILE AS $$
BEGIN
    p_timezone := queen._zone_with_area(p_timezone);
    IF char_length(p_timezone) <= 64 AND p_timezone COLLATE "C"
        ~* '^(utc|etc/gmt(0|[+-][0-9]|[+]1[0-2]|-1[0-4])|(?!posix/|right/)[a-z]+(/[a-z_-]+){1,2})$' THEN
        BEGIN
            PERFORM now() AT TIME ZONE p_timezone;
            RETURN;
        EXCEPTION WHEN invalid_parameter_value THEN
            -- Browsers still report several former names, which Debian and Ubuntu have moved out of tzdata.
            PERFORM queen._raise('QN400', format('timezone %s is unknown to PostgreSQL: check its spelling; for a '
                'former name such as Asia/Calcutta, use the current one (Asia/Kolkata) or install the package '
                'tzdata-legacy on the database server', to_json(p_timezone)), 'timezone');
        END;
    END IF;
    PERFORM queen._raise('QN400', format(
        'timezone %s is unknown or has no area: use UTC or an IANA name such as Europe/Berlin',
        to_json(left(p_timezone, 64))), 'timezone');
END $$;

-- Returns how far the clocks of a zone are ahead of UTC at an instant.
CREATE OR REPLACE FUNCTION queen._utc_offset(p_at timestamptz, p_timezone text) RETURNS interval
LANGUAGE sql IMMUTABLE AS $$
    SELECT (p_at AT TIME ZONE p_timezone) - (p_at AT TIME ZONE 'UTC')
$$;

-- Finds the instant of the one clock change in (p_from, p_to] by bisection. Both are whole seconds.
CREATE OR REPLACE FUNCTION queen._clock_change(p_from timestamptz, p_to timestamptz, p_timezone text)
RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_offset interval := queen._utc_offset(p_from, p_timezone);
    v_middle timestamptz;
BEGIN
    WHILE p_to - p_from > interval '1 second'
    LOOP
        v_middle := p_from + floor(date_part('epoch', p_to - p_from) / 2) * interval '1 second';
        IF queen._utc_offset(v_middle, p_timezone) = v_offset THEN
            p_from := v_middle;
        ELSE
            p_to := v_middle;
        END IF;
    END LOOP;
    RETURN p_to;
END $$;

-- Returns the first instant at which the clocks of a zone show p_clock or, if they skip it, the end of the gap.
CREATE OR REPLACE FUNCTION queen._first_instant(p_clock timestamp, p_timezone text) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    -- PostgreSQL chooses the later instant for a repeated time, and one after the gap for a skipped time.
    v_at timestamptz := p_clock AT TIME ZONE p_timezone;
    v_earlier timestamptz;
BEGIN
    IF v_at AT TIME ZONE p_timezone <> p_clock THEN
        RETURN queen._clock_change(v_at - interval '24 hours', v_at, p_timezone);
    END IF;
    v_earlier := (p_clock - queen._utc_offset(v_at - interval '24 hours', p_timezone)) AT TIME ZONE 'UTC';
    RETURN CASE WHEN v_earlier AT TIME ZONE p_timezone = p_clock THEN v_earlier ELSE v_at END;
END $$;
