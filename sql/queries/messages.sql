-- name: Push :many
-- Push stores groups of messages. Group g is Counts[g] consecutive items for (Queues[g], Partitions[g]).
SELECT * FROM queen.log_push_v1(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_counts => @counts::integer[],
    p_payloads => @payloads::text[],
    p_transaction_ids => (@transaction_ids::queen.opt_text[])::text[],
    p_keys => (@keys::queen.opt_text[])::text[],
    p_nonces => @nonces::bigint[],
    p_skip_locked => @skip_locked::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_trace_ids => (@trace_ids::queen.opt_text[])::text[],
    p_producer_subs => (@producer_subs::queen.opt_text[])::text[],
    p_sealed => @sealed::boolean[],
    p_call_id => sqlc.narg(call_id)::bigint,
    p_headers => (@headers::queen.opt_text[])::text[]);

-- name: AbandonPush :exec
-- AbandonPush prevents the push with this CallID from committing, unless it already has.
SELECT queen.log_abandon_push_v1(p_call_id => @call_id::bigint);

-- name: FindPush :many
-- FindPush returns the segments stored by the push with this nonce, or none if it did not commit.
SELECT * FROM queen.log_find_push_v1(
    p_partition_id => @partition_id::uuid,
    p_nonce => @nonce::bigint,
    p_started_at => @started_at::timestamptz);

