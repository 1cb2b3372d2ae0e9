-- name: ListFeeds :many
-- ListFeeds returns the queues of all tenants that have the option feedQueue.
SELECT * FROM queen.log_list_feeds_v1();

-- name: FeedStep :one
-- FeedStep copies the next messages of a queue to its feedQueue.
SELECT * FROM queen.log_feed_step_v1(p_queue_id => @queue_id::uuid);
