package regent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"strings"
	"time"
	"unicode"
	"unicode/utf8"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	kindStep, kindSleep, kindSignalWait, kindSpawn, kindChildWait = "step", "sleep", "signal_wait", "spawn", "child_wait"
	// A patch is a wait that ends at once.
	kindPatch = "patch"

	maxNameLength = 255
	// lateRequestTime is how long a request to the journal may continue after the handler's context is done, or after its own
	// start if that is later.
	lateRequestTime = 5 * time.Second
	// undecryptableDelay is how long a job waits for a server that can decrypt its journal.
	undecryptableDelay = 10 * time.Second
)

// entryKey identifies an entry of a job's journal.
type entryKey struct {
	kind, name string
	number     int32
}

func (k entryKey) isWait() bool { return k.kind != kindStep && k.kind != kindSpawn }

func (k entryKey) members() map[string]any {
	return map[string]any{"kind": k.kind, "name": k.name, "number": k.number}
}

func (k entryKey) String() string {
	switch k.kind {
	case kindSignalWait:
		return fmt.Sprintf("the wait for signal %.255q", k.name)
	case kindMailboxWait:
		return fmt.Sprintf("receive %.255q", k.name)
	case kindChildWait:
		return fmt.Sprintf("the wait for children %.255q", k.name)
	}
	return fmt.Sprintf("%s %.255q", k.kind, k.name)
}

func checkName(name string) error {
	switch {
	case !utf8.ValidString(name):
		return errors.New("name must be valid UTF-8")
	case name == "" || utf8.RuneCountInString(name) > maxNameLength || strings.ContainsFunc(name, unicode.IsControl):
		return fmt.Errorf("name must have 1 to %d characters and no control character", maxNameLength)
	}
	return nil
}

// journalResponse has the members of the responses of all routes under /journal.
type journalResponse struct {
	JournalID         uuid.UUID
	Entries, Retrying []rest.JournalEntry
	Emitted           []string
	Earlier, Failure  *rest.JournalEntry
	RetryAfterMs      *int32
	LastAttempt       bool
	Entry             rest.JournalEntry
	PostponeMs        int64
	Canceled          bool
	Unread            int64
}

// send makes a request of its own for the run's lease, with further members. An error stops the run.
func (r *jobRun) send(ctx context.Context, route bodyRoute, members map[string]any) (journalResponse, error) {
	return r.withLease(ctx, members, func(ctx context.Context) (journalResponse, error) {
		return post[journalResponse](ctx, r.worker.client, transientForRun, route, members)
	})
}

// sendShared is send for a call that can share a request with those of other jobs.
func (r *jobRun) sendShared(ctx context.Context, action journalAction, members map[string]any) (journalResponse, error) {
	return r.withLease(ctx, members, func(ctx context.Context) (journalResponse, error) {
		return r.worker.journalCalls.do(ctx, action, members)
	})
}

// withLease adds the run's lease to members, calls send, and notes a cancellation that the response reports.
func (r *jobRun) withLease(ctx context.Context, members map[string]any, send func(context.Context) (journalResponse, error)) (response journalResponse, err error) {
	m := r.message()
	members["partitionId"], members["offset"], members["leaseId"], members["consumerGroup"] = m.PartitionID, m.Offset, m.LeaseID, optional(m.ConsumerGroup)
	err = r.request(ctx, func(ctx context.Context) (err error) {
		response, err = send(ctx)
		return err
	})
	if response.Canceled {
		r.noteCanceled()
	}
	return response, err
}

// request calls do, and stops the run if it fails. It takes only the values of ctx, because an errgroup that cancels its
// context must not keep a step that has succeeded from being recorded.
func (r *jobRun) request(ctx context.Context, do func(context.Context) error) error {
	ctx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	defer cancel()
	late, release := outlive(r.ctx, lateRequestTime)
	defer release()
	defer context.AfterFunc(late, cancel)()
	switch err := do(ctx); {
	case err == nil:
		return nil
	case isUndecryptable(err):
		return r.stop(fmt.Errorf("%w: %w", err, suspension(undecryptableDelay)))
	case hasStatus(err, http.StatusConflict):
		return r.stop(fmt.Errorf("%w: %w", ErrLeaseLost, err))
	case hasStatus(err, http.StatusBadRequest) && !isProxyRefusal(err), hasStatus(err, http.StatusRequestEntityTooLarge):
		return r.stop(misuse("%w", err))
	default:
		return r.stop(fmt.Errorf("a request to the job's journal has failed: %w", err))
	}
}

func isUndecryptable(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.Code == "undecryptable"
}

func transientForRun(err error) bool { return transient(err) && !isUndecryptable(err) }

func (r *jobRun) openJournal() error {
	response, err := r.sendShared(r.ctx, actionOpen, map[string]any{})
	r.journalID, r.entries, r.retrying = response.JournalID, byKey(response.Entries), byKey(response.Retrying)
	for _, step := range response.Emitted {
		r.emitters.earlier.Store(step, true)
	}
	if response.PostponeMs > 0 && !response.Canceled { // children that a rewind has forgotten have not ended
		return r.stop(suspension(time.Duration(response.PostponeMs) * time.Millisecond))
	}
	return err
}

func byKey(entries []rest.JournalEntry) map[entryKey]rest.JournalEntry {
	found := make(map[entryKey]rest.JournalEntry, len(entries))
	for _, e := range entries {
		found[entryKey{e.Kind, e.Name, e.Number}] = e
	}
	return found
}

// unreadableEntryError is the error of a recorded result or signal that a newer worker may be able to decode.
type unreadableEntryError struct{ error }

// unreadableEntry returns an error that makes a dead letter once the task's Rollout has passed.
func unreadableEntry(format string, args ...any) error {
	return misuse("%w", unreadableEntryError{fmt.Errorf(format, args...)})
}

// decodeRecorded decodes a value of the journal, of which a missing one is null. Like undecodableError, its error does not
// quote the value.
func decodeRecorded[T any](text json.RawMessage) (value T, err error) {
	if len(text) == 0 {
		return value, nil
	}
	if err := json.Unmarshal(text, &value); err != nil {
		return *new(T), errors.New("cannot be decoded: " + describeMismatch[T](err))
	}
	return value, nil
}

// Journal returns the steps, waits, signals, spawns and patches of a job of a task with Steps, in the order in which its
// handler has called them.
func (j *Job[R]) Journal(ctx context.Context) (entries []rest.JournalEntry, _ error) {
	if j.client == nil {
		return nil, errNoClient
	}
	for params := new(rest.GetJournalParams); ; {
		page, err := call[rest.JournalPage](ctx, j.client, transient, func(ctx context.Context) (*http.Response, error) {
			return j.client.GetJournal(ctx, j.reference, params)
		})
		if err != nil {
			return nil, err
		}
		entries = append(entries, page.Entries...)
		if params.After = page.Next; page.Next == nil {
			return entries, nil
		}
	}
}
