-- name: SettleHeadsStep :one
-- SettleHeadsStep copies the head of idle partitions to their partition rows, which saves readers a segment
-- lookup.
SELECT * FROM queen.log_settle_heads_step_v1(
    p_max_rows => @max_rows::integer,
    p_quiet_seconds => @quiet_seconds::integer);

-- name: MarkClock :one
-- MarkClock records the current time, so that message timestamps and the safe time remain correct if the clock
-- steps back.
SELECT * FROM queen.log_mark_clock_v1();
