-- +goose Up

-- A parsed schedule expression. For a cron expression, bit n of a field is set if the value n matches, and a day
-- matches if it is in either days or weekdays. For @every, only every_seconds and starts_at are set.
CREATE TYPE queen.schedule_rule AS (
    seconds bigint,
    minutes bigint,
    hours bigint,
    days bigint,
    months bigint,
    weekdays bigint,
    timezone text,
    every_seconds bigint,
    starts_at timestamptz
);

-- Like a timer, a schedule names its queue and partition, which are created when it fires.
CREATE TABLE queen.schedules (
    tenant_id uuid NOT NULL,
    next_at timestamptz NOT NULL, -- the first time that has neither fired nor been skipped
    fire_at timestamptz, -- next_at, the time of the next attempt after an error, or NULL while paused
    last_fired_at timestamptz,
    last_missed_at timestamptz,
    created_at timestamptz NOT NULL,
    updated_at timestamptz NOT NULL,
    encrypted boolean NOT NULL,
    queue text COLLATE "C" NOT NULL,
    name text COLLATE "C" NOT NULL,
    cron text COLLATE "C" NOT NULL,
    timezone text COLLATE "C" NOT NULL,
    rule queen.schedule_rule NOT NULL,
    catch_up text COLLATE "C" NOT NULL,
    partition text COLLATE "C" NOT NULL,
    payload text COLLATE "C" NOT NULL,
    headers jsonb,
    producer_sub text,
    last_error text,
    CONSTRAINT schedules_pkey PRIMARY KEY (tenant_id, queue, name)
) WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0,
        vacuum_truncate = off);
-- The predicates keep lookups by name off these indexes, whatever the statistics.
CREATE INDEX schedules_due_idx ON queen.schedules (tenant_id, fire_at) WHERE fire_at IS NOT NULL;
CREATE INDEX schedules_fire_at_idx ON queen.schedules (fire_at) WHERE fire_at IS NOT NULL;
COMMENT ON TABLE queen.schedules IS
'Periodic messages. One transaction creates the timer for a due time and advances the schedule.';
