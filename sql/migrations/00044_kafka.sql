-- +goose Up
ALTER TABLE queen.queues ADD COLUMN kafka_settings jsonb;
COMMENT ON COLUMN queen.queues.kafka_settings IS 'The settings of a Kafka topic for which there is no queue option.';

-- No foreign key and no index on used_at, so that a batch costs one HOT update. Maintenance deletes the unused rows.
CREATE TABLE queen.kafka_producers (
    partition_id uuid NOT NULL,
    producer_id bigint NOT NULL,
    epoch integer NOT NULL,
    next_sequence integer NOT NULL,
    sequences integer[] NOT NULL,
    counts integer[] NOT NULL,
    base_offsets bigint[] NOT NULL,
    used_at timestamptz NOT NULL,
    check_at timestamptz NOT NULL,
    CONSTRAINT kafka_producers_pkey PRIMARY KEY (partition_id, producer_id)
) WITH (fillfactor = 70, autovacuum_vacuum_scale_factor = 0.05, vacuum_truncate = off);
CREATE INDEX kafka_producers_check_at_idx ON queen.kafka_producers (check_at);
COMMENT ON TABLE queen.kafka_producers IS
'The last five batches that each idempotent Kafka producer has stored in a partition, newest first. A row is deleted '
'a day after used_at. check_at is when maintenance next looks at it.';
