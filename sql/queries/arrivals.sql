-- name: MoveArrivalsStep :one
-- MoveArrivalsStep moves the jobs that were enqueued in transactions, and that no pop has taken yet, into their
-- partitions.
SELECT * FROM queen.log_move_arrivals_step_v1();

-- name: MoveArrivalsForRead :one
-- MoveArrivalsForRead is MoveArrivalsStep for a request that only reads. It returns no row on the target of logical
-- replication, where its writes would conflict with those of the source.
SELECT * FROM queen.log_move_arrivals_step_v1()
WHERE NOT EXISTS (SELECT FROM pg_catalog.pg_subscription_rel r WHERE r.srrelid = 'queen.arrivals'::regclass);