-- name: FindPushes :many
-- FindPushes returns the segments stored by a push with an unknown commit outcome. A group without a row did
-- not commit.
SELECT * FROM queen.log_find_pushes_v1(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_nonces => @nonces::bigint[],
    p_within_seconds => @within_seconds::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: FindPushesV2 :many
-- FindPushesV2 is FindPushes with what identifies the messages of a spread push.
SELECT * FROM queen.log_find_pushes_v2(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_nonces => @nonces::bigint[],
    p_within_seconds => @within_seconds::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: Pop :many
-- Pop leases the next messages of a queue for a group. MaxPartitions -1 selects the default.
SELECT * FROM queen.log_pop_v1(
    p_queue => @queue::text,
    p_partition => sqlc.narg('partition')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_batch => @batch::integer,
    p_max_partitions => nullif(@max_partitions::integer, -1),
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_auto_ack => @auto_ack::boolean,
    p_subscription_mode => sqlc.narg('subscription_mode')::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_tenant_id => @tenant_id::uuid,
    p_conflation => @conflation::boolean,
    p_waited_ms => sqlc.narg('waited_ms')::integer,
    p_hold => @hold::boolean,
    p_apart => @apart::boolean);

-- name: PopV2 :many
-- PopV2 is Pop with the headers of each message.
SELECT * FROM queen.log_pop_v2(
    p_queue => @queue::text,
    p_partition => sqlc.narg('partition')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_batch => @batch::integer,
    p_max_partitions => nullif(@max_partitions::integer, -1),
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_auto_ack => @auto_ack::boolean,
    p_subscription_mode => sqlc.narg('subscription_mode')::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_tenant_id => @tenant_id::uuid,
    p_conflation => @conflation::boolean,
    p_waited_ms => sqlc.narg('waited_ms')::integer);

-- name: Subscribe :many
-- Subscribe registers a group on a queue. It returns one row, or none if that is not possible now.
SELECT * FROM queen.log_subscribe_v1(
    p_queue => @queue::text,
    p_consumer_group => @consumer_group::text,
    p_subscription_mode => @subscription_mode::text,
    p_subscription_from => sqlc.narg('subscription_from')::text,
    p_conflation => @conflation::boolean,
    p_waited_ms => sqlc.narg('waited_ms')::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: Claim :many
-- Claim leases messages for a registered group from the given partitions, or from any if there are none.
-- MaxPartitions -1 selects the default.
SELECT * FROM queen.log_claim_v1(
    p_queue => @queue::text,
    p_consumer_group => @consumer_group::text,
    p_partition_ids => @partition_ids::uuid[],
    p_ready_seconds => @ready_seconds::double precision[],
    p_batch => @batch::integer,
    p_max_partitions => nullif(@max_partitions::integer, -1),
    p_lease_mode => @lease_mode::text,
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_may_wait => @may_wait::boolean,
    p_tenant_id => @tenant_id::uuid);

-- name: PopLanes :many
-- PopLanes leases the next messages of the given partitions, with a separate lease for each partition.
SELECT * FROM queen.log_pop_lanes_v1(
    p_queue => @queue::text,
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_batch => @batch::integer,
    p_max_partitions => @max_partitions::integer,
    p_lease_seconds => sqlc.narg('lease_seconds')::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: Pending :many
-- Pending returns the positions of the (queue, partition, group) entries that may have messages to deliver.
SELECT p.item::integer AS item FROM queen.log_pending_v1(
    p_queues => @queues::text[],
    p_partitions => (@partitions::queen.opt_text[])::text[],
    p_consumer_groups => @consumer_groups::text[],
    p_tenant_ids => @tenant_ids::uuid[]) AS p (item);

-- name: PopFill :one
-- PopFill returns the number of messages available to a pop and the queue's minPopWaitTime.
SELECT * FROM queen.log_pop_fill_v1(
    p_queue => @queue::text,
    p_partition => sqlc.narg('partition')::text,
    p_consumer_group => sqlc.narg('consumer_group')::text,
    p_max_partitions => @max_partitions::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: Ack :many
-- Ack acknowledges messages by transaction id. Group g is Counts[g] consecutive items with the same partition,
-- consumer group and lease.
SELECT * FROM queen.log_ack_v2(
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_groups => @consumer_groups::text[],
    p_lease_ids => (@lease_ids::queen.opt_text[])::text[],
    p_counts => @counts::integer[],
    p_transaction_ids => @transaction_ids::text[],
    p_statuses => @statuses::text[],
    p_errors => (@errors::queen.opt_text[])::text[],
    p_require_lease => @require_lease::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_skip_locked => @skip_locked::boolean,
    p_retry_after_ms => @retry_after_ms::integer[],
    p_default_retry_after_ms => @default_retry_after_ms::integer[],
    p_offsets => @offsets::bigint[]);

-- name: Transaction :many
-- Transaction applies pushes and acks atomically, grouped as in Push and Ack. LockTimeoutMs 0 keeps the
-- session's timeout.
SELECT * FROM queen.log_transaction_v1(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_counts => @counts::integer[],
    p_payloads => @payloads::text[],
    p_transaction_ids => (@transaction_ids::queen.opt_text[])::text[],
    p_ack_partition_ids => @ack_partition_ids::uuid[],
    p_ack_groups => @ack_groups::text[],
    p_ack_lease_ids => @ack_lease_ids::text[],
    p_ack_counts => @ack_counts::integer[],
    p_ack_transaction_ids => @ack_transaction_ids::text[],
    p_ack_statuses => @ack_statuses::text[],
    p_ack_errors => (@ack_errors::queen.opt_text[])::text[],
    p_required_leases => @required_leases::text[],
    p_require_lease => @require_lease::boolean,
    p_keys => (@keys::queen.opt_text[])::text[],
    p_trace_ids => (@trace_ids::queen.opt_text[])::text[],
    p_nonces => @nonces::bigint[],
    p_lock_timeout_ms => nullif(@lock_timeout_ms::integer, 0),
    p_tenant_id => @tenant_id::uuid,
    p_sealed => @sealed::boolean[],
    p_producer_sub => sqlc.narg('producer_sub')::text);

-- name: AckUpto :many
-- AckUpto completes all leased messages up to the given offsets.
SELECT * FROM queen.log_ack_upto_v1(
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_groups => @consumer_groups::text[],
    p_lease_ids => @lease_ids::text[],
    p_offsets => @offsets::bigint[],
    p_ok => @ok::boolean);

-- name: Complete :many
-- Complete completes the messages of each lease up to an offset. With SkipLocked, a locked cursor has no row.
SELECT * FROM queen.log_complete_v1(
    p_partition_ids => @partition_ids::uuid[],
    p_consumer_groups => @consumer_groups::text[],
    p_lease_ids => @lease_ids::text[],
    p_offsets => @offsets::bigint[],
    p_skip_locked => @skip_locked::boolean,
    p_tenant_id => @tenant_id::uuid);

-- name: ExtendLeases :many
-- ExtendLeases extends the given leases without waiting for locks.
SELECT * FROM queen.log_extend_leases_v1(
    p_lease_ids => @lease_ids::text[],
    p_seconds => @seconds::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: ExtendLease :one
-- ExtendLease extends all active leases with the given lease id.
SELECT * FROM queen.log_extend_lease_v1(
    p_lease_id => @lease_id::text,
    p_seconds => @seconds::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: Fetch :many
-- Fetch reads messages by offset. The first row of each entry has the bounds of its log.
SELECT * FROM queen.log_fetch_v1(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_offsets => @offsets::bigint[],
    p_max_bytes => @max_bytes::integer[],
    p_tenant_id => @tenant_id::uuid);

-- name: FetchV2 :many
-- FetchV2 is Fetch with the headers of each message.
SELECT * FROM queen.log_fetch_v2(
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_offsets => @offsets::bigint[],
    p_max_bytes => @max_bytes::integer[],
    p_tenant_id => @tenant_id::uuid);

-- name: PartitionsChanged :many
-- PartitionsChanged returns all partitions, or those written since a given time. The first row has the safe
-- time.
SELECT * FROM queen.log_partitions_changed_v1(
    p_queues => @queues::text[],
    p_sinces => (@sinces::queen.opt_text[])::timestamptz[],
    p_afters => (@afters::queen.opt_text[])::text[],
    p_limits => @limits::integer[],
    p_tenant_id => @tenant_id::uuid);

-- name: SearchMessages :one
-- SearchMessages performs one step of a search through the log.
SELECT queen.search_messages_v1(
    p_queue => sqlc.narg('queue')::text,
    p_partition => sqlc.narg('partition')::text,
    p_transaction_id => sqlc.narg('transaction_id')::text,
    p_key => sqlc.narg('key')::text,
    p_text => sqlc.narg('text')::text,
    p_from => sqlc.narg('since')::timestamptz,
    p_to => sqlc.narg('until')::timestamptz,
    p_offset => sqlc.narg('at_offset')::bigint,
    p_order => @sort::text,
    p_limit => @max_rows::integer,
    p_after => sqlc.narg('after')::text,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: GetMessageState :one
-- GetMessageState returns the message at an offset with its status in every group.
SELECT queen.get_message_state_v1(
    p_partition_id => @partition_id::uuid,
    p_offset => @at_offset::bigint,
    p_tenant_id => @tenant_id::uuid)::json AS result;
