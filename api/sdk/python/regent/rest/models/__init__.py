"""Contains all the data models used in inputs/outputs

Each model is imported when it is first used, because defining all of them takes several times as long as importing the
rest of the client.
"""

import copyreg
from importlib import import_module
from typing import TYPE_CHECKING

from ..types import Unset

# == and to_dict recognize only the instance UNSET, so a pickle or a copy of a model must refer to it.
copyreg.pickle(Unset, lambda _: "UNSET")

_MODULES = {
    "AckBatchRequest": "ack_batch_request",
    "AckItem": "ack_item",
    "AckOutputItem": "ack_output_item",
    "AckOutputsRequest": "ack_outputs_request",
    "AckRequest": "ack_request",
    "AckResult": "ack_result",
    "AwaitRequest": "await_request",
    "AwaitRequestKind": "await_request_kind",
    "AwaitResponse": "await_response",
    "BrowsedMessage": "browsed_message",
    "BrowsedMessageQueueStatus": "browsed_message_queue_status",
    "BrowsedMessageStatus": "browsed_message_status",
    "BufferStats": "buffer_stats",
    "Buffers": "buffers",
    "BusStatus": "bus_status",
    "CanceledMessage": "canceled_message",
    "CancellationPreview": "cancellation_preview",
    "CancellationsRequest": "cancellations_request",
    "CancellationsResponse": "cancellations_response",
    "ChangedEntry": "changed_entry",
    "ChangedEntryError": "changed_entry_error",
    "ChangedPartition": "changed_partition",
    "ChangedQuery": "changed_query",
    "ChangedRequest": "changed_request",
    "ChangedResponse": "changed_response",
    "Child": "child",
    "ChildCounts": "child_counts",
    "ChildPage": "child_page",
    "ConfigureOptions": "configure_options",
    "ConfigureRequest": "configure_request",
    "ConfigureRequestMode": "configure_request_mode",
    "ConfigureResponse": "configure_response",
    "ConfigureResponseStorage": "configure_response_storage",
    "ConsumedCursor": "consumed_cursor",
    "ConsumedQueue": "consumed_queue",
    "ConsumerGroup": "consumer_group",
    "ConsumerGroupPartition": "consumer_group_partition",
    "ConsumerGroupQueue": "consumer_group_queue",
    "ConsumerGroupState": "consumer_group_state",
    "ConsumerGroupStorage": "consumer_group_storage",
    "CronTimes": "cron_times",
    "DayCount": "day_count",
    "DeadLetter": "dead_letter",
    "DeadLetterBatchRequest": "dead_letter_batch_request",
    "DeadLetterCause": "dead_letter_cause",
    "DeadLetterList": "dead_letter_list",
    "DeadLetterMessageRequest": "dead_letter_message_request",
    "DeadLetterMessageResponse": "dead_letter_message_response",
    "DeadLetterPage": "dead_letter_page",
    "DeadLetterSignatures": "dead_letter_signatures",
    "DeadLetterSummary": "dead_letter_summary",
    "DefineJobQueueResponse": "define_job_queue_response",
    "DeleteDeadLettersResponse": "delete_dead_letters_response",
    "DeleteGroupResponse": "delete_group_response",
    "DeleteMessageResponse": "delete_message_response",
    "DeleteQueueResponse": "delete_queue_response",
    "DeliveredLag": "delivered_lag",
    "DeliveryErrorType0": "delivery_error_type_0",
    "DiskStatus": "disk_status",
    "DoctorFinding": "doctor_finding",
    "DoctorFindingSeverity": "doctor_finding_severity",
    "DoctorReport": "doctor_report",
    "EnqueueRequest": "enqueue_request",
    "EnqueueResponse": "enqueue_response",
    "EnqueuedJob": "enqueued_job",
    "EnsureJobQueueResponse": "ensure_job_queue_response",
    "Error": "error",
    "ErrorSignature": "error_signature",
    "ExportPage": "export_page",
    "ExportRecord": "export_record",
    "ExtendLeasesRequest": "extend_leases_request",
    "ExtendLeasesResponse": "extend_leases_response",
    "ExtendRequest": "extend_request",
    "ExtendResponse": "extend_response",
    "FailedFiles": "failed_files",
    "FetchEntry": "fetch_entry",
    "FetchRequest": "fetch_request",
    "FetchResponse": "fetch_response",
    "FetchedEntry": "fetched_entry",
    "FetchedEntryError": "fetched_entry_error",
    "FetchedRecord": "fetched_record",
    "FoundJob": "found_job",
    "FoundJobState": "found_job_state",
    "GetConsumerGroupResponse200": "get_consumer_group_response_200",
    "GroupControlsRequest": "group_controls_request",
    "GroupControlsType0": "group_controls_type_0",
    "GroupCount": "group_count",
    "GroupDelivery": "group_delivery",
    "GroupDeliveryStatus": "group_delivery_status",
    "GroupStats": "group_stats",
    "GroupStatsPage": "group_stats_page",
    "Health": "health",
    "HealthDatabase": "health_database",
    "HealthStatus": "health_status",
    "Identity": "identity",
    "Job": "job",
    "JobAwaiting": "job_awaiting",
    "JobCountStep": "job_count_step",
    "JobCountStepCounts": "job_count_step_counts",
    "JobCounts": "job_counts",
    "JobDetails": "job_details",
    "JobPage": "job_page",
    "JobQuery": "job_query",
    "JobRules": "job_rules",
    "JobSearchPage": "job_search_page",
    "JobSelection": "job_selection",
    "JobState": "job_state",
    "JobStateCount": "job_state_count",
    "JobStep": "job_step",
    "JobStepRequest": "job_step_request",
    "JobWait": "job_wait",
    "JournalAnswer": "journal_answer",
    "JournalBatchRequest": "journal_batch_request",
    "JournalBatchResponse": "journal_batch_response",
    "JournalCall": "journal_call",
    "JournalEntry": "journal_entry",
    "JournalPage": "journal_page",
    "KafkaGroupType0": "kafka_group_type_0",
    "KafkaMember": "kafka_member",
    "KeptDeadLetter": "kept_dead_letter",
    "KeptDeadLetterResult": "kept_dead_letter_result",
    "KindChange": "kind_change",
    "KindChangePreviousKind": "kind_change_previous_kind",
    "KindChangeRequest": "kind_change_request",
    "KVDeleteRequest": "kv_delete_request",
    "KVEntry": "kv_entry",
    "KVListRequest": "kv_list_request",
    "KVNamespace": "kv_namespace",
    "KVNamespaceList": "kv_namespace_list",
    "KVOperation": "kv_operation",
    "KVOperationOp": "kv_operation_op",
    "KVPage": "kv_page",
    "KVPutRequest": "kv_put_request",
    "KVRequest": "kv_request",
    "KVResponse": "kv_response",
    "KVResult": "kv_result",
    "KVSwitchRequest": "kv_switch_request",
    "KVSwitches": "kv_switches",
    "LabelMessages": "label_messages",
    "LagNumbers": "lag_numbers",
    "LaggingPartition": "lagging_partition",
    "LatestMessage": "latest_message",
    "Leaf": "leaf",
    "LeaseExtension": "lease_extension",
    "LetterError": "letter_error",
    "LimitedPartition": "limited_partition",
    "LimitedPartitionLimit": "limited_partition_limit",
    "LimitedPartitionPage": "limited_partition_page",
    "ListJobsState": "list_jobs_state",
    "ListedJob": "listed_job",
    "ListedJobState": "listed_job_state",
    "ListedWorker": "listed_worker",
    "LocatedJobs": "located_jobs",
    "LoggedOut": "logged_out",
    "MaintenanceStatus": "maintenance_status",
    "MaintenanceTask": "maintenance_task",
    "MaintenanceTaskList": "maintenance_task_list",
    "Me": "me",
    "MemoryMetrics": "memory_metrics",
    "MessageConsumer": "message_consumer",
    "MessageDetail": "message_detail",
    "MessageDetailStatus": "message_detail_status",
    "MessageList": "message_list",
    "MessageMode": "message_mode",
    "MessageModeType": "message_mode_type",
    "MessagePoint": "message_point",
    "MessageSearchPage": "message_search_page",
    "MessageSeries": "message_series",
    "MessageSeriesInterval": "message_series_interval",
    "MessageState": "message_state",
    "MissingDeadLetter": "missing_dead_letter",
    "MissingDeadLetterResult": "missing_dead_letter_result",
    "MissingMessage": "missing_message",
    "MyCluster": "my_cluster",
    "NamedTrace": "named_trace",
    "NamedTraceList": "named_trace_list",
    "NamespaceList": "namespace_list",
    "NamespaceNumbers": "namespace_numbers",
    "NewJob": "new_job",
    "OffsetRange": "offset_range",
    "OpenJournalRequest": "open_journal_request",
    "OpenJournalResponse": "open_journal_response",
    "OutputRequest": "output_request",
    "Overview": "overview",
    "OverviewLag": "overview_lag",
    "OverviewMessages": "overview_messages",
    "OverviewThroughput": "overview_throughput",
    "Pagination": "pagination",
    "ParkedPoint": "parked_point",
    "ParkedReplicas": "parked_replicas",
    "PartitionDepth": "partition_depth",
    "PartitionLiveness": "partition_liveness",
    "PartitionPage": "partition_page",
    "PartitionState": "partition_state",
    "PartitionStatus": "partition_status",
    "Percentiles": "percentiles",
    "PeriodicSchedule": "periodic_schedule",
    "PeriodicScheduleCatchUp": "periodic_schedule_catch_up",
    "PeriodicScheduleStatus": "periodic_schedule_status",
    "Pin": "pin",
    "PinPage": "pin_page",
    "PoolMetrics": "pool_metrics",
    "PopAutopilot": "pop_autopilot",
    "PopResponse": "pop_response",
    "PopSwitch": "pop_switch",
    "PoppedMessage": "popped_message",
    "PostgresStats": "postgres_stats",
    "PostgresStatsActiveQueriesItem": "postgres_stats_active_queries_item",
    "PostgresStatsAutovacuumStatusItem": "postgres_stats_autovacuum_status_item",
    "PostgresStatsBufferConfig": "postgres_stats_buffer_config",
    "PostgresStatsBufferUsage": "postgres_stats_buffer_usage",
    "PostgresStatsCacheSummary": "postgres_stats_cache_summary",
    "PostgresStatsDatabase": "postgres_stats_database",
    "PostgresStatsDatabaseCache": "postgres_stats_database_cache",
    "PostgresStatsDeadTuplesItem": "postgres_stats_dead_tuples_item",
    "PostgresStatsHotUpdatesItem": "postgres_stats_hot_updates_item",
    "PostgresStatsIndexCacheItem": "postgres_stats_index_cache_item",
    "PostgresStatsTableCacheItem": "postgres_stats_table_cache_item",
    "PostgresStatsTableSizesItem": "postgres_stats_table_sizes_item",
    "Probe": "probe",
    "ProbeStatus": "probe_status",
    "ProcessMetrics": "process_metrics",
    "ProcessorShares": "processor_shares",
    "ProgressRequest": "progress_request",
    "PurgeResponse": "purge_response",
    "PushItem": "push_item",
    "PushRequest": "push_request",
    "PushResult": "push_result",
    "PushResultStatus": "push_result_status",
    "PushSwitchResult": "push_switch_result",
    "QueueCounts": "queue_counts",
    "QueueDefinition": "queue_definition",
    "QueueDeletionPreview": "queue_deletion_preview",
    "QueueDepth": "queue_depth",
    "QueueDetail": "queue_detail",
    "QueueDetailKind": "queue_detail_kind",
    "QueueIdentity": "queue_identity",
    "QueueLagPoint": "queue_lag_point",
    "QueueList": "queue_list",
    "QueueLiveness": "queue_liveness",
    "QueueOps": "queue_ops",
    "QueueOpsPoint": "queue_ops_point",
    "QueueOption": "queue_option",
    "QueueOptionList": "queue_option_list",
    "QueueOptionListKind": "queue_option_list_kind",
    "QueueOptionType": "queue_option_type",
    "QueueOptions": "queue_options",
    "QueuePartition": "queue_partition",
    "QueuePause": "queue_pause",
    "QueueSegments": "queue_segments",
    "QueueSettings": "queue_settings",
    "QueueStats": "queue_stats",
    "QueueStatsPage": "queue_stats_page",
    "QueueStatus": "queue_status",
    "QueueStatusConfig": "queue_status_config",
    "QueueStatusItem": "queue_status_item",
    "QueueStatusList": "queue_status_list",
    "QueueStatusTotalsDoc": "queue_status_totals_doc",
    "QueueSummary": "queue_summary",
    "QueueTask": "queue_task",
    "QueueTotalsList": "queue_totals_list",
    "RateLimitType0": "rate_limit_type_0",
    "RecordResultRequest": "record_result_request",
    "RecordResultResponse": "record_result_response",
    "RedriveJobRequest": "redrive_job_request",
    "RedriveJobResponse": "redrive_job_response",
    "RedriveResponse": "redrive_response",
    "RedriveResult": "redrive_result",
    "RedriveResultResult": "redrive_result_result",
    "RefusalRequest": "refusal_request",
    "RefusalResponse": "refusal_response",
    "ReopenRequest": "reopen_request",
    "ReopenRequestKind": "reopen_request_kind",
    "ReplayFailure": "replay_failure",
    "ReplayFailureResult": "replay_failure_result",
    "ReplayRequest": "replay_request",
    "ReplayResponse": "replay_response",
    "ReplayResponseResult": "replay_response_result",
    "ReplayedAs": "replayed_as",
    "ReplayedAsStatus": "replayed_as_status",
    "Replica": "replica",
    "ReportedSchedule": "reported_schedule",
    "ReportedTask": "reported_task",
    "RequestCounts": "request_counts",
    "RequestEfficiency": "request_efficiency",
    "ReservationRequest": "reservation_request",
    "RetentionBucket": "retention_bucket",
    "RetentionBucketRules": "retention_bucket_rules",
    "RetentionCompaction": "retention_compaction",
    "RetentionCut": "retention_cut",
    "RetentionDeadLetters": "retention_dead_letters",
    "RetentionDeleted": "retention_deleted",
    "RetentionDeletedRules": "retention_deleted_rules",
    "RetentionGrouped": "retention_grouped",
    "RetentionGroupedRules": "retention_grouped_rules",
    "RetentionHashes": "retention_hashes",
    "RetentionPreview": "retention_preview",
    "RetentionRange": "retention_range",
    "RetentionRuleDone": "retention_rule_done",
    "RetentionRuleSum": "retention_rule_sum",
    "RetentionRules": "retention_rules",
    "RetentionSeries": "retention_series",
    "RetentionStatus": "retention_status",
    "RetentionSums": "retention_sums",
    "RetireDefinitionRequest": "retire_definition_request",
    "RetryCount": "retry_count",
    "ScheduleDeletion": "schedule_deletion",
    "ScheduleFiring": "schedule_firing",
    "SchedulePage": "schedule_page",
    "ScheduleRequest": "schedule_request",
    "ScheduleRequestCatchUp": "schedule_request_catch_up",
    "SeekPartitionResponse": "seek_partition_response",
    "SeekPreview": "seek_preview",
    "SeekRequest": "seek_request",
    "SeekResponse": "seek_response",
    "SegmentPlace": "segment_place",
    "ServerStatus": "server_status",
    "ServerStatusStatus": "server_status_status",
    "SharedState": "shared_state",
    "SignalRequest": "signal_request",
    "SignalResponse": "signal_response",
    "SinkList": "sink_list",
    "SinkStatus": "sink_status",
    "SpawnRequest": "spawn_request",
    "SpawnResponse": "spawn_response",
    "StatsHistory": "stats_history",
    "StatsPoint": "stats_point",
    "StatsSummary": "stats_summary",
    "StatsSummaryEngine": "stats_summary_engine",
    "StatsSummaryNamespacesStruct": "stats_summary_namespaces_struct",
    "StatsSummarySystemStruct": "stats_summary_system_struct",
    "StatsSummaryTasksStruct": "stats_summary_tasks_struct",
    "Status": "status",
    "StatusErrors": "status_errors",
    "StatusLeases": "status_leases",
    "StatusLetters": "status_letters",
    "StatusMessages": "status_messages",
    "StatusWorker": "status_worker",
    "StoredCounts": "stored_counts",
    "StoredJob": "stored_job",
    "StoredJobPage": "stored_job_page",
    "StoredMessage": "stored_message",
    "StreamAck": "stream_ack",
    "StreamAckResultType0": "stream_ack_result_type_0",
    "StreamCycleRequest": "stream_cycle_request",
    "StreamCycleResult": "stream_cycle_result",
    "StreamPartition": "stream_partition",
    "StreamPartitionPage": "stream_partition_page",
    "StreamPushItem": "stream_push_item",
    "StreamPushResult": "stream_push_result",
    "StreamQuery": "stream_query",
    "StreamQueryDeletion": "stream_query_deletion",
    "StreamQueryList": "stream_query_list",
    "StreamQueryRequest": "stream_query_request",
    "StreamRegistration": "stream_registration",
    "StreamState": "stream_state",
    "StreamStateOp": "stream_state_op",
    "StreamStatePage": "stream_state_page",
    "StreamStateRequest": "stream_state_request",
    "StreamStateRow": "stream_state_row",
    "SubscriptionRequest": "subscription_request",
    "SubscriptionResponse": "subscription_response",
    "Switch": "switch",
    "SystemMetrics": "system_metrics",
    "SystemPoint": "system_point",
    "SystemReplica": "system_replica",
    "SystemValues": "system_values",
    "SystemValuesCPUStruct": "system_values_cpu_struct",
    "SystemValuesDatabaseStruct": "system_values_database_struct",
    "SystemValuesMemoryStruct": "system_values_memory_struct",
    "SystemValuesSharedStateStruct": "system_values_shared_state_struct",
    "TaskActivity": "task_activity",
    "TaskDefinition": "task_definition",
    "TaskDefinitionState": "task_definition_state",
    "TaskDefinitions": "task_definitions",
    "TaskErrorCause": "task_error_cause",
    "TaskErrors": "task_errors",
    "TaskFunction": "task_function",
    "TaskHealth": "task_health",
    "TaskHistory": "task_history",
    "TaskJobCounts": "task_job_counts",
    "TaskList": "task_list",
    "TaskNumbers": "task_numbers",
    "TaskPoint": "task_point",
    "TaskSchedule": "task_schedule",
    "TaskStats": "task_stats",
    "TaskStatsPage": "task_stats_page",
    "Throughput": "throughput",
    "ThroughputPoint": "throughput_point",
    "TimeRange": "time_range",
    "Timer": "timer",
    "TimerList": "timer_list",
    "TimerLookup": "timer_lookup",
    "TimerOperation": "timer_operation",
    "TimerOperationOp": "timer_operation_op",
    "TimerQueue": "timer_queue",
    "TimerQueuePage": "timer_queue_page",
    "TimerResult": "timer_result",
    "TimerResultStatus": "timer_result_status",
    "TimersRequest": "timers_request",
    "TimersResponse": "timers_response",
    "Trace": "trace",
    "TraceList": "trace_list",
    "TraceName": "trace_name",
    "TraceNameList": "trace_name_list",
    "TraceRefusal": "trace_refusal",
    "TraceRequest": "trace_request",
    "TraceResponse": "trace_response",
    "TransactionItem": "transaction_item",
    "TransactionOperation": "transaction_operation",
    "TransactionOperationType": "transaction_operation_type",
    "TransactionRequest": "transaction_request",
    "TransactionResponse": "transaction_response",
    "TransactionResponseReason": "transaction_response_reason",
    "TransactionResult": "transaction_result",
    "TransactionResultType": "transaction_result_type",
    "UnfinishedJobs": "unfinished_jobs",
    "WaitRequest": "wait_request",
    "WaitResponse": "wait_response",
    "WaitingGroup": "waiting_group",
    "WorkerList": "worker_list",
    "WorkerMetrics": "worker_metrics",
    "WorkerPoint": "worker_point",
    "WorkerRemoval": "worker_removal",
    "WorkerReport": "worker_report",
    "WorkerReportResponse": "worker_report_response",
    "WorkerReportResponsePriorities": "worker_report_response_priorities",
    "WorkerStatus": "worker_status",
    "WorkerSummary": "worker_summary",
    "WorkerTask": "worker_task",
    "Workload": "workload",
    "WorkloadNow": "workload_now",
    "WorkloadRow": "workload_row",
    "WorkloadSeries": "workload_series",
    "WorkloadSums": "workload_sums",
    "WorkloadWindow": "workload_window",
}

