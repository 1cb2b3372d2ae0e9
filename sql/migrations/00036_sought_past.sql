-- +goose Up

ALTER TABLE queen.log_consumers ADD COLUMN sought_past int8multirange;
COMMENT ON COLUMN queen.log_consumers.sought_past IS
'The offsets that seeks have moved the cursor past; null if there are none. Only a seek writes it.';
