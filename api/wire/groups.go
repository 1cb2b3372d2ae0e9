package wire

import "time"

// ConsumerGroup is a group on one queue.
type ConsumerGroup struct {
	Name                  string         `json:"name" example:"billing"`
	Topics                []string       `json:"topics" doc:"The queue, as a list of one." example:"[\"orders\"]"`
	QueueName             string         `json:"queueName" example:"orders"`
	Members               int64          `json:"members" doc:"The same as partitionCursors." example:"8"`
	PartitionCursors      int64          `json:"partitionCursors" doc:"Partitions that the group has a cursor on." example:"8"`
	PartitionsWithLag     int64          `json:"partitionsWithLag" example:"2"`
	TotalLag              int64          `json:"totalLag" doc:"Messages that the group has not finished." example:"310"`
	MaxTimeLag            int64          `json:"maxTimeLag" doc:"Seconds since the oldest of them was stored." example:"12"`
	State                 string         `json:"state" enum:"Stable,Lagging,Dead" doc:"The state as Queen MQ defines it; prefer groupState. Lagging: the lag is above 300 seconds. Otherwise Dead if the group has never completed a message, and Stable if it has."`
	Storage               string         `json:"storage" enum:"segments"`
	SubscriptionMode      *string        `json:"subscriptionMode" nullable:"true" doc:"all, new or timestamp; null for a group that never popped from the whole queue." example:"new"`
	SubscriptionTimestamp *time.Time     `json:"subscriptionTimestamp" nullable:"true" example:"2026-07-30T09:12:44.011Z"`
	SubscriptionCreatedAt *time.Time     `json:"subscriptionCreatedAt" nullable:"true" example:"2026-07-30T09:12:44.011Z"`
	Conflation            bool           `json:"conflation"`
	GroupState            string         `json:"groupState" required:"false" doc:"paused, stuck, limited, lagging, behind or up_to_date. Later versions may add states." example:"behind"`
	Controls              *GroupControls `json:"controls" required:"false" doc:"Null unless the group is paused or has a limit."`
	Approximate           bool           `json:"approximate" required:"false" doc:"Whether the queue is too large to count, so that the counts are from the last statistics refresh."`
}

