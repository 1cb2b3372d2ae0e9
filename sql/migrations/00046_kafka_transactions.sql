-- +goose Up
CREATE TABLE queen.kafka_transactions (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    tenant_id uuid NOT NULL,
    name text COLLATE "C" NOT NULL,
    producer_id bigint NOT NULL,
    epoch integer DEFAULT 0 NOT NULL,
    previous_producer_id bigint,
    previous_epoch integer,
    timeout interval NOT NULL,
    state text DEFAULT 'empty' NOT NULL,
    changed_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    partition_ids uuid[] DEFAULT '{}' NOT NULL,
    has_offsets boolean DEFAULT false NOT NULL,
    bytes bigint DEFAULT 0 NOT NULL,
    failure text,
    timeline bigint NOT NULL,
    CONSTRAINT kafka_transactions_pkey PRIMARY KEY (id),
    CONSTRAINT kafka_transactions_tenant_id_name_key UNIQUE (tenant_id, name),
    CONSTRAINT kafka_transactions_state_check CHECK (state IN ('empty', 'open', 'committed', 'aborted'))
) WITH (fillfactor = 50, vacuum_truncate = off);
COMMENT ON TABLE queen.kafka_transactions IS
'The producer that holds a Kafka transactional id, and the state of its latest transaction.';
COMMENT ON COLUMN queen.kafka_transactions.previous_epoch IS
'With previous_producer_id, the former identity of the same client, which may still ask for the current one.';
COMMENT ON COLUMN queen.kafka_transactions.changed_at IS 'When the state was entered. The timeout counts from here.';
COMMENT ON COLUMN queen.kafka_transactions.has_offsets IS 'Whether the open transaction has announced offsets.';
COMMENT ON COLUMN queen.kafka_transactions.failure IS 'Why the next commit must be refused, or null.';

CREATE TABLE queen.kafka_staged_batches (
    transaction_id uuid NOT NULL,
    position bigint NOT NULL,
    partition_id uuid NOT NULL,
    topic text NOT NULL,
    partition integer NOT NULL,
    sealed boolean NOT NULL,
    messages integer NOT NULL,
    payloads text[] NOT NULL,
    keys text[],
    headers text[],
    producer_subs text[],
    CONSTRAINT kafka_staged_batches_pkey PRIMARY KEY (transaction_id, position)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = off);
-- A row is read once, soon after it is written, so compressing it would cost more than it saves.
ALTER TABLE queen.kafka_staged_batches ALTER COLUMN payloads SET STORAGE EXTERNAL,
    ALTER COLUMN keys SET STORAGE EXTERNAL, ALTER COLUMN headers SET STORAGE EXTERNAL,
    ALTER COLUMN producer_subs SET STORAGE EXTERNAL;
COMMENT ON TABLE queen.kafka_staged_batches IS
'A record batch of an open Kafka transaction. position is the size of the transaction up to and including it.';

CREATE TABLE queen.kafka_staged_offsets (
    transaction_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    partition_id uuid NOT NULL,
    next_offset bigint NOT NULL,
    metadata bytea,
    member_id text COLLATE "C" NOT NULL,
    staged_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    overridden boolean DEFAULT false NOT NULL,
    CONSTRAINT kafka_staged_offsets_pkey PRIMARY KEY (transaction_id, consumer_group, partition_id)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 1000, vacuum_truncate = off);
CREATE INDEX kafka_staged_offsets_consumer_group_idx ON queen.kafka_staged_offsets (consumer_group, partition_id);
COMMENT ON TABLE queen.kafka_staged_offsets IS 'A consumer offset that an open Kafka transaction will commit.';
COMMENT ON COLUMN queen.kafka_staged_offsets.member_id IS 'The member that has consumed the records, or empty.';
COMMENT ON COLUMN queen.kafka_staged_offsets.overridden IS
'Whether the group has since been moved by a seek or deleted, so that the transaction must not commit.';
