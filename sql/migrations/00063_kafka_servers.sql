-- +goose Up
ALTER TABLE queen.kafka_members ADD COLUMN server_id uuid;
COMMENT ON COLUMN queen.kafka_members.server_id IS
'The server that receives the member''s heartbeats without recording them in last_seen_at, or null.';

-- seen_until is in the key so that the newest version of a row is found first, however many an old snapshot keeps.
CREATE TABLE queen.kafka_servers (
    id uuid NOT NULL,
    seen_until timestamptz NOT NULL,
    CONSTRAINT kafka_servers_pkey PRIMARY KEY (id, seen_until)
) WITH (autovacuum_vacuum_scale_factor = 0, autovacuum_vacuum_threshold = 500, vacuum_truncate = off);
COMMENT ON TABLE queen.kafka_servers IS
'A server that has Kafka members. It has received no unrecorded heartbeat after seen_until.';
