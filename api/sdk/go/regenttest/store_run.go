package regenttest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"maps"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/google/uuid"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/internal/capture"
	"regent.local/regent/api/sdk/go/rest"
)

const (
	// maxRounds ends a test whose jobs keep enqueueing further ones, or keep being retried.
	maxRounds = 1000
	// defaultRetryLimit is that of a task's new queue.
	defaultRetryLimit = 12
)

var priorityOrder = map[regent.Priority]int{regent.PriorityHigh: -1, regent.PriorityLow: 1}

// run is one call of Jobs.RunWith.
type run struct {
	*store
	RunOptions
	logger    *slog.Logger
	completed atomic.Int64
	failure   atomic.Pointer[error] // the first reason to end the test

	// The store's mutex guards these.
	tasks       map[string]capture.Task
	postponed   map[*job]bool
	suspensions map[*job]int
}

type runKey struct{}

func newRun(s *store, o RunOptions, tasks []regent.AnyTask, log io.Writer) (*run, error) {
	if len(tasks) == 0 {
		return nil, errors.New("pass the tasks whose jobs should run")
	}
	r := &run{
		store: s, RunOptions: o, logger: slog.New(slog.NewTextHandler(log, nil)),
		tasks: map[string]capture.Task{}, postponed: map[*job]bool{}, suspensions: map[*job]int{},
	}
	for _, task := range tasks {
		if err := r.addTask(task); err != nil {
			return nil, err
		}
	}
	return r, nil
}

func (r *run) addTask(task any) error {
	prepared, err := r.prepare(task, r.logger)
	for _, p := range prepared {
		r.tasks[p.Name] = p
	}
	return err
}

// addChildTasks adds the tasks that have been spawned, unless the run has one with the same name. The mutex must be held.
func (r *run) addChildTasks() {
	for name, task := range r.childTasks {
		if _, known := r.tasks[name]; !known {
			_ = r.addTask(task) // it has a handler, and no options of a consumer
		}
	}
}

func (r *run) all(ctx context.Context) error {
	ctx = context.WithValue(ctx, runKey{}, r)
	if r.Scheduled {
		r.liftHolds()
	}
	for rounds := 0; rounds < maxRounds; {
		jobs, enqueues := r.nextRound(), r.enqueues()
		if len(jobs) == 0 {
			return nil
		}
		for _, j := range jobs {
			if err := r.finish(ctx, j); err != nil {
				return err
			}
		}
		if r.enqueues() > enqueues { // each of many sleeping jobs can take a round
			rounds++
		}
	}
	return fmt.Errorf("handlers still enqueue jobs after %d rounds", maxRounds)
}

func (s *store) enqueues() int {
	s.mu.Lock()
	defer s.mu.Unlock()
	return s.requests
}

// nextRound returns the jobs that are due, or else the later ones that the option Scheduled allows.
func (r *run) nextRound() (due []*job) {
	r.mu.Lock()
	defer r.mu.Unlock()
	r.addChildTasks()
	var later []*job
	for i := 0; i < len(r.jobs); i++ { // an expiry can add the job of a hook
		j := r.jobs[i]
		r.applyDefinition(j)
		switch {
		case !r.mayStart(j):
			if j.status.State == rest.JobCanceling {
				r.settleFrom(j)
			}
		case j.due.After(time.Now()):
			later = append(later, j)
		default:
			due = append(due, j)
		}
	}
	if len(due) == 0 {
		slices.SortStableFunc(later, func(a, b *job) int { return a.due.Compare(b.due) })
		return r.skipAhead(later)
	}
	slices.SortStableFunc(due, func(a, b *job) int {
		return cmp.Or(priorityOrder[a.options.Priority]-priorityOrder[b.options.Priority], byPlace(a, b))
	})
	return due
}

// applyDefinition tells a job that has been started whether its task has OnCancel in this run. The mutex must be held.
func (r *run) applyDefinition(j *job) {
	if !j.wasStarted || j.status.State == rest.JobCompleted {
		return
	}
	if task, known := r.tasks[j.Task]; known {
		j.hasCancelHook = task.Definition.Jobs.OnCancel != nil
	}
}

// skipAhead returns those of the later jobs that run next. If there are tasks with steps, that is only the first, and the
// times of the others are brought forward as much as its own, because a wait that it begins may end before they are due. The
// mutex must be held.
func (r *run) skipAhead(later []*job) []*job {
	if len(later) == 0 || !slices.ContainsFunc(slices.Collect(maps.Values(r.tasks)), func(t capture.Task) bool { return t.Steps }) {
		return later
	}
	skipped := time.Until(later[0].due)
	for _, j := range later {
		j.due = j.due.Add(-skipped)
		if j.status.ExpiresAt != nil {
			j.status.ExpiresAt = new(j.status.ExpiresAt.Add(-skipped))
		}
		if j.awaiting != nil {
			j.awaiting.Until = new(j.awaiting.Until.Add(-skipped))
		}
	}
	return later[:1]
}