__all__ = (
    "AckBatchRequest",
    "AckItem",
    "AckOutputItem",
    "AckOutputsRequest",
    "AckRequest",
    "AckResult",
    "AwaitRequest",
    "AwaitRequestKind",
    "AwaitResponse",
    "BrowsedMessage",
    "BrowsedMessageQueueStatus",
    "BrowsedMessageStatus",
    "BufferStats",
    "Buffers",
    "BusStatus",
    "CanceledMessage",
    "CancellationPreview",
    "CancellationsRequest",
    "CancellationsResponse",
    "ChangedEntry",
    "ChangedEntryError",
    "ChangedPartition",
    "ChangedQuery",
    "ChangedRequest",
    "ChangedResponse",
    "Child",
    "ChildCounts",
    "ChildPage",
    "ConfigureOptions",
    "ConfigureRequest",
    "ConfigureRequestMode",
    "ConfigureResponse",
    "ConfigureResponseStorage",
    "ConsumedCursor",
    "ConsumedQueue",
    "ConsumerGroup",
    "ConsumerGroupPartition",
    "ConsumerGroupQueue",
    "ConsumerGroupState",
    "ConsumerGroupStorage",
    "CronTimes",
    "DayCount",
    "DeadLetter",
    "DeadLetterBatchRequest",
    "DeadLetterCause",
    "DeadLetterList",
    "DeadLetterMessageRequest",
    "DeadLetterMessageResponse",
    "DeadLetterPage",
    "DeadLetterSignatures",
    "DeadLetterSummary",
    "DefineJobQueueResponse",
    "DeleteDeadLettersResponse",
    "DeleteGroupResponse",
    "DeleteMessageResponse",
    "DeleteQueueResponse",
    "DeliveredLag",
    "DeliveryErrorType0",
    "DiskStatus",
    "DoctorFinding",
    "DoctorFindingSeverity",
    "DoctorReport",
    "EnqueueRequest",
    "EnqueueResponse",
    "EnqueuedJob",
    "EnsureJobQueueResponse",
    "Error",
    "ErrorSignature",
    "ExportPage",
    "ExportRecord",
    "ExtendLeasesRequest",
    "ExtendLeasesResponse",
    "ExtendRequest",
    "ExtendResponse",
    "FailedFiles",
    "FetchEntry",
    "FetchRequest",
    "FetchResponse",
    "FetchedEntry",
    "FetchedEntryError",
    "FetchedRecord",
    "FoundJob",
    "FoundJobState",
    "GetConsumerGroupResponse200",
    "GroupControlsRequest",
    "GroupControlsType0",
    "GroupCount",
    "GroupDelivery",
    "GroupDeliveryStatus",
    "GroupStats",
    "GroupStatsPage",
    "Health",
    "HealthDatabase",
    "HealthStatus",
    "Identity",
    "Job",
    "JobAwaiting",
    "JobCountStep",
    "JobCountStepCounts",
    "JobCounts",
    "JobDetails",
    "JobPage",
    "JobQuery",
    "JobRules",
    "JobSearchPage",
    "JobSelection",
    "JobState",
    "JobStateCount",
    "JobStep",
    "JobStepRequest",
    "JobWait",
    "JournalAnswer",
    "JournalBatchRequest",
    "JournalBatchResponse",
    "JournalCall",
    "JournalEntry",
    "JournalPage",
    "KVDeleteRequest",
    "KVEntry",
    "KVListRequest",
    "KVNamespace",
    "KVNamespaceList",
    "KVOperation",
    "KVOperationOp",
    "KVPage",
    "KVPutRequest",
    "KVRequest",
    "KVResponse",
    "KVResult",
    "KVSwitchRequest",
    "KVSwitches",
    "KafkaGroupType0",
    "KafkaMember",
    "KeptDeadLetter",
    "KeptDeadLetterResult",
    "KindChange",
    "KindChangePreviousKind",
    "KindChangeRequest",
    "LabelMessages",
    "LagNumbers",
    "LaggingPartition",
    "LatestMessage",
    "Leaf",
    "LeaseExtension",
    "LetterError",
    "LimitedPartition",
    "LimitedPartitionLimit",
    "LimitedPartitionPage",
    "ListJobsState",
    "ListedJob",
    "ListedJobState",
    "ListedWorker",
    "LocatedJobs",
    "LoggedOut",
    "MaintenanceStatus",
    "MaintenanceTask",
    "MaintenanceTaskList",
    "Me",
    "MemoryMetrics",
    "MessageConsumer",
    "MessageDetail",
    "MessageDetailStatus",
    "MessageList",
    "MessageMode",
    "MessageModeType",
    "MessagePoint",
    "MessageSearchPage",
    "MessageSeries",
    "MessageSeriesInterval",
    "MessageState",
    "MissingDeadLetter",
    "MissingDeadLetterResult",
    "MissingMessage",
    "MyCluster",
    "NamedTrace",
    "NamedTraceList",
    "NamespaceList",
    "NamespaceNumbers",
    "NewJob",
    "OffsetRange",
    "OpenJournalRequest",
    "OpenJournalResponse",
    "OutputRequest",
    "Overview",
    "OverviewLag",
    "OverviewMessages",
    "OverviewThroughput",
    "Pagination",
    "ParkedPoint",
    "ParkedReplicas",
    "PartitionDepth",
    "PartitionLiveness",
    "PartitionPage",
    "PartitionState",
    "PartitionStatus",
    "Percentiles",
    "PeriodicSchedule",
    "PeriodicScheduleCatchUp",
    "PeriodicScheduleStatus",
    "Pin",
    "PinPage",
    "PoolMetrics",
    "PopAutopilot",
    "PopResponse",
    "PopSwitch",
    "PoppedMessage",
    "PostgresStats",
    "PostgresStatsActiveQueriesItem",
    "PostgresStatsAutovacuumStatusItem",
    "PostgresStatsBufferConfig",
    "PostgresStatsBufferUsage",
    "PostgresStatsCacheSummary",
    "PostgresStatsDatabase",
    "PostgresStatsDatabaseCache",
    "PostgresStatsDeadTuplesItem",
    "PostgresStatsHotUpdatesItem",
    "PostgresStatsIndexCacheItem",
    "PostgresStatsTableCacheItem",
    "PostgresStatsTableSizesItem",
    "Probe",
    "ProbeStatus",
    "ProcessMetrics",
    "ProcessorShares",
    "ProgressRequest",
    "PurgeResponse",
    "PushItem",
    "PushRequest",
    "PushResult",
    "PushResultStatus",
    "PushSwitchResult",
    "QueueCounts",
    "QueueDefinition",
    "QueueDeletionPreview",
    "QueueDepth",
    "QueueDetail",
    "QueueDetailKind",
    "QueueIdentity",
    "QueueLagPoint",
    "QueueList",
    "QueueLiveness",
    "QueueOps",
    "QueueOpsPoint",
    "QueueOption",
    "QueueOptionList",
    "QueueOptionListKind",
    "QueueOptionType",
    "QueueOptions",
    "QueuePartition",
    "QueuePause",
    "QueueSegments",
    "QueueSettings",
    "QueueStats",
    "QueueStatsPage",
    "QueueStatus",
    "QueueStatusConfig",
    "QueueStatusItem",
    "QueueStatusList",
    "QueueStatusTotalsDoc",
    "QueueSummary",
    "QueueTask",
    "QueueTotalsList",
    "RateLimitType0",
    "RecordResultRequest",
    "RecordResultResponse",
    "RedriveJobRequest",
    "RedriveJobResponse",
    "RedriveResponse",
    "RedriveResult",
    "RedriveResultResult",
    "RefusalRequest",
    "RefusalResponse",
    "ReopenRequest",
    "ReopenRequestKind",
    "ReplayFailure",
    "ReplayFailureResult",
    "ReplayRequest",
    "ReplayResponse",
    "ReplayResponseResult",
    "ReplayedAs",
    "ReplayedAsStatus",
    "Replica",
    "ReportedSchedule",
    "ReportedTask",
    "RequestCounts",
    "RequestEfficiency",
    "ReservationRequest",
    "RetentionBucket",
    "RetentionBucketRules",
    "RetentionCompaction",
    "RetentionCut",
    "RetentionDeadLetters",
    "RetentionDeleted",
    "RetentionDeletedRules",
    "RetentionGrouped",
    "RetentionGroupedRules",
    "RetentionHashes",
    "RetentionPreview",
    "RetentionRange",
    "RetentionRuleDone",
    "RetentionRuleSum",
    "RetentionRules",
    "RetentionSeries",
    "RetentionStatus",
    "RetentionSums",
    "RetireDefinitionRequest",
    "RetryCount",
    "ScheduleDeletion",
    "ScheduleFiring",
    "SchedulePage",
    "ScheduleRequest",
    "ScheduleRequestCatchUp",
    "SeekPartitionResponse",
    "SeekPreview",
    "SeekRequest",
    "SeekResponse",
    "SegmentPlace",
    "ServerStatus",
    "ServerStatusStatus",
    "SharedState",
    "SignalRequest",
    "SignalResponse",
    "SinkList",
    "SinkStatus",
    "SpawnRequest",
    "SpawnResponse",
    "StatsHistory",
    "StatsPoint",
    "StatsSummary",
    "StatsSummaryEngine",
    "StatsSummaryNamespacesStruct",
    "StatsSummarySystemStruct",
    "StatsSummaryTasksStruct",
    "Status",
    "StatusErrors",
    "StatusLeases",
    "StatusLetters",
    "StatusMessages",
    "StatusWorker",
    "StoredCounts",
    "StoredJob",
    "StoredJobPage",
    "StoredMessage",
    "StreamAck",
    "StreamAckResultType0",
    "StreamCycleRequest",
    "StreamCycleResult",
    "StreamPartition",
    "StreamPartitionPage",
    "StreamPushItem",
    "StreamPushResult",
    "StreamQuery",
    "StreamQueryDeletion",
    "StreamQueryList",
    "StreamQueryRequest",
    "StreamRegistration",
    "StreamState",
    "StreamStateOp",
    "StreamStatePage",
    "StreamStateRequest",
    "StreamStateRow",
    "SubscriptionRequest",
    "SubscriptionResponse",
    "Switch",
    "SystemMetrics",
    "SystemPoint",
    "SystemReplica",
    "SystemValues",
    "SystemValuesCPUStruct",
    "SystemValuesDatabaseStruct",
    "SystemValuesMemoryStruct",
    "SystemValuesSharedStateStruct",
    "TaskActivity",
    "TaskDefinition",
    "TaskDefinitionState",
    "TaskDefinitions",
    "TaskErrorCause",
    "TaskErrors",
    "TaskFunction",
    "TaskHealth",
    "TaskHistory",
    "TaskJobCounts",
    "TaskList",
    "TaskNumbers",
    "TaskPoint",
    "TaskSchedule",
    "TaskStats",
    "TaskStatsPage",
    "Throughput",
    "ThroughputPoint",
    "TimeRange",
    "Timer",
    "TimerList",
    "TimerLookup",
    "TimerOperation",
    "TimerOperationOp",
    "TimerQueue",
    "TimerQueuePage",
    "TimerResult",
    "TimerResultStatus",
    "TimersRequest",
    "TimersResponse",
    "Trace",
    "TraceList",
    "TraceName",
    "TraceNameList",
    "TraceRefusal",
    "TraceRequest",
    "TraceResponse",
    "TransactionItem",
    "TransactionOperation",
    "TransactionOperationType",
    "TransactionRequest",
    "TransactionResponse",
    "TransactionResponseReason",
    "TransactionResult",
    "TransactionResultType",
    "UnfinishedJobs",
    "WaitRequest",
    "WaitResponse",
    "WaitingGroup",
    "WorkerList",
    "WorkerMetrics",
    "WorkerPoint",
    "WorkerRemoval",
    "WorkerReport",
    "WorkerReportResponse",
    "WorkerReportResponsePriorities",
    "WorkerStatus",
    "WorkerSummary",
    "WorkerTask",
    "Workload",
    "WorkloadNow",
    "WorkloadRow",
    "WorkloadSeries",
    "WorkloadSums",
    "WorkloadWindow",
)

