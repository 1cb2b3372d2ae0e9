-- +goose Up
CREATE TABLE queen.encrypted_names (
    tenant_id uuid NOT NULL,
    queue text COLLATE "C" NOT NULL,
    CONSTRAINT encrypted_names_pkey PRIMARY KEY (tenant_id, queue)
) WITH (vacuum_truncate = off);
COMMENT ON TABLE queen.encrypted_names IS
'The names of deleted queues that were encrypted. The next queue of such a name is encrypted, and its creation deletes the row.';
