# Generates package db from sql/: one method a named query. Needs no database,
# because every set-returning function returns SETOF a row-shape view.
version: "2"
sql:
  - engine: postgresql
    # No query needs the rest of 8_installation, and sqlc cannot read the recursive query of the view jobs.
    schema: [".tools/generate/sqlc/schema.sql", "sql/migrations", "sql/functions/[1-7]_*/*", "sql/functions/8_installation/1_views"]
    queries: sql/queries
    strict_function_checks: true
    gen:
      go:
        package: db
        out: db
        sql_package: pgx/v5
        emit_interface: true
        emit_pointers_for_null_types: true
        query_parameter_limit: 2
        omit_unused_structs: true
        overrides:
          - {db_type: json, go_type: {import: encoding/json, type: RawMessage}}
          - {db_type: json, nullable: true, go_type: {import: encoding/json, type: RawMessage}}
          - {db_type: jsonb, go_type: {import: encoding/json, type: RawMessage}}
          - {db_type: jsonb, nullable: true, go_type: {import: encoding/json, type: RawMessage}}
          - {db_type: uuid, go_type: {import: github.com/google/uuid, type: UUID}}
          - {db_type: uuid, nullable: true, go_type: {import: github.com/google/uuid, type: UUID, pointer: true}}
          - {db_type: timestamptz, go_type: {import: time, type: Time}}
          - {db_type: timestamptz, nullable: true, go_type: {import: time, type: Time, pointer: true}}
          - {db_type: pg_catalog.interval, go_type: {import: time, type: Duration}}
          # An array element that may be NULL: cast it through varchar[]. Unlike an array of a domain, pgx sends that in binary.
          - {db_type: pg_catalog.varchar, go_type: {type: string, pointer: true}}
          # One line for each array column of a row-shape view whose elements may be NULL.
          - {column: queen.slice_row.transaction_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.slice_row.keys, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.slice_row.trace_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.slice_row.producer_subs, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.slice_row.headers, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.pop_row_v2.transaction_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.pop_row_v2.keys, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.pop_row_v2.trace_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.pop_row_v2.producer_subs, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.pop_row_v2.headers, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.sink_segment_row_v2.transaction_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.sink_segment_row_v2.keys, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.sink_segment_row_v2.trace_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.sink_segment_row_v2.producer_subs, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.sink_segment_row_v2.headers, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.fetch_row_v2.transaction_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.fetch_row_v2.keys, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.fetch_row_v2.headers, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.found_push_row_v2.transaction_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.found_push_row_v2.keys, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.fetch_row_v3.payloads, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.fetch_row_v3.keys, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.fetch_row_v3.headers, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.kafka_join_row.instance_ids, go_type: {type: string, pointer: true, slice: true}}
          - {column: queen.kafka_description_row.instance_ids, go_type: {type: string, pointer: true, slice: true}}
        rename:
          queen_feed_row: FeedRow
          queen_job_news_row: JobNewsRow
          queen_job_row: JobRow
          queen_job_wait_row: JobWaitRow
          queen_job_rule_row: JobRuleRow
          queen_enqueued_job_v2: EnqueuedJobV2
          queen_job_row_v2: JobRowV2
          queen_canceled_message_row: CanceledMessageRow
          queen_feed_step_row: FeedStepRow
          queen_changes_row_v2: ChangesRowV2
          queen_refusal_row: RefusalRow
          queen_announcement_row: AnnouncementRow
          queen_topic_row: TopicRow
          queen_topic_offset_row: TopicOffsetRow
          queen_topic_size_row: TopicSizeRow
          queen_produce_row: ProduceRow
          queen_fetch_row_v3: FetchRowV3
          queen_found_push_row_v2: FoundPushRowV2
          queen_maintenance_row: MaintenanceRow
          queen_encrypted_queue_row: EncryptedQueueRow
          queen_encrypted_target_row: EncryptedTargetRow
          queen_spool_step_row: SpoolStepRow
          queen_cluster_metrics_row: ClusterMetricsRow
          queen_kv_namespace_row: KVNamespaceRow
          queen_kv_backlog_row: KVBacklogRow
          queen_kv_switches_row: KVSwitchesRow
          queen_kv_quota_row: KVQuotaRow
          queen_queue_metrics_row: QueueMetricsRow
          queen_replication_row: ReplicationRow
          queen_lag_row: LagRow
          queen_task_metrics_row: TaskMetricsRow
          queen_restriction_row: RestrictionRow
          queen_retained_bytes_row: RetainedBytesRow
          queen_doctor_row: DoctorRow
          queen_queue_status_row: QueueStatusRow
          queen_maintenance_status_row: MaintenanceStatusRow
          queen_verify_row: VerifyRow
          queen_verify_range_row: VerifyRangeRow
          queen_push_row: PushRow
          queen_pop_row_v2: PopRowV2
          queen_slice_row: SliceRow
          queen_subscription_row: SubscriptionRow
          queen_pending_partition_row: PendingPartitionRow
          queen_completion_row: CompletionRow
          queen_extension_row: ExtensionRow
          queen_pop_fill_row: PopFillRow
          queen_ack_row: AckRow
          queen_lease_row: LeaseRow
          queen_transaction_result_row: TransactionResultRow
          queen_timer_row: TimerRow
          queen_timer_result_row: TimerResultRow
          queen_timer_fire_row: TimerFireRow
          queen_timer_backlog_row: TimerBacklogRow
          queen_schedule_row: ScheduleRow
          queen_schedule_backlog_row: ScheduleBacklogRow
          queen_stream_partition_row: StreamPartitionRow
          queen_stream_query_row: StreamQueryRow
          queen_stream_registration_row: StreamRegistrationRow
          queen_stream_state_row: StreamStateRow
          queen_step_row: StepRow
          queen_compact_row: CompactRow
          queen_latest_row: LatestRow
          queen_task_claim_row: TaskClaimRow
          queen_retention_due_row: RetentionDueRow
          queen_sweep_row: SweepRow
          queen_sink_window_row: SinkWindowRow
          queen_sink_segment_row_v2: SinkSegmentRowV2
          queen_sink_loss_row: SinkLossRow
          queen_sink_status_row: SinkStatusRow
          queen_walk_row: WalkRow
          queen_message_row: MessageRow
          queen_message_mode_row: MessageModeRow
          queen_dead_letter_row: DeadLetterRow
          queen_purge_row: PurgeRow
          queen_retention_status_row: RetentionStatusRow
          queen_replay_row: ReplayRow
          queen_pushed_message: PushedMessage
          queen_popped_message_v2: PoppedMessageV2
          queen_fetch_row_v2: FetchRowV2
          queen_changed_row: ChangedRow
          queen_changed_partition: ChangedPartition
          queen_api_key_row: APIKeyRow
          queen_kafka_outcome_row: KafkaOutcomeRow
          queen_kafka_producer_row: KafkaProducerRow
          queen_kafka_commit_row: KafkaCommitRow
          queen_kafka_transaction_row: KafkaTransactionRow
          queen_kafka_transaction_description_row: KafkaTransactionDescriptionRow
          queen_kafka_producer_state_row: KafkaProducerStateRow
          queen_kafka_join_row: KafkaJoinRow
          queen_kafka_sync_row: KafkaSyncRow
          queen_kafka_heartbeat_row: KafkaHeartbeatRow
          queen_kafka_consumers_row: KafkaConsumersRow
          queen_kafka_offset_row: KafkaOffsetRow
          queen_kafka_group_row: KafkaGroupRow
          queen_kafka_description_row: KafkaDescriptionRow
