-- A cron rule has a bit mask for each field, in which bit n is set if the value n matches. A *clock reading* is a local time without a
-- zone, and an *instant* is a timestamptz.

-- Returns the position of the lowest set bit at or above p_from, or NULL. x & -x keeps only the lowest set bit of x, and
-- subtracting 1 sets the bits below it, which are counted: 10100 gives 00100, then 00011, and so 2. All 64 are set if x is 0.
CREATE OR REPLACE FUNCTION queen._next_bit(p_mask bigint, p_from integer) RETURNS integer
LANGUAGE sql IMMUTABLE AS $$
    SELECT p_from + nullif(bit_count((((p_mask >> p_from) & -(p_mask >> p_from)) - 1)::bit(64)), 64)::integer
$$;

/*
 * Reports whether a day matches either day field of a rule. The bits above the plain values name a day by its place in
 * the month. In days, bit 32 + n is n days before the last. In weekdays, bit 7 * n + d is the nth occurrence of the day
 * of week d, and n = 6 means the last.
 */
CREATE OR REPLACE FUNCTION queen._matches_day(r_rule queen.schedule_rule, p_at timestamp) RETURNS boolean
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_day integer := date_part('day', p_at);
    v_weekday integer := date_part('dow', p_at);
    v_days_left integer := date_part('day', date_trunc('month', p_at) + interval '1 month - 1 day')::integer - v_day;
BEGIN
    RETURN ((r_rule.days >> v_day) -- as in 15
        | (r_rule.days >> (32 + v_days_left)) -- L-3
        | (r_rule.weekdays >> v_weekday) -- fri
        | (r_rule.weekdays >> (7 * ((v_day + 6) / 7) + v_weekday)) -- fri#3
        | CASE WHEN v_days_left < 7 THEN r_rule.weekdays >> (7 * 6 + v_weekday) ELSE 0 END -- friL
    ) & 1 = 1;
END $$;

/*
 * Returns the first clock reading at or after p_from that matches a cron rule, or NULL. It ignores time zones.
 *
 * Bounds:    41 years, because the fifth Sunday of a February can be 40 years away.
 */
CREATE OR REPLACE FUNCTION queen._next_clock_time(r_rule queen.schedule_rule, p_from timestamp) RETURNS timestamp
LANGUAGE plpgsql IMMUTABLE AS $$
DECLARE
    v_at timestamp := p_from;
    v_end timestamp := p_from + interval '41 years';
BEGIN
    -- Each pass advances the largest field that does not match, to its next value or else to the end of its range.
    WHILE v_at < v_end
    LOOP
        IF (r_rule.months >> date_part('month', v_at)::integer) & 1 = 0 THEN
            v_at := date_trunc('month', v_at) + interval '1 month';
        ELSIF NOT queen._matches_day(r_rule, v_at) THEN
            -- Only plain days of the month have a next value that their bits tell.
            v_at := CASE WHEN r_rule.weekdays <> 0 OR r_rule.days >> 32 <> 0 THEN date_trunc('day', v_at) + interval '1 day'
                ELSE least(date_trunc('month', v_at) + interval '1 month',
                    date_trunc('month', v_at)
                        + (queen._next_bit(r_rule.days, date_part('day', v_at)::integer) - 1) * interval '1 day') END;
        ELSIF (r_rule.hours >> date_part('hour', v_at)::integer) & 1 = 0 THEN
            v_at := date_trunc('day', v_at)
                + coalesce(queen._next_bit(r_rule.hours, date_part('hour', v_at)::integer), 24) * interval '1 hour';
        ELSIF (r_rule.minutes >> date_part('minute', v_at)::integer) & 1 = 0 THEN
            v_at := date_trunc('hour', v_at)
                + coalesce(queen._next_bit(r_rule.minutes, date_part('minute', v_at)::integer), 60) * interval '1 minute';
        ELSIF (r_rule.seconds >> date_part('second', v_at)::integer) & 1 = 0 THEN
            v_at := date_trunc('minute', v_at)
                + coalesce(queen._next_bit(r_rule.seconds, date_part('second', v_at)::integer), 60) * interval '1 second';
        ELSE
            RETURN v_at;
        END IF;
    END LOOP;
    RETURN NULL;
END $$;

-- Returns the first instant at or after p_from at which the clocks of the rule's zone show a matching time. A repeated
-- time matches twice, and a skipped one not at all.
CREATE OR REPLACE FUNCTION queen._next_matching_instant(r_rule queen.schedule_rule, p_from timestamptz) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_offset interval;
    v_at timestamptz;
    v_checked timestamptz;