if TYPE_CHECKING:
    from .ack_batch_request import AckBatchRequest
    from .ack_item import AckItem
    from .ack_output_item import AckOutputItem
    from .ack_outputs_request import AckOutputsRequest
    from .ack_request import AckRequest
    from .ack_result import AckResult
    from .await_request import AwaitRequest
    from .await_request_kind import AwaitRequestKind
    from .await_response import AwaitResponse
    from .browsed_message import BrowsedMessage
    from .browsed_message_queue_status import BrowsedMessageQueueStatus
    from .browsed_message_status import BrowsedMessageStatus
    from .buffer_stats import BufferStats
    from .buffers import Buffers
    from .bus_status import BusStatus
    from .canceled_message import CanceledMessage
    from .cancellation_preview import CancellationPreview
    from .cancellations_request import CancellationsRequest
    from .cancellations_response import CancellationsResponse
    from .changed_entry import ChangedEntry
    from .changed_entry_error import ChangedEntryError
    from .changed_partition import ChangedPartition
    from .changed_query import ChangedQuery
    from .changed_request import ChangedRequest
    from .changed_response import ChangedResponse
    from .child import Child
    from .child_counts import ChildCounts
    from .child_page import ChildPage
    from .configure_options import ConfigureOptions
    from .configure_request import ConfigureRequest
    from .configure_request_mode import ConfigureRequestMode
    from .configure_response import ConfigureResponse
    from .configure_response_storage import ConfigureResponseStorage
    from .consumed_cursor import ConsumedCursor
    from .consumed_queue import ConsumedQueue
    from .consumer_group import ConsumerGroup
    from .consumer_group_partition import ConsumerGroupPartition
    from .consumer_group_queue import ConsumerGroupQueue
    from .consumer_group_state import ConsumerGroupState
    from .consumer_group_storage import ConsumerGroupStorage
    from .cron_times import CronTimes
    from .day_count import DayCount
    from .dead_letter import DeadLetter
    from .dead_letter_batch_request import DeadLetterBatchRequest
    from .dead_letter_cause import DeadLetterCause
    from .dead_letter_list import DeadLetterList
    from .dead_letter_message_request import DeadLetterMessageRequest
    from .dead_letter_message_response import DeadLetterMessageResponse
    from .dead_letter_page import DeadLetterPage
    from .dead_letter_signatures import DeadLetterSignatures
    from .dead_letter_summary import DeadLetterSummary
    from .define_job_queue_response import DefineJobQueueResponse
    from .delete_dead_letters_response import DeleteDeadLettersResponse
    from .delete_group_response import DeleteGroupResponse
    from .delete_message_response import DeleteMessageResponse
    from .delete_queue_response import DeleteQueueResponse
    from .delivered_lag import DeliveredLag
    from .delivery_error_type_0 import DeliveryErrorType0
    from .disk_status import DiskStatus
    from .doctor_finding import DoctorFinding
    from .doctor_finding_severity import DoctorFindingSeverity
    from .doctor_report import DoctorReport
    from .enqueue_request import EnqueueRequest
    from .enqueue_response import EnqueueResponse
    from .enqueued_job import EnqueuedJob
    from .ensure_job_queue_response import EnsureJobQueueResponse
    from .error import Error
    from .error_signature import ErrorSignature
    from .export_page import ExportPage
    from .export_record import ExportRecord
    from .extend_leases_request import ExtendLeasesRequest
    from .extend_leases_response import ExtendLeasesResponse
    from .extend_request import ExtendRequest
    from .extend_response import ExtendResponse
    from .failed_files import FailedFiles
    from .fetch_entry import FetchEntry
    from .fetch_request import FetchRequest
    from .fetch_response import FetchResponse
    from .fetched_entry import FetchedEntry
    from .fetched_entry_error import FetchedEntryError
    from .fetched_record import FetchedRecord
    from .found_job import FoundJob
    from .found_job_state import FoundJobState
    from .get_consumer_group_response_200 import GetConsumerGroupResponse200
    from .group_controls_request import GroupControlsRequest
    from .group_controls_type_0 import GroupControlsType0
    from .group_count import GroupCount
    from .group_delivery import GroupDelivery
    from .group_delivery_status import GroupDeliveryStatus
    from .group_stats import GroupStats
    from .group_stats_page import GroupStatsPage
    from .health import Health
    from .health_database import HealthDatabase
    from .health_status import HealthStatus
    from .identity import Identity
    from .job import Job
    from .job_awaiting import JobAwaiting
    from .job_count_step import JobCountStep
    from .job_count_step_counts import JobCountStepCounts
    from .job_counts import JobCounts
    from .job_details import JobDetails
    from .job_page import JobPage
    from .job_query import JobQuery
    from .job_rules import JobRules
    from .job_search_page import JobSearchPage
    from .job_selection import JobSelection
    from .job_state import JobState
    from .job_state_count import JobStateCount
    from .job_step import JobStep
    from .job_step_request import JobStepRequest
    from .job_wait import JobWait
    from .journal_answer import JournalAnswer
    from .journal_batch_request import JournalBatchRequest
    from .journal_batch_response import JournalBatchResponse
    from .journal_call import JournalCall
    from .journal_entry import JournalEntry
    from .journal_page import JournalPage
    from .kafka_group_type_0 import KafkaGroupType0
    from .kafka_member import KafkaMember
    from .kept_dead_letter import KeptDeadLetter
    from .kept_dead_letter_result import KeptDeadLetterResult
    from .kind_change import KindChange
    from .kind_change_previous_kind import KindChangePreviousKind
    from .kind_change_request import KindChangeRequest
    from .kv_delete_request import KVDeleteRequest
    from .kv_entry import KVEntry
    from .kv_list_request import KVListRequest
    from .kv_namespace import KVNamespace
    from .kv_namespace_list import KVNamespaceList
    from .kv_operation import KVOperation
    from .kv_operation_op import KVOperationOp
    from .kv_page import KVPage
    from .kv_put_request import KVPutRequest
    from .kv_request import KVRequest
    from .kv_response import KVResponse
    from .kv_result import KVResult
    from .kv_switch_request import KVSwitchRequest
    from .kv_switches import KVSwitches
    from .label_messages import LabelMessages
    from .lag_numbers import LagNumbers
    from .lagging_partition import LaggingPartition
    from .latest_message import LatestMessage
    from .leaf import Leaf
    from .lease_extension import LeaseExtension
    from .letter_error import LetterError
    from .limited_partition import LimitedPartition
    from .limited_partition_limit import LimitedPartitionLimit
    from .limited_partition_page import LimitedPartitionPage
    from .list_jobs_state import ListJobsState
    from .listed_job import ListedJob
    from .listed_job_state import ListedJobState
    from .listed_worker import ListedWorker
    from .located_jobs import LocatedJobs
    from .logged_out import LoggedOut
    from .maintenance_status import MaintenanceStatus
    from .maintenance_task import MaintenanceTask
    from .maintenance_task_list import MaintenanceTaskList
    from .me import Me
    from .memory_metrics import MemoryMetrics
    from .message_consumer import MessageConsumer
    from .message_detail import MessageDetail
    from .message_detail_status import MessageDetailStatus
    from .message_list import MessageList
    from .message_mode import MessageMode
    from .message_mode_type import MessageModeType
    from .message_point import MessagePoint
    from .message_search_page import MessageSearchPage
    from .message_series import MessageSeries
    from .message_series_interval import MessageSeriesInterval
    from .message_state import MessageState
    from .missing_dead_letter import MissingDeadLetter
    from .missing_dead_letter_result import MissingDeadLetterResult
    from .missing_message import MissingMessage
    from .my_cluster import MyCluster
    from .named_trace import NamedTrace
    from .named_trace_list import NamedTraceList
    from .namespace_list import NamespaceList
    from .namespace_numbers import NamespaceNumbers
    from .new_job import NewJob
    from .offset_range import OffsetRange
    from .open_journal_request import OpenJournalRequest
    from .open_journal_response import OpenJournalResponse
    from .output_request import OutputRequest
    from .overview import Overview
    from .overview_lag import OverviewLag
    from .overview_messages import OverviewMessages
    from .overview_throughput import OverviewThroughput
    from .pagination import Pagination
    from .parked_point import ParkedPoint
    from .parked_replicas import ParkedReplicas
    from .partition_depth import PartitionDepth
    from .partition_liveness import PartitionLiveness
    from .partition_page import PartitionPage
    from .partition_state import PartitionState
    from .partition_status import PartitionStatus
    from .percentiles import Percentiles
    from .periodic_schedule import PeriodicSchedule
    from .periodic_schedule_catch_up import PeriodicScheduleCatchUp
    from .periodic_schedule_status import PeriodicScheduleStatus
    from .pin import Pin
    from .pin_page import PinPage
    from .pool_metrics import PoolMetrics
    from .pop_autopilot import PopAutopilot
    from .pop_response import PopResponse
    from .pop_switch import PopSwitch
    from .popped_message import PoppedMessage
    from .postgres_stats import PostgresStats
    from .postgres_stats_active_queries_item import PostgresStatsActiveQueriesItem
    from .postgres_stats_autovacuum_status_item import PostgresStatsAutovacuumStatusItem
    from .postgres_stats_buffer_config import PostgresStatsBufferConfig
    from .postgres_stats_buffer_usage import PostgresStatsBufferUsage
    from .postgres_stats_cache_summary import PostgresStatsCacheSummary
    from .postgres_stats_database import PostgresStatsDatabase
    from .postgres_stats_database_cache import PostgresStatsDatabaseCache
    from .postgres_stats_dead_tuples_item import PostgresStatsDeadTuplesItem
    from .postgres_stats_hot_updates_item import PostgresStatsHotUpdatesItem
    from .postgres_stats_index_cache_item import PostgresStatsIndexCacheItem
    from .postgres_stats_table_cache_item import PostgresStatsTableCacheItem
    from .postgres_stats_table_sizes_item import PostgresStatsTableSizesItem
    from .probe import Probe
    from .probe_status import ProbeStatus
    from .process_metrics import ProcessMetrics
    from .processor_shares import ProcessorShares
    from .progress_request import ProgressRequest
    from .purge_response import PurgeResponse
    from .push_item import PushItem
    from .push_request import PushRequest
    from .push_result import PushResult
    from .push_result_status import PushResultStatus
    from .push_switch_result import PushSwitchResult
    from .queue_counts import QueueCounts
    from .queue_definition import QueueDefinition
    from .queue_deletion_preview import QueueDeletionPreview
    from .queue_depth import QueueDepth
    from .queue_detail import QueueDetail
    from .queue_detail_kind import QueueDetailKind
    from .queue_identity import QueueIdentity
    from .queue_lag_point import QueueLagPoint
    from .queue_list import QueueList
    from .queue_liveness import QueueLiveness
    from .queue_ops import QueueOps
    from .queue_ops_point import QueueOpsPoint
    from .queue_option import QueueOption
    from .queue_option_list import QueueOptionList
    from .queue_option_list_kind import QueueOptionListKind
    from .queue_option_type import QueueOptionType
    from .queue_options import QueueOptions
    from .queue_partition import QueuePartition
    from .queue_pause import QueuePause
    from .queue_segments import QueueSegments
    from .queue_settings import QueueSettings
    from .queue_stats import QueueStats
    from .queue_stats_page import QueueStatsPage
    from .queue_status import QueueStatus
    from .queue_status_config import QueueStatusConfig
    from .queue_status_item import QueueStatusItem
    from .queue_status_list import QueueStatusList
    from .queue_status_totals_doc import QueueStatusTotalsDoc
    from .queue_summary import QueueSummary
    from .queue_task import QueueTask
    from .queue_totals_list import QueueTotalsList
    from .rate_limit_type_0 import RateLimitType0
    from .record_result_request import RecordResultRequest
    from .record_result_response import RecordResultResponse
    from .redrive_job_request import RedriveJobRequest
    from .redrive_job_response import RedriveJobResponse
    from .redrive_response import RedriveResponse
    from .redrive_result import RedriveResult
    from .redrive_result_result import RedriveResultResult
    from .refusal_request import RefusalRequest
    from .refusal_response import RefusalResponse
    from .reopen_request import ReopenRequest
    from .reopen_request_kind import ReopenRequestKind
    from .replay_failure import ReplayFailure
    from .replay_failure_result import ReplayFailureResult
    from .replay_request import ReplayRequest
    from .replay_response import ReplayResponse
    from .replay_response_result import ReplayResponseResult
    from .replayed_as import ReplayedAs
    from .replayed_as_status import ReplayedAsStatus
    from .replica import Replica
    from .reported_schedule import ReportedSchedule
    from .reported_task import ReportedTask
    from .request_counts import RequestCounts
    from .request_efficiency import RequestEfficiency
    from .reservation_request import ReservationRequest
    from .retention_bucket import RetentionBucket
    from .retention_bucket_rules import RetentionBucketRules
    from .retention_compaction import RetentionCompaction
    from .retention_cut import RetentionCut
    from .retention_dead_letters import RetentionDeadLetters
    from .retention_deleted import RetentionDeleted
    from .retention_deleted_rules import RetentionDeletedRules
    from .retention_grouped import RetentionGrouped
    from .retention_grouped_rules import RetentionGroupedRules
    from .retention_hashes import RetentionHashes
    from .retention_preview import RetentionPreview
    from .retention_range import RetentionRange
    from .retention_rule_done import RetentionRuleDone
    from .retention_rule_sum import RetentionRuleSum
    from .retention_rules import RetentionRules
    from .retention_series import RetentionSeries
    from .retention_status import RetentionStatus
    from .retention_sums import RetentionSums
    from .retire_definition_request import RetireDefinitionRequest
    from .retry_count import RetryCount
    from .schedule_deletion import ScheduleDeletion
    from .schedule_firing import ScheduleFiring
    from .schedule_page import SchedulePage
    from .schedule_request import ScheduleRequest
    from .schedule_request_catch_up import ScheduleRequestCatchUp
    from .seek_partition_response import SeekPartitionResponse
    from .seek_preview import SeekPreview
    from .seek_request import SeekRequest
    from .seek_response import SeekResponse
    from .segment_place import SegmentPlace
    from .server_status import ServerStatus
    from .server_status_status import ServerStatusStatus
    from .shared_state import SharedState
    from .signal_request import SignalRequest
    from .signal_response import SignalResponse
    from .sink_list import SinkList
    from .sink_status import SinkStatus
    from .spawn_request import SpawnRequest
    from .spawn_response import SpawnResponse
    from .stats_history import StatsHistory
    from .stats_point import StatsPoint
    from .stats_summary import StatsSummary
    from .stats_summary_engine import StatsSummaryEngine
    from .stats_summary_namespaces_struct import StatsSummaryNamespacesStruct
    from .stats_summary_system_struct import StatsSummarySystemStruct
    from .stats_summary_tasks_struct import StatsSummaryTasksStruct
    from .status import Status
    from .status_errors import StatusErrors
    from .status_leases import StatusLeases
    from .status_letters import StatusLetters
    from .status_messages import StatusMessages
    from .status_worker import StatusWorker
    from .stored_counts import StoredCounts
    from .stored_job import StoredJob
    from .stored_job_page import StoredJobPage
    from .stored_message import StoredMessage
    from .stream_ack import StreamAck
    from .stream_ack_result_type_0 import StreamAckResultType0
    from .stream_cycle_request import StreamCycleRequest
    from .stream_cycle_result import StreamCycleResult
    from .stream_partition import StreamPartition
    from .stream_partition_page import StreamPartitionPage
    from .stream_push_item import StreamPushItem
    from .stream_push_result import StreamPushResult
    from .stream_query import StreamQuery
    from .stream_query_deletion import StreamQueryDeletion
    from .stream_query_list import StreamQueryList
    from .stream_query_request import StreamQueryRequest
    from .stream_registration import StreamRegistration
    from .stream_state import StreamState
    from .stream_state_op import StreamStateOp
    from .stream_state_page import StreamStatePage
    from .stream_state_request import StreamStateRequest
    from .stream_state_row import StreamStateRow
    from .subscription_request import SubscriptionRequest
    from .subscription_response import SubscriptionResponse
    from .switch import Switch
    from .system_metrics import SystemMetrics
    from .system_point import SystemPoint
    from .system_replica import SystemReplica
    from .system_values import SystemValues
    from .system_values_cpu_struct import SystemValuesCPUStruct
    from .system_values_database_struct import SystemValuesDatabaseStruct
    from .system_values_memory_struct import SystemValuesMemoryStruct
    from .system_values_shared_state_struct import SystemValuesSharedStateStruct
    from .task_activity import TaskActivity
    from .task_definition import TaskDefinition
    from .task_definition_state import TaskDefinitionState
    from .task_definitions import TaskDefinitions
    from .task_error_cause import TaskErrorCause
    from .task_errors import TaskErrors
    from .task_function import TaskFunction
    from .task_health import TaskHealth
    from .task_history import TaskHistory
    from .task_job_counts import TaskJobCounts
    from .task_list import TaskList
    from .task_numbers import TaskNumbers
    from .task_point import TaskPoint
    from .task_schedule import TaskSchedule
    from .task_stats import TaskStats
    from .task_stats_page import TaskStatsPage
    from .throughput import Throughput
    from .throughput_point import ThroughputPoint
    from .time_range import TimeRange
    from .timer import Timer
    from .timer_list import TimerList
    from .timer_lookup import TimerLookup
    from .timer_operation import TimerOperation
    from .timer_operation_op import TimerOperationOp
    from .timer_queue import TimerQueue
    from .timer_queue_page import TimerQueuePage
    from .timer_result import TimerResult
    from .timer_result_status import TimerResultStatus
    from .timers_request import TimersRequest
    from .timers_response import TimersResponse
    from .trace import Trace
    from .trace_list import TraceList
    from .trace_name import TraceName
    from .trace_name_list import TraceNameList
    from .trace_refusal import TraceRefusal
    from .trace_request import TraceRequest
    from .trace_response import TraceResponse
    from .transaction_item import TransactionItem
    from .transaction_operation import TransactionOperation
    from .transaction_operation_type import TransactionOperationType
    from .transaction_request import TransactionRequest
    from .transaction_response import TransactionResponse
    from .transaction_response_reason import TransactionResponseReason
    from .transaction_result import TransactionResult
    from .transaction_result_type import TransactionResultType
    from .unfinished_jobs import UnfinishedJobs
    from .wait_request import WaitRequest
    from .wait_response import WaitResponse
    from .waiting_group import WaitingGroup
    from .worker_list import WorkerList
    from .worker_metrics import WorkerMetrics
    from .worker_point import WorkerPoint
    from .worker_removal import WorkerRemoval
    from .worker_report import WorkerReport
    from .worker_report_response import WorkerReportResponse
    from .worker_report_response_priorities import WorkerReportResponsePriorities
    from .worker_status import WorkerStatus
    from .worker_summary import WorkerSummary
    from .worker_task import WorkerTask
    from .workload import Workload
    from .workload_now import WorkloadNow
    from .workload_row import WorkloadRow
    from .workload_series import WorkloadSeries
    from .workload_sums import WorkloadSums
    from .workload_window import WorkloadWindow
else:

    def __getattr__(name: str) -> object:
        if name in _MODULES:
            value = globals()[name] = getattr(
                import_module(f".{_MODULES[name]}", __name__), name
            )
            return value
        if name in _MODULES.values():
            return import_module(f".{name}", __name__)
        raise AttributeError(f"module {__name__!r} has no attribute {name!r}")

    def __dir__() -> list[str]:
        return sorted({*globals(), *_MODULES, *_MODULES.values()})
