package wire

import "time"

// QueueSettings are the options of a queue but for its labels. Bounds hold for
// what is sent; a stored value may be outside of them.
type QueueSettings struct {
	Priority                    int32  `json:"priority" doc:"Stored but not enforced." example:"0"`
	LeaseTime                   int32  `json:"leaseTime" doc:"Time that a consumer has for a batch before it is delivered again. A queue that a push or pop creates starts with one minute. In seconds." example:"120"`
	RetryLimit                  int32  `json:"retryLimit" doc:"Redeliveries after a failed ack before the message is set aside." example:"3"`
	RetryDelay                  int32  `json:"retryDelay" doc:"Stored but not enforced. In milliseconds." example:"1000"`
	MaxSize                     int32  `json:"maxSize" doc:"Stored but not enforced." example:"0"`
	TTL                         int32  `json:"ttl" doc:"Stored but not enforced. In seconds." example:"3600"`
	DeadLetterQueue             bool   `json:"deadLetterQueue" doc:"Keeps the messages that are set aside as dead letters. Off only when dlqAfterMaxRetries is off too." example:"true"`
	DLQAfterMaxRetries          bool   `json:"dlqAfterMaxRetries" doc:"As deadLetterQueue; either one switches dead letters on." example:"true"`
	DelayedProcessing           int32  `json:"delayedProcessing" doc:"Age that a message must reach before it is delivered. In seconds." example:"0"`
	WindowBuffer                int32  `json:"windowBuffer" doc:"Time for which a partition collects messages before they are delivered, counted from its oldest pending message. In seconds." example:"0"`
	RetentionSeconds            int32  `json:"retentionSeconds" doc:"Age at which messages are deleted, consumed or not; 0 means never. Needs retentionEnabled. In seconds." example:"0"`
	CompletedRetentionSeconds   int32  `json:"completedRetentionSeconds" doc:"Age at which messages that every group has consumed are deleted; 0 means never. Needs retentionEnabled. In seconds." example:"0"`
	RetentionEnabled            bool   `json:"retentionEnabled" doc:"Enables the age and size limits." example:"false"`
	EncryptionEnabled           bool   `json:"encryptionEnabled" doc:"Payloads are stored encrypted from now on." example:"false"`
	MaxWaitTimeSeconds          int32  `json:"maxWaitTimeSeconds" doc:"Age at which messages are deleted, consumed or not, whatever else is set; 0 means never. In seconds." example:"0"`
	MinPopWaitTime              int32  `json:"minPopWaitTime" doc:"Time that a pop waits for a fuller batch, at most one minute. In milliseconds." example:"0"`
	DedupWindowSeconds          int32  `json:"dedupWindowSeconds" doc:"Time in which a repeated transactionId is a duplicate; 0 turns the check off. In seconds." example:"3600"`
	RetentionSinkHold           string `json:"retentionSinkHold" doc:"Name of a sink, besides the built-in archive, for which retentionSeconds, completedRetentionSeconds and compaction wait. Size limits and maxWaitTimeSeconds do not. The name has at most 64 letters, digits, dots, underscores or hyphens." example:""`
	RetentionSinkHoldMaxSeconds int32  `json:"retentionSinkHoldMaxSeconds" doc:"Longest time for which the archive or that sink may delay retention, from one minute to 365 days. In seconds." example:"604800"`
	DeadLetterRetentionSeconds  int32  `json:"deadLetterRetentionSeconds,omitempty" doc:"Age at which a dead letter is deleted; 0 means never. In seconds. Absent: 0." example:"604800"`
	RetentionBytes              int64  `json:"retentionBytes,omitempty" doc:"Size that a partition may reach before its oldest segments are deleted, consumed or not; the newest segment stays. 0 means no limit. Needs retentionEnabled. In bytes. Absent: 0." example:"1073741824"`
	RetentionMessages           int64  `json:"retentionMessages,omitempty" doc:"Messages that a partition may keep before its oldest segments are deleted, consumed or not; the newest segment stays. 0 means no limit. Needs retentionEnabled. Absent: 0." example:"1000000"`
	CleanupPolicy               string `json:"cleanupPolicy,omitempty" pattern:"^(delete|compact|compact,delete)$" doc:"delete: age and size limits apply. compact: the newest message of each key is kept, and age and size delete nothing. compact,delete: both. Absent: delete." example:"compact"`
	DeleteRetentionSeconds      *int32 `json:"deleteRetentionSeconds,omitempty" doc:"Time for which compaction keeps the message that deletes a key. In seconds. Absent: 86400." example:"3600"`
	MinCompactionLagSeconds     int32  `json:"minCompactionLagSeconds,omitempty" doc:"Age below which compaction leaves a message alone. In seconds. Absent: 0." example:"60"`
	GroupIdleSeconds            int32  `json:"groupIdleSeconds,omitempty" doc:"Time without a pop, ack, lease extension or seek anywhere on the queue after which a group no longer holds back completedRetentionSeconds; 0 means never. In seconds. Absent: 0." example:"604800"`
	RetryBackoffMs              int32  `json:"retryBackoffMs,omitempty" doc:"Time that a partition, or in an unordered queue the message, waits after a failed ack; doubles with each failure. In milliseconds. Absent: 0, no back-off."`
	RetryBackoffMaxMs           *int32 `json:"retryBackoffMaxMs,omitempty" doc:"Upper limit of the back-off; 0 means no limit. In milliseconds. Absent: 60000."`
	MaxDeliveries               int32  `json:"maxDeliveries,omitempty" doc:"Deliveries ending in an expired lease after which a message is dead-lettered; 0 means no limit. Absent: 0."`
	SpreadPartitions            int32  `json:"spreadPartitions,omitempty" doc:"Number of partitions over which messages for the default partition are spread; 0 turns that off, or means four in an unordered queue. Absent: 0."`
	NumberedPartitions          int32  `json:"numberedPartitions,omitempty" doc:"Number of fixed partitions, among which a key selects as in Kafka's Java client; 0 if the queue has none. Absent: 0."`
	FeedQueue                   string `json:"feedQueue,omitempty" doc:"Queue with numberedPartitions that receives a copy of every message. Absent: none."`
	Ordered                     *bool  `json:"ordered,omitempty" doc:"Whether each partition is delivered in order, to one consumer of a group at a time. Absent: true."`
}

