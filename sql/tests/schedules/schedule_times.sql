-- Cron expressions, time zones and clock changes.
BEGIN;

-- Returns the next times in UTC, with the date only where it changes.
CREATE FUNCTION pg_temp.times(p_cron text, p_zone text, p_after timestamptz, p_count integer) RETURNS text
LANGUAGE sql AS $$
    SELECT string_agg(CASE WHEN new_day THEN to_char(utc, 'MM-DD ') ELSE '' END
        || regexp_replace(to_char(utc, 'HH24:MI:SS'), ':00$', ''), ' ' ORDER BY utc)
    FROM (
        SELECT utc, utc::date IS DISTINCT FROM lag(utc::date) OVER (ORDER BY utc) AS new_day
        FROM unnest(queen.cron_times_v1(p_cron, p_zone, p_after, p_count)) t, timezone('UTC', t) utc
    ) u
$$;

DO $$
DECLARE
    r record;
    v_got text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        -- January 1, 2027 is a Friday.
        ('0 12 * * 7', 'UTC', '2027-01-01Z', '01-03 12:00 01-10 12:00'),
        ('0 12 * * FRI-Sun', 'UTC', '2027-01-01Z', '01-01 12:00 01-02 12:00 01-03 12:00 01-08 12:00'),
        ('0 12 * * 1/2', 'UTC', '2027-01-01Z', '01-01 12:00 01-04 12:00 01-06 12:00'),
        ('0 0 13 * fri', 'UTC', '2027-01-01Z', '01-08 00:00 01-13 00:00 01-15 00:00'),
        ('0 0 1-31/10 * mon', 'UTC', '2027-01-01Z', '01-04 00:00 01-11 00:00 01-18 00:00 01-21 00:00'),
        ('0 0 30 2 mon', 'UTC', '2027-01-01Z', '02-01 00:00 02-08 00:00'),
        ('0 0 31 * *', 'UTC', '2027-01-31Z', '03-31 00:00 05-31 00:00'),
        ('0 0 1,16,31 * *', 'UTC', '2027-02-18Z', '03-01 00:00 03-16 00:00 03-31 00:00 04-01 00:00 04-16 00:00 05-01 00:00'),
        ('0 0 12 * * ?', 'UTC', '2027-01-01Z', '01-01 12:00 01-02 12:00'),
        ('0 0 12 ? * MON *', 'UTC', '2027-01-01Z', '01-04 12:00 01-11 12:00'),
        ('0 0 13 * ?', 'UTC', '2027-01-01Z', '01-13 00:00 02-13 00:00'),
        ('0 0 L * *', 'UTC', '2028-01-01Z', '01-31 00:00 02-29 00:00 03-31 00:00 04-30 00:00'),
        ('0 0 15,l-2 * *', 'UTC', '2027-01-20Z', '01-29 00:00 02-15 00:00 02-26 00:00'),
        ('0 0 L-30 * *', 'UTC', '2027-01-02Z', '03-01 00:00 05-01 00:00'),
        ('0 0 L * *', 'Asia/Tokyo', '2027-02-01Z', '02-27 15:00'),
        ('0 0 * * 5#3', 'UTC', '2027-01-01Z', '01-15 00:00 02-19 00:00'),
        ('0 0 * * 7#1,sat#5', 'UTC', '2027-01-01Z', '01-03 00:00 01-30 00:00 02-07 00:00 03-07 00:00'),
        ('0 0 * * 5L', 'UTC', '2027-01-01Z', '01-29 00:00 02-26 00:00'),
        ('0 0 ? jul wedL', 'UTC', '2027-01-01Z', '07-28 00:00'),
        ('0 0 L * mon#1', 'UTC', '2027-01-01Z', '01-04 00:00 01-31 00:00 02-01 00:00'),
        (E' 10/20 \t 5 0 1 Feb  * ', 'utc', '2027-01-01Z', '02-01 00:05:10 00:05:30 00:05:50'),
        ('@Weekly', 'UTC', '2027-01-01Z', '01-03 00:00'),
        ('@hourly', 'Asia/Kathmandu', '2027-01-01Z', '01-01 00:15 01:15'),
        ('@daily', 'Etc/GMT+5', '2027-01-01Z', '01-01 05:00'),
        ('@every 90s', 'UTC', '2027-01-01 00:00:10.7Z', '01-01 00:01:40 00:03:10'),
        -- Berlin: 02:00 becomes 03:00 on March 28 at 01:00 UTC, and 03:00 becomes 02:00 on October 31 at 01:00 UTC.
        ('30 2 * * *', 'Europe/Berlin', '2027-03-27Z', '03-27 01:30 03-28 01:00 03-29 00:30'),
        ('0,30 2,3 * * *', 'Europe/Berlin', '2027-03-28Z', '03-28 01:00 01:30 03-29 00:00'),
        ('30 2 * * *', 'Europe/Berlin', '2027-10-30Z', '10-30 00:30 10-31 00:30 11-01 01:30'),
        ('30 2 * * *', 'Europe/Berlin', '2027-10-31 01:10Z', '11-01 01:30'),
        ('0 */2 * * *', 'Europe/Berlin', '2027-10-30 21:00Z', '10-30 22:00 10-31 00:00 03:00'),
        ('30 * * * *', 'Europe/Berlin', '2027-03-28Z', '03-28 00:30 01:30 02:30'),
        ('*/30 * * * *', 'Europe/Berlin', '2027-10-31Z', '10-31 00:30 01:00 01:30 02:00'),
        ('@every 1d', 'Europe/Berlin', '2027-03-27 12:00Z', '03-28 12:00 03-29 12:00'),
        -- New York: 02:00 becomes 03:00 on March 14 at 07:00 UTC, and 02:00 becomes 01:00 on November 7 at 06:00 UTC.
        ('15 2 * * *', 'America/New_York', '2027-03-13Z', '03-13 07:15 03-14 07:00 03-15 06:15'),
        ('30 1 * * *', 'America/New_York', '2027-11-06Z', '11-06 05:30 11-07 05:30 11-08 06:30'),
        ('0 2 * * *', 'America/New_York', '2027-11-06Z', '11-06 06:00 11-07 07:00'),
        ('@hourly', 'America/New_York', '2027-03-14 05:30Z', '03-14 06:00 07:00 08:00'),
        ('@hourly', 'America/New_York', '2027-11-07 04:30Z', '11-07 05:00 06:00 07:00'),
        -- Lord Howe Island: 02:00 becomes 01:30 on April 3 at 15:00 UTC, and 02:00 becomes 02:30 on October 2 at 15:30 UTC.
        ('45 1 * * *', 'Australia/Lord_Howe', '2027-04-02Z', '04-02 14:45 04-03 14:45 04-04 15:15'),
        ('15 2 * * *', 'Australia/Lord_Howe', '2027-10-01Z', '10-01 15:45 10-02 15:30 10-03 15:15'),
        ('45 2 * * *', 'Australia/Lord_Howe', '2027-10-02Z', '10-02 15:45'),
        ('*/15 * * * *', 'Australia/Lord_Howe', '2027-04-03 14:30Z', '04-03 14:45 15:00 15:15 15:30'),
        ('*/15 * * * *', 'Australia/Lord_Howe', '2027-10-02 15:00Z', '10-02 15:15 15:30 15:45'),
        ('@hourly', 'Australia/Lord_Howe', '2027-10-02 14:00Z', '10-02 14:30 16:00 17:00'),
        -- Santiago repeated the last hour of April 6, 2024, and Samoa skipped December 30, 2011.
        ('30 * 6 4 *', 'America/Santiago', '2024-04-07 02:00Z', '04-07 02:30 03:30'),
        ('0 12 * * *', 'Pacific/Apia', '2011-12-29 12:00Z', '12-29 22:00 12-30 10:00 22:00')
    ) c (cron, zone, after, want)
    LOOP
        v_got := pg_temp.times(r.cron, r.zone, r.after::timestamptz, (SELECT count(*)::integer FROM regexp_matches(r.want, ':..(:..)?', 'g')));
        ASSERT v_got = r.want, format('%s in %s after %s: %s', r.cron, r.zone, r.after, v_got);
    END LOOP;
    ASSERT queen.cron_times_v1('0 0 29 2 *', 'UTC', '2096-03-01Z', 1) = ARRAY[timestamptz '2104-02-29Z'];
    ASSERT queen.cron_times_v1('0 0 * 2 sun#5', 'UTC', '2088-03-01Z', 1) = ARRAY[timestamptz '2128-02-29Z'];
