package wire

import (
	"encoding/json"
	"time"
)

// DeleteMessageResponse identifies the message whose dead letters were deleted.
type DeleteMessageResponse struct {
	Success       bool   `json:"success"`
	PartitionID   string `json:"partitionId" format:"uuid" example:"7d9f3b1e-4a52-4c1b-9a60-2f1d8f0c5e11"`
	TransactionID string `json:"transactionId" example:"order-4711"`
	Message       string `json:"message" example:"dead letters deleted: 2"`
}

// LatestMessage is the newest message of a key.
type LatestMessage struct {
	Queue         string          `json:"queue" example:"prices"`
	Partition     string          `json:"partition" example:"eu"`
	PartitionID   string          `json:"partitionId" format:"uuid"`
	Key           string          `json:"key" example:"ACME"`
	Offset        int64           `json:"offset" example:"1400"`
	ID            string          `json:"id" format:"uuid"`
	TransactionID string          `json:"transactionId"`
	Data          json.RawMessage `json:"data" doc:"The payload, byte for byte as pushed."`
	CreatedAt     time.Time       `json:"createdAt" doc:"Microseconds, UTC."`
	Headers       Headers         `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
}

// MessageList is a page of messages, newest first.
type MessageList struct {
	Messages []BrowsedMessage `json:"messages"`
	Mode     MessageMode      `json:"mode"`
	Total    int              `json:"total" doc:"Length of this page." example:"1"`
}

// MessageMode reports how the listed messages are consumed.
type MessageMode struct {
	HasQueueMode   bool   `json:"hasQueueMode" doc:"Whether it has consumers without a group."`
	BusGroupsCount int64  `json:"busGroupsCount" doc:"Named groups."`
	Type           string `json:"type" enum:"queue,bus,hybrid,none"`
}

// BrowsedMessage is one message of a page.
type BrowsedMessage struct {
	ID               *string         `json:"id" nullable:"true" format:"uuid"`
	TransactionID    *string         `json:"transactionId" nullable:"true"`
	TxnHash          string          `json:"txnHash" doc:"Hash of the transactionId in its partition." example:"9f3b1e4a527d0c11"`
	PartitionID      string          `json:"partitionId" format:"uuid"`
	QueuePath        string          `json:"queuePath" example:"orders/customer-17"`
	Queue            string          `json:"queue" example:"orders"`
	Partition        string          `json:"partition" example:"customer-17"`
	Namespace        string          `json:"namespace"`
	Task             string          `json:"task"`
	Status           string          `json:"status" enum:"pending,processing,completed,dead_letter" doc:"dead_letter if any group has a dead letter, otherwise the status for consumers without a group."`
	QueueStatus      string          `json:"queueStatus" enum:"pending,processing,completed" doc:"Status for consumers without a group."`
	BusStatus        BusStatus       `json:"busStatus"`
	TraceID          *string         `json:"traceId" nullable:"true"`
	ProducerSub      *string         `json:"producerSub" nullable:"true"`
	PayloadAvailable bool            `json:"payloadAvailable" doc:"false: the stored payload cannot be read; id, transactionId and data are null."`
	Segment          SegmentPlace    `json:"segment"`
	CreatedAt        time.Time       `json:"createdAt"`
	LeaseExpiresAt   *time.Time      `json:"leaseExpiresAt" nullable:"true"`
	Data             json.RawMessage `json:"data"`
	Payload          json.RawMessage `json:"payload" doc:"The same as data."`
	IsEncrypted      bool            `json:"isEncrypted,omitempty" doc:"Whether it is stored encrypted; absent when not."`
	State            string          `json:"state" required:"false" doc:"pending, processing, completed, canceled or dead_letter, for the requested group or as the queue's counts define them." example:"pending"`
	Headers          Headers         `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
	PayloadPreview   *string         `json:"payloadPreview,omitempty" nullable:"false" doc:"With the parameter preview, a part of a large payload, whose data is then null. Empty if it is encrypted."`
}

// BusStatus reports how many named groups are past a message.
type BusStatus struct {
	ConsumedBy  int32 `json:"consumedBy"`
	TotalGroups int32 `json:"totalGroups"`
}

// SegmentPlace is where a message is stored.
type SegmentPlace struct {
	Seq      int64 `json:"seq" doc:"First offset of its segment."`
	FrameIdx int64 `json:"frameIdx" doc:"Its offset less seq."`
}

// MessageDetail is one message with all that is known of it.
type MessageDetail struct {
	ID             string            `json:"id" format:"uuid"`
	TransactionID  string            `json:"transactionId" example:"order-4711"`
	Data           json.RawMessage   `json:"data"`
	Payload        json.RawMessage   `json:"payload" doc:"The same as data."`
	TraceID        *string           `json:"traceId" nullable:"true"`
	ProducerSub    *string           `json:"producerSub" nullable:"true"`
	CreatedAt      time.Time         `json:"createdAt" doc:"When the message was stored, or when it failed if only its dead letter remains."`
	PartitionID    string            `json:"partitionId" format:"uuid"`
	Partition      string            `json:"partition" example:"customer-17"`
	IsEncrypted    bool              `json:"isEncrypted" doc:"Whether it is stored encrypted."`
	Queue          string            `json:"queue" example:"orders"`
	QueuePath      string            `json:"queuePath" example:"orders/customer-17"`
	Namespace      string            `json:"namespace"`
	Task           string            `json:"task"`
	Status         string            `json:"status" enum:"pending,processing,completed,dead_letter" doc:"dead_letter if any group has a dead letter, otherwise the status for consumers without a group."`
	ErrorMessage   *string           `json:"errorMessage" nullable:"true" doc:"Why it is a dead letter."`
	RetryCount     int32             `json:"retryCount" doc:"Failed attempts before it became a dead letter, else 0."`
	LeaseExpiresAt *time.Time        `json:"leaseExpiresAt" nullable:"true"`
	ConsumerGroups []MessageConsumer `json:"consumerGroups"`
	Mode           MessageMode       `json:"mode"`
	QueueConfig    QueueOptions      `json:"queueConfig"`
	State          string            `json:"state" required:"false" doc:"pending, processing, completed, canceled or dead_letter, as the queue's counts define them." example:"pending"`
	Headers        Headers           `json:"headers,omitempty" doc:"Absent if the message has none. Names that start with regent- are added by Regent."`
}

// MessageConsumer is the position of one group for a message.
type MessageConsumer struct {
	Name           string     `json:"name" example:"billing"`
	Group          string     `json:"group" doc:"The same as name." example:"billing"`
	Consumed       bool       `json:"consumed"`
	LeaseExpiresAt *time.Time `json:"leaseExpiresAt" nullable:"true" doc:"While the group holds it."`
	State          string     `json:"state" required:"false" doc:"pending, processing, completed, canceled or dead_letter." example:"pending"`
}