// QueueOptions are all options of a queue, in the words that configure takes.
type QueueOptions struct {
	Namespace string `json:"namespace" doc:"Label to find queues by." example:"billing"`
	Task      string `json:"task" doc:"Second label to find queues by." example:"invoice"`
	QueueSettings
}

// ConfigureOptions are the options to set: what is absent stays (or, with mode
// replace, falls back), what is null gets its default.
type ConfigureOptions struct {
	Namespace                   *string `json:"namespace,omitempty" nullable:"true" maxLength:"255" doc:"Label to find queues by." example:"billing"`
	Task                        *string `json:"task,omitempty" nullable:"true" maxLength:"255" doc:"Second label to find queues by." example:"invoice"`
	Priority                    *int32  `json:"priority,omitempty" nullable:"true"`
	LeaseTime                   *int32  `json:"leaseTime,omitempty" nullable:"true" doc:"Seconds; default 300." example:"120"`
	RetryLimit                  *int32  `json:"retryLimit,omitempty" nullable:"true" doc:"Default 3." example:"5"`
	RetryDelay                  *int32  `json:"retryDelay,omitempty" nullable:"true" doc:"Milliseconds; default 1000."`
	MaxSize                     *int32  `json:"maxSize,omitempty" nullable:"true"`
	TTL                         *int32  `json:"ttl,omitempty" nullable:"true" doc:"Seconds; default 3600."`
	DeadLetterQueue             *bool   `json:"deadLetterQueue,omitempty" nullable:"true" doc:"Default true."`
	DLQAfterMaxRetries          *bool   `json:"dlqAfterMaxRetries,omitempty" nullable:"true" doc:"Default true."`
	DelayedProcessing           *int32  `json:"delayedProcessing,omitempty" nullable:"true" doc:"Seconds; default 0."`
	WindowBuffer                *int32  `json:"windowBuffer,omitempty" nullable:"true" doc:"Seconds; default 0."`
	RetentionSeconds            *int32  `json:"retentionSeconds,omitempty" nullable:"true" doc:"Seconds; default 0."`
	CompletedRetentionSeconds   *int32  `json:"completedRetentionSeconds,omitempty" nullable:"true" doc:"Seconds; default 0."`
	RetentionEnabled            *bool   `json:"retentionEnabled,omitempty" nullable:"true" doc:"Default false."`
	EncryptionEnabled           *bool   `json:"encryptionEnabled,omitempty" nullable:"true" doc:"Default false."`
	MaxWaitTimeSeconds          *int32  `json:"maxWaitTimeSeconds,omitempty" nullable:"true" doc:"Seconds; default 0."`
	MinPopWaitTime              *int32  `json:"minPopWaitTime,omitempty" nullable:"true" doc:"Milliseconds; default 0; clamped to between 0 and 60000."`
	DedupWindowSeconds          *int32  `json:"dedupWindowSeconds,omitempty" nullable:"true" doc:"Seconds; default 3600; below 0 is 0." example:"600"`
	RetentionSinkHold           *string `json:"retentionSinkHold,omitempty" nullable:"true" pattern:"^[A-Za-z0-9._-]{0,64}$" doc:"Default empty. Anything other than the pattern is rejected."`
	RetentionSinkHoldMaxSeconds *int32  `json:"retentionSinkHoldMaxSeconds,omitempty" nullable:"true" minimum:"60" maximum:"31536000" doc:"Seconds; default 604800. Rejected out of range."`
	DeadLetterRetentionSeconds  *int32  `json:"deadLetterRetentionSeconds,omitempty" nullable:"true" minimum:"0" doc:"Seconds; default 0: dead letters are kept."`
	RetentionBytes              *int64  `json:"retentionBytes,omitempty" nullable:"true" minimum:"0" doc:"Bytes a partition may keep; default 0: no limit." example:"1073741824"`
	RetentionMessages           *int64  `json:"retentionMessages,omitempty" nullable:"true" minimum:"0" doc:"Messages a partition may keep; default 0: no limit."`
	CleanupPolicy               *string `json:"cleanupPolicy,omitempty" nullable:"true" pattern:"^(delete|compact|compact,delete)$" doc:"delete (the default), compact, or compact,delete." example:"delete"`
	DeleteRetentionSeconds      *int32  `json:"deleteRetentionSeconds,omitempty" nullable:"true" minimum:"0" doc:"Seconds; default 86400; 0: no grace."`
	MinCompactionLagSeconds     *int32  `json:"minCompactionLagSeconds,omitempty" nullable:"true" minimum:"0" doc:"Seconds; default 0."`
	GroupIdleSeconds            *int32  `json:"groupIdleSeconds,omitempty" nullable:"true" minimum:"0" doc:"Seconds; default 0: a group never counts as idle. 1 to 299 are rejected."`
	RetryBackoffMs              *int32  `json:"retryBackoffMs,omitempty" nullable:"true" minimum:"0" doc:"Milliseconds that a partition, or in an unordered queue the message, waits after a failed ack; doubles with each failure. Default 0, no back-off."`
	RetryBackoffMaxMs           *int32  `json:"retryBackoffMaxMs,omitempty" nullable:"true" minimum:"0" doc:"Upper limit of the back-off in milliseconds; 0 means no limit. Default 60000."`
	MaxDeliveries               *int32  `json:"maxDeliveries,omitempty" nullable:"true" minimum:"0" doc:"Deliveries ending in an expired lease after which a message is dead-lettered. Default 0, no limit."`
	SpreadPartitions            *int32  `json:"spreadPartitions,omitempty" nullable:"true" minimum:"0" maximum:"1024" doc:"Number of partitions over which messages for the default partition are spread, so that they run in parallel and in no particular order. Default 0: off, or four partitions in an unordered queue."`
	NumberedPartitions          *int32  `json:"numberedPartitions,omitempty" nullable:"true" minimum:"0" maximum:"1024" doc:"Number of fixed partitions, Default-0 and up, among which a key selects as in Kafka's Java client. It can only grow, and excludes spreadPartitions. Default 0, off."`
	FeedQueue                   *string `json:"feedQueue,omitempty" nullable:"true" maxLength:"250" doc:"Queue with numberedPartitions that receives a copy of every message, with the name of its partition as the key. Default empty, off."`
	Ordered                     *bool   `json:"ordered,omitempty" nullable:"true" doc:"If false, messages are independent jobs: each has its own lease, attempts and back-off, and none waits for another. False excludes numberedPartitions, compaction and stream queries. Default true."`
}

