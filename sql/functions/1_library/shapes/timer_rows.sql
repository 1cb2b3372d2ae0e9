-- Row types of the timer functions. The views only define columns and are never queried.
CREATE OR REPLACE VIEW queen.timer_result_row AS
SELECT
    ''::text AS status,
    ''::text AS queue,
    ''::text AS timer_key,
    NULL::text AS transaction_id,
    NULL::uuid AS message_id,
    NULL::timestamptz AS deliver_at
WHERE false;
COMMENT ON VIEW queen.timer_result_row IS
'The result of a timer operation: scheduled, rescheduled, cancelled or absent. A timer that has fired is absent.';

CREATE OR REPLACE VIEW queen.timer_row AS
SELECT
    ''::text AS queue,
    ''::text AS timer_key,
    ''::text AS partition,
    'epoch'::timestamptz AS deliver_at,
    ''::text AS transaction_id,
    '00000000-0000-0000-0000-000000000000'::uuid AS message_id,
    NULL::json AS payload,
    false AS encrypted,
    NULL::text AS producer_sub,
    0::integer AS attempts,
    NULL::text AS last_error,
    'epoch'::timestamptz AS created_at,
    'epoch'::timestamptz AS updated_at
WHERE false;
COMMENT ON VIEW queen.timer_row IS 'A pending timer. attempts counts the failures to fire it. Lists omit the payload.';

CREATE OR REPLACE VIEW queen.timer_fire_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS tenant_id,
    ''::text AS queue,
    ''::text AS partition,
    ''::text AS result,
    0::integer AS timers,
    0::integer AS dead_letters,
    0::double precision AS late_seconds,
    NULL::text AS error,
    false AS more
WHERE false;
COMMENT ON VIEW queen.timer_fire_row IS
'The result for due timers of one partition: fired, busy (the partition is locked) or failed. late_seconds is the '
'delay of the oldest. If more is true in any row, the step reached a limit and should run again.';

CREATE OR REPLACE VIEW queen.timer_backlog_row AS
SELECT
    0::integer AS due,
    false AS capped,
    0::double precision AS late_seconds
WHERE false;
COMMENT ON VIEW queen.timer_backlog_row IS
'The number of due timers, whether counting stopped at its limit, and the longest delay among those counted.';