// LaggingPartition is a partition on which a group is behind.
type LaggingPartition struct {
	ConsumerGroup      string     `json:"consumer_group" example:"billing"`
	QueueName          string     `json:"queue_name" example:"orders"`
	PartitionName      string     `json:"partition_name" example:"customer-17"`
	PartitionID        string     `json:"partition_id" format:"uuid" example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	WorkerID           *string    `json:"worker_id" nullable:"true" doc:"The lease on it, live or not."`
	OffsetLag          int64      `json:"offset_lag" doc:"Messages not finished." example:"310"`
	TimeLagSeconds     int64      `json:"time_lag_seconds" example:"5400"`
	LagHours           float64    `json:"lag_hours" example:"1.5"`
	OldestUnconsumedAt *time.Time `json:"oldest_unconsumed_at" nullable:"true" example:"2026-07-30T09:12:44.011Z"`
	LastConsumedAt     *time.Time `json:"last_consumed_at" nullable:"true" doc:"Always null: it is not kept."`
	Partial            bool       `json:"partial,omitempty" doc:"Whether a limit has been reached in this queue, so that further partitions may lag."`
}

// ConsumerGroupDetail is a group by queue.
type ConsumerGroupDetail map[string]ConsumerGroupQueue

// ConsumerGroupQueue is the position of a group for a queue.
type ConsumerGroupQueue struct {
	Conflation  bool                     `json:"conflation"`
	Partitions  []ConsumerGroupPartition `json:"partitions" doc:"Those that the group has a cursor on, by name."`
	Controls    *GroupControls           `json:"controls" required:"false" doc:"Null unless the group is paused or has a limit."`
	Kafka       *KafkaGroup              `json:"kafka" required:"false" doc:"Null unless Kafka consumers of the group subscribe to the queue. While they do, the group's pops find nothing."`
	Unordered   bool                     `json:"unordered" required:"false" doc:"Whether the group receives the queue's messages without order."`
	PendingOnly bool                     `json:"pendingOnly" required:"false" doc:"Whether maxPartitions or the size of the queue has left out the partitions without pending messages, and any beyond a limit."`
}

// KafkaGroup describes the Kafka consumers of a group on a queue.
type KafkaGroup struct {
	_ struct{} `nullable:"true"`

	GroupProtocol string `json:"groupProtocol" required:"false" doc:"The group.protocol of the members: classic or consumer." example:"classic"`

	State      string        `json:"state" doc:"Stable; during a rebalance, PreparingRebalance or CompletingRebalance in the classic protocol, and Assigning or Reconciling in the other." example:"Stable"`
	Generation int32         `json:"generation" doc:"Rises with each rebalance." example:"3"`
	Protocol   *string       `json:"protocol" nullable:"true" doc:"The assignment strategy; null before the first generation." example:"cooperative-sticky"`
	Members    []KafkaMember `json:"members"`
}

// KafkaMember is a Kafka consumer whose session has not expired.
type KafkaMember struct {
	MemberID   string    `json:"memberId" example:"billing-7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	InstanceID *string   `json:"instanceId" nullable:"true" doc:"The group.instance.id of a static member."`
	ClientID   string    `json:"clientId" example:"billing"`
	Host       string    `json:"host" doc:"The address from which it joined, as Kafka writes it." example:"/10.0.0.7"`
	LastSeenAt time.Time `json:"lastSeenAt" example:"2026-07-30T09:12:44.011Z"`
	Partitions []string  `json:"partitions" required:"false" doc:"The partitions of this queue that are assigned to it."`
}

// ConsumerGroupPartition is the position of a group for a partition.
type ConsumerGroupPartition struct {
	Partition       string         `json:"partition" example:"customer-17"`
	WorkerID        *string        `json:"workerId" nullable:"true" doc:"The lease on it, live or not."`
	LastConsumedAt  *time.Time     `json:"lastConsumedAt" nullable:"true" doc:"Always null: it is not kept."`
	TotalConsumed   int64          `json:"totalConsumed" example:"12904"`
	OffsetLag       int64          `json:"offsetLag" doc:"Messages not finished." example:"310"`
	TimeLagSeconds  int64          `json:"timeLagSeconds" example:"12"`
	LeaseActive     bool           `json:"leaseActive"`
	StuckOffset     *int64         `json:"stuckOffset" required:"false" nullable:"true" doc:"Offset of the message that is stuck, or null."`
	StuckDeliveries *int32         `json:"stuckDeliveries" required:"false" nullable:"true" doc:"Number of deliveries of the message at stuckOffset."`
	LastError       *DeliveryError `json:"lastError" required:"false" doc:"Null unless a pending message has failed."`
	StuckReason     *string        `json:"stuckReason" required:"false" nullable:"true" doc:"timeout, no_progress or deliveries; null if the partition is not stuck. Later versions may add reasons." example:"timeout"`
	Worker          *string        `json:"worker" required:"false" nullable:"true" doc:"Name of the consumer that holds the active lease; null without one, or if it gave no name." example:"app-1:4711"`
}

// SubscriptionRequest moves a subscription.
type SubscriptionRequest struct {
	SubscriptionTimestamp string `json:"subscriptionTimestamp" doc:"A time that PostgreSQL can read; without a zone it is UTC." example:"2026-07-30T09:00:00Z"`
}

// SubscriptionResponse reports what was moved.
type SubscriptionResponse struct {
	Success       bool      `json:"success"`
	ConsumerGroup string    `json:"consumerGroup" example:"billing"`
	NewTimestamp  time.Time `json:"newTimestamp" example:"2026-07-30T09:00:00.000Z"`
	RowsUpdated   int64     `json:"rowsUpdated" doc:"Queues on which the group is registered; 0 for one that never popped." example:"3"`
}

