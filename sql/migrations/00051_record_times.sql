-- +goose Up
ALTER TABLE queen.queues ADD COLUMN append_times tstzmultirange DEFAULT '{}' NOT NULL;
COMMENT ON COLUMN queen.queues.append_times IS
'When the topic had message.timestamp.type=LogAppendTime. A record that was stored then has the time of its storage.';
UPDATE queen.queues SET append_times = tstzmultirange(tstzrange(now(), NULL))
WHERE kafka_settings ->> 'message.timestamp.type' = 'LogAppendTime';
CREATE INDEX queues_topics_idx ON queen.queues (id) WHERE numbered_partitions > 0;

CREATE TABLE queen.log_times (
    partition_id uuid NOT NULL,
    first_offset bigint NOT NULL,
    next_offset bigint NOT NULL,
    max_time bigint NOT NULL,
    running_max bigint NOT NULL,
    CONSTRAINT log_times_pkey PRIMARY KEY (partition_id, next_offset),
    CONSTRAINT log_times_partition_id_fkey FOREIGN KEY (partition_id) REFERENCES queen.log_partitions (id)
        ON DELETE CASCADE
) WITH (autovacuum_vacuum_scale_factor = 0.05, vacuum_truncate = off);
CREATE INDEX log_times_running_max_idx ON queen.log_times (partition_id, running_max, next_offset);
CREATE INDEX log_times_max_time_idx ON queen.log_times (partition_id, max_time);
COMMENT ON TABLE queen.log_times IS
'The time index of topics. A row covers the segments that begin from first_offset to before next_offset. No record in '
'them is later than max_time, and none up to them later than running_max, both in milliseconds.';
