package regenttest

import (
	"cmp"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"log/slog"
	"math/big"
	"reflect"
	"slices"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/google/uuid"

	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/internal/capture"
	"regent.local/regent/api/sdk/go/rest"
)

// store takes the place of the server for a client from Capture.
type store struct {
	prepare func(task any, logger *slog.Logger) ([]capture.Task, error)

	mu     sync.Mutex // guards all jobs; never held during a handler
	jobs   []*job     // by offset, which counts across all tasks
	byName map[name][]*job
	byKey  map[[2]string]*job // the latest job with each task and unique key
	// predecessors has the running job from which another took each key. It holds the key too, and must end first.
	predecessors map[[2]string]*job
	requests     int
	// childTasks has the regent.AnyTask of each name that has been spawned.
	childTasks map[string]any
	holds      map[heldJobs]time.Time // the end of each
}

// A name is the ID or the debounce key by which an enqueue refers to earlier jobs.
type name struct{ task, partition, id, debounceKey string }

// idWindow is the deduplication window of a task's new queue.
const idWindow = time.Hour

type job struct {
	capture.Job
	releasedID bool // it is canceled, and a later job has taken its ID

	options regent.EnqueueOptions
	key     [2]string // in byKey
	offset  int64
	due     time.Time
	status  rest.Job
	// enqueuedAt is renewed by a replacement and by a redrive.
	enqueuedAt time.Time
	// isPostponed means that its latest attempt has asked for a later time.
	isPostponed bool
	// place orders the jobs of a key: it is the time of the enqueue, or the end of the delay.
	place time.Time
	// request counts the enqueues, including those that have replaced a job.
	request int
	// wasTimer means that it has ended before it was due, which leaves its ID free.
	wasTimer bool
	skipped  []*job // by OneRunPer, in its latest attempt
	// attempts leaves out the calls that were postponed.
	attempts int32
	// interrupt is nil unless its handler is running.
	interrupt  context.CancelCauseFunc
	wasStarted bool
	// partitionID is that of its latest delivery. No other job has it.
	partitionID uuid.UUID
	// retryLimit is that of the task which has made its latest attempt.
	retryLimit int32
	parent     *job
	// awaitsKey means that it is a child whose unique key another job has had so far.
	awaitsKey bool
	// isShared means that it is a child of which an enqueue was a duplicate, so that it does not end with its parent.
	isShared bool
	// isReleased means that it has outlasted its parent's cancellation in that way, so that the parent counts it as canceled.
	isReleased   bool
	cancellation cancellation
	// hasCancelHook means that it has been started, and that its task had OnCancel in the latest run.
	hasCancelHook bool
	// hook is the job of its OnCancel. hookOf is the job that a job of either hook is about.
	hook, hookOf *job
	emitted      emitted
	*journal
}

func newStore() *store {
	return &store{byName: map[name][]*job{}, byKey: map[[2]string]*job{}, predecessors: map[[2]string]*job{}, childTasks: map[string]any{},
		holds: map[heldJobs]time.Time{}}
}

// Connect implements capture.Store.
func (s *store) Connect(prepare func(any, *slog.Logger) ([]capture.Task, error)) { s.prepare = prepare }

// Enqueue implements capture.Store.
func (s *store) Enqueue(c capture.Job) (reference string, duplicate, canceling bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	j, duplicate := s.enqueue(c)
	return j.status.Reference, duplicate, duplicate && j.isCanceled()
}

func (j *job) isCanceled() bool {
	state := j.state()
	return state == rest.JobCanceling || state == rest.JobCanceled
}

func uniqueKey(c capture.Job) [2]string {
	if c.UniquePayload {
		return [2]string{c.Task, fmt.Sprintf("\x00%#v", exactNumbers(parse(c.Payload)))} // maps are printed in order
	}
	return [2]string{c.Task, c.Options.(regent.EnqueueOptions).UniqueKey}
}

