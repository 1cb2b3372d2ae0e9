package client

import (
	"context"
	"encoding/json"
	"slices"
	"strings"
	"time"
)

// DeadLetter is one dead letter in the words of the HTTP API.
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

// DeadLetterFilter chooses dead letters; an empty field chooses all.
type DeadLetterFilter struct {
	Queue, Group, Partition, Reason string
	Since, Until                    *time.Time
}

// ReplayResult is what became of one dead letter: moved, movable (in a dry run),
// duplicate, failed or busy (it is kept), or gone. What an answer over HTTP does
// not tell is left out.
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

// MaxPage is the longest page that the API answers.
const MaxPage = 1000

// explained adds a reason where the API's answer has only the result.
func (o ReplayResult) explained() ReplayResult {
	if o.Result == "duplicate" && o.Error == "" {
		o.Error = "the partition already has a message with this transactionId; the dead letter is kept"
	}
	return o
}

// movable is the outcome of a dry run. The list shows a payload that was lost as
// null; whether it is one, a replay finds out.
func (l DeadLetter) movable() ReplayResult {
	o := ReplayResult{DlqID: l.ID, Result: "movable"}.of(l)
	if string(l.Data) == "null" {
		o.Error = "its payload is null, or was lost before it failed: then it will be kept"
	}
	return o
}

// of fills in what only the list knows.
func (o ReplayResult) of(l DeadLetter) ReplayResult {
	o.Queue, o.Partition, o.ConsumerGroup, o.TransactionID, o.FailedAt = l.Queue, l.Partition, l.ConsumerGroup, l.TransactionID, l.FailedAt
	return o
}

// AllDeadLetters are the dead letters that a filter chooses, oldest first, without
// their payloads but for null. What is filed or moved meanwhile may be missed: ask again.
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

// matches judges what the API's list does not.
func (f DeadLetterFilter) matches(l DeadLetter) bool {
	return (f.Partition == "" || l.Partition == f.Partition) && strings.Contains(Deref(l.ErrorMessage), f.Reason) &&
		(f.Since == nil || !l.FailedAt.Before(*f.Since)) && (f.Until == nil || l.FailedAt.Before(*f.Until))
}
