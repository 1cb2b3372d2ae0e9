-- +goose Up

-- Every refresh rewrites each row without changing what the planner needs to know. With many queues, analyzing the
-- table each time costs as much as the refresh.
ALTER TABLE queen.stats SET (autovacuum_analyze_scale_factor = 20);
