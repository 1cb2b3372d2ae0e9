-- name: RegisterStreamQuery :one
-- RegisterStreamQuery registers a stream query, or updates the one with that name.
SELECT * FROM queen.register_stream_query_v1(
    p_name => @name::text,
    p_source_queue => @source_queue::text,
    p_config_hash => @config_hash::text,
    p_sink_queue => @sink_queue::text,
    p_reset => @reset::boolean,
    p_state_idle_seconds => sqlc.narg('state_idle_seconds')::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: ListStreamQueries :many
-- ListStreamQueries returns a tenant's stream queries with the size of their state.
SELECT * FROM queen.list_stream_queries_v1(p_tenant_id => @tenant_id::uuid);

-- name: DeleteStreamQuery :one
-- DeleteStreamQuery deletes a stream query and its state, and reports whether it existed.
SELECT queen.delete_stream_query_v1(p_name => @name::text, p_tenant_id => @tenant_id::uuid)::boolean AS deleted;

-- name: GetStreamState :many
-- GetStreamState returns the state of a query in one partition, ordered by key.
SELECT * FROM queen.log_get_stream_state_v1(
    p_query_id => @query_id::uuid,
    p_partition_id => @partition_id::uuid,
    p_keys => @keys::text[],
    p_key_prefix => @key_prefix::text,
    p_ripe_at_or_before => sqlc.narg('ripe_at_or_before')::bigint,
    p_tenant_id => @tenant_id::uuid);

-- name: ListStreamPartitions :many
-- ListStreamPartitions returns a page of the partitions in which a query has state, ordered by id.
SELECT * FROM queen.list_stream_partitions_v1(
    p_name => @name::text,
    p_ripe_at_or_before => sqlc.narg('ripe_at_or_before')::bigint,
    p_after => sqlc.narg('after')::uuid,
    p_limit => @max_rows::integer,
    p_tenant_id => @tenant_id::uuid);

-- name: ListStreamState :one
-- ListStreamState returns a page of the state of a query in one partition, from the key Start on.
SELECT queen.list_stream_state_v1(
    p_name => @name::text,
    p_partition_id => @partition_id::uuid,
    p_start => @start::text,
    p_limit => @max_rows::integer,
    p_tenant_id => @tenant_id::uuid)::json AS result;

-- name: StreamCycle :one
-- StreamCycle atomically changes state, pushes messages and acknowledges a batch. A nil state value deletes its key,
-- and a nil LeaseID means no ack.
SELECT queen.log_stream_cycle_v1(
    p_query_id => @query_id::uuid,
    p_partition_id => @partition_id::uuid,
    p_state_keys => @state_keys::text[],
    p_state_values => (@state_values::varchar[])::text[]::json[],
    p_queues => @queues::text[],
    p_partitions => @partitions::text[],
    p_counts => @counts::integer[],
    p_payloads => @payloads::text[],
    p_transaction_ids => (@transaction_ids::varchar[])::text[],
    p_keys => (@keys::varchar[])::text[],
    p_sealed => @sealed::boolean[],
    p_producer_sub => sqlc.narg('producer_sub')::text,
    p_consumer_group => @consumer_group::text,
    p_lease_id => sqlc.narg('lease_id')::text,
    p_ack_ok => @ack_ok::boolean,
    p_release_lease => @release_lease::boolean,
    p_ack_count => @ack_count::integer,
    p_ack_transaction_id => @ack_transaction_id::text,
    p_lock_timeout_ms => @lock_timeout_ms::integer,
    p_tenant_id => @tenant_id::uuid,
    p_if_updated_at => (@if_updated_at::varchar[])::text[]::timestamptz[],
    p_headers => (@headers::varchar[])::text[],
    p_state_windows => (@state_windows::varchar[])::text[]::json[])::json AS result;

-- name: ExpireStreamStateStep :one
-- ExpireStreamStateStep deletes one batch of idle stream state.
SELECT * FROM queen.log_expire_stream_state_step_v1(p_max_rows => @max_rows::integer);