// SeekRequest is the target of a seek.
type SeekRequest struct {
	ToEnd          *bool   `json:"toEnd,omitempty" nullable:"true" doc:"Move past the last message." example:"true"`
	Timestamp      *string `json:"timestamp,omitempty" nullable:"true" doc:"Before the first messages stored at or after this time; without a zone it is UTC. Not read with toEnd." example:"2026-07-30T09:00:00Z"`
	Offset         *int64  `json:"offset,omitempty" nullable:"true" minimum:"0" doc:"For one partition, instead of toEnd or timestamp: the offset to deliver next, from logStart to headOffset + 1."`
	ExpectedOffset *int64  `json:"expectedOffset,omitempty" nullable:"true" minimum:"0" doc:"For one partition: returns 409 unless this is still the group's nextOffset."`
	DryRun         *bool   `json:"dryRun,omitempty" nullable:"true" doc:"Changes nothing and returns a preview."`
}

// SeekPreview is what a seek would do.
type SeekPreview struct {
	Partitions  int64 `json:"partitions" doc:"Partitions in which messages would be skipped or repeated." example:"2"`
	Skipped     int64 `json:"skipped" doc:"Pending messages that would not be delivered." example:"310"`
	Repeated    int64 `json:"repeated" doc:"Messages behind the group's position that it would receive. Those that are canceled, have expired or were redriven to another group do not count." example:"0"`
	LeasesEnded int64 `json:"leasesEnded" example:"1"`
	Partial     bool  `json:"partial,omitempty" doc:"Whether the queue is too large to count. The numbers are then lower bounds."`
}

// SeekResponse reports what was moved on a queue.
type SeekResponse struct {
	Success           bool         `json:"success"`
	ConsumerGroup     string       `json:"consumerGroup" example:"billing"`
	QueueName         string       `json:"queueName" example:"orders"`
	SeekToEnd         bool         `json:"seekToEnd"`
	TargetTimestamp   *time.Time   `json:"targetTimestamp" nullable:"true" example:"2026-07-30T09:00:00.000Z"`
	PartitionsUpdated int64        `json:"partitionsUpdated" example:"8"`
	Skipped           *int64       `json:"skipped,omitempty" doc:"Unfinished messages that the group will not receive. Absent with dryRun." example:"310"`
	Preview           *SeekPreview `json:"preview,omitempty" doc:"With dryRun: what the seek would do."`
}

// SeekPartitionResponse reports what was moved on a partition.
type SeekPartitionResponse struct {
	Success         bool         `json:"success"`
	ConsumerGroup   string       `json:"consumerGroup" example:"billing"`
	QueueName       string       `json:"queueName" example:"orders"`
	PartitionName   string       `json:"partitionName" example:"customer-17"`
	SeekToEnd       bool         `json:"seekToEnd"`
	TargetTimestamp *time.Time   `json:"targetTimestamp" nullable:"true" example:"2026-07-30T09:00:00.000Z"`
	Updated         bool         `json:"updated"`
	Skipped         *int64       `json:"skipped,omitempty" doc:"Unfinished messages that the group will not receive. Absent with dryRun." example:"310"`
	Preview         *SeekPreview `json:"preview,omitempty" doc:"With dryRun: what the seek would do."`
}

// DeleteGroupResponse reports what was deleted.
type DeleteGroupResponse struct {
	Success           bool    `json:"success"`
	ConsumerGroup     string  `json:"consumerGroup" example:"billing"`
	QueueName         *string `json:"queueName,omitempty" doc:"Only when one queue was named." example:"orders"`
	DeletedPartitions int64   `json:"deletedPartitions" doc:"Cursors removed." example:"8"`
	MetadataDeleted   bool    `json:"metadataDeleted" doc:"Whether deletion of the subscription was requested."`
}
