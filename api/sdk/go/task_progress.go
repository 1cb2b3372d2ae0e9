package regent

import (
	"context"
	"encoding/json"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// progressInterval is the least time between two requests for one call's progress, apart from the last.
	progressInterval = 250 * time.Millisecond
	// progressTimeout limits such a request with its retries, and so the time for which it can delay the ack.
	progressTimeout = 5 * time.Second
)

// SetProgress reports up to 64 KiB of JSON as the progress of the job whose handler has received ctx. The job's status
// shows it apart from the output, also after a retry and after the job has ended.
//
// It does not wait for the server, and can be called in a tight loop: a few values a second are sent, and always the
// last. A value that cannot be stored is logged, and never fails the job. It does nothing in a batch handler, or with
// the context of no running handler.
func SetProgress(ctx context.Context, value any) {
	if j := runningJobOf(ctx); j != nil {
		j.setProgress(value)
	}
}

// runningJob is the context of one call of a handler with one message.
type runningJob struct {
	context.Context
	worker   *worker
	delivery delivery
	message  *rest.PoppedMessage
	// misuse is set when a handler without steps calls one, so that it cannot ignore the error.
	misuse atomic.Pointer[error]

	sending sync.Mutex // held during a request, so that values arrive in order; lock it before mu

	mu        sync.Mutex
	unsent    json.RawMessage // the latest progress
	sentAt    time.Time
	scheduled bool // a timer will send it
	warned    bool
	ended     bool
}

type runningJobKey struct{}

func (j *runningJob) Value(key any) any {
	if key == (runningJobKey{}) {
		return j
	}
	return j.Context.Value(key)
}

func runningJobOf(ctx context.Context) *runningJob {
	j, _ := ctx.Value(runningJobKey{}).(*runningJob)
	return j
}

// withProgress returns a handler that sends the last progress of h before the ack ends the lease. It surrounds the
// timeout, so that a slow request cannot fail the job.
func (w *worker) withProgress(h handler) handler {
	return func(ctx context.Context, d delivery) error {
		j := &runningJob{Context: ctx, worker: w, delivery: d, message: &d.lease.messages[d.from]}
		defer j.end()
		return h(j, d)
	}
}

func (j *runningJob) end() {
	j.mu.Lock()
	j.ended = true
	j.mu.Unlock()
	j.sendProgress()
}

func (j *runningJob) setProgress(value any) {
	encoded, err := encodeValue(value)
	if err != nil {
		j.warn(err)
		return
	}
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.ended {
		return
	}
	j.unsent = encoded
	if !j.scheduled {
		j.scheduled = true
		time.AfterFunc(time.Until(j.sentAt.Add(progressInterval)), j.sendProgress)
	}
}

// flushProgress is called before a handler ends its lease.
func flushProgress(ctx context.Context) {
	if j := runningJobOf(ctx); j != nil {
		j.sendProgress()
	}
}

// sendProgress returns when the latest value has been stored or given up.
func (j *runningJob) sendProgress() {
	j.sending.Lock()
	defer j.sending.Unlock()
	value := j.takeProgress()
	if value == nil {
		return
	}
	c, m := j.worker.client, j.message
	ctx, cancel := context.WithTimeout(context.WithoutCancel(j.Context), progressTimeout)
	defer cancel()
	_, err := post[any](ctx, c, transient, c.SetProgressWithBody, rest.ProgressRequest{
		PartitionID: m.PartitionID.String(), Offset: orZero(m.Offset), LeaseID: m.LeaseID, ConsumerGroup: optional(m.ConsumerGroup), Progress: value,
	})
	switch {
	case err == nil, hasStatus(err, http.StatusConflict): // the ack reports a lost lease
	case transient(err):
		j.warn(err)
		j.keepProgress(value)
	default:
		j.warn(err)
	}
}

func (j *runningJob) takeProgress() (value json.RawMessage) {
	j.mu.Lock()
	defer j.mu.Unlock()
	value, j.unsent, j.scheduled = j.unsent, nil, false
	if value != nil {
		j.sentAt = time.Now()
	}
	return value
}

// keepProgress lets the end of the call try again with a value that an outage has prevented, unless there is a newer one.
func (j *runningJob) keepProgress(value json.RawMessage) {
	j.mu.Lock()
	defer j.mu.Unlock()
	if j.unsent == nil && !j.ended {
		j.unsent = value
	}
}

// warn logs the first error of a call.
func (j *runningJob) warn(err error) {
	j.mu.Lock()
	first := !j.warned
	j.warned = true
	j.mu.Unlock()
	if first {
		j.worker.Logger.Warn("regent: progress cannot be stored", "error", err, "partition", j.message.Partition, "transactionId", j.message.TransactionID)
	}
}
