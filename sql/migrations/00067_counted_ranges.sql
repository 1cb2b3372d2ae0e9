-- +goose Up

CREATE TABLE queen.counted_ranges (
    queue_id uuid NOT NULL, -- no foreign key, because the refresh takes no queue lock
    first_id uuid NOT NULL, -- the range ends before the next one
    finished boolean DEFAULT false NOT NULL,
    size bigint DEFAULT 0 NOT NULL, -- the rows that a count reads
    subscriptions bigint, -- their hash at the time of the count
    counted_at timestamptz,
    retained_bytes bigint,
    segments bigint,
    received_by text[] COLLATE "C", -- the groups that have received all its messages and skipped none
    counts jsonb,
    groups jsonb,
    CONSTRAINT counted_ranges_pkey PRIMARY KEY (queue_id, first_id)
);
COMMENT ON TABLE queen.counted_ranges IS
'The counts of a large queue by ranges of partition ids, so that finished partitions are not counted again.';
