-- +goose Up
CREATE TABLE queen.queue_definitions (
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    queue_id uuid NOT NULL,
    definition jsonb NOT NULL,
    created_queue boolean NOT NULL,
    expires_at timestamptz,
    CONSTRAINT queue_definitions_pkey PRIMARY KEY (tenant_id, queue)
);
CREATE INDEX queue_definitions_expires_at_idx ON queen.queue_definitions (expires_at) WHERE expires_at IS NOT NULL;
COMMENT ON TABLE queen.queue_definitions IS
'The options that the code of a task last gave its queue. The next definition changes only those that differ from these.';
COMMENT ON COLUMN queen.queue_definitions.created_queue IS
'Whether a definition created the queue, which then has the defaults for jobs and the kind that the definition names.';
COMMENT ON COLUMN queen.queue_definitions.expires_at IS
'Set when the queue is deleted. While the row exists, a push or pop creates the queue again as it was defined.';
