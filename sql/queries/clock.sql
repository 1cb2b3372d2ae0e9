-- name: RepairSearchesStep :one
-- RepairSearchesStep checks the next batch of partitions for pending messages that the pops of a group would not
-- find, and repairs that.
SELECT * FROM queen.log_repair_searches_step_v1();
