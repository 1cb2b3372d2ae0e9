package regent

import (
	"cmp"
	"context"
	"errors"
	"log/slog"
	"net/http"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// responseTimeout is how long a worker waits for a response, in addition to a pop's wait.
const responseTimeout = time.Minute

// worker is one call of Consume. A lease passes through its parts in this order: the fetcher pops
// it, the dispatcher gives it a slot, a runner calls its handlers while the renewer extends it, and
// the acker reports the results. The TypeScript and Python clients have the same parts.
type worker struct {
	Consumer
	client *Client
	queue  string
	handle handler
	// batches means that handle can take a whole lease.
	batches bool
	// rotates means that the application has set no Batch, so leases are kept within rotationTime.
	rotates bool
	// definition is that of the handler's task, or nil.
	definition *rest.QueueDefinition
	// isTask means that the handler is that of a task, and the next three are its options.
	isTask     bool
	rollout    time.Duration
	retryOn    func(error) bool
	retryLimit int
	// share is nil except for a task of a Worker with MaxRunning.
	share *share
	// idleTasks is nil except for a task of a Worker that has several.
	idleTasks *idleTasks
	// journalCalls is used only by a task with Steps.
	journalCalls *journalCalls

	// stopping is done when no further handler may start, and canceled when the grace period is over.
	stopping, canceled context.Context
	stop, cancel       context.CancelFunc

	runners sync.WaitGroup // except the goroutine that has called Consume

	hasReachedServer atomic.Bool

	// mu guards the remaining fields and all leases. It is never held during a request or a call of the
	// application's code. Methods that need it held say so.
	mu         sync.Mutex
	err        error // why the worker has stopped
	abandoned  []abandonedCall
	tooMany    *AbandonedError // set if MaxAbandoned was reached
	cycles     proxyOutage     // of the requests of a stream
	controls   *controls
	fetcher    *fetcher
	dispatcher *dispatcher
	acker      *acker
	renewer    *renewer
}

func newWorker(ctx context.Context, c *Client, queue string, o Consumer) *worker {
	w := &worker{Consumer: o, client: c, queue: queue}
	w.stopping, w.stop = context.WithCancel(ctx)
	w.canceled, w.cancel = outlive(context.WithValue(w.stopping, workerKey{}, w), o.Grace)
	w.controls, w.journalCalls = &controls{worker: w, ownHolds: ownHolds{}}, newJournalCalls(w)
	w.fetcher, w.dispatcher, w.acker, w.renewer = newFetcher(w), newDispatcher(w), newAcker(w), &renewer{w}
	return w
}

// run returns when the worker has stopped and all its leases have ended. The calling goroutine is
// one of the runners, so with the default concurrency and no timeout it calls all handlers.
func (w *worker) run() error {
	active, finish := context.WithCancel(context.WithoutCancel(w.stopping))
	var others sync.WaitGroup
	others.Go(func() { w.acker.run(active) })
	others.Go(func() { w.renewer.run(active) })
	others.Go(func() { w.watchCancellations(active) })
	others.Go(func() {
		defer w.cancel()
		defer finish()
		w.fetcher.run()
		w.dispatcher.close()
	})
	for range w.Concurrency - 1 {
		w.runners.Go(func() { w.runLeases(nil) })
	}
	w.runLeases(nil)
	w.runners.Wait()
	others.Wait()
	return w.result()
}

// fail stops the worker and makes Consume return err.
func (w *worker) fail(err error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	w.err = cmp.Or(w.err, err)
	w.stop()
}

// retry repeats call until it succeeds, the server rejects it or ctx is done.
func (w *worker) retry(ctx context.Context, call func() error) error {
	var outage proxyOutage
	for attempt := 1; ; attempt++ {
		err := call()
		if err == nil {
			w.hasReachedServer.Store(true)
		}
		if err == nil && attempt > 1 {
			w.Logger.Info("regent: reconnected")
		}
		if err == nil || ctx.Err() != nil || attempt == w.client.tries || outage.isFinal(err, attempt, w.hasReachedServer.Load()) {
			return err
		}
		w.report("request failed, retrying", err, nil)
		if !sleep(ctx, retryDelay(attempt, err)) {
			return err
		}
	}
}

// rejected reports whether the request itself is wrong, so that waiting cannot help.
func rejected(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && !transient(err) && response.Status < http.StatusInternalServerError
}

// report logs an error, with any further attributes, and passes it to OnError.
func (w *worker) report(what string, err error, m *rest.PoppedMessage, more ...any) {
	w.reportAt(slog.LevelWarn, what, err, m, more...)
}

func (w *worker) reportAt(level slog.Level, what string, err error, m *rest.PoppedMessage, more ...any) {
	attrs := []any{"error", err}
	if m != nil {
		attrs = append(attrs, w.messageAttrs(m)...)
	}
	attrs = append(attrs, more...)
	if stack := stackText(err); stack != "" {
		attrs = append(attrs, "stack", stack)
	}
	w.Logger.Log(context.Background(), level, "regent: "+what, attrs...)
	if w.OnError == nil {
		return
	}
	defer func() {
		if value := recover(); value != nil {
			w.Logger.Warn("regent: error hook failed", "error", value)
		}
	}()
	w.OnError.HandleError(err, m)
}

// signal wakes a loop. Signals that the loop has not yet received are merged.
type signal chan struct{}

func newSignal() signal { return make(signal, 1) }

func (s signal) send() {
	select {
	case s <- struct{}{}:
	default:
	}
}

// wait waits for a signal and reports whether ctx is still active.
func (s signal) wait(ctx context.Context) bool {
	select {
	case <-s:
	case <-ctx.Done():
	}
	return ctx.Err() == nil
}
