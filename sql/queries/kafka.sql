-- name: ListTopics :many
-- ListTopics returns the given Kafka topics in order, or all if Topics is nil. A nil name stands for its id.
SELECT * FROM queen.log_list_topics_v1(
    p_topics => (@topics::varchar[])::text[],
    p_topic_ids => @topic_ids::uuid[],
    p_create => @create_missing::boolean,
    p_tenant_id => @tenant_id::uuid);

-- name: DescribeTopic :one
-- DescribeTopic returns a topic with its settings.
SELECT * FROM queen.log_describe_topic_v1(p_topic => @topic::text, p_tenant_id => @tenant_id::uuid);

-- name: ConfigureTopic :one
-- ConfigureTopic creates a topic, or changes its number of partitions or its settings.
SELECT * FROM queen.log_configure_topic_v1(
    p_topic => @topic::text,
    p_create => @create_new::boolean,
    p_partitions => sqlc.narg('partitions')::integer,
    p_settings => @settings::jsonb,
    p_dry_run => @dry_run::boolean,
    p_tenant_id => @tenant_id::uuid);

-- name: DeleteTopic :one
-- DeleteTopic deletes a queue if it is a topic.
SELECT * FROM queen.log_delete_topic_v1(p_topic => @topic::text, p_tenant_id => @tenant_id::uuid);

-- name: ListTopicOffsets :many
-- ListTopicOffsets returns, for each partition in order, its end (-1), its start (-2) or its offset at a time.
SELECT * FROM queen.log_list_topic_offsets_v1(
    p_topics => @topics::text[],
    p_partitions => @partitions::integer[],
    p_timestamps => @timestamps::bigint[],
    p_tenant_id => @tenant_id::uuid);

-- name: ListTopicSizes :many
-- ListTopicSizes returns the sizes of the partitions of the given topics, or of all if topics is nil.
SELECT * FROM queen.log_list_topic_sizes_v1(p_topics => @topics::text[], p_tenant_id => @tenant_id::uuid);

-- name: Produce :many
-- Produce stores record batches, and returns the result of each in order. A MaxTransactionBytes of 0 means 64 MiB.
SELECT * FROM queen.log_produce_v1(
    p_topics => @topics::text[],
    p_partitions => @partitions::integer[],
    p_counts => @counts::integer[],
    p_sizes => @sizes::integer[],
    p_producer_ids => @producer_ids::bigint[],
    p_epochs => @epochs::integer[],
    p_sequences => @sequences::integer[],
    p_sealed => @sealed::boolean[],
    p_payloads => @payloads::text[],
    p_keys => (@keys::varchar[])::text[],
    p_headers => (@headers::varchar[])::text[],
    p_producer_subs => (@producer_subs::varchar[])::text[],
    p_skip_locked => @skip_locked::boolean,
    p_transactional_id => sqlc.narg('transactional_id')::text,
    p_tenant_id => @tenant_id::uuid,
    p_min_times => @min_times::bigint[],
    p_max_times => @max_times::bigint[],
    p_max_transaction_bytes => coalesce(nullif(@max_transaction_bytes::bigint, 0), 67108864));

-- name: FetchV3 :many
-- FetchV3 reads partitions of topics by offset, up to a number of bytes. Each entry has at least one row.
SELECT * FROM queen.log_fetch_v3(
    p_topics => @topics::text[],
    p_partitions => @partitions::integer[],
    p_offsets => @offsets::bigint[],
    p_max_bytes => @max_bytes::integer[],
    p_call_bytes => @call_bytes::integer,
    p_whole_first => @whole_first::boolean,
    p_tenant_id => @tenant_id::uuid,
    p_whole_bytes => @whole_bytes::integer,
    p_topic_ids => @topic_ids::uuid[]);

-- name: IndexTimesStep :one
-- IndexTimesStep indexes the timestamps of new messages in topics.
SELECT * FROM queen.log_index_times_step_v1(p_max_rows => @max_rows::integer);
