package client

import (
	"encoding/json"
	"fmt"
	"time"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/term"
)

// BrowsedMessage is a message returned by the list and show routes.
type BrowsedMessage struct {
	Queue          string          `json:"queue"`
	Partition      string          `json:"partition"`
	PartitionID    string          `json:"partitionId"`
	ID             *string         `json:"id"` // nil, like TransactionID, if the payload is lost
	TransactionID  *string         `json:"transactionId"`
	Status         string          `json:"status"`          // for consumers without a group
	State          string          `json:"state,omitempty"` // for the queue or the requested group
	CreatedAt      string          `json:"createdAt"`
	LeaseExpiresAt *string         `json:"leaseExpiresAt"`
	TraceID        *string         `json:"traceId"`
	ProducerSub    *string         `json:"producerSub"`
	ErrorMessage   *string         `json:"errorMessage,omitempty"`
	RetryCount     int32           `json:"retryCount,omitempty"`
	ConsumerGroups json.RawMessage `json:"consumerGroups,omitempty"` // state per group; not set in lists
	Headers        wire.Headers    `json:"headers,omitempty"`
	Data           json.RawMessage `json:"data"`
	PayloadPreview *string         `json:"payloadPreview,omitempty"` // in place of Data; empty if that is encrypted
}

// Line encodes the message as one NDJSON line, preserving the payload's bytes.
func (m BrowsedMessage) Line() ([]byte, error) {
	data := m.Data
	m.Data = nil
	return lineWith(m, data)
}

// MessageAddress names one message.
type MessageAddress struct{ PartitionID, TransactionID string }

// errNoMessage returns the error for an unknown message.
func (a MessageAddress) errNoMessage() error {
	return term.WithCode(term.ExitUser, fmt.Errorf("partition %q has no message %q", a.PartitionID, a.TransactionID))
}

// BrowseRequest selects a page of messages.
type BrowseRequest struct {
	Queue, Partition string // empty: any
	Status, State    string // empty: any
	Group            string // the group that State refers to; empty: the whole queue
	From, To         *time.Time
	Limit, Offset    int
	Preview          bool // large payloads may be replaced by their beginnings
}
