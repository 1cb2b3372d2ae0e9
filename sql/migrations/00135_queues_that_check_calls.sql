-- +goose Up
ALTER TABLE queen.queues ADD COLUMN checks_own_calls boolean NOT NULL DEFAULT false;
COMMENT ON COLUMN queen.queues.checks_own_calls IS
'Whether an object can be both the arguments of the task and the first of them. It spares the calls of other tasks a lookup of their definition.';