// ConfigureRequest is the body of configure.
type ConfigureRequest struct {
	Queue     string            `json:"queue" maxLength:"255" doc:"Name of the queue. The empty name is legal." example:"orders"`
	Namespace *string           `json:"namespace,omitempty" nullable:"true" maxLength:"255" doc:"As options.namespace, which wins; empty or null is as absent beside an options object." example:"billing"`
	Task      *string           `json:"task,omitempty" nullable:"true" maxLength:"255" doc:"As options.task, which wins; empty or null is as absent beside an options object." example:"invoice"`
	Mode      *string           `json:"mode,omitempty" nullable:"true" enum:"merge,replace" doc:"merge (the default) keeps what is not mentioned, replace sets it back to its default."`
	Options   *ConfigureOptions `json:"options,omitempty" doc:"The options to set."`
	DryRun    *bool             `json:"dryRun,omitempty" nullable:"true" doc:"Changes nothing. Returns the resulting configuration, and what retention and compaction would then delete."`
}

// ConfigureResponse is the whole configuration as it now stands.
type ConfigureResponse struct {
	Configured  bool          `json:"configured" example:"true"`
	QueueID     string        `json:"queueId" format:"uuid" example:"0198c0de-0000-7000-8000-000000000001"`
	PartitionID *string       `json:"partitionId" nullable:"true" format:"uuid" doc:"Always null: partitions are made by the first push that names them."`
	Queue       string        `json:"queue" example:"orders"`
	Namespace   string        `json:"namespace" example:"billing"`
	Task        string        `json:"task" example:"invoice"`
	Storage     string        `json:"storage" enum:"segments" example:"segments"`
	Options     QueueSettings `json:"options"`

	Warnings  []string          `json:"warnings,omitempty" doc:"Options that are unknown, not enforced, replaced by another value, or without effect until another option is set."`
	DryRun    bool              `json:"dryRun,omitempty" doc:"Nothing was changed; configured is false then, and queueId all zero for a queue that does not exist."`
	Retention *RetentionPreview `json:"retention,omitempty" doc:"With dryRun: what retention and compaction would now delete under these options."`
}

