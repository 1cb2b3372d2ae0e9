-- name: MoveArrivalsStep :one
-- MoveArrivalsStep moves the jobs that were enqueued in transactions, and that no pop has taken yet, into their
-- partitions.
SELECT * FROM queen.log_move_arrivals_step_v1();
