package wire

import "time"

// QueueStatsPage is a page of queues with their stored counts.
type QueueStatsPage struct {
	Queues []QueueStats `json:"queues"`
	Total  int64        `json:"total" doc:"Matching queues on all pages." example:"1"`
	Next   string       `json:"next,omitempty" doc:"Pass as after to get the next page. Absent on the last page."`
}

// QueueStats is a queue with the counts of the last statistics refresh.
type QueueStats struct {
	Name              string     `json:"name" example:"orders"`
	Namespace         string     `json:"namespace" example:"billing"`
	Task              string     `json:"task" example:"invoice"`
	CleanupPolicy     string     `json:"cleanupPolicy" example:"delete"`
	CreatedAt         time.Time  `json:"createdAt"`
	CountedAt         *time.Time `json:"countedAt" nullable:"true" doc:"Time of the counts. If null, the queue has not been counted yet and they are 0."`
	Partitions        int64      `json:"partitions" example:"8"`
	Messages          int64      `json:"messages" doc:"Retained messages, consumed or not." example:"12904"`
	Pending           int64      `json:"pending" doc:"Messages that at least one group has not completed, including those being processed." example:"310"`
	Processing        int64      `json:"processing" doc:"Messages under an active lease, counted once for each group; at most pending." example:"24"`
	DeadLetters       int64      `json:"deadLetters" example:"0"`
	OldestPendingAt   *time.Time `json:"oldestPendingAt" nullable:"true" doc:"When the oldest pending message was stored."`
	RetainedBytes     *int64     `json:"retainedBytes" nullable:"true" doc:"Stored size: the space that the payloads take in PostgreSQL, after compression and with a header per segment. Null until it is measured." example:"194883"`
	PushedPerSecond   float64    `json:"pushedPerSecond" doc:"Between the last two refreshes, over HTTP and SQL." example:"41.5"`
	ConsumedPerSecond float64    `json:"consumedPerSecond" doc:"Summed over all groups." example:"40"`
	Groups            int64      `json:"groups" example:"2"`
	SlowestGroup      *string    `json:"slowestGroup" nullable:"true" doc:"Of the groups that count toward pending, the one with the most pending messages; null if there is none." example:"billing"`
	SizeBytes         *int64     `json:"sizeBytes" required:"false" nullable:"true" doc:"Size of the retained messages as pushed: payloads, headers, transaction ids and keys. Null until it is counted." example:"410233"`
	LagSeconds        int64      `json:"lagSeconds" required:"false" doc:"Age of the oldest pending message at countedAt; 0 if there is none." example:"12"`
	HeldBy            *string    `json:"heldBy" required:"false" nullable:"true" doc:"The group whose oldest pending message keeps completedRetentionSeconds from deleting; null if there is none. It can be __QUEUE_MODE__, which pending leaves out beside named groups."`
	HeldMessages      int64      `json:"heldMessages" required:"false" doc:"Messages pending for that group." example:"0"`
	PausedAt          *time.Time `json:"pausedAt" required:"false" nullable:"true" doc:"When the queue was paused for all groups; null if it is not paused."`
}

// GroupStatsPage is a page of consumer groups with their stored counts.
type GroupStatsPage struct {
	Groups []GroupStats `json:"groups"`
	Total  int64        `json:"total" doc:"Matching groups on all pages." example:"1"`
	Next   string       `json:"next,omitempty" doc:"Pass as after to get the next page. Absent on the last page."`
}

// GroupStats is a consumer group on one queue with the counts of the last statistics refresh.
type GroupStats struct {
	Queue             string         `json:"queue" example:"orders"`
	ConsumerGroup     string         `json:"consumerGroup" doc:"__QUEUE_MODE__ for consumers without a group." example:"billing"`
	CountedAt         *time.Time     `json:"countedAt" nullable:"true" doc:"Time of the counts. If null, the group has not been counted yet and they are 0."`
	Lag               int64          `json:"lag" doc:"The same as pending." example:"310"`
	OldestPendingAt   *time.Time     `json:"oldestPendingAt" nullable:"true" doc:"When the oldest pending message was stored."`
	Partitions        int64          `json:"partitions" doc:"Partitions in which the group has a cursor." example:"8"`
	LaggingPartitions int64          `json:"laggingPartitions" example:"2"`
	StuckPartitions   int64          `json:"stuckPartitions" doc:"Partitions that have a stuckReason." example:"0"`
	Leases            int64          `json:"leases" doc:"Active leases. A partition of an unordered queue can have several." example:"1"`
	ConsumedPerSecond float64        `json:"consumedPerSecond" doc:"Between the last two refreshes, over HTTP and SQL." example:"40"`
	LastActiveAt      *time.Time     `json:"lastActiveAt" nullable:"true"`
	SubscriptionMode  *string        `json:"subscriptionMode" nullable:"true" doc:"all, new or timestamp; null for a group that never popped from the whole queue." example:"all"`
	GroupState        *string        `json:"groupState" required:"false" nullable:"true" doc:"paused, stuck, limited, lagging, behind or up_to_date; null until the group is counted. Later versions may add states." example:"behind"`
	Pending           int64          `json:"pending" required:"false" doc:"Messages that the group has not completed." example:"310"`
	LagSeconds        int64          `json:"lagSeconds" required:"false" doc:"Age of the oldest pending message at countedAt; 0 if there is none." example:"12"`
	Controls          *GroupControls `json:"controls" required:"false" doc:"Null unless the group is paused or has a limit."`
}

// StatsHistory is the recent traffic and backlog of a group, queue or tenant.
type StatsHistory struct {
	StepSeconds int32        `json:"stepSeconds" doc:"Resolution of the points." example:"10"`
	Points      []StatsPoint `json:"points" doc:"Oldest first. A step without a statistics refresh has no point."`
}

// StatsPoint is one step of a StatsHistory.
type StatsPoint struct {
	At                time.Time `json:"at" doc:"Time of the last refresh in the step."`
	PushedPerSecond   float64   `json:"pushedPerSecond" example:"41.5"`
	ConsumedPerSecond float64   `json:"consumedPerSecond" doc:"Of the requested group, or summed over all groups." example:"40"`
	Pending           int64     `json:"pending" example:"310"`
	DeadLetters       int64     `json:"deadLetters" example:"0"`
	LagSeconds        int64     `json:"lagSeconds" doc:"Age of the oldest pending message." example:"12"`
}