END $$;

DO $$
DECLARE
    r record;
    v_field text;
BEGIN
    FOR r IN
        SELECT cron, 'UTC' AS zone, 'cron' AS field, cause FROM (VALUES
            ('', '1 to 1000'), ('* * * *', 'five fields'), ('* * * * * * * *', 'has 8'), ('@reboot', '@hourly'),
            ('60 * * * * *', 'second "60"'), ('60 * * * *', 'minute "60"'), ('* 24 * * *', 'hour "24"'),
            ('* * 0 * *', 'day of month "0"'), ('* * * 13 *', 'month "13"'), ('* * * mon *', 'jan to dec'),
            ('* * * * 8', 'day of week "8"'), ('* * * * 8#1', 'values are 0 to 7'), ('* * * * 5#6', '1 to 5'),
            ('* * * * 1-5#2', 'single day'), ('* * * * L', 'friL'), ('* * 5L * *', 'L-3'), ('* * L-31 * *', 'L-30'),
            ('* * 5#3 * *', 'only in the day of week'), ('* L * * *', 'only in the day'), ('* * 1,? * *', 'whole field'),
            ('0 0 LW * *', 'nearest weekday'), ('0 0 0 15W * ?', 'nearest weekday'), ('0 0 L-29 2 *', 'never fires'),
            ('0 0 12 * * ? 2027', 'year'), ('0 12 * * ? *', 'year'), ('0 18 ? * mon-fri *', 'year'),
            ('0 12 * * * 2027-2030', 'year'), ('0 6 * * 1, 3', 'space in "1, 3"'), ('0 6 ,18 * * *', 'space in "6 ,18"'),
            ('0 6 * * mon - fri', 'space in "mon - fri"'), ('* /5 * * * *', 'space in "* /5"'),
            ('CRON_TZ=Asia/Tokyo 0 6 * * *', 'timezone'), (E'0 6 * * *\n', 'U+000A'), ('0 6 * * 1–5', 'U+2013'),
            ('15 7 * * MON-FRI Europe/Oslo', 'timezone'), ('0 5 * * * ? * US/Pacific', 'timezone'),
            ('0 5 * * * ? UTC', 'timezone'), ('@daily (Asia/Tokyo)', 'timezone'), ('0 6 * * * TZ=Japan', 'timezone'),
            ('CEST 0 6 * * *', 'timezone'), ('0 6 * * * -05:00', 'timezone'), ('0 6 * * mon/wed', 'day of week'),
            ('15 7 * * MON-FRI Japan', 'timezone'), ('15 7 * * 1-5 +0100', 'timezone'), ('0 6 * * * /bin/job now today', 'command'),
            ('1,,2 * * * *', 'minute ""'), ('-1 * * * *', 'minute'), ('* 22-2 * * *', 'ends before'),
            ('*/0 * * * *', 'step'), ('*/90 * * * *', '@every'), ('99999999999 * * * *', 'minute'),
            ('0 0 30 2 *', 'never fires'), ('0 0 31 4,6 *', 'never fires'),
            ('@every', 'duration'), ('@every 0s', 'duration'), ('@every 90', 'duration'), ('@every 500ms', 'duration'),
            ('@every 999999999d', 'duration')) c (cron, cause)
        UNION ALL
        SELECT '@daily', 'Asia/Renamed', 'timezone', 'tzdata-legacy'
        UNION ALL
        SELECT '@every 1s', z, 'timezone', 'unknown'
        FROM unnest(ARRAY['', 'Mars/Olympus', 'Europe', 'CEST', 'PST', 'UTC+2', '+02:00', 'EST4EDT', 'Europe/Berlin1',
            'Foo/Bar-3', 'Etc/GMT+13', 'posix/Europe/Berlin', 'localtime', '../Europe/Berlin', 'Europe/Berlin ']) z
    LOOP
        BEGIN
            PERFORM queen.cron_times_v1(r.cron, r.zone);
            RAISE 'accepted % in %', r.cron, r.zone;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            GET STACKED DIAGNOSTICS v_field = PG_EXCEPTION_DETAIL;
            ASSERT v_field = r.field AND strpos(sqlerrm, r.cause) > 0, r.cron || ': ' || sqlerrm;
        END;
    END LOOP;
    PERFORM queen._check_timezone(z.name) FROM pg_timezone_names z WHERE z.name !~ '^(posix|right/|localtime|Factory)';
    ASSERT queen.cron_times_v1('0 8 1 1,7 *', 'CET', '2026-12-01Z', 2) = '{2027-01-01 07:00Z, 2027-07-01 06:00Z}', 'CET has summer time';
