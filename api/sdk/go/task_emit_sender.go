package regent

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net/http"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// The jobs that a worker runs for one task share the requests that store their emitted values. The TypeScript and Python clients
// follow the same rules:
//
//   - One request is in progress at a time, with the oldest batch of each emitter. It follows the previous one after emitInterval,
//     or at once if an emitter is being flushed or has a backlog.
//   - A batch that has been sent does not change, so that the server recognizes its repetition.
//   - Emitting never waits. An emitter keeps only as much as its job could store, which bounds its memory.
//   - After a transient error, the request is repeated until a flush gives up.
//   - After any other error, each batch is sent alone, because one of them may have caused it, as at a proxy's limit on size.
const (
	emitInterval = 40 * time.Millisecond
	// flushPatience is how long a flush waits for each batch.
	flushPatience = 30 * time.Second
	// A batch is full with batchBytes, and a request with emitRequestBytes.
	batchBytes, emitRequestBytes = 256 << 10, 1 << 20

	// The server's limits.
	maxEmittedValue, maxEmittedBytes = 1 << 20, 16 << 20
	maxBatchValues, maxEmitBatches   = 1000, 64
)

// emittedBatch holds consecutive values of an emitter.
type emittedBatch struct {
	number int
	values []byte // separated by commas
	count  int
	isSent bool
}

// emitter collects the values of one run of a step, or of a handler without steps.
type emitter struct {
	*jobEmitters
	job  *runningJob
	step string

	// The sender's mutex guards these.
	run       int64 // 0 until its first batch
	batches   []*emittedBatch
	numbered  int // the batches so far
	bytes     int
	isClosed  bool
	isDropped bool          // the server takes no further values
	failure   error         // why some are missing
	advanced  chan struct{} // closed when a batch leaves; nil unless a flush waits
}

// emitSender belongs to one worker.
type emitSender struct {
	worker *worker
	urged  chan struct{}

	mu        sync.Mutex
	runs      int64
	queue     []*emitter // those that have a batch and are not in the current request
	isRunning bool
	lastError error // of the latest request
}

func newEmitSender(w *worker) *emitSender {
	return &emitSender{worker: w, urged: make(chan struct{}, 1)}
}

// add appends a value. With nil, it only makes sure that a batch is sent.
func (e *emitter) add(text []byte) error {
	s := e.sender
	s.mu.Lock()
	defer s.mu.Unlock()
	if e.isClosed {
		return errors.New("a value cannot be emitted after its step or handler has returned")
	}
	if e.isDropped || e.bytes > maxEmittedBytes { // the value that has exceeded the limit makes the server report the loss
		return nil
	}
	if e.run == 0 {
		e.begin()
	}
	if len(e.batches) == 0 {
		s.enqueue(e)
	}
	if b := e.openBatch(); text != nil {
		if b.count > 0 {
			b.values = append(b.values, ',')
		}
		b.values, b.count, e.bytes = append(b.values, text...), b.count+1, e.bytes+len(text)
	}
	return nil
}

// begin precedes the first batch. The mutex must be held.
func (e *emitter) begin() {
	e.sender.runs++
	e.run = e.sender.runs
	e.earlier.Store(e.step, true)
	if e.step == "" {
		ownAckEmitters.Store(leasedJobOf(e.message), e)
	}
}

// openBatch returns the batch that takes the next value. The mutex must be held.
func (e *emitter) openBatch() *emittedBatch {
	if len(e.batches) > 0 {
		if last := e.batches[len(e.batches)-1]; !last.isSent && last.count < maxBatchValues && len(last.values) < batchBytes {
			return last
		}
	}
	b := &emittedBatch{number: e.numbered}
	e.batches, e.numbered = append(e.batches, b), e.numbered+1
	return b
}

// close refuses further values, and flushes the others.
func (e *emitter) close(ctx context.Context) error {
	e.sender.mu.Lock()
	e.isClosed = true
	hasBegun := e.run > 0
	e.sender.mu.Unlock()
	if !hasBegun {
		return nil
	}
	defer ownAckEmitters.CompareAndDelete(leasedJobOf(e.message), e)
	return e.flush(ctx)
}

// flush returns when the values are stored, or else an unstoredError.
func (e *emitter) flush(ctx context.Context) error {
	late, release := outlive(ctx, lateRequestTime)
	defer release()
	for {
		advanced, failure := e.nextAdvance()
		if advanced == nil {
			return failure
		}
		e.sender.urge()
		select {
		case <-advanced:
		case <-late.Done():
			e.giveUp()
		case <-time.After(flushPatience):
			e.giveUp()
		}
	}
}

// nextAdvance returns a channel that is closed when a batch has left, or nil and the result of a flush if none remains.
func (e *emitter) nextAdvance() (advanced <-chan struct{}, failure error) {
	e.sender.mu.Lock()
	defer e.sender.mu.Unlock()
	if len(e.batches) == 0 {
		return nil, e.failure
	}
	if e.advanced == nil {
		e.advanced = make(chan struct{})
	}
	return e.advanced, nil
}

