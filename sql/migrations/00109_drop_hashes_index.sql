-- +goose Up

DROP TRIGGER IF EXISTS log_txns_inserted ON queen.log_txns;
DROP FUNCTION queen._txns_inserted();
DROP INDEX IF EXISTS queen.log_txns_hashes_idx;

DELETE FROM queen.log_hashes_upgrade;
COMMENT ON TABLE queen.log_hashes_upgrade IS
'Has no rows. The functions of release 8 read it until an upgrade has replaced them, so only release 10 can drop it.';