// QueueList is every queue, newest first.
type QueueList struct {
	Queues []QueueSummary `json:"queues"`
}

// QueueSummary is one queue of a list.
type QueueSummary struct {
	ID            string          `json:"id" format:"uuid" example:"0198c0de-0000-7000-8000-000000000001"`
	Name          string          `json:"name" example:"orders"`
	Namespace     string          `json:"namespace" example:"billing"`
	Task          string          `json:"task" example:"invoice"`
	CreatedAt     time.Time       `json:"createdAt" example:"2026-07-30T09:12:44.011Z"`
	Partitions    int64           `json:"partitions" example:"8"`
	RetainedBytes int64           `json:"retainedBytes" doc:"Stored size: the space that the payloads take in PostgreSQL, after compression and with a header per segment. As last measured; 0 before that." example:"194883"`
	Segments      QueueSegments   `json:"segments"`
	Messages      QueueTotalsList `json:"messages"`
	StatsAge      int64           `json:"statsAge" required:"false" doc:"Seconds since pending, processing, sizeBytes and heldMessages were counted; -1 if they have not been." example:"4"`
	SizeBytes     *int64          `json:"sizeBytes" required:"false" nullable:"true" doc:"Size of the retained messages as pushed: payloads, headers, transaction ids and keys. Null until it is counted." example:"410233"`
	HeldBy        *string         `json:"heldBy" required:"false" nullable:"true" doc:"The group whose oldest pending message keeps completedRetentionSeconds from deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups."`
	HeldMessages  int64           `json:"heldMessages" required:"false" doc:"Messages pending for that group." example:"0"`
	PausedAt      *time.Time      `json:"pausedAt" required:"false" nullable:"true" doc:"When the queue was paused for all groups; null if it is not paused."`
	Approximate   bool            `json:"approximate" required:"false" doc:"Whether partitions and messages.total are also statsAge seconds old, as in a queue that is too large to count."`
}

