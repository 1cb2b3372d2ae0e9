-- +goose Up

ALTER TABLE queen.stats ADD COLUMN size_bytes bigint; -- of a queue's messages as pushed; NULL until it is counted
