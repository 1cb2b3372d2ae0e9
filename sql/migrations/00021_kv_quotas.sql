-- +goose Up

CREATE INDEX kv_expires_at_idx ON queen.kv (expires_at) WHERE expires_at IS NOT NULL;
ALTER TABLE queen.kv SET (fillfactor = 90, autovacuum_vacuum_scale_factor = 0.05, vacuum_truncate = off);

CREATE TABLE queen.kv_quota (
    tenant_id uuid NOT NULL,
    enabled boolean DEFAULT true NOT NULL,
    max_rows bigint,
    max_bytes bigint,
    max_timers bigint,
    max_timer_horizon_s integer,
    max_reads_per_sec integer,
    max_writes_per_sec integer,
    CONSTRAINT kv_quota_pkey PRIMARY KEY (tenant_id),
    CONSTRAINT kv_quota_sizes CHECK (least(max_rows, max_bytes, max_timers) >= 0),
    CONSTRAINT kv_quota_horizon_and_rates CHECK (least(max_timer_horizon_s, max_reads_per_sec, max_writes_per_sec) > 0)
);
COMMENT ON TABLE queen.kv_quota IS
'The limits that servers apply to a tenant''s keys and timers. NULL means no limit, or the server''s rate and horizon.';

CREATE TABLE queen.kv_usage (
    tenant_id uuid NOT NULL,
    computed_at timestamptz NOT NULL,
    kv_rows bigint NOT NULL,
    kv_bytes bigint NOT NULL,
    timer_rows bigint NOT NULL,
    timer_bytes bigint NOT NULL,
    timer_oldest timestamptz,
    CONSTRAINT kv_usage_pkey PRIMARY KEY (tenant_id)
);
COMMENT ON TABLE queen.kv_usage IS 'The latest measurement of each tenant''s unexpired keys and pending timers.';

COMMENT ON TABLE queen.system_state IS
'State shared by all servers. A switch is {"enabled": bool}. Without a row, maintenance_mode and pop_maintenance_mode '
'are off, and kv_enabled, timers_schedule_enabled and timers_fire_enabled are on.';
