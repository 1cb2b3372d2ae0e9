package wire

import "time"

// PopResponse is a pop that found something.
type PopResponse struct {
	Success           bool            `json:"success"`
	Queue             string          `json:"queue"`
	Partition         string          `json:"partition" doc:"Of the first message."`
	PartitionID       string          `json:"partitionId" doc:"Of the first message."`
	LeaseID           string          `json:"leaseId" doc:"Empty with autoAck. One lease covers every partition of the response, unless separateLeases is set."`
	ConsumerGroup     string          `json:"consumerGroup"`
	Messages          []PoppedMessage `json:"messages" doc:"In offset order inside each partition."`
	PartitionsClaimed int             `json:"partitionsClaimed"`
	Conflation        bool            `json:"conflation,omitempty" doc:"Whether the group receives only the newest message of each partition. Also present when there are no messages."`
	Conflict          bool            `json:"conflationConflict,omitempty" doc:"The pop asked for another policy than the one that the group's first pop stored."`
	Skipped           int64           `json:"skipped,omitempty" doc:"Number of messages that retention deleted from these partitions before the group read them. Reported once; absent if 0."`
	SeparateLeases    bool            `json:"separateLeases,omitempty" doc:"Each partition has its own leaseId, as the parameter leases asked."`
	Autopilot         *PopAutopilot   `json:"autopilot,omitempty"`
	WaitedMs          *int64          `json:"waitedMs,omitempty" doc:"With separateLeases: the time that the server spent on the request. The rest of the round trip shows how old the response can be."`
	LeasedAfterMs     *int64          `json:"leasedAfterMs,omitempty" doc:"With separateLeases: the leases began at least this long after the server received the request. They last until at least this plus leaseSeconds after it was sent."`
}

// PopAutopilot is what the server chose for a pop with autopilot.
type PopAutopilot struct {
	Partitions int `json:"partitions"`
	Batch      int `json:"batch"`
	WaitMs     int `json:"waitMs" doc:"Advised pause before the next pop; always 0."`
}

// PoppedMessage is one delivered message.
type PoppedMessage struct {
	ID              string    `json:"id" format:"uuid" doc:"Ids rise with the order inside a partition."`
	TransactionID   string    `json:"transactionId" doc:"Identifies the message in an acknowledgment."`
	TraceID         *string   `json:"traceId" nullable:"true"`
	Data            any       `json:"data" doc:"The payload, byte for byte as pushed."`
	ProducerSub     *string   `json:"producerSub" nullable:"true"`
	Key             string    `json:"key,omitempty" doc:"The key that it was pushed with; absent without one."`
	CreatedAt       time.Time `json:"createdAt" doc:"Microseconds, UTC. Messages stored together share it."`
	PartitionID     string    `json:"partitionId" format:"uuid"`
	Partition       string    `json:"partition"`
	LeaseID         string    `json:"leaseId"`
	ConsumerGroup   string    `json:"consumerGroup"`
	DeliveryAttempt int       `json:"deliveryAttempt" minimum:"1" doc:"Number of deliveries of the first message of this partition's batch, or in an unordered queue of this message."`
	Offset          int64     `json:"offset" required:"false" doc:"Position in the partition, from 0."`
	Skipped         int64     `json:"skipped,omitempty" doc:"On the first message of a partition: that partition's part of the response's skipped."`
	Headers         *Headers  `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
	Handling        string    `json:"handling,omitempty" doc:"With separateLeases, on the first message of a lease. singly: the batch has failed as a whole, so handle its messages one at a time. alone: the message may have crashed a consumer; see isolateCrashes."`
	Unordered       bool      `json:"unordered,omitempty" doc:"The queue is unordered, so an acknowledgment needs the leaseId and affects no other message, unless it is completed with an offset."`
	LastAttempt     bool      `json:"lastAttempt,omitempty" doc:"Only on the queue of a task: the message has no retry left, so a failure ends it."`
	HasJournal      bool      `json:"hasJournal,omitempty" doc:"The job has recorded a step, wait or spawn, or has a value in its mailbox, so code without steps must not run it."`
}

// StopRequest says that a consumer makes no further pop.
type StopRequest struct {
	Lost []int64 `json:"lost,omitempty" maxItems:"100" doc:"The popNumber of each pop whose response it will not read. Their leases are released without counting a delivery, if they are among its last three."`
}
