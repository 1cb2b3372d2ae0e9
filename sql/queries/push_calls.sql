-- name: PushMessage :one
-- PushMessage pushes one message.
SELECT * FROM queen.push_v1(p_queue => @queue::text, p_payload => @payload::json, p_partition => @partition::text);

-- name: PushMany :many
-- PushMany pushes messages to one queue and returns a result for each.
SELECT * FROM queen.push_many_v2(
    p_queue => @queue::text,
    p_payloads => @payloads::json[],
    p_partitions => @partitions::text[],
    p_transaction_ids => @transaction_ids::text[],
    p_keys => (@keys::varchar[])::text[],
    p_headers => @headers::jsonb[]
);

-- name: CountPushed :one
-- CountPushed pushes messages like PushMany and returns only the number stored.
SELECT count(*) FROM queen.push_many_v1(
    p_queue => @queue::text,
    p_payloads => @payloads::json[],
    p_partitions => @partitions::text[],
    p_transaction_ids => @transaction_ids::text[]
) m WHERE m.status = 'queued';

-- name: Push :many
-- Push stores groups of messages. Group g is Counts[g] consecutive items for (Queues[g], Partitions[g]).
SELECT * FROM queen.log_push_v1(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_counts => @counts::integer[],
    p_payloads => @payloads::text[],
    p_transaction_ids => (@transaction_ids::varchar[])::text[],
    p_keys => (@keys::varchar[])::text[],
    p_nonces => @nonces::bigint[],
    p_skip_locked => @skip_locked::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_trace_ids => (@trace_ids::varchar[])::text[],
    p_producer_subs => (@producer_subs::varchar[])::text[],
    p_sealed => @sealed::boolean[],
    p_call_id => sqlc.narg(call_id)::bigint,
    p_headers => (@headers::varchar[])::text[],
    p_own_options => @own_options::boolean[]);
