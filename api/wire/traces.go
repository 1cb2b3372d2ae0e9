package wire

import (
	"encoding/json"
	"time"
)

// TraceRequest is what a consumer notes about a message.
type TraceRequest struct {
	TransactionID string          `json:"transactionId" doc:"Identifies the message, which need not exist." example:"order-4711"`
	PartitionID   string          `json:"partitionId" format:"uuid" doc:"Identifies the message."`
	Data          json.RawMessage `json:"data" doc:"Anything but null."`
	ConsumerGroup *string         `json:"consumerGroup,omitempty" nullable:"true" maxLength:"255" doc:"Default __QUEUE_MODE__." example:"billing"`
	EventType     *string         `json:"eventType,omitempty" nullable:"true" maxLength:"255" doc:"Default info." example:"step"`
	TraceNames    json.RawMessage `json:"traceNames,omitempty" doc:"A name or several that tie traces of many messages together; anything else is ignored."`
}

// TraceResponse names the trace that was stored.
type TraceResponse struct {
	Success bool   `json:"success"`
	TraceID string `json:"traceId" format:"uuid"`
}

// TraceList is what was noted about one message, oldest first.
type TraceList struct {
	Traces []Trace `json:"traces"`
}

// Trace is one note.
type Trace struct {
	ID            string          `json:"id" format:"uuid"`
	EventType     string          `json:"event_type" example:"info"`
	Data          json.RawMessage `json:"data"`
	ConsumerGroup string          `json:"consumer_group" example:"billing"`
	WorkerID      string          `json:"worker_id"`
	CreatedAt     time.Time       `json:"created_at"`
	TraceNames    []string        `json:"trace_names"`
	DataPreview   string          `json:"data_preview,omitempty" doc:"Only for the console: the beginning of large data, which is then null."`
}

// NamedTraceList is a page of the traces under one name, oldest first.
type NamedTraceList struct {
	Traces     []NamedTrace `json:"traces"`
	Total      int64        `json:"total" doc:"Traces under the name." example:"3"`
	Pagination Pagination   `json:"pagination"`
}

// NamedTrace is a note with the message that it is about.
type NamedTrace struct {
	Trace
	TransactionID  string  `json:"transaction_id" example:"order-4711"`
	PartitionID    string  `json:"partition_id" format:"uuid"`
	QueueName      *string `json:"queue_name" nullable:"true" doc:"As it was when the trace was stored; null when there was no such partition."`
	PartitionName  *string `json:"partition_name" nullable:"true"`
	MessagePayload *string `json:"message_payload" nullable:"true" doc:"Always null."`
}

// TraceNameList is a page of the names, the one used last first.
type TraceNameList struct {
	TraceNames []TraceName `json:"trace_names"`
	Total      int64       `json:"total" doc:"Total number of names." example:"1"`
	Pagination Pagination  `json:"pagination"`
}

// TraceName is a name that ties traces together.
type TraceName struct {
	TraceName    string    `json:"trace_name" example:"order 4711"`
	TraceCount   int64     `json:"trace_count" example:"3"`
	MessageCount int64     `json:"message_count" example:"2"`
	LastSeen     time.Time `json:"last_seen"`
}

// TraceRefusal is the 404 of a trace.
type TraceRefusal struct {
	Error
	Success bool `json:"success"`
}
