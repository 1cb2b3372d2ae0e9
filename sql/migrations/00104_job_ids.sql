-- +goose Up
CREATE TABLE queen.job_ids (
    hash uuid NOT NULL, -- of the queue and the id, which can have 65,535 bytes
    scope bigint NOT NULL, -- stands for the job's partition key, or else its priority
    queue_id uuid NOT NULL,
    checked_at timestamptz NOT NULL, -- maintenance examines the row when the queue's window and retention have passed since
    -- These three are NULL if the id was only locked.
    stored_at timestamptz,
    partition_id uuid,
    "offset" bigint,
    CONSTRAINT job_ids_pkey PRIMARY KEY (hash, scope)
) WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
CREATE INDEX job_ids_checked_at_idx ON queen.job_ids (queue_id, checked_at);
COMMENT ON TABLE queen.job_ids IS
'The job that was last stored with each id that an application has chosen. A row is the id''s lock and its duplicate check.';

ALTER TABLE queen.queues ADD COLUMN ids_recorded_from timestamptz;
COMMENT ON COLUMN queen.queues.ids_recorded_from IS
'The ids that a task''s spread partitions have received since this time are in job_ids. NULL stands for the upgrade to release 8.';
