package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"strconv"
	"strings"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Message is one delivered message with its decoded payload.
type Message[T any] struct {
	Value T
	rest.PoppedMessage
	// TransactionID is the id of the message. A task's job keeps the one that it was enqueued with, even after a redrive.
	TransactionID string `json:"transactionId"`
	// Attempt is 1 when this message is handled for the first time, and rises with each retry.
	// DeliveryAttempt is that number for the first message of the batch.
	Attempt int
	// Headers is nil if the message has none. Those that stand for parts of a Kafka record are only in PoppedMessage.Headers,
	// so that they are not passed on.
	Headers Headers `json:"headers,omitempty"`
	// LastAttempt means that the job has no retry left, so an error makes it a dead letter. It is set only on the queue of a task.
	// After a step, use [LastAttempt].
	LastAttempt bool `json:"lastAttempt,omitempty"`

	queue string
}

// Reference identifies the message's job, for [Task.Job] and [Client.Job]. For a delayed job, it is another text
// than the one from its enqueue. It is empty if the message has not been delivered, as in [Task.Call].
func (m Message[T]) Reference() string {
	if m.queue == "" {
		return ""
	}
	if m.Offset == nil {
		return JobReference(m.queue, m.Partition, m.PoppedMessage.TransactionID)
	}
	return reference(m.queue, m.Partition, m.PoppedMessage.TransactionID, strconv.FormatInt(*m.Offset, 10))
}

// Consumer holds the options of Consume. The zero value is valid.
type Consumer struct {
	// Group is the consumer group. Empty means queue mode.
	Group string
	// Batch is the maximum number of messages that a pop takes from one partition. By default it takes up to 100,
	// and a partition gives way to the others after half a second. If Batch is set, each batch runs to its end.
	Batch int
	// Wait is how long one pop waits for messages. The default is 20 seconds.
	Wait time.Duration
	// Lease is how long a batch stays reserved if the process dies. Consume renews it within every
	// third of this time. The default is 60 seconds.
	Lease time.Duration
	// From is where a new group starts: "all" (the default) or "earliest", or else "new" or "latest".
	From string
	// Concurrency is the number of handlers that run at the same time, in an ordered queue each for another partition.
	// The default is 1.
	Concurrency int
	// Backoff is the delay after a message's first failure. Each further delay is four times as
	// long, up to 64 times Backoff. The queue's retryBackoffMs, if set, takes precedence. A negative
	// value means no delay. By default the delay is that of a task, which doubles from 5 seconds.
	Backoff time.Duration
	// Grace is how long running handlers may continue after Consume's context is done, before
	// their own context is canceled. The default is 20 seconds; a negative value means none.
	Grace time.Duration
	// Logger receives the errors that Consume recovers from. The default is slog.Default().
	Logger *slog.Logger
	// OnError, if set, also receives those errors. It may be called concurrently.
	OnError ErrorHandler
	// Timeout cancels a handler's context after this time, and makes the attempt a failure whatever the handler
	// returns. A handler that is still running Grace later is abandoned: another partition gets its slot, and its own
	// waits until it returns. By default there is no limit.
	Timeout time.Duration
	// ReleaseAbandoned makes the attempt of an abandoned handler fail at once. Its partition then goes on, and is no
	// longer in order if that handler ever continues.
	ReleaseAbandoned bool
	// MaxAbandoned is the number of abandoned handlers that are still running at which Consume stops and returns an
	// *AbandonedError. The default is Concurrency + 10.
	MaxAbandoned int
	// Name is what operators see as the holder of the worker's leases. The default is REGENT_WORKER_NAME, or else the
	// host name and the process id.
	Name string
	// Conflation delivers only the newest message of each partition, whose success also completes the earlier ones.
	// It needs a Group that is new or already conflates, and cannot be combined with ReleaseAbandoned.
	Conflation bool
}

// ErrorHandler receives the errors that Consume recovers from.
type ErrorHandler interface {
	// HandleError is called with the message whose handler failed, or with nil for other errors.
	HandleError(err error, m *rest.PoppedMessage)
}

// ErrorHandlerFunc adapts a function to ErrorHandler.
type ErrorHandlerFunc func(err error, m *rest.PoppedMessage)

// HandleError calls f.
func (f ErrorHandlerFunc) HandleError(err error, m *rest.PoppedMessage) { f(err, m) }

// ErrDead dead-letters a message without further attempts when a handler returns or wraps it.
var ErrDead = errors.New("dead letter")

// ErrLeaseLost is reported when a lease ended before its messages were acknowledged. The server
// redelivers them.
var ErrLeaseLost = errors.New("lease lost")

