package wire

import "encoding/json"

// AckRequest is one acknowledgment.
type AckRequest struct {
	AckItem
	ConsumerGroup *string `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the message." example:"billing"`
}

// AckBatchRequest is many acknowledgments of one group.
type AckBatchRequest struct {
	ConsumerGroup   *string   `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the messages." example:"billing"`
	Acknowledgments []AckItem `json:"acknowledgments" doc:"At most 250000 by default (REGENT_MAX_ITEMS)."`
}

// AckItem is the acknowledgment of one message.
type AckItem struct {
	TransactionID       string  `json:"transactionId,omitempty" maxLength:"65535" doc:"The value from the popped message." example:"order-4711"`
	PartitionID         string  `json:"partitionId,omitempty" doc:"The value from the popped message." example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Status              *string `json:"status,omitempty" nullable:"true" doc:"completed (also success, acked, ok, or none), retry, unstarted, dlq; anything else is failed." example:"completed"`
	LeaseID             *string `json:"leaseId,omitempty" nullable:"true" doc:"As delivered. Without it the lease is not checked. An unordered queue requires it."`
	Error               *string `json:"error,omitempty" nullable:"true" doc:"Reason, kept with a dead letter."`
	RetryAfterMs        *int32  `json:"retryAfterMs,omitempty" minimum:"0" doc:"With status failed or retry: milliseconds before the partition, or in an unordered queue the message, is delivered to the group again. Overrides the queue's retryBackoffMs."`
	DefaultRetryAfterMs *int32  `json:"defaultRetryAfterMs,omitempty" minimum:"0" doc:"The delay to use if neither retryAfterMs nor the queue's retryBackoffMs gives one."`
	Offset              *int64  `json:"offset,omitempty" minimum:"0" doc:"The value from the popped message. Together with leaseId, it identifies the message in place of its id. If all acknowledgments of a lease are completed and have an offset, the lease is completed up to the highest, so it is enough to send that one."`
	Unstarted           *bool   `json:"unstarted,omitempty" doc:"With status retry: the consumer has not started this message, so the delivery does not count toward deliveryAttempt. Without retryAfterMs, it and the rest of its batch also return their tokens to a rate limit. The status unstarted means the same."`
	Split               *bool   `json:"split,omitempty" doc:"With status retry: the batch has failed as a whole. The delivery does not count toward deliveryAttempt, and the messages are delivered again with the handling singly."`
	Stack               *string `json:"stack,omitempty" doc:"Stack trace of the failure. A dead letter keeps the first 16000 characters."`
	RetryAfterSeconds   *int32  `json:"retryAfterSeconds,omitempty" minimum:"0" doc:"Replaces retryAfterMs, which ends at 24 days."`
}

// AckOutputsRequest is many acknowledgments of one group, with the outputs of their jobs.
type AckOutputsRequest struct {
	ConsumerGroup   *string         `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Group that received the messages." example:"billing"`
	Acknowledgments []AckOutputItem `json:"acknowledgments" doc:"At most 250000 by default (REGENT_MAX_ITEMS)."`
}

// AckOutputItem is an acknowledgment that can have an output.
type AckOutputItem struct {
	AckItem
	Output      json.RawMessage `json:"output,omitempty" doc:"Any JSON value of at most 64 KiB. Every acknowledgment of its lease needs leaseId, offset and the status completed."`
	OutputError *string         `json:"outputError,omitempty" doc:"Why the handler's result cannot be stored. It has the same requirements."`
}

// AckResult is the result of one acknowledgment.
type AckResult struct {
	Index         int     `json:"index"`
	TransactionID string  `json:"transactionId"`
	Success       bool    `json:"success" doc:"Whether the acknowledgment was applied, whatever its status."`
	Error         *string `json:"error" nullable:"true" doc:"null on success."`
	LeaseReleased bool    `json:"leaseReleased"`
	DLQ           bool    `json:"dlq" doc:"The message is a dead letter now."`
	Noop          bool    `json:"noop" doc:"The message was already completed."`
	Conflated     *int64  `json:"conflated,omitempty" doc:"Number of earlier messages that conflation skipped and completed."`
}
