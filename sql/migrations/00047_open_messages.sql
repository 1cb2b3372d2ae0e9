-- +goose Up
ALTER TABLE queen.queues ADD COLUMN ordered boolean DEFAULT true NOT NULL;

ALTER TABLE queen.log_consumers ADD COLUMN next_due timestamptz;
COMMENT ON COLUMN queen.log_consumers.next_due IS
'None of the cursor''s rows in log_open_messages is due before this time. If it is null, the cursor has none.';

CREATE TABLE queen.log_open_messages (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    due_at timestamptz NOT NULL,
    leased_at timestamptz,
    attempts integer DEFAULT 1 NOT NULL,
    failures integer DEFAULT 0 NOT NULL,
    expiries integer DEFAULT 0 NOT NULL,
    lease_ahead boolean DEFAULT false NOT NULL,
    lease_shared boolean,
    lease_timed_out boolean,
    consumer_group text COLLATE "C" NOT NULL,
    lease_id text COLLATE "C",
    worker_name text,
    token_position bigint,
    stalled_since timestamptz,
    handling text,
    last_error_at timestamptz,
    last_error text,
    last_stack text,
    CONSTRAINT log_open_messages_pkey PRIMARY KEY (partition_id, consumer_group, "offset")
) WITH (autovacuum_vacuum_scale_factor = 0.02, autovacuum_vacuum_threshold = 5000, autovacuum_vacuum_cost_delay = 0,
        vacuum_truncate = off);
-- The predicate is always true. It keeps lookups by offset from using this index, whatever the statistics say.
CREATE INDEX log_open_messages_due_idx ON queen.log_open_messages (partition_id, consumer_group, due_at)
    WHERE attempts >= 0;
COMMENT ON TABLE queen.log_open_messages IS
'The messages of unordered queues that a group has received and not finished. Other columns are as in log_consumers.';
COMMENT ON COLUMN queen.log_open_messages.due_at IS 'The end of the lease, or without a lease that of the back-off.';
COMMENT ON COLUMN queen.log_open_messages.attempts IS 'The number of deliveries, without those that were not started.';
COMMENT ON COLUMN queen.log_open_messages.failures IS 'The failures that count toward retryLimit.';
COMMENT ON COLUMN queen.log_open_messages.expiries IS 'The expired leases that count toward maxDeliveries.';

-- +goose StatementBegin
CREATE FUNCTION queen._open_messages_delete() RETURNS trigger
LANGUAGE plpgsql SECURITY DEFINER SET search_path = queen, pg_catalog, pg_temp AS $$
BEGIN
    DELETE FROM queen.log_open_messages m
    WHERE m.partition_id = OLD.partition_id AND m.consumer_group = OLD.consumer_group;
    RETURN NULL;
END $$;
-- +goose StatementEnd
REVOKE ALL ON FUNCTION queen._open_messages_delete() FROM PUBLIC;
CREATE TRIGGER log_consumers_open_messages_delete AFTER DELETE ON queen.log_consumers
FOR EACH ROW WHEN (OLD.next_due IS NOT NULL) EXECUTE FUNCTION queen._open_messages_delete();

ALTER TABLE queen.log_lease_members ADD COLUMN spans int8range[];
COMMENT ON COLUMN queen.log_lease_members.spans IS
'For a lease on open messages, the offsets that it has in each element of partition_ids, which may then repeat.';

-- One pop can give a partition several leases, and each may return tokens.
ALTER TABLE queen.group_refunds
    ADD COLUMN "offset" bigint DEFAULT -1 NOT NULL,
    DROP CONSTRAINT group_refunds_pkey,
    ADD CONSTRAINT group_refunds_pkey
        PRIMARY KEY (queue_id, consumer_group, applied, token_position, partition_id, "offset");

ALTER TABLE queen.stats ADD COLUMN open_messages bigint DEFAULT 0 NOT NULL;
COMMENT ON COLUMN queen.stats.open_messages IS 'The queue''s rows in log_open_messages, which a refresh must read.';
