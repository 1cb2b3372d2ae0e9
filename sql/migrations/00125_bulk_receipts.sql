-- +goose Up
CREATE TABLE queen.bulk_receipts (
    tenant_id uuid NOT NULL,
    step_id uuid NOT NULL,
    result json NOT NULL,
    created_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT bulk_receipts_pkey PRIMARY KEY (tenant_id, step_id)
) WITH (vacuum_truncate = off);
CREATE INDEX bulk_receipts_created_at_idx ON queen.bulk_receipts (created_at);
COMMENT ON TABLE queen.bulk_receipts IS
'The result of each step of an action by filters that has changed jobs, so that a repeated step changes nothing.';
