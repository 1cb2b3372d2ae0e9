-- Row types of the schedule functions. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.schedule_row AS
SELECT
    NULL::text AS status,
    ''::text AS queue,
    ''::text AS name,
    ''::text AS cron,
    ''::text AS timezone,
    NULL::json AS payload,
    ''::text AS partition,
    NULL::jsonb AS headers,
    ''::text AS catch_up,
    false AS paused,
    '{}'::timestamptz[] AS next,
    NULL::timestamptz AS last_fired_at,
    NULL::timestamptz AS last_missed_at,
    NULL::text AS last_error,
    false AS encrypted,
    NULL::text AS producer_sub,
    'epoch'::timestamptz AS created_at,
    'epoch'::timestamptz AS updated_at,
    NULL::text AS next_page,
    '{}'::text[] AS warnings
WHERE false;
COMMENT ON VIEW queen.schedule_row IS
'A schedule with its next five times, or none while it is paused. After a change, status is created, updated or '
'unchanged. Lists omit the payload, and set next_page in their last row if more schedules follow. warnings names '
'the parts of the expression that another scheduler reads differently, and after a change the rules of a task that it skips.';

CREATE OR REPLACE VIEW queen.schedule_backlog_row AS
SELECT
    0::integer AS active,
    0::integer AS paused,
    0::integer AS failing,
    0::double precision AS late_seconds
WHERE false;
COMMENT ON VIEW queen.schedule_backlog_row IS
'The number of schedules in each state, and how long the most overdue active one has been waiting.';
