package client

import (
	"context"
	"encoding/json"
	"time"

	"regent.local/regent/api/wire"
)

// TimerClient is the part of Client that works with timers.
type TimerClient interface {
	// ScheduleTimer creates or replaces a timer.
	ScheduleTimer(ctx context.Context, t NewTimer) (TimerResult, error)
	// DeleteTimer cancels a timer. An absent one is not an error.
	DeleteTimer(ctx context.Context, queue, key string) (TimerResult, error)
	// Timer returns a pending timer with its payload and headers, or nil.
	Timer(ctx context.Context, queue, key string) (*Timer, error)
	// Timers returns up to limit timers in key order, without payloads. limit is at most MaxPage.
	Timers(ctx context.Context, queue, prefix, after string, limit int) ([]Timer, error)
}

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
