-- name: FetchV2 :many
-- FetchV2 reads messages by offset. The first row of each entry has the bounds of its log. A nil partition means
-- Default, unless the queue is spread.
SELECT * FROM queen.log_fetch_v2(
    p_queues => @queues::text[],
    p_partitions => (@partitions::varchar[])::text[],
    p_offsets => @offsets::bigint[],
    p_max_bytes => @max_bytes::integer[],
    p_tenant_id => @tenant_id::uuid);

-- name: PartitionsChanged :many
-- PartitionsChanged returns all partitions, or those written since a given time. The first row has the safe
-- time.
SELECT * FROM queen.log_partitions_changed_v1(
    p_queues => @queues::text[],
    p_sinces => (@sinces::varchar[])::timestamptz[],
    p_afters => (@afters::varchar[])::text[],
    p_limits => @limits::integer[],
    p_tenant_id => @tenant_id::uuid);

-- name: QueuePartitionsChanged :many
-- QueuePartitionsChanged is PartitionsChanged for one queue of the caller's tenant. A row without a name has only the safe time.
SELECT * FROM queen.partitions_changed_v1(
    p_queue => @queue::text,
    p_since => sqlc.narg('since')::timestamptz,
    p_after => sqlc.narg('after')::text);
