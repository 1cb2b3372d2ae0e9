package client

import (
	"encoding/json"
	"time"

	"regent.local/regent/api/wire"
)

// NewTimer is a message to schedule.
type NewTimer struct {
	Queue, Key               string
	Partition, TransactionID string // empty: the default
	Payload                  json.RawMessage
	Headers                  wire.Headers
	At                       *time.Time // nil: after Delay
	Delay                    time.Duration
}

// TimerResult is the result of scheduling or cancelling a timer.
type TimerResult = wire.TimerResult

// Timer is a pending timer.
type Timer struct {
	Queue         string          `json:"queue"`
	Key           string          `json:"timerKey"`
	Partition     string          `json:"partition"`
	DeliverAt     string          `json:"deliverAt"`
	TransactionID string          `json:"txn"`
	MessageID     string          `json:"messageId"`
	Encrypted     bool            `json:"encrypted"`
	ProducerSub   *string         `json:"producerSub"`
	Attempts      int32           `json:"attempts"`
	LastError     *string         `json:"lastError"`
	CreatedAt     string          `json:"createdAt"`
	UpdatedAt     string          `json:"updatedAt"`
	Headers       wire.Headers    `json:"headers,omitempty"`
	Data          json.RawMessage `json:"data,omitempty"`
}
