-- +goose Up
ALTER TABLE queen.system_metrics ADD COLUMN hashes_keys boolean;
COMMENT ON COLUMN queen.system_metrics.hashes_keys IS
'Whether the server knows the keyed hashes of unique keys; null for the servers of releases 1 to 6.';
COMMENT ON TABLE queen.system_state IS
'The switches of the whole installation, each {"enabled": bool}, and the encrypted secrets with which servers hash unique keys.';
