package client

import (
	"encoding/json"
	"time"

	"regent.local/regent/api/wire"
)

// DeadLetter is a dead letter as the HTTP API returns it.
type DeadLetter struct {
	ID             string          `json:"id"`
	TransactionID  string          `json:"transactionId"`
	PartitionID    string          `json:"partitionId"`
	Queue          string          `json:"queue"`
	Partition      string          `json:"partition"`
	ConsumerGroup  string          `json:"consumerGroup"`
	ErrorMessage   *string         `json:"errorMessage"`
	RetryCount     int             `json:"retryCount"`
	FailedAt       time.Time       `json:"failedAt"`
	Headers        wire.Headers    `json:"headers,omitempty"`
	Data           json.RawMessage `json:"data"`
	Stack          string          `json:"stack,omitempty"`
	PayloadPreview *string         `json:"payloadPreview,omitempty"` // in place of Data
}

// DeadLetterFilter selects dead letters. Empty fields match all.
type DeadLetterFilter struct {
	Queue, Group, Partition, Reason string
	TransactionID, Signature        string
	All                             bool // allows a deletion to cover every queue
	Since, Until                    *time.Time
}

// Recipients say which groups receive a dead letter. By default that is the one that failed, or in another queue all.
type Recipients struct {
	OnlyGroup, AllGroups bool
}

// ReplayOptions say where a dead letter goes.
type ReplayOptions struct {
	Queue, Partition string // empty: the original
	Recipients
}

// RedriveOptions say how dead letters are moved.
type RedriveOptions struct {
	Step          int
	IncludeCaught bool // also the child jobs whose parents have continued without them
	Recipients
}

// RedriveProgress receives each part of the results, with the expected total, or 0 if that is unknown.
type RedriveProgress func(done []ReplayResult, of int) error

// ReplayResult is the result for one dead letter: moved, movable (dry run), gone, or duplicate,
// failed, caught or busy, which keep it. Unknown fields are omitted.
type ReplayResult struct {
	DlqID         string    `json:"dlqId"`
	Result        string    `json:"result"`
	Queue         string    `json:"queue,omitempty"`
	Partition     string    `json:"partition,omitempty"`
	ConsumerGroup string    `json:"consumerGroup,omitempty"`
	TransactionID string    `json:"transactionId,omitempty"`
	FailedAt      time.Time `json:"failedAt,omitzero"`
	Offset        *int64    `json:"offset"`
	Error         string    `json:"error,omitempty"`
}

// MaxPage is the API's maximum page size.
const MaxPage = 1000

// explained adds a reason where the API's response has only the result.
func (o ReplayResult) explained() ReplayResult {
	if o.Result == "duplicate" && o.Error == "" {
		o.Error = "the partition already has a message with this transactionId; the dead letter is kept"
	}
	return o
}

// movable returns the dry-run result. The list cannot distinguish a lost payload from null.
func (l DeadLetter) movable() ReplayResult {
	o := ReplayResult{DlqID: l.ID, Result: "movable", Queue: l.Queue, Partition: l.Partition, ConsumerGroup: l.ConsumerGroup,
		TransactionID: l.TransactionID, FailedAt: l.FailedAt}
	if string(l.Data) == "null" {
		o.Error = "the payload is null or lost; if lost, the dead letter will be kept"
	}
	return o
}
