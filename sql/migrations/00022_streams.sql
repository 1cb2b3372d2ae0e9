-- +goose Up

-- This migration can be repeated, and no object of schema queen depends on it: either schema may have been dropped or
-- restored without the other. CREATE SCHEMA IF NOT EXISTS would need CREATE on the database even if the schema exists.
-- +goose StatementBegin
DO $$
BEGIN
    IF to_regnamespace('queen_streams') IS NULL THEN
        CREATE SCHEMA queen_streams;
    END IF;
END $$;
-- +goose StatementEnd

CREATE TABLE IF NOT EXISTS queen_streams.queries (
    id uuid NOT NULL DEFAULT gen_random_uuid(),
    tenant_id uuid NOT NULL,
    name text COLLATE "C" NOT NULL,
    source_queue text NOT NULL,
    sink_queue text,
    config_hash text COLLATE "C" NOT NULL,
    state_idle_seconds integer NOT NULL DEFAULT 0,
    created_at timestamptz NOT NULL DEFAULT now(),
    updated_at timestamptz NOT NULL DEFAULT now(),
    CONSTRAINT queries_pkey PRIMARY KEY (id),
    CONSTRAINT queries_tenant_id_name_key UNIQUE (tenant_id, name)
);
COMMENT ON TABLE queen_streams.queries IS 'Registered stream queries. A state_idle_seconds of 0 keeps state forever.';

CREATE TABLE IF NOT EXISTS queen_streams.state (
    partition_id uuid NOT NULL,
    query_id uuid NOT NULL,
    updated_at timestamptz NOT NULL DEFAULT now(),
    indexed_at timestamptz NOT NULL DEFAULT now(),
    key text COLLATE "C" NOT NULL,
    window_end numeric,
    value json NOT NULL,
    CONSTRAINT state_pkey PRIMARY KEY (partition_id, query_id, key),
    CONSTRAINT state_query_id_fkey FOREIGN KEY (query_id) REFERENCES queen_streams.queries (id) ON DELETE CASCADE
) WITH (fillfactor = 70, vacuum_truncate = off, autovacuum_vacuum_scale_factor = 0.05);
-- The condition is always true. It keeps lookups in one partition from using this index, whatever the statistics.
CREATE INDEX IF NOT EXISTS state_query_id_indexed_at_idx ON queen_streams.state (query_id, indexed_at)
WHERE indexed_at > '-infinity';
COMMENT ON TABLE queen_streams.state IS 'The state of stream queries: one value per source partition, query and key.';
COMMENT ON COLUMN queen_streams.state.indexed_at IS
'An earlier value of updated_at. Only idle expiry advances it, so overwriting a value changes no index.';
COMMENT ON COLUMN queen_streams.state.window_end IS 'The member windowEnd of the value, if it is a number.';

CREATE TABLE IF NOT EXISTS queen_streams.quota (
    tenant_id uuid NOT NULL,
    enabled boolean NOT NULL DEFAULT true,
    max_queries integer,
    CONSTRAINT quota_pkey PRIMARY KEY (tenant_id)
);
COMMENT ON TABLE queen_streams.quota IS
'The tenants that may register stream queries; the default tenant needs no row. A NULL max_queries means no limit.';
