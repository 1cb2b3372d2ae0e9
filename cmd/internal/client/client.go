// Package client gives the commands one interface to Regent. It calls the routes, either of a server or, with --dsn, in
// this process. It retries a call only when that cannot apply it twice.
package client

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api/wire"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

// Client has the operations that commands use.
type Client struct {
	*Routes
	Backend
}

// Backend has the operations that *HTTP and *SQL implement separately. Their routes call functions that are granted
// only to queen_server, so *SQL calls the public ones.
type Backend interface {
	// Push stores items in order and returns one result per item.
	Push(ctx context.Context, items []PushItem) ([]PushResult, error)
	// Pop claims messages; none is not an error.
	Pop(ctx context.Context, req PopRequest) ([]Message, error)
	Ack(ctx context.Context, group string, items []AckItem) ([]AckResult, error)
	// Enqueue stores a job with the rules of its task.
	Enqueue(ctx context.Context, task string, job wire.NewJob) (wire.EnqueuedJob, error)
	// Signal sends a signal to a job. The value is JSON text.
	Signal(ctx context.Context, reference, name string, value json.RawMessage) (wire.SignalResponse, error)
	// SendValue adds a value to the mailbox of a job, unless that has one with the same id. The value is JSON text.
	SendValue(ctx context.Context, reference, id string, value json.RawMessage) (wire.SendResponse, error)
	// ScheduleTimer creates or replaces a timer.
	ScheduleTimer(ctx context.Context, t NewTimer) (TimerResult, error)
	// DeleteTimer cancels a timer. An absent one is not an error.
	DeleteTimer(ctx context.Context, queue, key string) (TimerResult, error)
	// PutSchedule creates or replaces a schedule.
	PutSchedule(ctx context.Context, queue, name string, definition wire.ScheduleRequest) (wire.PeriodicSchedule, error)
	// ApplyKV executes one operation. A write is not repeated if it may have committed.
	ApplyKV(ctx context.Context, op KVOperation) (wire.KVResult, error)
	// PreviewRedrive reports what Redrive would do. No route does that, and *SQL can predict more than *HTTP.
	PreviewRedrive(ctx context.Context, f DeadLetterFilter, o RedriveOptions, each RedriveProgress) error
	Close()
}

// Limits for the partitions that Queue returns. Listing a million would exceed the server's statement timeout.
const (
	OnePartition   = 1
	ManyPartitions = 100_000
)

// PushItem is one message to push.
type PushItem struct {
	Queue         string
	Partition     string
	TransactionID string
	Key           string // empty: none
	Headers       wire.Headers
	Payload       []byte // JSON text, sent byte for byte
}

// PushResult is the result for one PushItem. Over SQL, only Status, TransactionID and Reference are set.
type PushResult = wire.PushResult

// PopRequest holds the parameters of a pop.
type PopRequest struct {
	Queue      string
	Partition  string // empty: any
	Group      string // empty: queue mode
	Batch      int
	Partitions int
	Wait       time.Duration // 0: do not wait
	Lease      time.Duration // 0: the queue's lease time
	AutoAck    bool
	Mode       string // subscriptionMode: new, all, or empty for the server's default
	From       string // subscriptionFrom: "now", RFC 3339, or empty
}

// Message is a popped or read message, in the shape of the HTTP API plus queue,
// offset and key where they are known.
type Message struct {
	Queue           string          `json:"queue"`
	Partition       string          `json:"partition"`
	PartitionID     string          `json:"partitionId"`
	Offset          *int64          `json:"offset,omitempty"`
	ID              string          `json:"id"`
	TransactionID   string          `json:"transactionId"`
	Key             *string         `json:"key,omitempty"`
	CreatedAt       string          `json:"createdAt"`
	LeaseID         string          `json:"leaseId,omitempty"`
	ConsumerGroup   string          `json:"consumerGroup,omitempty"`
	DeliveryAttempt int             `json:"deliveryAttempt,omitempty"`
	TraceID         *string         `json:"traceId,omitempty"`
	ProducerSub     *string         `json:"producerSub,omitempty"`
	Headers         wire.Headers    `json:"headers,omitempty"`
	Data            json.RawMessage `json:"data"`
}

// Line encodes the message as one NDJSON line, preserving the payload's bytes.
func (m Message) Line() ([]byte, error) {
	data := m.Data
	m.Data = nil
	return lineWith(m, data)
}

// lineWith encodes without, whose last field must be null, and splices data in for that null. The
// payload is unchanged except that line breaks become spaces.
func lineWith(without any, data json.RawMessage) ([]byte, error) {
	var text bytes.Buffer
	if err := term.WriteJSON(&text, without, ""); err != nil {
		return nil, err
	}
	head, found := bytes.CutSuffix(text.Bytes(), []byte("null}\n"))
	if !found || len(data) == 0 {
		return text.Bytes(), nil
	}
	return slices.Concat(head, []byte(strings.NewReplacer("\n", " ", "\r", " ").Replace(string(data))), []byte("}\n")), nil
}

// AckItem acknowledges one message.
type AckItem struct {
	TransactionID string
	PartitionID   string
	Status        string
	LeaseID       string
	Error         *string
	RetryAfterMs  *int32
}

// AckResult is the result for one AckItem, as regent ack prints it.
type AckResult struct {
	TransactionID string  `json:"transactionId"`
	Success       bool    `json:"success"`
	Error         *string `json:"error"`
	LeaseReleased bool    `json:"leaseReleased"`
	DLQ           bool    `json:"dlq"`
	Noop          bool    `json:"noop"`
}

// ConfigureRequest creates a queue or changes its options.
type ConfigureRequest struct {
	Queue   string                     `json:"queue"`
	Mode    string                     `json:"mode,omitempty"`
	Options map[string]json.RawMessage `json:"options"`
	DryRun  bool                       `json:"dryRun,omitempty"`
}

// ErrNoQueue is the cause of every error about a queue that does not exist.
var ErrNoQueue = errors.New("queue not found")

// noQueueError names a queue that does not exist.
type noQueueError string

func (e noQueueError) Error() string { return fmt.Sprintf("queue %q does not exist", string(e)) }
func (e noQueueError) Unwrap() error { return ErrNoQueue }
func (e noQueueError) ExitCode() int { return term.ExitUser }

// MissingQueue returns an error if the queue is known not to exist. It explains an empty result.
func MissingQueue(ctx context.Context, c Client, queue string) error {
	if queue == "" {
		return nil
	}
	if _, err := c.Queue(ctx, queue, OnePartition); errors.Is(err, ErrNoQueue) {
		return err
	}
	return nil
}

// Open returns the client for the flags. Nothing is sent yet over HTTP.
func Open(ctx context.Context, cmd *cobra.Command, t *target.Flags) (Client, error) {
	to, err := t.Resolve(cmd)
	if err != nil {
		return Client{}, err
	}
	retry := NewRetrier(time.Duration(t.RetryFor), cmd)
	if to.DSN != "" {
		c, err := OpenSQL(ctx, to.DSN, retry)
		if err != nil {
			return Client{}, err
		}
		return Client{c.Routes, c}, nil
	}
	c, err := NewHTTP(to.URL, to.Token, retry)
	if err != nil {
		return Client{}, err
	}
	return Client{c.Routes, c}, nil
}

// CheckResultCount fails unless the server returned one result per item.
func CheckResultCount(asked, answered int) error {
	if asked == answered {
		return nil
	}
	return term.WithCode(term.ExitServer, fmt.Errorf("server returned %d results for %d items", answered, asked))
}