// mayStart reports whether this run can make an attempt at a job. The mutex must be held.
func (r *run) mayStart(j *job) bool {
	if _, known := r.tasks[j.Task]; !known || r.postponed[j] || r.isOnHold(j) {
		return false
	}
	if j.awaiting != nil && j.isWaiting() && !j.isSuspended() {
		j.due, j.awaiting = time.Now(), nil
	}
	if j.awaiting != nil && j.awaiting.Until == nil {
		return false
	}
	now := time.Now()
	if r.Scheduled && j.due.After(now) {
		now = j.due
	}
	j.advance(now)
	if j.isTooLate(now) {
		r.makeDeadLetter(j)
	}
	return j.isWaiting() && !j.due.After(now) && !r.isHeldBack(j)
}

// isHeldBack reports whether another job of its key must end first, or will run instead. The mutex must be held.
func (r *run) isHeldBack(j *job) bool {
	if j.awaitsKey {
		r.claimKey(j)
	}
	if p := r.predecessors[j.key]; j.awaitsKey || p != j && p.holds(j.key) || r.awaitsID(j) {
		return true
	}
	isOrdered := r.tasks[j.Task].Definition.Ordered
	return isOrdered != nil && *isOrdered && slices.ContainsFunc(r.jobs, func(other *job) bool {
		if j.OneRunPer {
			return other.waitsWith(j) && other.request > j.request
		}
		hasBegun := other.status.State == rest.JobCanceling || other.waitsWith(j) && other.status.State == rest.JobRetrying
		return hasBegun && other.sharesKey(j) && byPlace(other, j) < 0
	})
}

func (j *job) waitsWith(other *job) bool {
	return j.sharesKey(other) && j.state() != rest.JobScheduled && j.isWaiting()
}

// finish makes attempts at a job until it has ended or must wait, and returns the reason to end the test, if there is one.
func (r *run) finish(ctx context.Context, j *job) error {
	for round := 1; r.failure.Load() == nil && r.attempt(ctx, j); round++ {
		if round == maxRounds {
			r.fail(fmt.Errorf("a job still fails after %d attempts", maxRounds))
		}
	}
	if failure := r.failure.Load(); failure != nil {
		return *failure
	}
	return nil
}

func (r *run) fail(err error) { r.failure.CompareAndSwap(nil, &err) }

// attempt calls the handler of a job, and reports whether it could.
func (r *run) attempt(ctx context.Context, j *job) bool {
	ctx, cancel := context.WithCancelCause(ctx)
	defer cancel(nil)
	task, m, started := r.start(j, cancel)
	if !started {
		return false
	}
	ack, err := task.Call(ctx, m)
	switch failed := r.record(j, ack); {
	case failed && r.OnError != nil:
		r.OnError(err)
	case failed:
		r.fail(fmt.Errorf("task %q has failed for payload %s: %w", task.Name, m.Data, err))
	}
	return true
}

// start marks a job as running and returns its message, unless it may not start.
func (r *run) start(j *job, cancel context.CancelCauseFunc) (task capture.Task, m rest.PoppedMessage, started bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	if !r.mayStart(j) || j.awaiting != nil { // only skipAhead ends a wait early
		return task, m, false
	}
	task = r.tasks[j.Task]
	if j.OneRunPer {
		for _, later := range slices.Backward(r.jobs) {
			hasRun := later.status.State == rest.JobCompleted || later.status.State == rest.JobDeadLetter
			if j.DebounceKey != "" && hasRun && later.sharesKey(j) && later.request > j.request {
				j.shareEnd(later)
				return task, m, false
			}
		}
		// A delayed job that was due after this request runs after it, unless it is debounced.
		j.skipped = slices.DeleteFunc(slices.Clone(r.jobs), func(other *job) bool {
			return !other.waitsWith(j) || byPlace(j, other) < 0 && other.DebounceKey == ""
		})
	}
	j.attempts, j.retryLimit = j.attempts+1, *cmp.Or(task.Definition.RetryLimit, new(int32(defaultRetryLimit)))
	j.wasStarted, j.partitionID = true, uuid.New()
	j.emitted.retract("")
	r.applyDefinition(j)
	j.interrupt, j.status.State, j.status.RunAt, j.status.StartedAt, j.status.Attempts = cancel, rest.JobRunning, nil, new(time.Now()), new(j.attempts)
	m = rest.PoppedMessage{
		ID: uuid.New(), TransactionID: j.status.TransactionID, Data: j.Payload, CreatedAt: j.due, Offset: new(j.offset),
		Partition: j.status.Partition, PartitionID: j.partitionID, ConsumerGroup: queueMode, LeaseID: capture.LeaseID, DeliveryAttempt: int64(j.attempts),
		LastAttempt: new(j.isLastAttempt()), HasJournal: new(j.hasEntries()),
	}
	if j.options.Headers != nil {
		m.Headers = new(maps.Clone(j.options.Headers))
	}
	return task, m, true
}

