package wire

import (
	"encoding/json"
	"time"
)

// MessageSearchPage is the result of one step of a message search.
type MessageSearchPage struct {
	Messages          []StoredMessage `json:"messages"`
	ScannedPartitions int64           `json:"scannedPartitions" doc:"Partitions examined by this request." example:"8"`
	Next              string          `json:"next,omitempty" doc:"Pass as after to continue, even if this page is empty. Absent when the search is complete."`
}

// StoredMessage is a message and its position in the log.
type StoredMessage struct {
	Queue          string          `json:"queue" example:"orders"`
	Partition      string          `json:"partition" example:"customer-17"`
	PartitionID    string          `json:"partitionId" format:"uuid"`
	Offset         int64           `json:"offset" example:"1090"`
	ID             string          `json:"id" format:"uuid"`
	TransactionID  string          `json:"transactionId" example:"order-4711"`
	Key            *string         `json:"key" nullable:"true"`
	TraceID        *string         `json:"traceId" nullable:"true"`
	ProducerSub    *string         `json:"producerSub" nullable:"true"`
	CreatedAt      time.Time       `json:"createdAt"`
	IsEncrypted    bool            `json:"isEncrypted" doc:"Whether it is stored encrypted."`
	Data           json.RawMessage `json:"data" doc:"The payload as pushed."`
	Headers        Headers         `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
	PayloadPreview *string         `json:"payloadPreview,omitempty" nullable:"false" doc:"With the parameter preview, a part of a large payload, whose data is then null. Empty if it is encrypted."`
}

// MessageState is a message with its delivery state in every consumer group.
type MessageState struct {
	Message StoredMessage   `json:"message"`
	Groups  []GroupDelivery `json:"groups" doc:"By name."`
}

// GroupDelivery is the delivery state of a message in one consumer group.
type GroupDelivery struct {
	ConsumerGroup  string         `json:"consumerGroup" example:"billing"`
	Status         string         `json:"status" enum:"pending,processing,completed,dead_letter" doc:"completed means that the group is past the message, by an ack, a seek, a cancellation or its subscription."`
	NextOffset     int64          `json:"nextOffset" doc:"Offset of the group's next message in the partition." example:"1090"`
	Deliveries     int32          `json:"deliveries" doc:"How often the message has been delivered, if it is the group's next message or, on an unordered queue, is not finished; otherwise 0." example:"1"`
	LeaseExpiresAt *time.Time     `json:"leaseExpiresAt" nullable:"true" doc:"Set while the status is processing."`
	DeadLetterID   *string        `json:"deadLetterId" nullable:"true" format:"uuid"`
	ErrorMessage   *string        `json:"errorMessage" nullable:"true" doc:"The dead letter's error."`
	LastError      *DeliveryError `json:"lastError" required:"false" doc:"Null unless the message is pending or processing, and has failed. On an ordered queue, only the last failure in a partition is kept."`
	Skipped        bool           `json:"skipped" required:"false" doc:"The status is completed because of a seek or a cancellation."`
	ForOtherGroup  bool           `json:"forOtherGroup" required:"false" doc:"The message was redriven to another group alone, so this group never receives it."`
	RetryAt        *time.Time     `json:"retryAt" required:"false" nullable:"true" doc:"End of the message's retry back-off; null without one."`
	Unordered      bool           `json:"unordered" required:"false" doc:"Whether the message is delivered without waiting for earlier ones to finish."`
	State          string         `json:"state,omitempty" doc:"The same as status, or canceled." example:"pending"`
}