// enqueue returns the new job, or the earlier one of a duplicate. As in queen._store_jobs, a job is a duplicate first by its ID
// and then by its unique key.
func (s *store) enqueue(c capture.Job) (_ *job, duplicate bool) {
	o := c.Options.(regent.EnqueueOptions)
	wanted, isTimer := &job{key: uniqueKey(c)}, o.Delay != 0 || !o.At.IsZero()
	wanted.schedule(c, o)
	n := name{c.Task, c.Partition, o.ID, c.DebounceKey}
	first, replaced := s.earlier(n, wanted, isTimer)
	if replaced != nil {
		replaced.end(rest.JobCanceled)
	}
	if first != nil {
		return first, true
	}
	holder := s.holder(wanted)
	if holder != nil && !wanted.mayFollow(holder) {
		holder.isShared = true
		return holder, true
	}
	j := replaced
	if j == nil {
		j = s.add(c.Task, c.Partition, o.ID)
		if o.ID != "" || c.DebounceKey != "" {
			s.byName[n] = append(s.byName[n], j)
		}
	}
	s.requests++
	j.key, j.request, s.byKey[wanted.key], s.predecessors[wanted.key] = wanted.key, s.requests, j, holder
	j.schedule(c, o)
	return j, replaced != nil && isTimer
}

// earlier returns the job that a new one repeats by its ID, or else the scheduled one that it replaces. A canceled job releases
// its ID for a job with a time or another payload.
func (s *store) earlier(n name, wanted *job, isTimer bool) (first, replaced *job) {
	for _, j := range s.byName[n] {
		if n.id != "" && j.isCanceled() && (isTimer || !reflect.DeepEqual(exactNumbers(parse(j.Payload)), exactNumbers(parse(wanted.Payload)))) {
			j.releasedID = true
		}
		if j.releasedID {
			continue
		}
		if j.state() == rest.JobScheduled {
			replaced = j
		} else if n.id != "" && !j.wasTimer && (!j.hasEnded() || j.place.Sub(wanted.place).Abs() < idWindow) {
			return j, nil
		}
	}
	return nil, replaced
}

// awaitsID reports whether the job whose ID this one has taken is still canceling.
func (s *store) awaitsID(j *job) bool {
	return slices.ContainsFunc(s.byName[name{j.Task, j.Partition, j.status.TransactionID, j.DebounceKey}], func(other *job) bool {
		return other != j && other.releasedID && !other.hasEnded()
	})
}

// mayFollow reports whether a new job takes its unique key from a running or canceling one, and starts when that has ended.
func (j *job) mayFollow(holder *job) bool {
	return holder.status.State == rest.JobCanceling || holder.isRunning() && (j.DebounceKey != "" || j.OneRunPer)
}

// holder returns the job that has a new one's unique key. With OneRunPer, it gives that up if it may not run last.
func (s *store) holder(wanted *job) *job {
	h := s.byKey[wanted.key]
	if !h.holds(wanted.key) {
		h = s.predecessors[wanted.key]
	}
	if !h.holds(wanted.key) {
		return nil
	}
	follows := func(j *job) bool {
		mayReplace := j.request > h.request && (j.state() == rest.JobScheduled || h.DebounceKey != "")
		return j.sharesKey(h) && !j.wasTimer && (mayReplace || byPlace(h, j) < 0 && !j.place.After(wanted.place))
	}
	if wanted.OneRunPer && wanted.sharesKey(h) && (h.isRunning() || slices.ContainsFunc(s.jobs, follows)) {
		return nil
	}
	return h
}

// holds reports whether a job, which may be nil, has a unique key and can still run.
func (j *job) holds(key [2]string) bool {
	if j == nil || key[1] == "" || j.key != key || j.hasEnded() || j.isTooLate(time.Now()) {
		return false
	}
	return j.status.State != rest.JobScheduled || j.status.ExpiresAt == nil || j.status.ExpiresAt.After(j.due)
}

func (j *job) sharesKey(other *job) bool {
	return j != other && j.Task == other.Task && j.Partition == other.Partition
}

func byPlace(a, b *job) int { return cmp.Or(a.place.Compare(b.place), cmp.Compare(a.offset, b.offset)) }

// exactNumbers replaces the numbers in parsed JSON, so that 1 and 1.0 are equal.
func exactNumbers(value any) any {
	switch v := value.(type) {
	case map[string]any:
		for name, member := range v {
			v[name] = exactNumbers(member)
		}
	case []any:
		for i, element := range v {
			v[i] = exactNumbers(element)
		}
	case json.Number:
		if number, ok := new(big.Rat).SetString(string(v)); ok {
			return [1]string{number.String()}
		}
	}
	return value
}

