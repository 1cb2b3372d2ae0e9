package api

import "regent.local/regent/api/wire"

// The request and response types are defined and documented in package wire. These aliases keep
// the names that earlier releases exported from this package.
type (
	AckRequest      = wire.AckRequest
	AckBatchRequest = wire.AckBatchRequest
	AckItem         = wire.AckItem
	AckResult       = wire.AckResult

	QueueLagPoint        = wire.QueueLagPoint
	QueueOps             = wire.QueueOps
	QueueOpsPoint        = wire.QueueOpsPoint
	ParkedReplicas       = wire.ParkedReplicas
	ParkedPoint          = wire.ParkedPoint
	Replica              = wire.Replica
	Workload             = wire.Workload
	WorkloadRow          = wire.WorkloadRow
	WorkloadSums         = wire.WorkloadSums
	WorkloadWindow       = wire.WorkloadWindow
	WorkloadSeries       = wire.WorkloadSeries
	WorkloadNow          = wire.WorkloadNow
	SystemMetrics        = wire.SystemMetrics
	SystemReplica        = wire.SystemReplica
	SystemPoint          = wire.SystemPoint
	SystemValues         = wire.SystemValues
	Leaf                 = wire.Leaf
	WorkerMetrics        = wire.WorkerMetrics
	WorkerPoint          = wire.WorkerPoint
	WorkerStatus         = wire.WorkerStatus
	DeliveredLag         = wire.DeliveredLag
	WorkerSummary        = wire.WorkerSummary
	DeadLetterSignatures = wire.DeadLetterSignatures
	RetryCount           = wire.RetryCount
	GroupCount           = wire.GroupCount
	ErrorSignature       = wire.ErrorSignature
	DayCount             = wire.DayCount
	PartitionLiveness    = wire.PartitionLiveness
	QueueLiveness        = wire.QueueLiveness
	PostgresStats        = wire.PostgresStats

	ChangedRequest   = wire.ChangedRequest
	ChangedQuery     = wire.ChangedQuery
	ChangedResponse  = wire.ChangedResponse
	ChangedEntry     = wire.ChangedEntry
	ChangedPartition = wire.ChangedPartition

	DeadLetterList            = wire.DeadLetterList
	Pagination                = wire.Pagination
	DeadLetter                = wire.DeadLetter
	DeleteDeadLettersResponse = wire.DeleteDeadLettersResponse
	ReplayRequest             = wire.ReplayRequest
	ReplayResponse            = wire.ReplayResponse
	ReplayedAs                = wire.ReplayedAs
	ReplayFailure             = wire.ReplayFailure
	MissingDeadLetter         = wire.MissingDeadLetter
	MissingMessage            = wire.MissingMessage

	Error = wire.Error

	FetchRequest  = wire.FetchRequest
	FetchEntry    = wire.FetchEntry
	FetchResponse = wire.FetchResponse
	FetchedEntry  = wire.FetchedEntry
	FetchedRecord = wire.FetchedRecord

	ConsumerGroup          = wire.ConsumerGroup
	LaggingPartition       = wire.LaggingPartition
	ConsumerGroupDetail    = wire.ConsumerGroupDetail
	ConsumerGroupQueue     = wire.ConsumerGroupQueue
	ConsumerGroupPartition = wire.ConsumerGroupPartition
	SubscriptionRequest    = wire.SubscriptionRequest
	SubscriptionResponse   = wire.SubscriptionResponse
	SeekRequest            = wire.SeekRequest
	SeekResponse           = wire.SeekResponse
	SeekPartitionResponse  = wire.SeekPartitionResponse
	DeleteGroupResponse    = wire.DeleteGroupResponse

	Health = wire.Health
	Probe  = wire.Probe

	Me        = wire.Me
	MyCluster = wire.MyCluster
	LoggedOut = wire.LoggedOut

	ExtendRequest  = wire.ExtendRequest
	ExtendResponse = wire.ExtendResponse

	Switch            = wire.Switch
	MaintenanceStatus = wire.MaintenanceStatus
	PushSwitchResult  = wire.PushSwitchResult
	PopSwitch         = wire.PopSwitch
	SharedState       = wire.SharedState

	DeleteMessageResponse = wire.DeleteMessageResponse
	LatestMessage         = wire.LatestMessage
	MessageList           = wire.MessageList
	MessageMode           = wire.MessageMode
	BrowsedMessage        = wire.BrowsedMessage
	BusStatus             = wire.BusStatus
	SegmentPlace          = wire.SegmentPlace
	MessageDetail         = wire.MessageDetail
	MessageConsumer       = wire.MessageConsumer

	ProcessMetrics  = wire.ProcessMetrics
	Throughput      = wire.Throughput
	PoolMetrics     = wire.PoolMetrics
	MemoryMetrics   = wire.MemoryMetrics
	ProcessorShares = wire.ProcessorShares

	PopResponse   = wire.PopResponse
	PoppedMessage = wire.PoppedMessage

	PushRequest = wire.PushRequest
	PushItem    = wire.PushItem
	PushResult  = wire.PushResult

	QueueSettings       = wire.QueueSettings
	QueueOptions        = wire.QueueOptions
	ConfigureOptions    = wire.ConfigureOptions
	ConfigureRequest    = wire.ConfigureRequest
	ConfigureResponse   = wire.ConfigureResponse
	QueueList           = wire.QueueList
	QueueSummary        = wire.QueueSummary
	QueueSegments       = wire.QueueSegments
	QueueTotalsList     = wire.QueueTotalsList
	QueueDetail         = wire.QueueDetail
	QueuePartition      = wire.QueuePartition
	QueueCounts         = wire.QueueCounts
	QueueDepth          = wire.QueueDepth
	PartitionDepth      = wire.PartitionDepth
	DeleteQueueResponse = wire.DeleteQueueResponse

	RetentionPreview  = wire.RetentionPreview
	RetentionRules    = wire.RetentionRules
	RetentionSums     = wire.RetentionSums
	RetentionRuleSum  = wire.RetentionRuleSum
	RetentionHashes   = wire.RetentionHashes
	RetentionCut      = wire.RetentionCut
	RetentionSeries   = wire.RetentionSeries
	RetentionRange    = wire.RetentionRange
	RetentionDeleted  = wire.RetentionDeleted
	RetentionRuleDone = wire.RetentionRuleDone
	RetentionBucket   = wire.RetentionBucket
	RetentionGrouped  = wire.RetentionGrouped

	BufferStats = wire.BufferStats
	FailedFiles = wire.FailedFiles

	Overview             = wire.Overview
	OverviewMessages     = wire.OverviewMessages
	OverviewLag          = wire.OverviewLag
	LagNumbers           = wire.LagNumbers
	OverviewThroughput   = wire.OverviewThroughput
	NamespaceList        = wire.NamespaceList
	NamespaceNumbers     = wire.NamespaceNumbers
	TaskList             = wire.TaskList
	TaskNumbers          = wire.TaskNumbers
	LabelMessages        = wire.LabelMessages
	StatsSummary         = wire.StatsSummary
	ServerStatus         = wire.ServerStatus
	Buffers              = wire.Buffers
	QueueStatusList      = wire.QueueStatusList
	QueueStatusItem      = wire.QueueStatusItem
	StoredCounts         = wire.StoredCounts
	QueueStatus          = wire.QueueStatus
	QueueStatusTotalsDoc = wire.QueueStatusTotalsDoc
	QueueIdentity        = wire.QueueIdentity
	QueueStatusConfig    = wire.QueueStatusConfig
	PartitionStatus      = wire.PartitionStatus
	ConsumedCursor       = wire.ConsumedCursor
	MessageSeries        = wire.MessageSeries
	MessagePoint         = wire.MessagePoint

	Status            = wire.Status
	TimeRange         = wire.TimeRange
	ThroughputPoint   = wire.ThroughputPoint
	ConsumedQueue     = wire.ConsumedQueue
	StatusMessages    = wire.StatusMessages
	RequestCounts     = wire.RequestCounts
	RequestEfficiency = wire.RequestEfficiency
	StatusLeases      = wire.StatusLeases
	StatusLetters     = wire.StatusLetters
	LetterError       = wire.LetterError
	StatusWorker      = wire.StatusWorker
	StatusErrors      = wire.StatusErrors

	TraceRequest   = wire.TraceRequest
	TraceResponse  = wire.TraceResponse
	TraceList      = wire.TraceList
	Trace          = wire.Trace
	NamedTraceList = wire.NamedTraceList
	NamedTrace     = wire.NamedTrace
	TraceNameList  = wire.TraceNameList
	TraceName      = wire.TraceName
	TraceRefusal   = wire.TraceRefusal

	TransactionRequest   = wire.TransactionRequest
	TransactionOperation = wire.TransactionOperation
	TransactionItem      = wire.TransactionItem
	TransactionResponse  = wire.TransactionResponse
	TransactionResult    = wire.TransactionResult
)
