package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"math"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	// commitTime is how long Wait expects the commit of an enqueue, which no other session can tell from a rollback.
	commitTime        = 10 * time.Second
	maxUniqueKeyBytes = 1024
)

// slashEscaper keeps different partitions and ids from giving the same timer key. All clients must agree on it.
var slashEscaper = strings.NewReplacer("%", "%25", "/", "%2F")

// EnqueueOptions holds the options of one job. The zero value is valid.
type EnqueueOptions struct {
	// Delay runs the job after this time.
	Delay time.Duration
	// At runs the job at this time. It cannot be combined with Delay.
	At time.Time
	// ID makes jobs with the same ID, key and priority be stored once within the deduplication window. One that is
	// still scheduled is replaced.
	ID string
	// Priority replaces that of the task.
	Priority Priority
	// Headers travel with the job.
	Headers Headers
	// UniqueKey, of up to 1024 bytes, makes the job a duplicate if an unfinished job of the task has the same key. It
	// replaces the key from Unique or UniqueBy, and needs neither.
	UniqueKey string
	// Expires replaces that of the task.
	Expires time.Duration
	// ExpiresAt is the time after which the job no longer starts. It cannot be combined with Expires.
	ExpiresAt time.Time
}

func (o EnqueueOptions) isDelayed() bool { return o.Delay != 0 || !o.At.IsZero() }

func (o EnqueueOptions) check() error {
	switch {
	case o.Delay != 0 && !o.At.IsZero():
		return errors.New("the option Delay cannot be combined with At")
	case o.Expires != 0 && !o.ExpiresAt.IsZero():
		return errors.New("the option Expires cannot be combined with ExpiresAt")
	case o.Expires < 0:
		return fmt.Errorf("the option Expires must not be negative, but is %v", o.Expires)
	}
	return nil
}

// Enqueuer is a [*Client], or a [*DatabaseTransaction] with which the job commits or rolls back.
type Enqueuer interface {
	enqueue(ctx context.Context, job newJob) (jobHandle, error)
	// enqueueAll stores jobs of one task with one call.
	enqueueAll(ctx context.Context, jobs []newJob) ([]jobHandle, error)
}

// newJob is a checked job, whose options include those of its task.
type newJob struct {
	EnqueueOptions
	queue, partition string
	payload          json.RawMessage
	headers          *Headers // a copy of Headers, which middleware can replace
	uniquePayload    bool
	definition       *rest.QueueDefinition
}

// isPlain reports whether a push or a timer can store the job. Those cost less and work with older servers, and a push is
// spooled during an outage of the database.
func (j newJob) isPlain() bool {
	return !j.uniquePayload && j.UniqueKey == "" && j.Expires == 0 && j.ExpiresAt.IsZero()
}

// mayReplaceTimer reports whether the job can be a duplicate that the result of a timer would not show.
func (j newJob) mayReplaceTimer() bool { return j.isDelayed() && j.ID != "" }

func (j newJob) item() Item[any] {
	return Item[any]{Value: j.payload, Partition: j.partition, ID: j.ID, Headers: j.headers, Priority: j.Priority}
}

func (j newJob) timer() Timer {
	id := cmp.Or(j.ID, newID())
	// By default a timer's message is stored even if its ID is known.
	headers := Headers{"regent-deduplicate": "true"}
	maps.Copy(headers, j.Headers)
	timer := Timer{Key: id, Value: j.payload, Delay: j.Delay, At: j.At, Partition: j.partition, ID: id, Headers: &headers, Priority: j.Priority}
	if j.partition != "" {
		timer.Key = slashEscaper.Replace(j.partition) + "/" + id // as with pushes, an ID counts only within its partition
	}
	return timer
}

func newID() string { return uuid.Must(uuid.NewV7()).String() }

// Enqueue stores a job, and creates the task's queue unless it exists. It refuses a payload that would not arrive as it
// is, such as an error, or an int64 in an interface that a float64 cannot hold.
func (t *Task[P, R]) Enqueue(ctx context.Context, to Enqueuer, payload P) (*Job[R], error) {
	return t.EnqueueWith(ctx, to, payload, EnqueueOptions{})
}

// EnqueueWith is [Task.Enqueue] with options.
func (t *Task[P, R]) EnqueueWith(ctx context.Context, to Enqueuer, payload P, o EnqueueOptions) (*Job[R], error) {
	job, err := t.newJob(payload, o, t.handle != nil)
	var handle jobHandle
	if err == nil {
		handle, err = to.enqueue(ctx, job)
	}
	if err != nil {
		return nil, fmt.Errorf("enqueue task %q: %w", t.name, err)
	}
	return &Job[R]{handle, t.name, t.group}, nil
}

