-- +goose Up

ALTER TABLE queen.queues
    ADD COLUMN retry_backoff_ms integer DEFAULT 0 NOT NULL,
    ADD COLUMN retry_backoff_max_ms integer DEFAULT 60000 NOT NULL,
    ADD COLUMN max_deliveries integer DEFAULT 0 NOT NULL;

-- The state of a group's round-robin scan. Of a group's rows, the one with the highest scan_version applies.
ALTER TABLE queen.group_activity
    ADD COLUMN scan_version bigint DEFAULT 0 NOT NULL,
    ADD COLUMN round_started_at timestamptz,
    ADD COLUMN scan_held integer,         -- held partitions already visited; NULL once the scan has passed them all
    ADD COLUMN scan_write_at timestamptz, -- with scan_stamp, the position in log_partitions_scan_idx
    ADD COLUMN scan_stamp timestamptz;

ALTER TABLE queen.log_consumers
    ADD COLUMN claimed_at timestamptz,              -- the last delivery, with or without a lease
    ADD COLUMN retry_at timestamptz,                -- the end of the retry back-off
    ADD COLUMN attempt_end bigint,                  -- the last offset of the delivery that attempt_count describes
    ADD COLUMN completed_lease_id text COLLATE "C", -- the last lease whose whole batch was completed
    ADD COLUMN isolated_to bigint,                  -- messages up to this offset are delivered one at a time
    ADD COLUMN expired_offset bigint,               -- the message whose expired leases expired_count counts
    ADD COLUMN expired_count integer,
    ADD COLUMN skipped bigint;                      -- messages deleted unread that no pop has reported yet
