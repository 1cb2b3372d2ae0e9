package regent

import (
	"context"
	"fmt"
	"log/slog"
	"time"

	"regent.local/regent/api/sdk/go/internal/capture"
	"regent.local/regent/api/sdk/go/rest"
)

// A captured client comes from regenttest.Capture. It checks jobs and calls handlers with the same code as any other,
// but keeps the jobs in a capture.Store.

func (c *Client) isCaptured() bool { return c != nil && c.store != nil }

// storeCaptured puts jobs in the store of a captured client.
func (c *Client) storeCaptured(jobs []newJob) []jobHandle {
	handles := make([]jobHandle, len(jobs))
	for i, j := range jobs {
		handles[i].client = c
		handles[i].reference, handles[i].duplicate, handles[i].canceling = c.store.Enqueue(j.captured())
	}
	return handles
}

func (j newJob) captured() capture.Job {
	options := j.EnqueueOptions
	options.Headers = orZero(j.headers)
	return capture.Job{
		Task: j.queue, Partition: j.partition, Payload: j.payload, UniquePayload: j.uniquePayload, Options: options,
		DebounceKey: j.debounceKey, OneRunPer: orZero(j.definition.Conflation), Ordered: orZero(j.definition.Ordered),
		HasMailbox: orZero(orZero(j.definition.Jobs).Mailbox),
	}
}

// sendCaptured puts a chunk of children in the store of a captured client.
func (s *spawn[P, R]) sendCaptured(isLast bool) error {
	chunk := capture.Chunk{Parent: s.run.reference, Name: s.name, Queue: s.task.name, Call: s.call.order, IsFirst: s.sent == 0, IsLast: isLast}
	if s.task.handle != nil {
		chunk.Task = s.task
	}
	for _, j := range s.chunk {
		chunk.Jobs = append(chunk.Jobs, j.captured())
	}
	if err := s.run.worker.client.store.Spawn(chunk); err != nil {
		return s.run.stop(misuse("%w", err))
	}
	return nil
}

// prepareCaptured returns a task and its hooks in the form in which the store runs them.
func (c *Client) prepareCaptured(task any, logger *slog.Logger) (prepared []capture.Task, err error) {
	for _, t := range append(task.(AnyTask).hooks(), task.(AnyTask)) {
		r, err := t.registration(Consumer{Logger: logger, ReleaseAbandoned: true})
		if err != nil {
			return nil, fmt.Errorf("task %q: %w", t.Name(), err)
		}
		r.rollout = 0 // no newer worker will come
		call := func(ctx context.Context, m rest.PoppedMessage) (*rest.AckItem, error) {
			w := newLoop(context.Background(), c, r)
			defer w.stop()
			defer w.cancel()
			d := delivery{newLease([]rest.PoppedMessage{m}, &rest.PopResponse{}, time.Now()), 0, 1, int(m.DeliveryAttempt)}
			err := w.handle(ctx, d)
			w.setHold(err, d)
			switch {
			case err == nil:
				return nil, nil
			case w.isCanceled(d): // which is no failure to report
				return d.lease.newAck(0, "retry"), err
			default:
				return w.failureAck(err, d), err
			}
		}
		prepared = append(prepared, capture.Task{Name: t.Name(), Definition: *r.definition, Steps: r.steps, Call: call})
	}
	return prepared, nil
}

// capturedQuery stands for the statements of a captured client's transaction, which is never used.
func capturedQuery(context.Context, string, ...any) Row { return capturedRow{} }

type capturedRow struct{}

func (capturedRow) Scan(...any) error {
	return unsupported("a client from regenttest.Capture supports only tasks and their jobs; use regenttest.Start")
}
