-- +goose Up

-- Adding the column and its default separately leaves the existing rows unchanged, so the table is not rewritten.
ALTER TABLE queen.log_txns ADD COLUMN xid xid8;
ALTER TABLE queen.log_txns ALTER COLUMN xid SET DEFAULT pg_current_xact_id();
COMMENT ON COLUMN queen.log_txns.xid IS 'The transaction that wrote the segment. Servers find new messages by it.';

ALTER TABLE queen.log_consumers ADD COLUMN lease_ahead boolean DEFAULT false NOT NULL;
COMMENT ON COLUMN queen.log_consumers.lease_ahead IS 'The consumer may not have started the leased batch.';

CREATE TABLE queen.queue_changes (
    xid xid8 DEFAULT pg_current_xact_id() NOT NULL,
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    changed_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT queue_changes_pkey PRIMARY KEY (xid, tenant_id, queue)
);
CREATE INDEX queue_changes_changed_at_idx ON queen.queue_changes (changed_at);
COMMENT ON TABLE queen.queue_changes IS
'Queues that were configured or deleted, or whose groups were moved or deleted, in the last hour. Servers discard what '
'they remember about these queues.';

-- +goose StatementBegin
CREATE FUNCTION queen._queue_changed() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    IF OLD.deleted_at IS NULL AND OLD IS DISTINCT FROM NEW THEN
        INSERT INTO queen.queue_changes (tenant_id, queue) VALUES (OLD.tenant_id, OLD.name) ON CONFLICT DO NOTHING;
    END IF;
    RETURN NULL;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._queue_changed() FROM PUBLIC;
CREATE TRIGGER queues_changed AFTER UPDATE OR DELETE ON queen.queues
    FOR EACH ROW EXECUTE FUNCTION queen._queue_changed();
