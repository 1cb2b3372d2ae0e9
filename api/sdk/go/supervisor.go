package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// forcedStopTime is how long canceled handlers have to return, so that their messages are released, after a second signal.
const forcedStopTime = 2 * time.Second

// definitionPatience is how long the definition of one task may hold up those of the others.
const definitionPatience = 500 * time.Millisecond

// supervisor is one call of Worker.Run. It runs the loop of Consume for each handler, and stops them together.
type supervisor struct {
	*Worker
	logger *slog.Logger
	slots  *slots     // nil without MaxRunning
	idle   *idleTasks // nil unless there are several tasks

	// stopping is done when all loops must stop, and forced when they must also cancel their handlers.
	stopping, forced context.Context
	stop, force      context.CancelFunc

	hasReachedServer atomic.Bool

	errorsMu sync.Mutex
	errors   []error

	// defined has a channel for the queue of each task. It is closed when that has its definition, or the worker is stopping.
	defined   map[string]chan struct{}
	taskLoops sync.Map // the *worker of each task, by queue
}

func (s *supervisor) run() error {
	s.forced, s.force = context.WithCancel(context.Background())
	defer s.force()
	if !s.NoSignals {
		defer watchSignals(s.logger, s.stop, s.force)()
	}
	if s.MaxRunning > 0 {
		s.slots = newSlots(s.MaxRunning, s.stallTime)
		go s.slots.watch(s.stopping, s.logger, s.stop)
	}
	ended := make(chan struct{})
	go func() {
		defer close(ended)
		s.runAll()
	}()
	select {
	case <-ended:
	case <-s.forced.Done():
		closesWithin(ended, forcedStopTime)
	}
	s.errorsMu.Lock()
	defer s.errorsMu.Unlock()
	err := errors.Join(s.errors...)
	if s.forced.Err() != nil {
		return errors.Join(ErrStopForced, err)
	}
	if _, abandoned := errors.AsType[*AbandonedError](err); abandoned && !s.NoSignals {
		exitSoon(s.logger)
	}
	return err
}

// runAll sets the schedules before it starts the consumers, so that an invalid one ends the worker before any handler
// has run. If they must be retried, the consumers do not wait: timers can be switched off while pops work.
//
// The queues of tasks come first in any case, because a pop or a schedule would create them with other options. If a
// definition takes long, as behind an application's open transaction, only what needs that queue waits for it.
func (s *supervisor) runAll() {
	var loops, background sync.WaitGroup
	running, ended := context.WithCancel(s.forced)
	s.defined = map[string]chan struct{}{}
	for _, r := range s.consumers {
		if r.definition != nil {
			s.defined[r.queue] = make(chan struct{})
		}
		if r.steps {
			hasWorkerWithSteps.Store(true)
		}
	}
	if len(s.defined) > 1 {
		s.idle = newIdleTasks(s.stopping, s.client)
		defer s.idle.requests.Wait()
	}
	defer background.Wait()
	defer ended()
	background.Go(func() { s.showAlive(running) })
	start := sync.OnceFunc(func() {
		if s.slots != nil {
			s.slots.expect(s.taskRanks())
			background.Go(func() { s.slots.followPriorities(s.stopping, s.client) })
		}
		if len(s.defined) > 0 {
			background.Go(func() {
				if s.awaitFirstReport() {
					s.report(running)
				}
			})
		}
		for _, r := range s.consumers {
			loops.Go(func() {
				// Without the queues of its hooks, a task's first dead letters and cancellations would be missed.
				if s.awaitDefinition(r.queue) && s.awaitDefinition(r.queue+failureHookSuffix) && s.awaitDefinition(r.queue+cancelHookSuffix) {
					s.consume(r)
				}
			})
		}
	})
	for _, r := range s.consumers {
		if r.definition != nil {
			background.Go(func() { s.define(r) })
			closesWithin(s.defined[r.queue], definitionPatience)
		}
	}
	for _, d := range s.schedules {
		if defined := s.defined[d.queue]; defined == nil || isClosed(defined) {
			s.setSchedule(d, start)
		} else {
			background.Go(func() {
				if s.awaitDefinition(d.queue) {
					s.setSchedule(d, func() {})
				}
			})
		}
	}
	start()
	loops.Wait()
}

func (s *supervisor) define(r registration) {
	defer close(s.defined[r.queue])
	s.declare(fmt.Sprintf("task %q", r.queue), "regent: task has a warning", s.logger.With("queue", r.queue), func() {},
		func() ([]string, error) { return s.client.once().defineQueue(s.stopping, r.queue, r.definition) })
}