END $$;

-- An expression that another scheduler reads differently is refused.
DO $$
DECLARE
    r record;
    v_got text;
BEGIN
    FOR r IN SELECT * FROM (VALUES
        ('@every 1M', 'months'), ('0 0 */2 * 1-5', 'crontab'), ('0 0 1-7 * */7', 'crontab'), ('0 0 0 ? * 6#3', 'Quartz'), ('0 0 0 ? * 2-6 *', 'Quartz'),
        ('0 0 */2 * *', NULL), ('0 0 */1 * 1-5', NULL), ('0 0 1-31/2 * 1-5', NULL), ('0 0 */2 * ?', NULL),
        ('0 0 0 ? * fri#3', NULL), ('0 0 * * 5#3', NULL), ('@weekly', NULL), ('@every 1d', NULL)) c (cron, differs_from)
    LOOP
        BEGIN
            v_got := (queen.set_schedule_v1('q', 's', r.cron, '1')).warnings[1];
            ASSERT r.differs_from IS NULL AND v_got IS NULL, r.cron;
        EXCEPTION WHEN SQLSTATE 'QN400' THEN
            ASSERT strpos(sqlerrm, r.differs_from) > 0, format('%s: %s', r.cron, sqlerrm);
        END;
    END LOOP;
    PERFORM queen.set_schedule_v1('q', 's', '0 0 1-31/2 * 1-5', '1');
    UPDATE queen.schedules SET cron = '0 0 */2 * 1-5' WHERE queue = 'q' AND name = 's';
    ASSERT (queen.set_schedule_v1('q', 's', '0 0 */2 * 1-5', '1')).warnings[1] LIKE '%crontab%', 'a stored one can be set again';
END $$;

-- A rule as earlier releases stored "0 0 */2 * 1-5" keeps its times: odd days, and Monday to Friday.
DO $$
DECLARE
    r queen.schedule_rule := ROW(1, 1, 1, 2863311530, 8190, 62, 'utc', NULL, NULL);
BEGIN
    ASSERT queen._first_times(r, '2027-01-01Z', 3) = '{2027-01-03Z, 2027-01-04Z, 2027-01-05Z}';
    ASSERT queen._parse_rule('0 0 */2 * 1-5', 'UTC', now()) IS NOT DISTINCT FROM r, 'setting it again is no change of times';
END $$;

ROLLBACK;