func (e *emitter) giveUp() {
	e.sender.mu.Lock()
	defer e.sender.mu.Unlock()
	if reason := e.sender.lastError; reason != nil {
		e.drop(reason)
	} else {
		e.drop(errors.New("the server has not taken them in time"))
	}
}

// drop discards the present and future values. reason is nil if that is no failure. The mutex must be held.
func (e *emitter) drop(reason error) {
	if reason != nil && len(e.batches) > 0 {
		e.failure = unstoredError{fmt.Errorf("the emitted values cannot be stored: %w", reason)}
	}
	e.batches, e.isDropped = nil, true
	e.advance()
}

func (e *emitter) advance() {
	if e.advanced != nil {
		close(e.advanced)
		e.advanced = nil
	}
}

// apply follows a request with the emitter's first batch. The mutex must be held.
func (e *emitter) apply(result rest.EmitResult) {
	switch {
	case e.isDropped, result.Status == "busy":
	case result.Status == "stored":
		e.batches[0] = nil
		e.batches = e.batches[1:]
		e.advance()
	case result.Status == "dropped":
		e.drop(nil)
	case result.Status == "lease_lost" && e.step == "": // the ack reports that, unless the handler has made its own
		e.drop(nil)
	case result.Status == "lease_lost":
		e.drop(ErrLeaseLost)
	default:
		e.drop(errors.New(orZero(result.Error)))
	}
}

// encodeFirst returns the first batch as an element of a request. The mutex must be held.
func (e *emitter) encodeFirst() []byte {
	b, m := e.batches[0], e.message
	b.isSent = true
	head, _ := encodeJSON(map[string]any{ // it has only texts and numbers
		"partitionId": m.PartitionID, "offset": m.Offset, "leaseId": m.LeaseID, "consumerGroup": optional(m.ConsumerGroup),
		"step": e.step, "run": e.run, "batch": b.number,
	})
	return fmt.Appendf(head[:len(head)-1], `,"values":[%s]}`, b.values)
}

// enqueue adds an emitter to the queue. The mutex must be held.
func (s *emitSender) enqueue(e *emitter) {
	s.queue = append(s.queue, e)
	if !s.isRunning {
		s.isRunning = true
		go s.run()
	}
}

func (s *emitSender) urge() {
	select {
	case s.urged <- struct{}{}:
	default:
	}
}

// run makes requests until no emitter has had a batch for emitInterval.
func (s *emitSender) run() {
	for failures := 0; ; {
		began := time.Now()
		emitters, batches := s.take()
		if len(emitters) == 0 {
			return
		}
		hasBacklog, err := s.send(emitters, batches)
		if err != nil && transient(err) {
			failures++
			time.Sleep(min(retryDelay(failures, nil), time.Second))
			continue
		}
		failures = 0
		if !hasBacklog {
			select {
			case <-s.urged:
			case <-time.After(emitInterval - time.Since(began)):
			}
		}
	}
}

// take returns the emitters of the next request, and their batches. If there are none, run must return.
func (s *emitSender) take() (emitters []*emitter, batches [][]byte) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for size := 0; len(s.queue) > 0 && len(batches) < maxEmitBatches && size < emitRequestBytes; {
		e := s.queue[0]
		s.queue[0], s.queue = nil, s.queue[1:]
		if !e.isDropped {
			batch := e.encodeFirst()
			emitters, batches, size = append(emitters, e), append(batches, batch), size+len(batch)
		}
	}
	s.isRunning = len(emitters) > 0
	return emitters, batches
}

// send stores the batches of the emitters. It returns the result of finish, and the error of its last request.
func (s *emitSender) send(emitters []*emitter, batches [][]byte) (hasBacklog bool, _ error) {
	results, err := s.request(batches)
	if err == nil || transient(err) || len(batches) == 1 {
		return s.finish(emitters, results, err), err
	}
	for i := range batches {
		hasBacklog, err = s.send(emitters[i:i+1], batches[i:i+1])
	}
	return hasBacklog, err
}

// finish applies the results of a request, and reports whether the next one should follow at once.
func (s *emitSender) finish(emitters []*emitter, results []rest.EmitResult, err error) (hasBacklog bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.lastError = err
	hasBacklog = len(emitters) == maxEmitBatches
	for i, e := range emitters {
		if err == nil {
			e.apply(results[i])
		} else if !transient(err) {
			e.drop(err)
		}
		if len(e.batches) > 0 {
			s.queue = append(s.queue, e)
			hasBacklog = hasBacklog || err == nil && len(e.batches) > 1 && results[i].Status == "stored"
		}
	}
	return hasBacklog
}

// request makes one attempt with the values of the worker's context, as an ack does.
func (s *emitSender) request(batches [][]byte) ([]rest.EmitResult, error) {
	c, body := s.worker.client, fmt.Appendf(nil, `{"batches":[%s]}`, bytes.Join(batches, []byte(",")))
	response, err := call[rest.EmitResponse](context.WithoutCancel(s.worker.stopping), c.once(), transient, func(ctx context.Context) (*http.Response, error) {
		return c.EmitValuesWithBody(ctx, "application/json", bytes.NewReader(body))
	})
	if err == nil && len(response.Results) != len(batches) {
		return nil, foreign(http.StatusOK)
	}
	return response.Results, err
}