BEGIN
    LOOP
        -- The candidate assumes that the offset stays the same. That is checked for at most a day at a time, in which
        -- the clocks change at most once.
        v_offset := queen._utc_offset(p_from, r_rule.timezone);
        v_at := (queen._next_clock_time(r_rule, p_from AT TIME ZONE r_rule.timezone) - v_offset) AT TIME ZONE 'UTC';
        v_checked := least(v_at, p_from + interval '24 hours');
        IF queen._utc_offset(v_checked, r_rule.timezone) <> v_offset THEN
            p_from := queen._clock_change(p_from, v_checked, r_rule.timezone);
        ELSIF v_checked < v_at THEN
            -- The candidate is over a day away. A change of the offset can move it by at most about a day, so the search continues shortly
            -- before it.
            p_from := greatest(v_checked, v_at - interval '48 hours');
        ELSE
            RETURN v_at;
        END IF;
    END LOOP;
END $$;

/*
 * Returns the first time of a rule after p_after. All times are whole seconds. A rule for every hour follows elapsed
 * time through a clock change. Any other cron rule names fixed times of day, each of which fires once.
 *
 * Raises:    22023 if PostgreSQL no longer knows the zone.
 */
CREATE OR REPLACE FUNCTION queen._next_time(r_rule queen.schedule_rule, p_after timestamptz) RETURNS timestamptz
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_every_hour CONSTANT bigint := (1 << 24) - 1; -- the bits of all 24 hours
    v_after timestamptz := date_trunc('second', p_after, 'UTC');
    v_clock timestamp;
    v_at timestamptz;
BEGIN
    IF r_rule.every_seconds IS NOT NULL THEN
        RETURN r_rule.starts_at + (floor(date_part('epoch', v_after - r_rule.starts_at) / r_rule.every_seconds) + 1)
            * r_rule.every_seconds * interval '1 second';
    ELSIF r_rule.hours = v_every_hour THEN
        RETURN queen._next_matching_instant(r_rule, v_after + interval '1 second');
    END IF;
    v_clock := v_after AT TIME ZONE r_rule.timezone;
    -- While the clocks repeat an hour, the next readings have already occurred.
    LOOP
        v_clock := queen._next_clock_time(r_rule, v_clock + interval '1 second');
        v_at := queen._first_instant(v_clock, r_rule.timezone);
        EXIT WHEN (v_at <= v_after) IS NOT TRUE;
    END LOOP;
    RETURN v_at;
END $$;

-- Returns the first p_count times of a rule in (p_after, p_until].
CREATE OR REPLACE FUNCTION queen._first_times(
    r_rule queen.schedule_rule,
    p_after timestamptz,
    p_count integer,
    p_until timestamptz DEFAULT 'infinity'
) RETURNS timestamptz[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_times timestamptz[] := '{}';
BEGIN
    FOR i IN 1 .. p_count
    LOOP
        p_after := queen._next_time(r_rule, p_after);
        EXIT WHEN p_after > p_until;
        v_times[i] := p_after;
    END LOOP;
    RETURN v_times;
END $$;

/*
 * Returns the last p_count times of a rule in (p_after, p_until], oldest first. Times can only be computed forward, so
 * it goes back in windows, which double in length, and are halved when they hold too many.
 *
 * Bounds:    grows with p_count and the logarithm of the period.
 */
CREATE OR REPLACE FUNCTION queen._last_times(
    r_rule queen.schedule_rule,
    p_after timestamptz,
    p_count integer,
    p_until timestamptz
) RETURNS timestamptz[]
LANGUAGE plpgsql STABLE AS $$
DECLARE
    v_times timestamptz[] := '{}';
    v_window timestamptz[];
    v_seconds bigint := 1;
    v_start timestamptz;
BEGIN
    WHILE cardinality(v_times) < p_count AND p_until > p_after
    LOOP
        v_start := greatest(p_until - v_seconds * interval '1 second', p_after);
        v_window := queen._first_times(r_rule, v_start, p_count + 1, p_until);
        IF cardinality(v_window) > p_count THEN
            v_seconds := v_seconds / 2;
        ELSE
            v_times := v_window || v_times;
            p_until := v_start;
            v_seconds := v_seconds * 2;
        END IF;
    END LOOP;
    RETURN v_times[greatest(cardinality(v_times) - p_count, 0) + 1:];
END $$;
