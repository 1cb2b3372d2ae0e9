-- +goose Up

-- A timer names its queue and partition, which are created when it fires.
CREATE TABLE queen.log_timers (
    tenant_id uuid NOT NULL,
    message_id uuid NOT NULL,
    deliver_at timestamptz NOT NULL,
    fire_at timestamptz NOT NULL, -- deliver_at, or the time of the next attempt
    created_at timestamptz NOT NULL,
    updated_at timestamptz NOT NULL,
    attempts integer DEFAULT 0 NOT NULL,
    encrypted boolean DEFAULT false NOT NULL,
    queue text COLLATE "C" NOT NULL,
    timer_key text COLLATE "C" NOT NULL,
    partition text COLLATE "C" NOT NULL,
    transaction_id text COLLATE "C" NOT NULL,
    payload text NOT NULL,
    producer_sub text,
    last_error text,
    CONSTRAINT log_timers_pkey PRIMARY KEY (tenant_id, queue, timer_key)
) WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_threshold = 1000, autovacuum_vacuum_cost_delay = 0,
        vacuum_truncate = off);
-- Finds the oldest timers of one tenant. The predicate keeps lookups by key off this index, whatever the statistics.
CREATE INDEX log_timers_due_idx ON queen.log_timers (tenant_id, fire_at, message_id) WHERE fire_at IS NOT NULL;
CREATE INDEX log_timers_fire_at_idx ON queen.log_timers (fire_at);
COMMENT ON TABLE queen.log_timers IS 'Scheduled messages. A row is deleted in the transaction that pushes its message.';

-- Fills 42 bits of a timer's message id, so that timers with the same time fire in the order they were scheduled. The
-- random start keeps the ids of different databases apart.
CREATE SEQUENCE queen.log_timers_id_seq MINVALUE 0 MAXVALUE 4398046511103 CYCLE;
SELECT pg_catalog.setval('queen.log_timers_id_seq', (pg_catalog.random() * 2199023255551)::bigint);

ALTER TABLE queen.log_segments ADD COLUMN message_ids uuid[];
COMMENT ON COLUMN queen.log_segments.message_ids IS
'The ids that timers assigned in advance, one per offset even after compaction. NULL if ids derive from id_base.';
