package wire

import "time"

// RateLimit is a token bucket that holds Messages tokens and refills in PerSeconds.
type RateLimit struct {
	_ struct{} `nullable:"true"`

	Messages   int32 `json:"messages" minimum:"1" maximum:"1000000000" doc:"Messages that may be delivered at once, and in each period." example:"10"`
	PerSeconds int32 `json:"perSeconds" minimum:"1" maximum:"31536000" doc:"Length of the period." example:"1"`
}

// GroupControls is the pause and the limits of a consumer group on a queue.
type GroupControls struct {
	_ struct{} `nullable:"true"`

	Queue          string     `json:"queue" example:"orders"`
	ConsumerGroup  string     `json:"consumerGroup" example:"billing"`
	Subscribed     bool       `json:"subscribed" doc:"Whether the group has popped from the queue. Controls can be set before that."`
	Paused         bool       `json:"paused" doc:"Whether the group itself is paused."`
	QueuePaused    bool       `json:"queuePaused" doc:"Whether the whole queue is paused."`
	PausedAt       *time.Time `json:"pausedAt" nullable:"true" doc:"When the earlier of the two pauses began."`
	MaxConcurrency *int32     `json:"maxConcurrency" nullable:"true" doc:"Leases that the group may hold at once; null for no limit." example:"4"`
	RateLimit      *RateLimit `json:"rateLimit" doc:"Null for no limit."`

	PartitionConcurrency *int32     `json:"partitionConcurrency" required:"false" nullable:"true" doc:"Leases that one partition of an unordered queue may have at once; null for no limit." example:"2"`
	PartitionRate        *RateLimit `json:"partitionRate" required:"false" doc:"The limit for each partition; null for none."`

	Holds *Holds `json:"holds,omitempty" doc:"Absent or null unless the group has a hold, or has recently had one."`
}

// GroupControlsRequest changes the controls of a group. An absent member is kept, and null resets it.
type GroupControlsRequest struct {
	Paused         *bool      `json:"paused,omitempty" nullable:"true" doc:"Pops find nothing while the group is paused. Pushes and acks continue. Resuming also lifts the group's holds."`
	MaxConcurrency *int32     `json:"maxConcurrency,omitempty" nullable:"true" minimum:"1" maximum:"1000000" doc:"Leases that the group may hold at once." example:"4"`
	RateLimit      *RateLimit `json:"rateLimit,omitempty" doc:"Limits deliveries, including repeated ones."`

	PartitionConcurrency *int32     `json:"partitionConcurrency,omitempty" nullable:"true" minimum:"1" maximum:"1000" doc:"Leases that one partition of an unordered queue may have at once." example:"2"`
	PartitionRate        *RateLimit `json:"partitionRate,omitempty" doc:"Limits the deliveries from each partition."`
}

// QueuePause is the result of pausing or resuming a queue.
type QueuePause struct {
	Queue        string     `json:"queue" example:"orders"`
	Paused       bool       `json:"paused"`
	PausedAt     *time.Time `json:"pausedAt" nullable:"true"`
	PausedGroups []string   `json:"pausedGroups" doc:"Groups that are paused separately, and stay so when the queue is resumed."`
}

// DeliveryError is the last failure of a message that is being retried.
type DeliveryError struct {
	_ struct{} `nullable:"true"`

	Error    string    `json:"error" doc:"The first 1000 characters of the consumer's error, or a note that the lease expired." example:"card declined"`
	Offset   int64     `json:"offset" doc:"Offset of the message, or of the first one of an expired lease." example:"1090"`
	FailedAt time.Time `json:"failedAt"`
}

// DeadLetterMessageRequest names the message that is to become a dead letter.
type DeadLetterMessageRequest struct {
	Offset int64  `json:"offset" minimum:"0" doc:"Offset of the group's next message in the partition or, on an unordered queue, of any that it has received and not finished." example:"1090"`
	Reason string `json:"reason,omitempty" maxLength:"1000" doc:"Stored as the dead letter's error, followed by the last error of the message." example:"the customer was deleted"`
}

// DeadLetterMessageResponse identifies the message that has become a dead letter.
type DeadLetterMessageResponse struct {
	Queue         string `json:"queue" example:"orders"`
	ConsumerGroup string `json:"consumerGroup" example:"billing"`
	Partition     string `json:"partition" example:"customer-17"`
	Offset        int64  `json:"offset" example:"1090"`
}
