-- +goose Up
CREATE TABLE queen.console_receipts (
    tenant_id uuid NOT NULL,
    dialog_id uuid NOT NULL,
    step integer NOT NULL,
    state text NOT NULL,
    outcome json,
    updated_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT console_receipts_pkey PRIMARY KEY (tenant_id, dialog_id),
    CONSTRAINT console_receipts_state_check CHECK (state IN ('running', 'done', 'refused', 'unknown'))
) WITH (vacuum_truncate = off);
CREATE INDEX console_receipts_updated_at_idx ON queen.console_receipts (updated_at);
COMMENT ON TABLE queen.console_receipts IS
'What became of each dialog that was submitted in the web console, so that a repeated submission changes nothing. A bulk action '
'has a row only for its latest step.';
