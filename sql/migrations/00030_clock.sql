-- +goose Up

CREATE SEQUENCE queen.clock_floor MINVALUE 0;
COMMENT ON SEQUENCE queen.clock_floor IS
'The highest reading of the clock that a search or a sink may rely on, in microseconds since the epoch. No new message '
'gets an earlier timestamp. Unlike a row, a sequence is current in every snapshot.';
SELECT pg_catalog.setval('queen.clock_floor', (extract(epoch FROM max(m.marked_at)) * 1000000)::bigint)
FROM queen.clock_marks m
WHERE m.marked_at BETWEEN 'epoch' AND '9999-01-01';

ALTER TABLE queen.log_segments ADD COLUMN original_created_at timestamptz;
COMMENT ON COLUMN queen.log_segments.original_created_at IS
'The timestamp that id_base encodes, if repair_clock_v1 has changed created_at.';
