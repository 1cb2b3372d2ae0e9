-- +goose Up

ALTER TABLE queen.retention_history ADD COLUMN events bigint DEFAULT 1 NOT NULL;
COMMENT ON COLUMN queen.retention_history.events IS
'The number of deletions in this row. After a week, those without unread messages are summed by hour, queue and rule; '
'such a row has the nil UUID as partition_id, and no offsets.';
