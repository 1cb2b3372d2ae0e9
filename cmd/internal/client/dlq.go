package client

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// DeadLetter is a dead letter as the HTTP API returns it.
type DeadLetter struct {
	ID            string          `json:"id"`
	TransactionID string          `json:"transactionId"`
	PartitionID   string          `json:"partitionId"`
	Queue         string          `json:"queue"`
	Partition     string          `json:"partition"`
	ConsumerGroup string          `json:"consumerGroup"`
	ErrorMessage  *string         `json:"errorMessage"`
	RetryCount    int             `json:"retryCount"`
	FailedAt      time.Time       `json:"failedAt"`
	Data          json.RawMessage `json:"data"`
}

// DeadLetterFilter selects dead letters. Empty fields match all.
type DeadLetterFilter struct {
	Queue, Group, Partition, Reason string
	Since, Until                    *time.Time
}

// ReplayResult is the result for one dead letter: moved, movable (dry run), gone, or duplicate,
// failed or busy, which keep it. Unknown fields are omitted.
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
	o := ReplayResult{DlqID: l.ID, Result: "movable"}.of(l)
	if string(l.Data) == "null" {
		o.Error = "the payload is null or lost; if lost, the dead letter will be kept"
	}
	return o
}

// of copies the fields that only the list returns.
func (o ReplayResult) of(l DeadLetter) ReplayResult {
	o.Queue, o.Partition, o.ConsumerGroup, o.TransactionID, o.FailedAt = l.Queue, l.Partition, l.ConsumerGroup, l.TransactionID, l.FailedAt
	return o
}

// AllDeadLetters returns the matching dead letters, oldest first, without non-null payloads. It
// may miss some if dead letters change concurrently.
func AllDeadLetters(ctx context.Context, c Client, f DeadLetterFilter) (all []DeadLetter, err error) {
	known := map[string]bool{}
	for offset := 0; ; offset += MaxPage {
		page, err := c.DeadLetters(ctx, f, MaxPage, offset)
		if err != nil {
			return nil, err
		}
		for _, l := range page {
			if string(l.Data) != "null" {
				l.Data = nil
			}
			if f.matches(l) && !known[l.ID] {
				known[l.ID] = true
				all = append(all, l)
			}
		}
		if len(page) < MaxPage {
			slices.Reverse(all)
			return all, nil
		}
	}
}

// matches applies the filters that the list route lacks.
func (f DeadLetterFilter) matches(l DeadLetter) bool {
	return (f.Partition == "" || l.Partition == f.Partition) && strings.Contains(Deref(l.ErrorMessage), f.Reason) &&
		(f.Since == nil || !l.FailedAt.Before(*f.Since)) && (f.Until == nil || l.FailedAt.Before(*f.Until))
}