// record applies the result of an attempt, and reports whether it is a failure. ack is nil after a success.
func (r *run) record(j *job, ack *rest.AckItem) (failed bool) {
	r.mu.Lock()
	defer r.mu.Unlock()
	defer r.settleFrom(j)
	j.interrupt, j.isPostponed = nil, ack != nil && ack.Error == nil && j.status.State != rest.JobCanceling
	if !j.isPostponed {
		j.awaiting = nil
	}
	switch {
	case ack == nil:
		j.end(rest.JobCompleted)
		r.completed.Add(1)
		return false
	case j.status.State == rest.JobCanceling:
		return false
	case j.awaiting != nil:
		r.suspend(j)
		return false
	case ack.Error == nil:
		j.attempts--
		j.due, r.postponed[j] = time.Now().Add(time.Duration(*cmp.Or(ack.RetryAfterMs, new(int32)))*time.Millisecond), true
		j.status.State, j.status.RunAt, j.status.Attempts = rest.JobRetrying, new(j.due), new(j.attempts)
		return false
	}
	j.status.State, j.status.LastError = rest.JobRetrying, ack.Error
	if *ack.Status == "retry" { // the error of a step with its own limit
		j.attempts--
	} else if *ack.Status == "dlq" || j.isLastAttempt() {
		r.makeDeadLetter(j)
	}
	return true
}

// makeDeadLetter ends a job with its last error. The mutex must be held.
func (r *run) makeDeadLetter(j *job) {
	j.end(rest.JobDeadLetter)
	j.status.DeadLetterID = new(uuid.NewString())
	if _, hasHook := r.tasks[j.Task+failureHookSuffix]; hasHook {
		r.enqueueHook(j, failureHookSuffix, regent.Headers{"regent-failure-error": *j.status.LastError, "regent-failure-dead-letter": *j.status.DeadLetterID})
	}
}

// suspend postpones a job until its wait ends. The mutex must be held.
func (r *run) suspend(j *job) {
	j.attempts--
	if j.hasNewWait {
		j.attempts = 0
	}
	j.due = *cmp.Or(j.awaiting.Until, new(time.Now().Add(longestPostponement)))
	j.status.State, j.status.RunAt, j.status.Attempts = rest.JobRetrying, new(j.due), new(j.attempts)
	if r.suspensions[j]++; r.suspensions[j] > maxRounds {
		r.fail(fmt.Errorf("a job of task %q still waits after %d waits", j.Task, maxRounds))
	}
}

// enqueueHook enqueues a job for a hook of j's task. The mutex must be held.
func (s *store) enqueueHook(j *job, suffix string, headers regent.Headers) *job {
	headers["regent-failure-reference"] = j.status.Reference
	for name, value := range j.options.Headers {
		if !strings.HasPrefix(name, "regent-") {
			headers[name] = value
		}
	}
	hook := s.add(j.Task+suffix, "", "")
	hook.hookOf = j
	hook.schedule(capture.Job{Task: j.Task + suffix, Payload: j.Payload}, regent.EnqueueOptions{Headers: headers})
	return hook
}

// Await implements capture.Store. Nothing else runs while a handler waits, so it must run the job itself.
func (s *store) Await(ctx context.Context, reference string) error {
	r, _ := ctx.Value(runKey{}).(*run)
	s.mu.Lock()
	j := s.find(reference)
	for _, newer := range s.jobs {
		if j != nil && j.OneRunPer && j.isWaiting() && newer.waitsWith(j) && newer.request > j.request {
			j = newer
		}
	}
	s.mu.Unlock()
	if r == nil || r.store != s || j == nil {
		return nil
	}
	if err := r.finish(ctx, j); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	if j.state() == rest.JobCanceling && !j.isRunning() {
		return fmt.Errorf("the job of task %q cannot end during this wait, because its cancellation waits for other jobs", j.Task)
	}
	if j.isWaiting() {
		return fmt.Errorf("the job of task %q cannot end, because it is not due or Run has not been given its task", j.Task)
	}
	return nil
}
