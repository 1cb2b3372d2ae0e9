-- +goose Up
CREATE TABLE queen.job_emitted (
    partition_id uuid NOT NULL,
    "offset" bigint NOT NULL,
    position bigint NOT NULL,
    retracts_from bigint,
    run bigint,
    batch integer,
    item_count integer NOT NULL,
    bytes integer NOT NULL,
    total_bytes integer NOT NULL,
    kind text COLLATE "C" NOT NULL,
    step text COLLATE "C" NOT NULL,
    lease_id text COLLATE "C",
    items text,
    CONSTRAINT job_emitted_pkey PRIMARY KEY (partition_id, "offset", position)
) WITH (autovacuum_vacuum_scale_factor = 0.05, autovacuum_vacuum_cost_delay = 0, vacuum_truncate = off);
CREATE INDEX job_emitted_step_idx ON queen.job_emitted (partition_id, "offset", step, position);
COMMENT ON TABLE queen.job_emitted IS
'The values that jobs have emitted, under the key of their journal. kind is values, retraction or truncation.';
COMMENT ON COLUMN queen.job_emitted.position IS 'The number of the last item of the row among those of its job, from 1.';
COMMENT ON COLUMN queen.job_emitted.retracts_from IS 'For a retraction, the position of the first item that it concerns.';
COMMENT ON COLUMN queen.job_emitted.run IS 'With lease_id and batch, the request that has stored the row, so that its repetition stores nothing.';
COMMENT ON COLUMN queen.job_emitted.total_bytes IS 'The size of all values that the job had when the row was stored.';
COMMENT ON COLUMN queen.job_emitted.step IS 'The name of the step, or empty for a job without steps.';
COMMENT ON COLUMN queen.job_emitted.items IS 'A JSON array or its envelope. Only the first item_count elements count.';

-- +goose StatementBegin
DO $$
BEGIN
    EXECUTE 'ALTER TABLE queen.job_emitted ALTER COLUMN items SET COMPRESSION lz4';
EXCEPTION WHEN feature_not_supported OR invalid_parameter_value THEN
    NULL; -- the server was built without LZ4 and uses pglz
END $$;
-- +goose StatementEnd

ALTER TABLE queen.queues ADD COLUMN has_emitted boolean DEFAULT false NOT NULL;
COMMENT ON COLUMN queen.queues.has_emitted IS 'Whether a job of the queue has ever emitted a value. Only then does a new run look for earlier values.';
