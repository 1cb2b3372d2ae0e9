package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const maxUniqueKeyBytes, maxDebounceKeyBytes = 1024, 512

// EnqueueOptions holds the options of one job. The zero value is valid.
type EnqueueOptions struct {
	// Delay runs the job after this time.
	Delay time.Duration
	// At runs the job at this time. It cannot be combined with Delay.
	At time.Time
	// ID makes jobs with the same ID and key be stored once within the deduplication window, and while the first is
	// unfinished. One that is still scheduled is replaced.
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
	return checkUnit("the option Expires", o.Expires)
}

// Enqueuer is a [*Client], or a [*DatabaseTransaction] with which the job commits or rolls back.
type Enqueuer interface {
	// enqueue stores jobs of one task with one call.
	enqueue(ctx context.Context, jobs []newJob) ([]jobHandle, error)
}

// newJob is a checked job, whose options include those of its task.
type newJob struct {
	EnqueueOptions
	queue, partition string
	payload          json.RawMessage
	headers          *Headers // a copy of Headers, which middleware can replace
	uniquePayload    bool
	debounceKey      string
	alone            bool // it does not come from EnqueueMany
	generatedID      bool
	definition       *rest.QueueDefinition
}

// isPlain reports whether a push would store the same job.
func (j newJob) isPlain() bool {
	return j.alone && !j.isDelayed() && !j.uniquePayload && j.debounceKey == "" && j.UniqueKey == "" && j.Expires == 0 && j.ExpiresAt.IsZero()
}

func (j newJob) item() Item[any] {
	return Item[any]{Value: j.payload, Partition: j.partition, ID: j.ID, Headers: j.headers, Priority: j.Priority}
}

func newID() string { return uuid.Must(uuid.NewV7()).String() }

// Enqueue stores a job, and creates the task's queue unless it exists. It refuses a payload that would not arrive as it
// is, such as an error, or an int64 in an interface that a float64 cannot hold.
func (t *Task[P, R]) Enqueue(ctx context.Context, to Enqueuer, payload P) (*Job[R], error) {
	return t.EnqueueWith(ctx, to, payload, EnqueueOptions{})
}

// EnqueueWith is [Task.Enqueue] with options.
func (t *Task[P, R]) EnqueueWith(ctx context.Context, to Enqueuer, payload P, o EnqueueOptions) (*Job[R], error) {
	return t.enqueueOne(ctx, to, payload, o, "")
}

// Debounce enqueues a job that replaces the scheduled one with the same key, so that only the last of a series runs. It
// needs Delay or At, and takes no ID. The key has up to 512 bytes, and starts a new job once its job is due or canceled.
func (t *Task[P, R]) Debounce(ctx context.Context, to Enqueuer, key string, payload P, o EnqueueOptions) (*Job[R], error) {
	err := checkKey("the key", key, maxDebounceKeyBytes)
	if !o.isDelayed() || o.ID != "" {
		err = errors.New("it needs the option Delay or At, and takes no ID")
	}
	if err != nil {
		return nil, fmt.Errorf("debounce task %q: %w", t.name, err)
	}
	return t.enqueueOne(ctx, to, payload, o, key)
}

func (t *Task[P, R]) enqueueOne(ctx context.Context, to Enqueuer, payload P, o EnqueueOptions, debounceKey string) (*Job[R], error) {
	j, err := t.newJob(payload, o, t.handle != nil)
	j.alone, j.debounceKey = true, debounceKey
	var handles []jobHandle
	if err == nil {
		handles, err = to.enqueue(ctx, []newJob{j})
	}
	if err != nil {
		return nil, fmt.Errorf("enqueue task %q: %w", t.name, reposition(err, func(int) string { return "job" }))
	}
	return &Job[R]{handles[0], t.name, t.group}, nil
}

// newJob checks and encodes a job. handled means that a handler will decode it as a P; otherwise the worker may have
// another type.
func (s *taskSettings[P]) newJob(payload P, o EnqueueOptions, handled bool) (j newJob, err error) {
	if err := o.check(); err != nil {
		return j, err
	}
	if err := checkUnit("Delay", o.Delay); err != nil { // it is valid, because a random or computed delay can be this short
		warnOnce(fmt.Sprintf("task %q: %v", s.name, err))
	}
	j = newJob{EnqueueOptions: o, queue: s.name, headers: copyHeaders(&o.Headers), definition: &s.definition}
	if o.ExpiresAt.IsZero() {
		j.Expires = cmp.Or(o.Expires, s.options.Expires)
	}
	if s.key == nil {
		j.Priority = cmp.Or(o.Priority, s.options.Priority)
	} else if o.Priority != "" {
		return j, fmt.Errorf("Priority cannot be combined with %s", s.keyOption)
	} else if j.partition = keyPartition(s.key(payload)); j.partition == "" {
		return j, fmt.Errorf("the key from %s must not be empty", s.keyOption)
	}
	if o.UniqueKey != "" {
		err = checkKey("UniqueKey", o.UniqueKey, maxUniqueKeyBytes)
	} else if s.options.UniqueBy != nil {
		j.UniqueKey = s.options.UniqueBy(payload)
		err = checkKey("the key from UniqueBy", j.UniqueKey, maxUniqueKeyBytes)
	} else {
		j.uniquePayload = s.options.Unique
	}
	if err = cmp.Or(err, j.Priority.check(), j.item().checkText(s.name)); err != nil {
		return j, err
	}
	if j.payload, err = encodeValue(payload); err == nil && handled {
		err = checkArrival(payload, j.payload)
	}
	return j, err
}

// chosenPartition matches the names of the partitions for jobs without a key.
var chosenPartition = regexp.MustCompile(`^Default((-high|-low)?-[0-9]{1,4})?$`)

// keyPartition returns the partition for a key of a task, as queen._key_partition does.
func keyPartition(key string) string {
	if chosenPartition.MatchString(key) {
		return "regent-key:" + key
	}
	return key
}

func checkKey(name, key string, maxBytes int) error {
	switch {
	case key == "" || len(key) > maxBytes:
		return fmt.Errorf("%s must have from 1 to %d bytes, not %d", name, maxBytes, len(key))
	case !utf8.ValidString(key) || strings.ContainsFunc(key, func(r rune) bool { return r < ' ' || r == 0x7f }):
		return fmt.Errorf("%s must be UTF-8 without control characters", name)
	}
	return nil
}