// awaitDefinition waits until a queue has its definition, if it is that of a task. It reports false after a stop.
func (s *supervisor) awaitDefinition(queue string) bool {
	if defined := s.defined[queue]; defined != nil {
		<-defined
	}
	return s.stopping.Err() == nil
}

func (s *supervisor) setSchedule(d declaration, onRetry func()) {
	name, logger := fmt.Sprintf("schedule %q of queue %q", d.Name, d.queue), s.logger.With("queue", d.queue, "schedule", d.Name)
	s.declare(name, "regent: schedule has a warning", logger, onRetry, func() ([]string, error) {
		schedule, err := NewSchedules(s.client.once(), d.queue).set(s.stopping, d.Schedule)
		return orZero(schedule.Warnings), err
	})
}

// declare retries a request as Consume does, calls onRetry before each delay, and logs the warnings of the response.
func (s *supervisor) declare(name, warningMessage string, logger *slog.Logger, onRetry func(), send func() (warnings []string, err error)) {
	var outage proxyOutage
	for attempt := 1; s.stopping.Err() == nil; attempt++ {
		warnings, err := send()
		if err == nil {
			s.hasReachedServer.Store(true)
		}
		for _, warning := range warnings {
			logger.Warn(warningMessage, "warning", warning)
		}
		if err == nil || s.stopping.Err() != nil {
			return
		}
		// A task that has the name of a log waits for its adoption, unless the worker has nothing else to do.
		awaitsAdoption := isLog(err) && s.hasSeveralQueues()
		if !awaitsAdoption && (attempt == s.client.tries || outage.isFinal(err, attempt, s.hasReachedServer.Load())) {
			s.fail(fmt.Errorf("%s: %w", name, err))
			return
		}
		logger.Warn("regent: request failed, retrying", "error", err)
		onRetry()
		sleep(s.stopping, retryDelay(attempt, err))
	}
}

// hasSeveralQueues counts a task and its hooks as one.
func (s *supervisor) hasSeveralQueues() bool {
	taskOf := func(r registration) string {
		return strings.TrimSuffix(strings.TrimSuffix(r.queue, failureHookSuffix), cancelHookSuffix)
	}
	return slices.ContainsFunc(s.consumers, func(r registration) bool { return taskOf(r) != taskOf(s.consumers[0]) })
}

func (s *supervisor) consume(r registration) {
	r.Logger = cmp.Or(r.Logger, s.logger)
	if !r.hasGrace {
		r.Grace = cmp.Or(s.Grace, r.Grace)
	}
	if r.OnError == nil {
		r.OnError = s.OnError
	}
	loop := newLoop(s.stopping, s.client, r)
	if s.slots != nil && r.definition != nil {
		s.slots.join(loop, keyedPriority(r.definition))
	}
	if s.idle != nil && r.definition != nil {
		s.idle.join(loop)
	}
	if r.definition != nil {
		s.taskLoops.Store(r.queue, loop)
		loop.hasReachedServer.Store(true) // with its definition
	}
	// A loop that has failed waits for its handlers before it returns. The others stop meanwhile.
	context.AfterFunc(loop.stopping, s.stop)
	context.AfterFunc(s.forced, loop.cancel)
	err := errGoexit
	defer func() {
		<-loop.canceled.Done() // after runtime.Goexit, the loop is still sending its acks
		if err != nil {
			s.fail(fmt.Errorf("%s: %w", r.describe(), err))
		}
	}()
	err = loop.run()
}

func (s *supervisor) taskRanks() map[string]int {
	tasks := map[string]int{}
	for _, r := range s.consumers {
		if r.definition != nil {
			tasks[r.queue] = ranks[Priority(orZero(orZero(r.definition.Jobs).Priority))]
		}
	}
	return tasks
}

// keyedPriority returns the priority of a task whose jobs have a key, or else "".
func keyedPriority(d *rest.QueueDefinition) Priority {
	if jobs := orZero(d.Jobs); orZero(jobs.NeedsPartition) {
		return Priority(orZero(jobs.Priority))
	}
	return ""
}

// fail logs the error at once, because another queue's handler can delay the end of Run.
func (s *supervisor) fail(err error) {
	s.logger.Warn("regent: worker failed", "error", err)
	s.errorsMu.Lock()
	defer s.errorsMu.Unlock()
	s.errors = append(s.errors, err)
	s.stop()
}
