package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Worker runs the handlers of several queues in one call, and declares their schedules. Register them with Worker.Add,
// Handle, HandleBatch and Worker.Schedule, and then call Run, which also returns the errors of those calls.
type Worker struct {
	// NoSignals leaves SIGINT, SIGTERM and the end of the process to the application.
	NoSignals bool
	// Logger is also that of each Consumer without one. The default is slog.Default().
	Logger *slog.Logger
	// MaxRunning limits the jobs that all tasks together run at once. A free slot goes to the highest priority, equal
	// ones take turns, and a handler gives up its slot while it is in [Job.Wait]. The default is no limit.
	MaxRunning int
	// Grace is that of each task or Consumer without one. The default is 20 seconds.
	Grace time.Duration
	// OnError is that of each task or Consumer without one.
	OnError ErrorHandler

	client    *Client
	stallTime time.Duration

	mu        sync.Mutex
	consumers []registration
	schedules []declaration
	err       error              // of the first invalid registration
	stopRun   context.CancelFunc // set while Run is in progress
}

// registration is a handler with its options.
type registration struct {
	Consumer
	queue      string
	batches    bool
	hasGrace   bool // Grace is not the default
	newHandler func(*worker) handler
	definition *rest.QueueDefinition // of a task's queue
	rollout    time.Duration         // of a task
	retryOn    func(error) bool      // likewise
	steps      bool                  // likewise
}

func (r registration) describe() string {
	if cmp.Or(r.Group, queueMode) == queueMode {
		return fmt.Sprintf("queue %q", r.queue)
	}
	return fmt.Sprintf("group %q of queue %q", r.Group, r.queue)
}

// declaration is a schedule of a queue.
type declaration struct {
	Schedule
	queue string
}

// ErrStopForced is returned by Worker.Run after a second signal.
var ErrStopForced = errors.New("a second signal has forced the worker to stop")

// NewWorker returns a worker without handlers.
func NewWorker(c *Client) *Worker { return &Worker{client: c, stallTime: stallTime} }

// Handle registers the handler of a queue and group. The arguments are those of Consume.
func Handle[T any](w *Worker, queue string, o Consumer, handle func(context.Context, Message[T]) error) {
	w.addConsumer(registration{Consumer: o, queue: queue, newHandler: singleHandler(handle)})
}

// HandleBatch is Handle with the arguments of ConsumeBatch.
func HandleBatch[T any](w *Worker, queue string, o Consumer, handle func(context.Context, []Message[T]) error) {
	w.addConsumer(registration{Consumer: o, queue: queue, batches: true, newHandler: batchHandler(handle)})
}

func (w *Worker) addConsumer(r registration) {
	w.register(func() (err error) {
		r.hasGrace = r.Grace != 0
		if r.Consumer, err = r.checked(); err != nil {
			return fmt.Errorf("%s: %w", r.describe(), err)
		}
		for _, other := range w.consumers {
			if other.queue == r.queue && other.definition != nil && r.definition != nil {
				return fmt.Errorf("the worker already has a task %q", r.queue)
			}
			if other.describe() == r.describe() {
				return fmt.Errorf("%s already has a handler", r.describe())
			}
		}
		w.consumers = append(w.consumers, r)
		return nil
	})
}

// Schedule registers a schedule, which Run sets as Schedules.Set does. The server fires it, once for each time, however
// many workers are running. It stays until it is deleted, even if no worker registers it any more.
func (w *Worker) Schedule(queue string, s Schedule) {
	w.register(func() error {
		for _, other := range w.schedules {
			if other.queue == queue && other.Name == s.Name {
				return fmt.Errorf("queue %q already has a schedule %q", queue, s.Name)
			}
		}
		w.schedules = append(w.schedules, declaration{s, queue})
		_, err := s.request(queue)
		return err
	})
}

// register calls add with the mutex held, and keeps its error for Run.
func (w *Worker) register(add func() error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.stopRun != nil {
		w.err = cmp.Or(w.err, errors.New("nothing can be registered while the worker is running"))
		w.stopRun()
	}
	if w.err == nil {
		w.err = add()
	}
}

// Run defines the queues of the tasks, sets the schedules and consumes all queues until ctx is done or the process
// receives SIGINT or SIGTERM. It then stops as Consume does. An error that ends one consumer also stops the others, and
// is returned.
//
// A second signal cancels the handlers, and Run returns ErrStopForced within two seconds. Unless NoSignals is set, the
// process exits with status 1 if it is still running five seconds after a second signal or an *AbandonedError.
func (w *Worker) Run(ctx context.Context) (err error) {
	ctx, stop := context.WithCancel(ctx)
	defer stop()
	if err := w.begin(stop); err != nil {
		return err
	}
	defer func() {
		w.mu.Lock()
		defer w.mu.Unlock()
		if w.stopRun = nil; w.err != nil {
			err = errors.Join(w.err, err)
		}
	}()
	s := &supervisor{Worker: w, logger: cmp.Or(w.Logger, slog.Default()), stopping: ctx, stop: stop}
	return s.run()
}

func (w *Worker) begin(stop context.CancelFunc) error {
	w.mu.Lock()
	defer w.mu.Unlock()
	switch {
	case w.err != nil:
		return w.err
	case w.stopRun != nil:
		return errors.New("the worker is already running")
	case w.MaxRunning < 0:
		return fmt.Errorf("the option MaxRunning must not be negative, but is %d", w.MaxRunning)
	case len(w.consumers) == 0:
		return errors.New("the worker has no handlers")
	}
	w.stopRun = stop
	return nil
}
