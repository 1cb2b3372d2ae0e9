-- +goose Up

CREATE TABLE queen.group_resets (
    queue_id uuid NOT NULL,
    consumer_group text COLLATE "C" NOT NULL,
    since timestamptz, -- the target of a seek; NULL if the cursors are deleted
    mark timestamptz, -- the limit for the group's next scan watermark
    last_id uuid DEFAULT '00000000-0000-0000-0000-000000000000' NOT NULL, -- the partitions up to this one are done
    started_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    continued_at timestamptz DEFAULT clock_timestamp() NOT NULL, -- the last step of the caller, not of maintenance
    CONSTRAINT group_resets_pkey PRIMARY KEY (queue_id, consumer_group),
    CONSTRAINT group_resets_queue_id_fkey FOREIGN KEY (queue_id) REFERENCES queen.queues (id) ON DELETE CASCADE
);
COMMENT ON TABLE queen.group_resets IS 'The seeks and deletions of groups that are being carried out in steps.';

-- The start of the first pop in mode new that could not subscribe, because the deletion was still in progress.
ALTER TABLE queen.deleted_groups ADD COLUMN returned_at timestamptz;
