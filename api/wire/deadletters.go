package wire

import (
	"encoding/json"
	"strings"
	"time"
)

// DeadLetterList is a page of dead letters, newest first.
type DeadLetterList struct {
	Messages   []DeadLetter `json:"messages"`
	Pagination Pagination   `json:"pagination"`
	Total      int          `json:"total" doc:"Length of this page." example:"1"`
}

// Pagination reports which page this is.
type Pagination struct {
	Limit  int32 `json:"limit" example:"100"`
	Offset int32 `json:"offset" example:"0"`
}

// DeadLetter is one message that a group could not process.
type DeadLetter struct {
	ID             string          `json:"id" format:"uuid" doc:"Id of the dead letter, not of the message." example:"0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11"`
	TransactionID  string          `json:"transactionId" example:"order-4711"`
	PartitionID    string          `json:"partitionId" format:"uuid" example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	Queue          string          `json:"queue" example:"orders"`
	Partition      string          `json:"partition" example:"customer-17"`
	ConsumerGroup  string          `json:"consumerGroup" example:"billing"`
	ErrorMessage   *string         `json:"errorMessage" nullable:"true" doc:"Reason that the consumer gave." example:"card declined"`
	RetryCount     int32           `json:"retryCount" doc:"Failed attempts before the message became a dead letter." example:"3"`
	Data           json.RawMessage `json:"data" doc:"The payload; null also when the message was deleted before it failed."`
	ProducerSub    *string         `json:"producerSub" nullable:"true" doc:"Always null here; a redrive keeps it."`
	CreatedAt      time.Time       `json:"createdAt" doc:"The same as failedAt." example:"2026-07-30T09:12:44.011Z"`
	FailedAt       time.Time       `json:"failedAt" example:"2026-07-30T09:12:44.011Z"`
	IsEncrypted    bool            `json:"isEncrypted,omitempty" doc:"Whether it is stored encrypted; absent when not."`
	Offset         *int64          `json:"offset,omitempty" doc:"Offset of the original message. Absent from GET /api/v1/dlq." example:"1090"`
	Headers        Headers         `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
	Stack          string          `json:"stack,omitempty" doc:"Stack trace of the last failure. Absent if the consumer sent none."`
	Key            *string         `json:"key,omitempty" nullable:"false" doc:"The message key. Absent if the message has none."`
	PayloadPreview *string         `json:"payloadPreview,omitempty" nullable:"false" doc:"With the parameter preview, a part of a large payload, whose data is then null. Empty if it is encrypted."`
}

// FirstID returns the id with which a message was first stored. A redrive gives it another one.
func FirstID(transactionID string, headers Headers) string {
	if first := headers["regent-original-transaction-id"]; first != "" && strings.HasPrefix(transactionID, "dlq:") {
		return first
	}
	return transactionID
}

// DeleteDeadLettersResponse reports how many dead letters were deleted.
type DeleteDeadLettersResponse struct {
	Success       bool   `json:"success"`
	Deleted       int    `json:"deleted" example:"12"`
	Queue         string `json:"queue" example:"orders"`
	ConsumerGroup string `json:"consumerGroup,omitempty" example:"billing"`
}

// ReplayRequest optionally names another destination for a dead letter.
type ReplayRequest struct {
	Queue     *string `json:"queue,omitempty" nullable:"true" doc:"Another queue, created when it is missing. Trimmed; blank is rejected." example:"orders-repair"`
	Partition *string `json:"partition,omitempty" nullable:"true" doc:"Another partition, created when it is missing. Trimmed; blank is rejected."`
	Recipients
}

// Recipients selects the groups that receive a redriven dead letter.
type Recipients struct {
	OnlyGroup bool `json:"onlyGroup,omitempty" doc:"Deliver a redriven message only to the group that failed. That is the default, except in another queue."`
	AllGroups bool `json:"allGroups,omitempty" doc:"Deliver a redriven message to every group, including those that have already handled it."`
}

// Check refuses both options together.
func (r Recipients) Check() *Error {
	if r.OnlyGroup && r.AllGroups {
		return BadField("allGroups", "cannot be combined with onlyGroup")
	}
	return nil
}

// ReplayResponse is the result of a replay.
type ReplayResponse struct {
	Success               bool       `json:"success"`
	Result                string     `json:"result" enum:"moved,duplicate" doc:"moved: the message was appended and the dead letter deleted. duplicate: nothing was stored and the dead letter is kept."`
	Queue                 string     `json:"queue" doc:"Destination queue." example:"orders"`
	Partition             string     `json:"partition" doc:"Destination partition." example:"customer-17"`
	ConsumerGroup         string     `json:"consumerGroup" doc:"Group that the dead letter belonged to." example:"billing"`
	DlqID                 string     `json:"dlqId" format:"uuid" example:"0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11"`
	OriginalTransactionID string     `json:"originalTransactionId" example:"order-4711"`
	ReplayedAs            ReplayedAs `json:"replayedAs"`
	DlqRowRemoved         bool       `json:"dlqRowRemoved"`
	Reason                string     `json:"reason,omitempty" doc:"Why it is a duplicate: the partition has its transactionId, or an unfinished job has its unique key."`
}

// ReplayedAs describes the new message in the format of a push result.
type ReplayedAs struct {
	Index         int    `json:"index"`
	MessageID     string `json:"message_id" format:"uuid" doc:"All zero for a duplicate."`
	TransactionID string `json:"transaction_id" example:"dlq:0b9f6a52-7c41-4c1b-9a60-2f1d8f0c5e11"`
	QueueName     string `json:"queueName" example:"orders"`
	Status        string `json:"status" enum:"queued,duplicate"`
	Offset        *int64 `json:"offset" nullable:"true" doc:"Offset of the new message, or of the existing one with its transactionId." example:"17"`
}

// ReplayFailure is a response to a replay that did not happen.
type ReplayFailure struct {
	Error
	Success       bool   `json:"success"`
	Result        string `json:"result,omitempty" enum:"failed,maintenance"`
	DlqID         string `json:"dlqId,omitempty" format:"uuid"`
	DlqRowRemoved *bool  `json:"dlqRowRemoved" nullable:"true" doc:"false if nothing changed; null if the outcome is unknown."`
}

// MissingDeadLetter is the 404 of a replay.
type MissingDeadLetter struct {
	Error
	Success bool   `json:"success"`
	Result  string `json:"result" enum:"gone"`
	DlqID   string `json:"dlqId"`
	Message string `json:"message"`
}

// MissingMessage is the 404 of a call on the dead letters of a message.
type MissingMessage struct {
	Error
	Success       bool   `json:"success"`
	PartitionID   string `json:"partitionId"`
	TransactionID string `json:"transactionId"`
	Message       string `json:"message"`
}
