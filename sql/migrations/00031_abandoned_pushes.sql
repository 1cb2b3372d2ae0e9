-- +goose Up

CREATE TABLE queen.abandoned_pushes (
    call_id bigint NOT NULL,
    abandoned_at timestamptz DEFAULT clock_timestamp() NOT NULL,
    CONSTRAINT abandoned_pushes_pkey PRIMARY KEY (call_id)
);
CREATE INDEX abandoned_pushes_abandoned_at_idx ON queen.abandoned_pushes (abandoned_at);
COMMENT ON TABLE queen.abandoned_pushes IS
'Pushes through a pooler whose response was lost. They may no longer commit, because the server sends them again.';
