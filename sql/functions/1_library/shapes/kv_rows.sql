-- Row types of the key-value store and its quotas.

CREATE OR REPLACE VIEW queen.kv_result_row AS
SELECT
    false AS applied,
    NULL::text AS reason,
    NULL::jsonb AS value,
    0::bigint AS version
WHERE false;
COMMENT ON VIEW queen.kv_result_row IS
'The result of a write. If it was not applied, reason is exists, absent, version, limit or type.';

CREATE OR REPLACE VIEW queen.kv_namespace_row AS
SELECT
    ''::text AS namespace,
    0::bigint AS keys
WHERE false;
COMMENT ON VIEW queen.kv_namespace_row IS
'A namespace and its number of keys, including expired keys that have not been deleted yet.';

CREATE OR REPLACE VIEW queen.kv_backlog_row AS
SELECT
    0::bigint AS expired,
    false AS capped,
    0::double precision AS lag_seconds
WHERE false;
COMMENT ON VIEW queen.kv_backlog_row IS
'The expired keys that have not been deleted yet, and the time since the oldest expired.';

CREATE OR REPLACE VIEW queen.kv_switches_row AS
SELECT
    false AS kv,
    false AS timers_schedule,
    false AS timers_fire,
    'epoch'::timestamptz AS quotas_changed_at
WHERE false;
COMMENT ON VIEW queen.kv_switches_row IS
'Whether the key-value routes, timer scheduling and timer firing are enabled.';

CREATE OR REPLACE VIEW queen.kv_quota_row AS
SELECT
    '00000000-0000-0000-0000-000000000000'::uuid AS tenant_id,
    NULL::boolean AS enabled,
    NULL::bigint AS max_rows,
    NULL::bigint AS max_bytes,
    NULL::bigint AS max_timers,
    NULL::integer AS max_timer_horizon_s,
    NULL::integer AS max_reads_per_sec,
    NULL::integer AS max_writes_per_sec,
    NULL::timestamptz AS computed_at,
    0::bigint AS kv_rows,
    0::bigint AS kv_bytes,
    0::bigint AS timer_rows,
    0::bigint AS timer_bytes,
    NULL::timestamptz AS timer_oldest
WHERE false;
COMMENT ON VIEW queen.kv_quota_row IS
'A tenant''s limits and measured usage. enabled is NULL without a quota, and computed_at before the first measurement.';