// add appends a job without a payload. The mutex must be held, as for all methods below that do not lock it.
func (s *store) add(task, partition, id string) *job {
	j := &job{offset: int64(len(s.jobs)), journal: &journal{id: uuid.New(), spawns: map[string]*spawn{}}}
	j.status = rest.Job{Queue: task, Partition: cmp.Or(partition, "Default"), TransactionID: cmp.Or(id, uuid.NewString())}
	fields := []string{task, j.status.Partition, j.status.TransactionID, strconv.FormatInt(j.offset, 10)}
	j.status.Reference = base64.RawURLEncoding.EncodeToString([]byte(strings.Join(fields, "\x1f")))
	s.jobs = append(s.jobs, j)
	return j
}

// find returns the job with a reference, or nil. One from regent.JobReference has no offset.
func (s *store) find(reference string) *job {
	text, _ := base64.RawURLEncoding.DecodeString(reference)
	if offset, err := strconv.Atoi(string(text[strings.LastIndexByte(string(text), 0x1f)+1:])); err == nil {
		if j := s.at(int64(offset)); j != nil && j.status.Reference == reference {
			return j
		}
		return nil
	}
	for _, j := range slices.Backward(s.jobs) {
		if regent.JobReference(j.Task, j.Partition, j.status.TransactionID) == reference {
			return j
		}
	}
	return nil
}

func (s *store) at(offset int64) *job {
	if offset < 0 || offset >= int64(len(s.jobs)) {
		return nil
	}
	return s.jobs[offset]
}

// of returns copies of a task's jobs.
func (s *store) of(task string) (jobs []job) {
	s.mu.Lock()
	defer s.mu.Unlock()
	for _, j := range s.jobs {
		if j.Task == task {
			jobs = append(jobs, *j)
		}
	}
	return jobs
}

// schedule gives a new or replaced job its contents.
func (j *job) schedule(c capture.Job, o regent.EnqueueOptions) {
	j.Job, j.options, j.due = c, o, cmp.Or(o.At, time.Now().Add(o.Delay))
	j.status.State, j.status.RunAt, j.status.ExpiresAt = rest.JobScheduled, new(j.due), nil
	j.place, j.wasTimer, j.status.FinishedAt = time.Now(), false, nil
	j.enqueuedAt = j.place
	if j.due.After(j.place) {
		j.place = j.due
	}
	if o.Expires != 0 || !o.ExpiresAt.IsZero() {
		j.status.ExpiresAt = new(cmp.Or(o.ExpiresAt, j.place.Add(o.Expires)))
	}
}

// state applies the changes that time has brought.
func (j *job) state() rest.JobState {
	j.advance(time.Now())
	return j.status.State
}

func (j *job) advance(now time.Time) {
	if j.status.State == rest.JobScheduled && !j.due.After(now) {
		j.status.State, j.status.RunAt = rest.JobPending, nil
	}
	if j.isTooLate(now) && j.status.LastError == nil { // a run makes a dead letter of one that has failed
		j.end(rest.JobCanceled)
		j.status.Expired, j.status.LastError, j.status.FinishedAt = new(true), new("the job expired before it started"), j.status.ExpiresAt
		if j.hasCancelHook { // the next run settles it
			j.status.State, j.status.FinishedAt, j.cancellation = rest.JobCanceling, nil, deferred
		}
	}
}

// isTooLate reports whether a job waits for an attempt that its expiry rules out.
func (j *job) isTooLate(now time.Time) bool {
	return j.isWaiting() && j.status.ExpiresAt != nil && now.After(*j.status.ExpiresAt)
}

func (j *job) isLastAttempt() bool { return j.attempts > j.retryLimit }

func (j *job) isWaiting() bool {
	return j.status.State == rest.JobScheduled || j.status.State == rest.JobPending || j.status.State == rest.JobRetrying
}

func (j *job) isRunning() bool { return j.interrupt != nil }

func (j *job) hasEnded() bool {
	j.advance(time.Now())
	return !j.isWaiting() && j.status.State != rest.JobRunning && j.status.State != rest.JobCanceling
}

func (j *job) end(state rest.JobState) {
	j.wasTimer = j.status.State == rest.JobScheduled
	j.status.State, j.status.RunAt, j.status.FinishedAt = state, nil, new(time.Now())
	for _, other := range j.skipped {
		if state != rest.JobCanceled && other.isWaiting() {
			other.shareEnd(j)
		}
	}
}

// shareEnd gives a job the status of the one that has run in its place.
func (j *job) shareEnd(other *job) {
	own := j.status
	j.status = other.status
	j.status.Reference, j.status.TransactionID = own.Reference, own.TransactionID
}
