"""Contains all the data models used in inputs/outputs

Each model is imported when it is first used, because defining all of them takes several times as long as importing the
rest of the client.
"""

import copyreg

from ..types import Unset

# == and to_dict recognize only the instance UNSET, so a pickle or a copy of a model must refer to it.
copyreg.pickle(Unset, lambda _: "UNSET")

lazy from .ack_batch_request import AckBatchRequest
lazy from .ack_item import AckItem
lazy from .ack_output_item import AckOutputItem
lazy from .ack_outputs_request import AckOutputsRequest
lazy from .ack_request import AckRequest
lazy from .ack_result import AckResult
lazy from .await_request import AwaitRequest
lazy from .await_request_kind import AwaitRequestKind
lazy from .await_response import AwaitResponse
lazy from .browsed_message import BrowsedMessage
lazy from .browsed_message_queue_status import BrowsedMessageQueueStatus
lazy from .browsed_message_status import BrowsedMessageStatus
lazy from .buffer_stats import BufferStats
lazy from .buffers import Buffers
lazy from .bus_status import BusStatus
lazy from .canceled_message import CanceledMessage
lazy from .cancellation_preview import CancellationPreview
lazy from .cancellations_request import CancellationsRequest
lazy from .cancellations_response import CancellationsResponse
lazy from .changed_entry import ChangedEntry
lazy from .changed_entry_error import ChangedEntryError
lazy from .changed_partition import ChangedPartition
lazy from .changed_query import ChangedQuery
lazy from .changed_request import ChangedRequest
lazy from .changed_response import ChangedResponse
lazy from .child import Child
lazy from .child_counts import ChildCounts
lazy from .child_page import ChildPage
lazy from .configure_options import ConfigureOptions
lazy from .configure_request import ConfigureRequest
lazy from .configure_request_mode import ConfigureRequestMode
lazy from .configure_response import ConfigureResponse
lazy from .configure_response_storage import ConfigureResponseStorage
lazy from .consumed_cursor import ConsumedCursor
lazy from .consumed_queue import ConsumedQueue
lazy from .consumer_group import ConsumerGroup
lazy from .consumer_group_partition import ConsumerGroupPartition
lazy from .consumer_group_queue import ConsumerGroupQueue
lazy from .consumer_group_state import ConsumerGroupState
lazy from .consumer_group_storage import ConsumerGroupStorage
lazy from .cron_times import CronTimes
lazy from .day_count import DayCount
lazy from .dead_letter import DeadLetter
lazy from .dead_letter_batch_request import DeadLetterBatchRequest
lazy from .dead_letter_cause import DeadLetterCause
lazy from .dead_letter_list import DeadLetterList
lazy from .dead_letter_message_request import DeadLetterMessageRequest
lazy from .dead_letter_message_response import DeadLetterMessageResponse
lazy from .dead_letter_page import DeadLetterPage
lazy from .dead_letter_signatures import DeadLetterSignatures
lazy from .dead_letter_summary import DeadLetterSummary
lazy from .define_job_queue_response import DefineJobQueueResponse
lazy from .delete_dead_letters_response import DeleteDeadLettersResponse
lazy from .delete_group_response import DeleteGroupResponse
lazy from .delete_message_response import DeleteMessageResponse
lazy from .delete_queue_response import DeleteQueueResponse
lazy from .delivered_lag import DeliveredLag
lazy from .delivery_error_type_0 import DeliveryErrorType0
lazy from .disk_status import DiskStatus
lazy from .doctor_finding import DoctorFinding
lazy from .doctor_finding_severity import DoctorFindingSeverity
lazy from .doctor_report import DoctorReport
lazy from .emit_request import EmitRequest
lazy from .emit_response import EmitResponse
lazy from .emit_result import EmitResult
lazy from .emitted_batch import EmittedBatch
lazy from .emitted_item import EmittedItem
lazy from .emitted_page import EmittedPage
lazy from .end_mailbox_response import EndMailboxResponse
lazy from .enqueue_request import EnqueueRequest
lazy from .enqueue_response import EnqueueResponse
lazy from .enqueued_job import EnqueuedJob
lazy from .ensure_job_queue_response import EnsureJobQueueResponse
lazy from .error import Error
lazy from .error_signature import ErrorSignature
lazy from .export_page import ExportPage
lazy from .export_record import ExportRecord
lazy from .extend_leases_request import ExtendLeasesRequest
lazy from .extend_leases_response import ExtendLeasesResponse
lazy from .extend_request import ExtendRequest
lazy from .extend_response import ExtendResponse
lazy from .failed_files import FailedFiles
lazy from .fetch_entry import FetchEntry
lazy from .fetch_request import FetchRequest
lazy from .fetch_response import FetchResponse
lazy from .fetched_entry import FetchedEntry
lazy from .fetched_entry_error import FetchedEntryError
lazy from .fetched_record import FetchedRecord
lazy from .found_job import FoundJob
lazy from .found_job_state import FoundJobState
lazy from .get_consumer_group_response_200 import GetConsumerGroupResponse200
lazy from .group_controls_request import GroupControlsRequest
lazy from .group_controls_type_0 import GroupControlsType0
lazy from .group_count import GroupCount
lazy from .group_delivery import GroupDelivery
lazy from .group_delivery_status import GroupDeliveryStatus
lazy from .group_stats import GroupStats
lazy from .group_stats_page import GroupStatsPage
lazy from .health import Health
lazy from .health_database import HealthDatabase
lazy from .health_status import HealthStatus
lazy from .held_partition import HeldPartition
lazy from .hold_request import HoldRequest
lazy from .hold_response import HoldResponse
lazy from .holds_type_0 import HoldsType0
lazy from .identity import Identity
lazy from .job import Job
lazy from .job_awaiting import JobAwaiting
lazy from .job_count_step import JobCountStep
lazy from .job_count_step_counts import JobCountStepCounts
lazy from .job_counts import JobCounts
lazy from .job_details import JobDetails
lazy from .job_lease import JobLease
lazy from .job_page import JobPage
lazy from .job_query import JobQuery
lazy from .job_rules import JobRules
lazy from .job_search_page import JobSearchPage
lazy from .job_selection import JobSelection
lazy from .job_state import JobState
lazy from .job_state_count import JobStateCount
lazy from .job_step import JobStep
lazy from .job_step_request import JobStepRequest
lazy from .job_update import JobUpdate
lazy from .job_wait import JobWait
lazy from .journal_answer import JournalAnswer
lazy from .journal_batch_request import JournalBatchRequest
lazy from .journal_batch_response import JournalBatchResponse
lazy from .journal_call import JournalCall
lazy from .journal_entry import JournalEntry
lazy from .journal_page import JournalPage
lazy from .kafka_group_type_0 import KafkaGroupType0
lazy from .kafka_member import KafkaMember
lazy from .kept_dead_letter import KeptDeadLetter
lazy from .kept_dead_letter_result import KeptDeadLetterResult
lazy from .kind_change import KindChange
lazy from .kind_change_previous_kind import KindChangePreviousKind
lazy from .kind_change_request import KindChangeRequest
lazy from .kv_delete_request import KVDeleteRequest
lazy from .kv_entry import KVEntry
lazy from .kv_list_request import KVListRequest
lazy from .kv_namespace import KVNamespace
lazy from .kv_namespace_list import KVNamespaceList
lazy from .kv_operation import KVOperation
lazy from .kv_operation_op import KVOperationOp
lazy from .kv_page import KVPage
lazy from .kv_put_request import KVPutRequest
lazy from .kv_request import KVRequest
lazy from .kv_response import KVResponse
lazy from .kv_result import KVResult
lazy from .kv_switch_request import KVSwitchRequest
lazy from .kv_switches import KVSwitches
lazy from .label_messages import LabelMessages
lazy from .lag_numbers import LagNumbers
lazy from .lagging_partition import LaggingPartition
lazy from .latest_message import LatestMessage
lazy from .leaf import Leaf
lazy from .lease_extension import LeaseExtension
lazy from .letter_error import LetterError
lazy from .limited_partition import LimitedPartition
lazy from .limited_partition_limit import LimitedPartitionLimit
lazy from .limited_partition_page import LimitedPartitionPage
lazy from .list_jobs_state import ListJobsState
lazy from .listed_job import ListedJob
lazy from .listed_job_state import ListedJobState
lazy from .listed_worker import ListedWorker
lazy from .located_jobs import LocatedJobs
lazy from .logged_out import LoggedOut
lazy from .mailbox_value import MailboxValue
lazy from .maintenance_status import MaintenanceStatus
lazy from .maintenance_task import MaintenanceTask
lazy from .maintenance_task_list import MaintenanceTaskList
lazy from .me import Me
lazy from .memory_metrics import MemoryMetrics
lazy from .message_consumer import MessageConsumer
lazy from .message_detail import MessageDetail
lazy from .message_detail_status import MessageDetailStatus
lazy from .message_list import MessageList
lazy from .message_mode import MessageMode
lazy from .message_mode_type import MessageModeType
lazy from .message_point import MessagePoint
lazy from .message_search_page import MessageSearchPage
lazy from .message_series import MessageSeries
lazy from .message_series_interval import MessageSeriesInterval
lazy from .message_state import MessageState
lazy from .missing_dead_letter import MissingDeadLetter
lazy from .missing_dead_letter_result import MissingDeadLetterResult
lazy from .missing_message import MissingMessage
lazy from .my_cluster import MyCluster
lazy from .named_trace import NamedTrace
lazy from .named_trace_list import NamedTraceList
lazy from .namespace_list import NamespaceList
lazy from .namespace_numbers import NamespaceNumbers
lazy from .new_job import NewJob
lazy from .offset_range import OffsetRange
lazy from .open_journal_request import OpenJournalRequest
lazy from .open_journal_response import OpenJournalResponse
lazy from .output_request import OutputRequest
lazy from .overview import Overview
lazy from .overview_lag import OverviewLag
lazy from .overview_messages import OverviewMessages
lazy from .overview_throughput import OverviewThroughput
lazy from .pagination import Pagination
lazy from .parked_point import ParkedPoint
lazy from .parked_replicas import ParkedReplicas
lazy from .partition_depth import PartitionDepth
lazy from .partition_liveness import PartitionLiveness
lazy from .partition_page import PartitionPage
lazy from .partition_state import PartitionState
lazy from .partition_status import PartitionStatus
lazy from .percentiles import Percentiles
lazy from .periodic_schedule import PeriodicSchedule
lazy from .periodic_schedule_catch_up import PeriodicScheduleCatchUp
lazy from .periodic_schedule_status import PeriodicScheduleStatus
lazy from .pin import Pin
lazy from .pin_page import PinPage
lazy from .pool_metrics import PoolMetrics
lazy from .pop_autopilot import PopAutopilot
lazy from .pop_response import PopResponse
lazy from .pop_switch import PopSwitch
lazy from .popped_message import PoppedMessage
lazy from .postgres_stats import PostgresStats
lazy from .postgres_stats_active_queries_item import PostgresStatsActiveQueriesItem
lazy from .postgres_stats_autovacuum_status_item import (
    PostgresStatsAutovacuumStatusItem,
)
lazy from .postgres_stats_buffer_config import PostgresStatsBufferConfig
lazy from .postgres_stats_buffer_usage import PostgresStatsBufferUsage
lazy from .postgres_stats_cache_summary import PostgresStatsCacheSummary
lazy from .postgres_stats_database import PostgresStatsDatabase
lazy from .postgres_stats_database_cache import PostgresStatsDatabaseCache
lazy from .postgres_stats_dead_tuples_item import PostgresStatsDeadTuplesItem
lazy from .postgres_stats_hot_updates_item import PostgresStatsHotUpdatesItem
lazy from .postgres_stats_index_cache_item import PostgresStatsIndexCacheItem
lazy from .postgres_stats_table_cache_item import PostgresStatsTableCacheItem
lazy from .postgres_stats_table_sizes_item import PostgresStatsTableSizesItem
lazy from .priority_wait_request import PriorityWaitRequest
lazy from .priority_wait_response import PriorityWaitResponse
lazy from .probe import Probe
lazy from .probe_status import ProbeStatus
lazy from .process_metrics import ProcessMetrics
lazy from .processor_shares import ProcessorShares
lazy from .progress_request import ProgressRequest
lazy from .purge_response import PurgeResponse
lazy from .push_item import PushItem
lazy from .push_request import PushRequest
lazy from .push_result import PushResult
lazy from .push_result_status import PushResultStatus
lazy from .push_switch_result import PushSwitchResult
lazy from .queue_counts import QueueCounts
lazy from .queue_definition import QueueDefinition
lazy from .queue_deletion_preview import QueueDeletionPreview
lazy from .queue_depth import QueueDepth
lazy from .queue_detail import QueueDetail
lazy from .queue_detail_kind import QueueDetailKind
lazy from .queue_identity import QueueIdentity
lazy from .queue_lag_point import QueueLagPoint
lazy from .queue_list import QueueList
lazy from .queue_liveness import QueueLiveness
lazy from .queue_ops import QueueOps
lazy from .queue_ops_point import QueueOpsPoint
lazy from .queue_option import QueueOption
lazy from .queue_option_list import QueueOptionList
lazy from .queue_option_list_kind import QueueOptionListKind
lazy from .queue_option_type import QueueOptionType
lazy from .queue_options import QueueOptions
lazy from .queue_partition import QueuePartition
lazy from .queue_pause import QueuePause
lazy from .queue_segments import QueueSegments
lazy from .queue_settings import QueueSettings
lazy from .queue_stats import QueueStats
lazy from .queue_stats_page import QueueStatsPage
lazy from .queue_status import QueueStatus
lazy from .queue_status_config import QueueStatusConfig
lazy from .queue_status_item import QueueStatusItem
lazy from .queue_status_list import QueueStatusList
lazy from .queue_status_totals_doc import QueueStatusTotalsDoc
lazy from .queue_summary import QueueSummary
lazy from .queue_task import QueueTask
lazy from .queue_totals_list import QueueTotalsList
lazy from .rate_limit_type_0 import RateLimitType0
lazy from .record_result_request import RecordResultRequest
lazy from .record_result_response import RecordResultResponse
lazy from .redrive_job_request import RedriveJobRequest
lazy from .redrive_job_response import RedriveJobResponse
lazy from .redrive_response import RedriveResponse
lazy from .redrive_result import RedriveResult
lazy from .redrive_result_result import RedriveResultResult
lazy from .refusal_request import RefusalRequest
lazy from .refusal_response import RefusalResponse
lazy from .reopen_request import ReopenRequest
lazy from .reopen_request_kind import ReopenRequestKind
lazy from .replay_failure import ReplayFailure
lazy from .replay_failure_result import ReplayFailureResult
lazy from .replay_request import ReplayRequest
lazy from .replay_response import ReplayResponse
lazy from .replay_response_result import ReplayResponseResult
lazy from .replayed_as import ReplayedAs
lazy from .replayed_as_status import ReplayedAsStatus
lazy from .replica import Replica
lazy from .reported_schedule import ReportedSchedule
lazy from .reported_task import ReportedTask
lazy from .request_counts import RequestCounts
lazy from .request_efficiency import RequestEfficiency
lazy from .reservation_request import ReservationRequest
lazy from .retention_bucket import RetentionBucket
lazy from .retention_bucket_rules import RetentionBucketRules
lazy from .retention_compaction import RetentionCompaction
lazy from .retention_cut import RetentionCut
lazy from .retention_dead_letters import RetentionDeadLetters
lazy from .retention_deleted import RetentionDeleted
lazy from .retention_deleted_rules import RetentionDeletedRules
lazy from .retention_grouped import RetentionGrouped
lazy from .retention_grouped_rules import RetentionGroupedRules
lazy from .retention_hashes import RetentionHashes
lazy from .retention_preview import RetentionPreview
lazy from .retention_range import RetentionRange
lazy from .retention_rule_done import RetentionRuleDone
lazy from .retention_rule_sum import RetentionRuleSum
lazy from .retention_rules import RetentionRules
lazy from .retention_series import RetentionSeries
lazy from .retention_status import RetentionStatus
lazy from .retention_sums import RetentionSums
lazy from .retire_definition_request import RetireDefinitionRequest
lazy from .retry_count import RetryCount
lazy from .schedule_deletion import ScheduleDeletion
lazy from .schedule_firing import ScheduleFiring
lazy from .schedule_page import SchedulePage
lazy from .schedule_request import ScheduleRequest
lazy from .schedule_request_catch_up import ScheduleRequestCatchUp
lazy from .seek_partition_response import SeekPartitionResponse
lazy from .seek_preview import SeekPreview
lazy from .seek_request import SeekRequest
lazy from .seek_response import SeekResponse
lazy from .segment_place import SegmentPlace
lazy from .send_request import SendRequest
lazy from .send_response import SendResponse
lazy from .server_status import ServerStatus
lazy from .server_status_status import ServerStatusStatus
lazy from .shared_state import SharedState
lazy from .signal_request import SignalRequest
lazy from .signal_response import SignalResponse
lazy from .sink_list import SinkList
lazy from .sink_status import SinkStatus
lazy from .spawn_request import SpawnRequest
lazy from .spawn_response import SpawnResponse
lazy from .stats_history import StatsHistory
lazy from .stats_point import StatsPoint
lazy from .stats_summary import StatsSummary
lazy from .stats_summary_engine import StatsSummaryEngine
lazy from .stats_summary_namespaces_struct import StatsSummaryNamespacesStruct
lazy from .stats_summary_system_struct import StatsSummarySystemStruct
lazy from .stats_summary_tasks_struct import StatsSummaryTasksStruct
lazy from .status import Status
lazy from .status_errors import StatusErrors
lazy from .status_leases import StatusLeases
lazy from .status_letters import StatusLetters
lazy from .status_messages import StatusMessages
lazy from .status_worker import StatusWorker
lazy from .stop_request import StopRequest
lazy from .stored_counts import StoredCounts
lazy from .stored_job import StoredJob
lazy from .stored_job_page import StoredJobPage
lazy from .stored_message import StoredMessage
lazy from .stream_ack import StreamAck
lazy from .stream_ack_result_type_0 import StreamAckResultType0
lazy from .stream_cycle_request import StreamCycleRequest
lazy from .stream_cycle_result import StreamCycleResult
lazy from .stream_partition import StreamPartition
lazy from .stream_partition_page import StreamPartitionPage
lazy from .stream_push_item import StreamPushItem
lazy from .stream_push_result import StreamPushResult
lazy from .stream_query import StreamQuery
lazy from .stream_query_deletion import StreamQueryDeletion
lazy from .stream_query_list import StreamQueryList
lazy from .stream_query_request import StreamQueryRequest
lazy from .stream_registration import StreamRegistration
lazy from .stream_state import StreamState
lazy from .stream_state_op import StreamStateOp
lazy from .stream_state_page import StreamStatePage
lazy from .stream_state_request import StreamStateRequest
lazy from .stream_state_row import StreamStateRow
lazy from .subscription_request import SubscriptionRequest
lazy from .subscription_response import SubscriptionResponse
lazy from .switch import Switch
lazy from .system_metrics import SystemMetrics
lazy from .system_point import SystemPoint
lazy from .system_replica import SystemReplica
lazy from .system_values import SystemValues
lazy from .system_values_cpu_struct import SystemValuesCPUStruct
lazy from .system_values_database_struct import SystemValuesDatabaseStruct
lazy from .system_values_memory_struct import SystemValuesMemoryStruct
lazy from .system_values_shared_state_struct import SystemValuesSharedStateStruct
lazy from .task_activity import TaskActivity
lazy from .task_definition import TaskDefinition
lazy from .task_definition_state import TaskDefinitionState
lazy from .task_definitions import TaskDefinitions
lazy from .task_error_cause import TaskErrorCause
lazy from .task_errors import TaskErrors
lazy from .task_function import TaskFunction
lazy from .task_health import TaskHealth
lazy from .task_history import TaskHistory
lazy from .task_job_counts import TaskJobCounts
lazy from .task_list import TaskList
lazy from .task_numbers import TaskNumbers
lazy from .task_point import TaskPoint
lazy from .task_priority import TaskPriority
lazy from .task_schedule import TaskSchedule
lazy from .task_stats import TaskStats
lazy from .task_stats_page import TaskStatsPage
lazy from .throughput import Throughput
lazy from .throughput_point import ThroughputPoint
lazy from .time_range import TimeRange
lazy from .timer import Timer
lazy from .timer_list import TimerList
lazy from .timer_lookup import TimerLookup
lazy from .timer_operation import TimerOperation
lazy from .timer_operation_op import TimerOperationOp
lazy from .timer_queue import TimerQueue
lazy from .timer_queue_page import TimerQueuePage
lazy from .timer_result import TimerResult
lazy from .timer_result_status import TimerResultStatus
lazy from .timers_request import TimersRequest
lazy from .timers_response import TimersResponse
lazy from .trace import Trace
lazy from .trace_list import TraceList
lazy from .trace_name import TraceName
lazy from .trace_name_list import TraceNameList
lazy from .trace_refusal import TraceRefusal
lazy from .trace_request import TraceRequest
lazy from .trace_response import TraceResponse
lazy from .transaction_item import TransactionItem
lazy from .transaction_operation import TransactionOperation
lazy from .transaction_operation_type import TransactionOperationType
lazy from .transaction_request import TransactionRequest
lazy from .transaction_response import TransactionResponse
lazy from .transaction_response_reason import TransactionResponseReason
lazy from .transaction_result import TransactionResult
lazy from .transaction_result_type import TransactionResultType
lazy from .unfinished_jobs import UnfinishedJobs
lazy from .wait_request import WaitRequest
lazy from .wait_response import WaitResponse
lazy from .waiting_group import WaitingGroup
lazy from .worker_list import WorkerList
lazy from .worker_metrics import WorkerMetrics
lazy from .worker_point import WorkerPoint
lazy from .worker_removal import WorkerRemoval
lazy from .worker_report import WorkerReport
lazy from .worker_report_response import WorkerReportResponse
lazy from .worker_report_response_priorities import WorkerReportResponsePriorities
lazy from .worker_status import WorkerStatus
lazy from .worker_summary import WorkerSummary
lazy from .worker_task import WorkerTask
lazy from .workload import Workload
lazy from .workload_now import WorkloadNow
lazy from .workload_row import WorkloadRow
lazy from .workload_series import WorkloadSeries
lazy from .workload_sums import WorkloadSums
lazy from .workload_window import WorkloadWindow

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
    "EmitRequest",
    "EmitResponse",
    "EmitResult",
    "EmittedBatch",
    "EmittedItem",
    "EmittedPage",
    "EndMailboxResponse",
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
    "HeldPartition",
    "HoldRequest",
    "HoldResponse",
    "HoldsType0",
    "Identity",
    "Job",
    "JobAwaiting",
    "JobCountStep",
    "JobCountStepCounts",
    "JobCounts",
    "JobDetails",
    "JobLease",
    "JobPage",
    "JobQuery",
    "JobRules",
    "JobSearchPage",
    "JobSelection",
    "JobState",
    "JobStateCount",
    "JobStep",
    "JobStepRequest",
    "JobUpdate",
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
    "MailboxValue",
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
    "PriorityWaitRequest",
    "PriorityWaitResponse",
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
    "SendRequest",
    "SendResponse",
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
    "StopRequest",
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
    "TaskPriority",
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
