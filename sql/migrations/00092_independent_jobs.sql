-- +goose Up

-- A request may be repeated across this upgrade, and must then reach the partition of its first attempt. The margin
-- allows for the rest of the upgrade, and for a client whose clock is ahead.
CREATE SEQUENCE queen.reserved_ids_from MINVALUE 0;
COMMENT ON SEQUENCE queen.reserved_ids_from IS
'The time, in milliseconds since 1970, from which the generated ids of jobs select the reserved partitions.';
SELECT pg_catalog.setval('queen.reserved_ids_from', (extract(epoch FROM clock_timestamp()) * 1000)::bigint + 300000)
WHERE EXISTS (SELECT FROM queen.queues);

ALTER TABLE queen.queues ADD COLUMN ordered_at timestamptz;
COMMENT ON COLUMN queen.queues.ordered_at IS 'When order was last added to the unordered queue of a task.';

ALTER TABLE queen.log_partitions ADD COLUMN last_gap bigint, ADD COLUMN examined_to bigint, ADD COLUMN gaps_merged_to bigint;
COMMENT ON COLUMN queen.log_partitions.last_gap IS
'No message above this offset has been removed. NULL if retention has emptied no segment, or compaction has run since.';
COMMENT ON COLUMN queen.log_partitions.examined_to IS 'Each segment below this offset is empty, or is in log_kept_segments.';
COMMENT ON COLUMN queen.log_partitions.gaps_merged_to IS 'Retention has merged the consecutive empty segments below this offset.';

CREATE TABLE queen.log_kept_segments (
    partition_id uuid NOT NULL,
    base_offset bigint NOT NULL,
    needed_at timestamptz NOT NULL, -- the segment is examined again when the cutoff of retention has passed this time
    CONSTRAINT log_kept_segments_pkey PRIMARY KEY (partition_id, base_offset)
);
CREATE INDEX log_kept_segments_needed_at_idx ON queen.log_kept_segments (partition_id, needed_at);
COMMENT ON TABLE queen.log_kept_segments IS
'The segments that retention has passed over, because one of their jobs was unfinished or had ended recently.';
