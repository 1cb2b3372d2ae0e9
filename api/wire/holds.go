package wire

import "time"

// HoldRequest keeps the jobs of a leased job's task or key from starting.
type HoldRequest struct {
	PartitionID   string  `json:"partitionId" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	LeaseID       string  `json:"leaseId" doc:"The value from the popped message."`
	ConsumerGroup *string `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the message." example:"billing"`
	Hold          string  `json:"hold" doc:"Either task, for all of the group's messages in the queue, or key, for those in the same partition." example:"task"`
	DelayMs       int64   `json:"delayMs" minimum:"0" maximum:"2147483647000" doc:"The time from now for which no such job starts." example:"60000"`
}

// HoldResponse tells when a hold ends.
type HoldResponse struct {
	HeldUntil time.Time `json:"heldUntil" doc:"It is later than requested if an earlier hold lasts longer."`
}

// Holds describes the holds that the jobs of a group have set.
type Holds struct {
	_ struct{} `nullable:"true"`

	LastSetAt      time.Time       `json:"lastSetAt" doc:"When a hold was last requested. If it changes, a worker releases the messages that it has not started."`
	Until          *time.Time      `json:"until" nullable:"true" doc:"The end of the hold on all partitions; null if there is none."`
	PartitionCount int64           `json:"partitionCount" doc:"The partitions that have a hold of their own. At most 1000 are counted."`
	Partitions     []HeldPartition `json:"partitions" doc:"The ten of them whose holds end last."`
}

// InForce reports whether any hold has not ended. h may be nil.
func (h *Holds) InForce() bool { return h != nil && (h.Until != nil || h.PartitionCount > 0) }

// HeldPartition is the hold on one key.
type HeldPartition struct {
	Partition string    `json:"partition" example:"customer-17"`
	Until     time.Time `json:"until"`
}