// QueueSegments counts what is stored.
type QueueSegments struct {
	Segments int64 `json:"segments" doc:"Rows that hold the messages." example:"41"`
	Messages int64 `json:"messages" doc:"Messages kept, consumed or not." example:"12904"`
}

// QueueTotalsList counts messages in a list.
type QueueTotalsList struct {
	Total      int64 `json:"total" doc:"Messages kept, consumed or not." example:"12904"`
	Pending    int64 `json:"pending" doc:"Messages that at least one group has not completed, including those being processed." example:"310"`
	Processing int64 `json:"processing" doc:"Messages under an active lease, counted once for each group; at most pending." example:"24"`
}

// QueueDetail is one queue with its partitions.
type QueueDetail struct {
	ID             string           `json:"id" format:"uuid" example:"0198c0de-0000-7000-8000-000000000001"`
	Name           string           `json:"name" example:"orders"`
	Namespace      string           `json:"namespace" example:"billing"`
	Task           string           `json:"task" example:"invoice"`
	Kind           string           `json:"kind" required:"false" enum:"task,log,undecided" doc:"A definition or an enqueue makes a queue a task, and a push, numbering or compaction a log."`
	AsTask         *QueueTask       `json:"asTask,omitempty" doc:"Only if the kind is task."`
	CreatedAt      time.Time        `json:"createdAt" example:"2026-07-30T09:12:44.011Z"`
	Options        QueueOptions     `json:"options"`
	Partitions     []QueuePartition `json:"partitions" doc:"By name."`
	Totals         QueueCounts      `json:"totals"`
	RetainedBytes  int64            `json:"retainedBytes" doc:"Stored size: the space that the payloads take in PostgreSQL, after compression and with a header per segment." example:"194883"`
	Segments       QueueSegments    `json:"segments"`
	SizeBytes      int64            `json:"sizeBytes" required:"false" doc:"Size of the retained messages as pushed: payloads, headers, transaction ids and keys." example:"410233"`
	LagSeconds     int64            `json:"lagSeconds" required:"false" doc:"Age of the oldest pending message; 0 if there is none." example:"12"`
	HeldBy         *string          `json:"heldBy" required:"false" nullable:"true" doc:"The group whose oldest pending message keeps completedRetentionSeconds from deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups."`
	HeldMessages   int64            `json:"heldMessages" required:"false" doc:"Messages pending for that group." example:"0"`
	PausedAt       *time.Time       `json:"pausedAt" required:"false" nullable:"true" doc:"When the queue was paused for all groups; null if it is not paused."`
	PartitionCount int64            `json:"partitionCount" required:"false" doc:"The number of partitions, also if maxPartitions leaves them out." example:"16"`
	Approximate    bool             `json:"approximate,omitempty" doc:"Whether the queue has too many partitions to list. The totals are then from the last statistics refresh."`
}