// newJob checks and encodes a job. handled means that a handler will decode it as a P; otherwise the worker may have
// another type.
func (s *taskSettings[P]) newJob(payload P, o EnqueueOptions, handled bool) (j newJob, err error) {
	if err := o.check(); err != nil {
		return j, err
	}
	j = newJob{EnqueueOptions: o, queue: s.name, headers: copyHeaders(&o.Headers), definition: &s.definition}
	j.Priority = cmp.Or(o.Priority, s.options.Priority)
	if o.ExpiresAt.IsZero() {
		j.Expires = cmp.Or(o.Expires, s.options.Expires)
	}
	if s.key != nil {
		if j.partition = s.key(payload); j.partition == "" {
			return j, fmt.Errorf("the key from %s must not be empty", s.keyOption)
		}
	}
	if o.UniqueKey != "" {
		err = checkUniqueKey("UniqueKey", o.UniqueKey)
	} else if s.options.UniqueBy != nil {
		j.UniqueKey = s.options.UniqueBy(payload)
		err = checkUniqueKey("the key from UniqueBy", j.UniqueKey)
	} else {
		j.uniquePayload = s.options.Unique
	}
	if err = cmp.Or(err, s.checkPriority(j.Priority), j.item().checkText(s.name)); err != nil {
		return j, err
	}
	if j.payload, err = encodeValue(payload); err == nil && handled {
		err = checkArrival(payload, j.payload)
	}
	return j, err
}

func checkUniqueKey(name, key string) error {
	switch {
	case key == "" || len(key) > maxUniqueKeyBytes:
		return fmt.Errorf("%s must have from 1 to %d bytes, not %d", name, maxUniqueKeyBytes, len(key))
	case !utf8.ValidString(key) || strings.ContainsFunc(key, func(r rune) bool { return r < ' ' || r == 0x7f }):
		return fmt.Errorf("%s must be UTF-8 without control characters", name)
	}
	return nil
}

func (c *Client) enqueue(ctx context.Context, j newJob) (jobHandle, error) {
	if c.isCaptured() || !j.isPlain() || j.mayReplaceTimer() {
		if handle, err := enqueueAlone(ctx, c, j); !j.isPlain() || !errors.Is(err, errOldServer) {
			return handle, err
		}
	}
	if err := c.ensureQueue(ctx, j.queue, j.definition); err != nil {
		return jobHandle{}, err
	}
	if j.isDelayed() {
		op, err := j.timer().operation(j.queue)
		if err != nil {
			return jobHandle{}, err
		}
		// A repeated request replaces the timer, or sets one whose message is a duplicate.
		timer, err := NewTimers(c, j.queue).apply(ctx, op, transient)
		return jobHandle{client: c, reference: timer.Reference}, err
	}
	generate := newID
	if j.partition == "" {
		generate = newGroupedID
	}
	results, err := pushItems(ctx, c, j.queue, []Item[any]{j.item()}, generate)
	if err != nil {
		return jobHandle{}, err
	}
	// A generated ID is a duplicate only of the same job, in a request whose response was lost.
	handle := jobHandle{client: c, reference: results[0].Reference, duplicate: j.ID != "" && results[0].Status == "duplicate"}
	if results[0].Status == "buffered" { // the server stores it when its database is back, however late that is
		handle.unseenFor = math.MaxInt64
	}
	return handle, nil
}

func (t *DatabaseTransaction) enqueue(ctx context.Context, j newJob) (_ jobHandle, err error) {
	general := t.client.isCaptured() || !j.isPlain()
	if !general && j.mayReplaceTimer() { // the call of a missing function would abort the transaction
		if err = t.query(ctx, `SELECT to_regproc('queen.enqueue_many_v1') IS NOT NULL`).Scan(&general); err != nil {
			return jobHandle{}, err
		}
	}
	if general {
		return enqueueAlone(ctx, t, j)
	}
	defining := &DatabaseTransaction{t.client, t.query.ensuringQueue(j.definition)}
	handle := jobHandle{client: t.client, unseenFor: commitTime}
	if j.isDelayed() {
		timer, err := defining.Schedule(ctx, j.queue, j.timer())
		handle.reference = timer.Reference
		return handle, explainOldSchema(err)
	}
	results, err := defining.Push(ctx, j.queue, j.item())
	if err != nil {
		return handle, explainOldSchema(err)
	}
	handle.reference, handle.duplicate = results[0].Reference, results[0].Status == "duplicate"
	return handle, nil
}
