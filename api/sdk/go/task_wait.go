package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// ErrSignalTimeout and ErrChildTimeout are wrapped by the error of a wait whose timeout has passed. The timeout is recorded,
// so a replay gets it too. A handler that returns or wraps one makes a dead letter at once.
var (
	ErrSignalTimeout = errors.New("the signal has not arrived in time")
	ErrChildTimeout  = errors.New("the children have not ended in time")
)

// Sleep returns nil once d has passed since the job first reached it. Until then it returns [ErrSuspended], and the job is
// postponed without holding a slot. It needs a task with Steps, and a name that no other sleep of the job has. To sleep until
// a time, pass time.Until(t).
//
// A job can wait for only one thing at a time. ErrSuspended is returned only when the steps in other goroutines have ended,
// so they must not wait for this call. If one of them fails, so does the attempt.
func Sleep(ctx context.Context, name string, d time.Duration) error {
	r, err := requireRun(ctx)
	if err != nil {
		return err
	}
	return r.wait(ctx, kindSleep, name, &d, func(rest.JournalEntry) error { return nil })
}

// WaitForSignal returns the value of the job's signal with this name; see [Job.SendSignal]. Until there is one it returns
// [ErrSuspended], as [Sleep] does. The error for a value that is not a T wraps [ErrDead].
//
// After timeout it returns [ErrSignalTimeout], and can be called again. A timeout of 0 means none, and a negative one has
// already passed. The deadline of ctx does not limit the wait.
func WaitForSignal[T any](ctx context.Context, name string, timeout time.Duration) (value T, _ error) {
	r, err := requireRun(ctx)
	if err != nil {
		return value, err
	}
	err = r.wait(ctx, kindSignalWait, name, optional(timeout), func(entry rest.JournalEntry) (err error) {
		if entry.State == "timed_out" {
			return fmt.Errorf("%w: %q", ErrSignalTimeout, name)
		}
		if value, err = decodeRecorded[T](entry.Value); err != nil {
			return misuse("the value of signal %q %w", name, err) // the sender is responsible, so the handler may go on
		}
		return nil
	})
	return value, err
}

// wait suspends the run, or passes the entry of a wait that has ended to conclude, whose error it returns.
func (r *jobRun) wait(ctx context.Context, kind, name string, timeout *time.Duration, conclude func(rest.JournalEntry) error) (err error) {
	// An errgroup cancels its context because a step has failed. The handler is about to return that error, so this wait
	// must not make it final.
	if ctx.Err() != nil {
		return cmp.Or(r.check(), fmt.Errorf("%v has not begun: %w", entryKey{kind: kind, name: name}, ctx.Err()))
	}
	defer func() { r.holdSuspension(ctx, err) }()
	failures := r.countFailures() // the handler cannot have seen later ones
	key, err := r.enter(kind, name)
	if err != nil {
		return err
	}
	defer r.leave(key)
	if err := r.recordFailures(ctx, failures); err != nil {
		return err
	}
	entry, recorded := r.entries[key]
	if !recorded {
		if entry, err = r.await(ctx, key, timeout); err != nil {
			return err
		}
	}
	if err = conclude(entry); err != nil {
		r.mu.Lock()
		defer r.mu.Unlock()
		r.failedWait, r.waitError = key, err
	}
	return err
}

func (r *jobRun) await(ctx context.Context, key entryKey, timeout *time.Duration) (rest.JournalEntry, error) {
	members := key.members()
	if timeout != nil {
		members["timeoutMs"] = max(wholeMilliseconds(*timeout), 0)
	}
	response, err := r.send(ctx, r.worker.client.AwaitEntryWithBody, members)
	switch {
	case err == nil && response.Canceled:
		err = r.stop(ErrJobCanceled)
	case err == nil && response.Entry.State == "waiting":
		err = r.stop(suspension(time.Duration(response.PostponeMs) * time.Millisecond))
	}
	return response.Entry, err
}

// isReplayedFailure reports whether err comes from an entry of the journal, so that a retry would get it again.
func isReplayedFailure(err error) bool {
	_, stepFailed := errors.AsType[*StepFailedError](err)
	_, childFailed := errors.AsType[*ChildFailedError](err)
	return stepFailed || childFailed || errors.Is(err, ErrSignalTimeout) || errors.Is(err, ErrChildTimeout)
}
