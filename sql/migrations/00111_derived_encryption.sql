-- +goose Up

UPDATE queen.queues h SET encryption_enabled = true
FROM queen.queues t
WHERE h.tenant_id = t.tenant_id AND h.name = t.name || '.on_failure' AND h.deleted_at IS NULL AND t.deleted_at IS NULL
  AND h.records_completions AND t.encryption_enabled AND NOT h.encryption_enabled;

ALTER TABLE queen.job_checks ADD COLUMN needs_key boolean;
COMMENT ON COLUMN queen.job_checks.needs_key IS
'Whether the child has completed with a plaintext output, which a server must encrypt for its parent.';
