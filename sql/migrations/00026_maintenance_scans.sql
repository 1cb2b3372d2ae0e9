-- +goose Up

-- These tables have no foreign keys, so that maintenance and a change of a queue never wait for each other.
CREATE TABLE queen.maintenance_scans (
    task text COLLATE "C" NOT NULL,
    queue_id uuid NOT NULL,          -- the nil id if the scan covers all queues
    settings text NOT NULL,          -- what the scan depends on; with other settings it starts again
    scanned_to timestamptz NOT NULL,
    scanned_id uuid,
    started_at timestamptz,          -- changes from this time on may have been missed by the current round
    return_to timestamptz,           -- where the next round starts; NULL between rounds
    CONSTRAINT maintenance_scans_pkey PRIMARY KEY (queue_id, task)
) WITH (fillfactor = 50);
COMMENT ON TABLE queen.maintenance_scans IS
'Where each maintenance task continues its search for work. Deleting a row only makes the task start from the beginning.';

-- Insert-only, so that concurrent deletions do not wait for each other.
CREATE TABLE queen.dead_letter_changes (
    id uuid DEFAULT gen_random_uuid() NOT NULL,
    queue_id uuid NOT NULL,
    CONSTRAINT dead_letter_changes_pkey PRIMARY KEY (id)
);
COMMENT ON TABLE queen.dead_letter_changes IS
'Queues from which dead letters were deleted since the last statistics refresh, which empties the table.';

-- +goose StatementBegin
CREATE FUNCTION queen._dead_letters_deleted() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER
SET search_path = queen, pg_catalog, pg_temp
SET enable_seqscan = off
SET jit = off AS $$
BEGIN
    INSERT INTO queen.dead_letter_changes (queue_id)
    SELECT DISTINCT p.queue_id
    FROM (SELECT DISTINCT partition_id FROM deleted) d
    CROSS JOIN LATERAL (SELECT x.queue_id FROM queen.log_partitions x WHERE x.id = d.partition_id OFFSET 0) p;
    RETURN NULL;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._dead_letters_deleted() FROM PUBLIC;
CREATE TRIGGER log_dlq_deleted AFTER DELETE ON queen.log_dlq
    REFERENCING OLD TABLE AS deleted FOR EACH STATEMENT EXECUTE FUNCTION queen._dead_letters_deleted();

ALTER TABLE queen.stats
    ADD COLUMN counted_at timestamptz,                  -- the last time that the queue's partitions were read
    ADD COLUMN outdated boolean DEFAULT false NOT NULL; -- whether it may have changed since last_computed_at

CREATE INDEX log_compaction_due_at_idx ON queen.log_compaction (due_at) WHERE due_at IS NOT NULL;