// Consume calls handle for each message of a queue, until ctx is done. Each partition is handled in order,
// unless the queue is unordered. Delivery is at least once.
//
// Returning nil acknowledges the message. An error or a panic is a failed attempt: the message is
// redelivered after a back-off, 12 times in three hours unless the queue sets its own retries. A payload that cannot be
// decoded as T is dead-lettered.
//
// When ctx is done, Consume waits for the running handlers, releases the remaining messages and
// returns nil. While the server is unavailable it keeps retrying, unless WithTries sets a limit.
// It returns an error if the server rejects a request, for example for an invalid token, and an
// *AbandonedError if it leaves handlers running; see Consumer.Timeout.
func Consume[T any](ctx context.Context, c *Client, queue string, o Consumer, handle func(context.Context, Message[T]) error) error {
	return consume(ctx, c, queue, o, false, singleHandler(handle))
}

func singleHandler[T any](handle func(context.Context, Message[T]) error) func(*worker) handler {
	return func(w *worker) handler {
		return w.surround(func(ctx context.Context, d delivery) error {
			message, err := decode[T](w.queue, &d.lease.messages[d.from], d.attempt)
			if err != nil {
				return err
			}
			if w.isTask {
				message.TransactionID = jobID(&message.PoppedMessage)
			}
			return handle(ctx, message)
		})
	}
}

// ConsumeBatch is Consume with a handler that receives up to Batch messages of one partition at once.
//
// If it fails, it is called again for each of the messages alone, so that only the responsible one counts a failure.
// A batch that is redelivered is also handled one message at a time. RetryAfter and Postpone apply to the first message.
func ConsumeBatch[T any](ctx context.Context, c *Client, queue string, o Consumer, handle func(context.Context, []Message[T]) error) error {
	return consume(ctx, c, queue, o, true, batchHandler(handle))
}

func batchHandler[T any](handle func(context.Context, []Message[T]) error) func(*worker) handler {
	return func(w *worker) handler {
		return w.surround(func(ctx context.Context, d delivery) error {
			messages, err := decodeAll[T](w.queue, d.messages(), d.attempt)
			if err != nil {
				return err
			}
			return handle(ctx, messages)
		})
	}
}

func consume(ctx context.Context, c *Client, queue string, o Consumer, batches bool, newHandler func(*worker) handler) (err error) {
	if o, err = o.checked(); err != nil {
		return err
	}
	return newLoop(ctx, c, registration{Consumer: o, queue: queue, batches: batches, newHandler: newHandler}).run()
}

// newLoop returns the loop for a handler whose options have been checked.
func newLoop(ctx context.Context, c *Client, r registration) *worker {
	o := r.withDefaults()
	o.Logger = r.logger(o)
	w := newWorker(ctx, c, r.queue, o)
	w.handle, w.batches = r.newHandler(w), r.batches
	if !r.batches {
		w.handle = w.withProgress(w.handle)
	}
	w.definition = r.definition
	w.rotates = r.Batch <= 0
	w.isTask, w.rollout, w.retryOn = r.definition != nil, r.rollout, r.retryOn
	if w.isTask {
		w.retryLimit = int(*cmp.Or(r.definition.RetryLimit, new(int32(newQueueRetryLimit))))
	}
	return w
}

// checked returns the options with the server's word for From, or the reason why they are invalid.
func (o Consumer) checked() (_ Consumer, err error) {
	switch {
	case o.Conflation && cmp.Or(o.Group, queueMode) == queueMode:
		return o, errors.New("the option Conflation needs a Group")
	case o.Conflation && o.ReleaseAbandoned:
		return o, errors.New("the option Conflation cannot be combined with ReleaseAbandoned, which lets calls for one partition overlap")
	}
	o.From, err = subscriptionMode(o.From)
	return o, err
}

// subscriptionMode returns the server's word for a value of From. The server would take an unknown one as "all".
func subscriptionMode(from string) (string, error) {
	switch strings.ToLower(strings.TrimSpace(from)) {
	case "", "all", "earliest":
		return "all", nil
	case "new", "latest", "new-only", "new_only", "newonly":
		return "new", nil
	}
	return "", fmt.Errorf("the option From must be all, earliest, new or latest, not %q", from)
}

func (o Consumer) withDefaults() Consumer {
	o.Batch = cmp.Or(max(o.Batch, 0), 100)
	o.Wait = cmp.Or(max(o.Wait, 0), 20*time.Second)
	o.Lease = max(cmp.Or(max(o.Lease, 0), time.Minute).Truncate(time.Second), time.Second)
	o.From = cmp.Or(o.From, "all")
	o.Concurrency = max(o.Concurrency, 1)
	o.Grace = cmp.Or(o.Grace, 20*time.Second)
	o.Timeout = max(o.Timeout, 0)
	o.MaxAbandoned = cmp.Or(max(o.MaxAbandoned, 0), o.Concurrency+10)
	o.Name = cmp.Or(o.Name, defaultName())
	o.Logger = cmp.Or(o.Logger, slog.Default())
	return o
}

func (o Consumer) popParams() *rest.PopQueueParams {
	return &rest.PopQueueParams{
		Batch: &o.Batch, Partitions: new(1), Wait: new(true), Timeout: new(int(o.Wait.Milliseconds())),
		LeaseSeconds: new(int(o.Lease.Seconds())), ConsumerGroup: optional(o.Group), SubscriptionMode: &o.From, Worker: &o.Name,
	}
}