// QueuePartition is one partition of a queue.
type QueuePartition struct {
	ID            string      `json:"id" format:"uuid" example:"0198c0de-0000-7000-8000-000000000002"`
	Name          string      `json:"name" example:"Default"`
	CreatedAt     time.Time   `json:"createdAt" example:"2026-07-30T09:12:44.031Z"`
	Stats         QueueCounts `json:"stats"`
	OldestMessage *time.Time  `json:"oldestMessage" nullable:"true" doc:"Oldest message that is pending." example:"2026-07-30T09:12:45.1Z"`
	NewestMessage *time.Time  `json:"newestMessage" nullable:"true" doc:"Newest message kept." example:"2026-07-30T10:44:02.9Z"`
}

// QueueCounts counts messages of a queue or partition.
type QueueCounts struct {
	Total      int64  `json:"total" doc:"Messages kept, consumed or not." example:"12904"`
	Pending    int64  `json:"pending" doc:"Messages that at least one group has not completed, including those being processed." example:"310"`
	Processing int64  `json:"processing" doc:"Messages under an active lease, counted once for each group; at most pending." example:"24"`
	Completed  int64  `json:"completed" doc:"Total without pending and dead letters." example:"12594"`
	Failed     *int64 `json:"failed" nullable:"true" doc:"Always null: there is no such state."`
	DeadLetter int64  `json:"deadLetter" example:"0"`
}

// QueueDepth is the backlog of a queue.
type QueueDepth struct {
	Queue             string           `json:"queue" example:"orders"`
	Group             *string          `json:"group" nullable:"true" doc:"The group asked for, null for the slowest one."`
	Pending           int64            `json:"pending" doc:"Pending messages, including those being processed." example:"310"`
	Processing        int64            `json:"processing" doc:"Messages under an active lease, counted once for each group; at most pending." example:"24"`
	Ready             int64            `json:"ready" doc:"pending without processing, and without the messages in a back-off." example:"286"`
	PartitionsPending int64            `json:"partitionsPending" doc:"Partitions with something pending." example:"4"`
	PartitionsReady   int64            `json:"partitionsReady" doc:"Partitions with something ready." example:"3"`
	Conflation        bool             `json:"conflation" doc:"Whether the group takes only the last value of a partition." example:"false"`
	EffectivePending  int64            `json:"effectivePending" doc:"Deliveries that remain: partitionsPending for a conflating group, else pending." example:"310"`
	EffectiveReady    int64            `json:"effectiveReady" doc:"As effectivePending, of what is ready." example:"286"`
	Partitions        []PartitionDepth `json:"partitions" doc:"By name."`
	Retrying          int64            `json:"retrying" required:"false" doc:"Messages whose state as a job is retrying. Once its back-off has ended, such a message is also ready." example:"6"`
	Approximate       bool             `json:"approximate" required:"false" doc:"Whether the queue is too large to count. The totals are then from the last statistics refresh, retrying and ready are estimates, and partitions has at most 1000."`
}

// PartitionDepth is the backlog of one partition.
type PartitionDepth struct {
	Partition  string `json:"partition" example:"Default"`
	Pending    int64  `json:"pending" example:"310"`
	Processing int64  `json:"processing" example:"24"`
	Ready      int64  `json:"ready" example:"286"`
	Retrying   int64  `json:"retrying" required:"false" example:"6"`
}

// DeleteQueueResponse reports whether something was deleted.
type DeleteQueueResponse struct {
	Deleted bool   `json:"deleted" example:"true"`
	Queue   string `json:"queue" example:"orders"`
	Existed bool   `json:"existed" example:"true"`
	Message string `json:"message,omitempty" doc:"Only when nothing was deleted." example:"Queue not found, nothing was deleted"`
}
