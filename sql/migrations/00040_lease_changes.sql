-- +goose Up
CREATE TABLE queen.lease_changes (
    xid xid8 DEFAULT pg_current_xact_id() NOT NULL,
    changed_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    partition_ids uuid[] NOT NULL,
    consumer_groups text[] COLLATE "C" NOT NULL,
    CONSTRAINT lease_changes_pkey PRIMARY KEY (xid, changed_at)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 5000, vacuum_truncate = off);
CREATE INDEX lease_changes_changed_at_idx ON queen.lease_changes (changed_at);
COMMENT ON TABLE queen.lease_changes IS
'Leases that ended after more than 200 ms or returned tokens, in the last five minutes. Servers wake waiting pops.';
