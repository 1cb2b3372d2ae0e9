"""Contains all the data models used in inputs/outputs"""

from .ack_batch_request import AckBatchRequest
from .ack_item import AckItem
from .ack_request import AckRequest
from .ack_result import AckResult
from .browsed_message import BrowsedMessage
from .browsed_message_queue_status import BrowsedMessageQueueStatus
from .browsed_message_status import BrowsedMessageStatus
from .buffer_stats import BufferStats
from .buffers import Buffers
from .bus_status import BusStatus
from .changed_entry import ChangedEntry
from .changed_entry_error import ChangedEntryError
from .changed_partition import ChangedPartition
from .changed_query import ChangedQuery
from .changed_request import ChangedRequest
from .changed_response import ChangedResponse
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
from .delete_dead_letters_response import DeleteDeadLettersResponse
from .delete_group_response import DeleteGroupResponse
from .delete_message_response import DeleteMessageResponse
from .delete_queue_response import DeleteQueueResponse
from .delivered_lag import DeliveredLag
from .delivery_error_type_0 import DeliveryErrorType0
from .doctor_finding import DoctorFinding
from .doctor_finding_severity import DoctorFindingSeverity
from .doctor_report import DoctorReport
from .error import Error
from .error_signature import ErrorSignature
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
from .kept_dead_letter import KeptDeadLetter
from .kept_dead_letter_result import KeptDeadLetterResult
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
from .purge_response import PurgeResponse
from .push_item import PushItem
from .push_request import PushRequest
from .push_result import PushResult
from .push_result_status import PushResultStatus
from .push_switch_result import PushSwitchResult
from .queue_counts import QueueCounts
from .queue_depth import QueueDepth
from .queue_detail import QueueDetail
from .queue_identity import QueueIdentity
from .queue_lag_point import QueueLagPoint
from .queue_list import QueueList
from .queue_liveness import QueueLiveness
from .queue_ops import QueueOps
from .queue_ops_point import QueueOpsPoint
from .queue_option import QueueOption
from .queue_option_list import QueueOptionList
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
from .queue_totals_list import QueueTotalsList
from .rate_limit_type_0 import RateLimitType0
from .redrive_response import RedriveResponse
from .replay_failure import ReplayFailure
from .replay_failure_result import ReplayFailureResult
from .replay_request import ReplayRequest
from .replay_response import ReplayResponse
from .replay_response_result import ReplayResponseResult
from .replayed_as import ReplayedAs
from .replayed_as_status import ReplayedAsStatus
from .replica import Replica
from .request_counts import RequestCounts
from .request_efficiency import RequestEfficiency
from .retention_bucket import RetentionBucket
from .retention_bucket_rules import RetentionBucketRules
from .retention_cut import RetentionCut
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
from .sink_list import SinkList
from .sink_status import SinkStatus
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
from .task_list import TaskList
from .task_numbers import TaskNumbers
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
from .worker_metrics import WorkerMetrics
from .worker_point import WorkerPoint
from .worker_status import WorkerStatus
from .worker_summary import WorkerSummary
from .workload import Workload
from .workload_now import WorkloadNow
from .workload_row import WorkloadRow
from .workload_series import WorkloadSeries
from .workload_sums import WorkloadSums
from .workload_window import WorkloadWindow

__all__ = (
    "AckBatchRequest",
    "AckItem",
    "AckRequest",
    "AckResult",
    "BrowsedMessage",
    "BrowsedMessageQueueStatus",
    "BrowsedMessageStatus",
    "Buffers",
    "BufferStats",
    "BusStatus",
    "ChangedEntry",
    "ChangedEntryError",
    "ChangedPartition",
    "ChangedQuery",
    "ChangedRequest",
    "ChangedResponse",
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
    "DeleteDeadLettersResponse",
    "DeleteGroupResponse",
    "DeleteMessageResponse",
    "DeleteQueueResponse",
    "DeliveredLag",
    "DeliveryErrorType0",
    "DoctorFinding",
    "DoctorFindingSeverity",
    "DoctorReport",
    "Error",
    "ErrorSignature",
    "ExtendLeasesRequest",
    "ExtendLeasesResponse",
    "ExtendRequest",
    "ExtendResponse",
    "FailedFiles",
    "FetchedEntry",
    "FetchedEntryError",
    "FetchedRecord",
    "FetchEntry",
    "FetchRequest",
    "FetchResponse",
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
    "KeptDeadLetter",
    "KeptDeadLetterResult",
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
    "KVSwitches",
    "KVSwitchRequest",
    "LabelMessages",
    "LaggingPartition",
    "LagNumbers",
    "LatestMessage",
    "Leaf",
    "LeaseExtension",
    "LetterError",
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
    "PeriodicSchedule",
    "PeriodicScheduleCatchUp",
    "PeriodicScheduleStatus",
    "Pin",
    "PinPage",
    "PoolMetrics",
    "PopAutopilot",
    "PoppedMessage",
    "PopResponse",
    "PopSwitch",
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
    "PurgeResponse",
    "PushItem",
    "PushRequest",
    "PushResult",
    "PushResultStatus",
    "PushSwitchResult",
    "QueueCounts",
    "QueueDepth",
    "QueueDetail",
    "QueueIdentity",
    "QueueLagPoint",
    "QueueList",
    "QueueLiveness",
    "QueueOps",
    "QueueOpsPoint",
    "QueueOption",
    "QueueOptionList",
    "QueueOptions",
    "QueueOptionType",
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
    "QueueTotalsList",
    "RateLimitType0",
    "RedriveResponse",
    "ReplayedAs",
    "ReplayedAsStatus",
    "ReplayFailure",
    "ReplayFailureResult",
    "ReplayRequest",
    "ReplayResponse",
    "ReplayResponseResult",
    "Replica",
    "RequestCounts",
    "RequestEfficiency",
    "RetentionBucket",
    "RetentionBucketRules",
    "RetentionCut",
    "RetentionDeleted",
    "RetentionDeletedRules",
    "RetentionGrouped",
    "RetentionGroupedRules",
    "RetentionHashes",
    "RetentionPreview",
    "RetentionRange",
    "RetentionRuleDone",
    "RetentionRules",
    "RetentionRuleSum",
    "RetentionSeries",
    "RetentionStatus",
    "RetentionSums",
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
    "SinkList",
    "SinkStatus",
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
    "TaskList",
    "TaskNumbers",
    "Throughput",
    "ThroughputPoint",
    "Timer",
    "TimeRange",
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
    "WorkerMetrics",
    "WorkerPoint",
    "WorkerStatus",
    "WorkerSummary",
    "Workload",
    "WorkloadNow",
    "WorkloadRow",
    "WorkloadSeries",
    "WorkloadSums",
    "WorkloadWindow",
)
