package regenttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/internal/observe"
	"regent.local/regent/api/sdk/go/rest"
)

// pollInterval is how often the pending messages are counted.
const pollInterval = 20 * time.Millisecond

// errDrained ends the consume loop when nothing is left.
var errDrained = errors.New("drained")

// DrainOptions holds the options of Drain. The zero value is valid.
type DrainOptions struct {
	// Consumer has two other defaults: no back-off, and a grace period of one second.
	regent.Consumer
	// GiveUpAfter limits the whole call. The default is 30 seconds.
	GiveUpAfter time.Duration
}

// Drain runs regent.Consume until the group has nothing pending, and returns the number of messages that were handled
// successfully. This includes what the handler pushes to the same queue, but no timer that has not fired.
//
// The first error of a handler ends the test. If OnError is set, it receives the errors instead, and messages are
// retried and dead-lettered as usual.
func Drain[T any](t testing.TB, c *regent.Client, queue string, o DrainOptions, handle func(context.Context, regent.Message[T]) error) int {
	t.Helper()
	d := &drain{client: c, queue: queue, DrainOptions: o}
	return d.run(t, o.Group, func(ctx context.Context) error {
		return regent.Consume(ctx, c, queue, d.Consumer, func(ctx context.Context, m regent.Message[T]) error {
			return d.count(1, func() error { return handle(ctx, m) })
		})
	})
}

// DrainBatch is Drain for a handler of regent.ConsumeBatch.
func DrainBatch[T any](t testing.TB, c *regent.Client, queue string, o DrainOptions, handle func(context.Context, []regent.Message[T]) error) int {
	t.Helper()
	d := &drain{client: c, queue: queue, DrainOptions: o}
	return d.run(t, o.Group, func(ctx context.Context) error {
		return regent.ConsumeBatch(ctx, c, queue, d.Consumer, func(ctx context.Context, messages []regent.Message[T]) error {
			return d.count(len(messages), func() error { return handle(ctx, messages) })
		})
	})
}

// DrainTask is Drain for a task, which it runs in a worker. If OnError is set, failed jobs are retried at once.
// The task's Rollout, OnFailure and OnCancel do not apply.
func DrainTask(t testing.TB, c *regent.Client, task regent.AnyTask, o DrainOptions) int {
	t.Helper()
	d := &drain{client: c, queue: task.Name(), DrainOptions: o}
	return d.run(t, task.Group(), func(ctx context.Context) error {
		var retries sync.WaitGroup
		defer retries.Wait()
		ctx, cancel := context.WithCancel(ctx)
		defer cancel()
		consumer := d.Consumer
		consumer.OnError = regent.ErrorHandlerFunc(func(err error, m *rest.PoppedMessage) {
			d.OnError.HandleError(err, m)
			if m != nil {
				retries.Go(func() { endBackoff(ctx, c, task, m) })
			}
		})
		w := regent.NewWorker(c)
		w.NoSignals = true
		w.Add(drainedTask{task}, consumer)
		return w.Run(observe.With(ctx, func(call func() error) error { return d.count(1, call) }))
	})
}

type drainedTask struct{ regent.AnyTask }

func (drainedTask) Drained(observe.Marker) {}

// endBackoff waits for the ack of a job's failure, and ends the back-off that the queue of a task imposes.
func endBackoff(ctx context.Context, c *regent.Client, task regent.AnyTask, m *rest.PoppedMessage) {
	job, err := c.Job(regent.JobReference(task.Name(), m.Partition, m.TransactionID))
	if err != nil {
		return
	}
	for {
		time.Sleep(pollInterval)
		status, err := job.InGroup(task.Group()).Retry(ctx)
		// The ack can arrive between the retry and the status that it returns.
		if err != nil || status.State != rest.JobRunning && status.RunAt.IsZero() {
			return
		}
	}
}

type drain struct {
	DrainOptions
	client *regent.Client
	queue  string
	// started and ended count the calls of the handler, and handled the messages of its successful calls.
	started, ended, handled atomic.Int64
}

func (d *drain) run(t testing.TB, group string, consume func(context.Context) error) int {
	t.Helper()
	ctx, stop := context.WithCancelCause(t.Context())
	defer stop(nil)
	d.Backoff, d.Grace, d.GiveUpAfter = cmp.Or(d.Backoff, -1), cmp.Or(d.Grace, time.Second), cmp.Or(d.GiveUpAfter, 30*time.Second)
	d.Wait = pollInterval             // a stop lets a waiting pop continue for a while
	var failure atomic.Pointer[error] // not the cause of ctx, which can be errDrained already
	if d.OnError == nil {
		d.OnError = regent.ErrorHandlerFunc(func(err error, m *rest.PoppedMessage) {
			if m != nil {
				failure.CompareAndSwap(nil, new(fmt.Errorf("the handler failed for message %s in partition %q: %w", m.Data, m.Partition, err)))
				stop(nil)
			}
		})
	}
	go func() { stop(d.watch(ctx, cmp.Or(group, queueMode))) }()
	err := consume(ctx)
	if failed := failure.Load(); failed != nil {
		err = *failed
	}
	if err = cmp.Or(err, context.Cause(ctx)); err != errDrained {
		t.Fatalf("drain queue %q: %v", d.queue, err)
	}
	return int(d.handled.Load())
}

func (d *drain) count(messages int, handle func() error) error {
	d.started.Add(1)
	defer d.ended.Add(1)
	err := handle()
	if err == nil {
		d.handled.Add(int64(messages))
	}
	return err
}

// watch returns errDrained when nothing is left, or the reason to give up.
func (d *drain) watch(ctx context.Context, group string) error {
	for deadline := time.Now().Add(d.GiveUpAfter); ; {
		time.Sleep(pollInterval)
		ended := d.ended.Load()
		partitions, arrivals, err := depth(ctx, d.client, d.queue, group)
		if err != nil {
			return err
		}
		// A handler that has committed its own ack is no longer pending, but can still push or fail.
		running := d.started.Load() - ended
		var left []string
		for _, p := range partitions {
			if p.Pending > 0 {
				left = append(left, fmt.Sprintf("partition %q: %d pending, %d leased", p.Partition, p.Pending, p.Processing))
			}
		}
		if arrivals > 0 {
			left = append(left, fmt.Sprintf("not yet in a partition: %d pending", arrivals))
		}
		if len(left) == 0 && running == 0 {
			return errDrained
		}
		if time.Now().After(deadline) {
			return fmt.Errorf("not empty after %v (handled: %d, running handlers: %d)%s", d.GiveUpAfter, d.handled.Load(), running, indent(left))
		}
	}
}
