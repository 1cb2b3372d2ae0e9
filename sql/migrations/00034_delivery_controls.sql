-- +goose Up
ALTER TABLE queen.queues
    ADD COLUMN spread_partitions integer DEFAULT 0 NOT NULL,
    ADD COLUMN paused_at timestamptz,
    ADD COLUMN has_controls boolean DEFAULT false NOT NULL;
COMMENT ON COLUMN queen.queues.paused_at IS 'When the queue was paused for all groups; null if it is not paused.';
COMMENT ON COLUMN queen.queues.has_controls IS
'False only if the queue is not paused and has no row in group_controls. Its pops then skip those checks.';

ALTER TABLE queen.log_timers ADD COLUMN headers text;

ALTER TABLE queen.log_partitions ADD COLUMN restricted_to bigint;
COMMENT ON COLUMN queen.log_partitions.restricted_to IS 'The last offset of the newest segment that has only_group.';

ALTER TABLE queen.log_segments ADD COLUMN headers text[], ADD COLUMN only_group text COLLATE "C";
COMMENT ON COLUMN queen.log_segments.headers IS 'For each message, a JSON object of strings or null. Never encrypted.';
COMMENT ON COLUMN queen.log_segments.only_group IS 'The only consumer group that receives these messages; null for all.';

-- +goose StatementBegin
DO $$
BEGIN
    EXECUTE 'ALTER TABLE queen.log_segments ALTER COLUMN headers SET COMPRESSION lz4';
EXCEPTION WHEN feature_not_supported OR invalid_parameter_value THEN
    NULL; -- the server was built without LZ4 and uses pglz
END $$;
-- +goose StatementEnd

ALTER TABLE queen.log_consumers
    ADD COLUMN last_error text,
    ADD COLUMN last_error_offset bigint,
    ADD COLUMN last_error_at timestamptz;
COMMENT ON COLUMN queen.log_consumers.last_error IS
'Why the message at last_error_offset was last returned. It is out of date once the cursor has passed that offset.';

ALTER TABLE queen.log_dlq ADD COLUMN headers text;

CREATE TABLE queen.group_controls (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    paused_at timestamptz,
    max_concurrency integer,
    rate_messages integer,
    rate_seconds integer,
    CONSTRAINT group_controls_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT group_controls_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
);
COMMENT ON TABLE queen.group_controls IS 'The pause and limits of a group on a queue. A group without any has no row.';

-- Pops write the next two tables, and never group_controls, so an open transaction cannot delay a pause.
CREATE TABLE queen.group_buckets (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    tokens double precision NOT NULL,
    counted_at timestamptz NOT NULL,
    CONSTRAINT group_buckets_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT group_buckets_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
) WITH (fillfactor = 20, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = off);
COMMENT ON TABLE queen.group_buckets IS 'The token bucket of a group with a rate limit, as of its last delivery.';

CREATE TABLE queen.group_slots (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    slot integer NOT NULL,
    partition_id uuid NOT NULL,
    lease_id text COLLATE "C" NOT NULL,
    leased_at timestamptz NOT NULL,
    CONSTRAINT group_slots_pkey PRIMARY KEY (queue_id, consumer_group, slot),
    CONSTRAINT group_slots_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
) WITH (fillfactor = 30, autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = off);
COMMENT ON TABLE queen.group_slots IS
'The leases of a group with maxConcurrency, numbered from 1. A slot is free if it has no row or its lease has ended.';
