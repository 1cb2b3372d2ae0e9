-- +goose Up

-- The last write is the closest known time for an existing key.
ALTER TABLE queen.kv ADD COLUMN created_at timestamptz;
UPDATE queen.kv SET created_at = updated_at;
ALTER TABLE queen.kv ALTER COLUMN created_at SET DEFAULT now(), ALTER COLUMN created_at SET NOT NULL;
COMMENT ON COLUMN queen.kv.created_at IS 'The first write since the key was last absent or expired.';
