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
// A wait is alone: it is misuse if another goroutine is in a step, wait or spawn meanwhile, or if the handler returns without
// its result. Only waits for children may overlap each other and spawns.
func Sleep(ctx context.Context, name string, d time.Duration) error {
	r, err := requireRun(ctx)
	if err != nil {
		return err
	}
	return r.wait(ctx, kindSleep, name, &d, func(rest.JournalEntry) error { return nil })
}

// WaitForSignal returns the value of the job's signal with this name; see [Job.SendSignal]. Until there is one it returns
// [ErrSuspended], as [Sleep] does. The error for a value that is not a T wraps [ErrDead]. For the time of the task's Rollout,
// the job then waits for a newer worker, whatever the handler returns.
//
// After timeout it returns [ErrSignalTimeout], and can be called again. A timeout of 0 means none, and a negative one has
// already passed. The deadline of ctx does not limit the wait.
func WaitForSignal[T any](ctx context.Context, name string, timeout time.Duration) (value T, _ error) {
	r, err := requireRun(ctx)
	if err != nil {
		return value, err
	}
	return receiveValue[T](ctx, r, kindSignalWait, name, timeout)
}

// receiveValue returns the value of a wait for a signal or for the mailbox.
func receiveValue[T any](ctx context.Context, r *jobRun, kind, name string, timeout time.Duration) (value T, err error) {
	subject := "signal"
	if kind == kindMailboxWait {
		subject = "the mailbox entry for"
	}
	err = r.wait(ctx, kind, name, optional(timeout), func(entry rest.JournalEntry) (err error) {
		if entry.State == "timed_out" {
			return fmt.Errorf("%w: %q", ErrSignalTimeout, name)
		}
		if value, err = decodeRecorded[T](entry.Value); err == nil {
			return nil
		}
		err = unreadableEntry("the value of %s %q %w", subject, name, err)
		if r.worker.refusalDelay(r.message(), err) > 0 {
			return r.stop(err)
		}
		return err // the sender is responsible, so the handler may go on
	})
	return value, err
}

// wait suspends the run, or passes the entry of a wait that has ended to conclude, whose error it returns.
func (r *jobRun) wait(ctx context.Context, kind, name string, timeout *time.Duration, conclude func(rest.JournalEntry) error) error {
	if ctx.Err() != nil {
		return cmp.Or(r.check(), fmt.Errorf("%v has not begun: %w", entryKey{kind: kind, name: name}, ctx.Err()))
	}
	c, err := r.enter(kind, name, false)
	if err != nil {
		r.awaitSteps(ctx, err)
		return err
	}
	defer r.leave(c)
	entry, recorded := r.endedWait(c.entryKey)
	if !recorded {
		if entry, err = r.await(ctx, c, timeout); err != nil {
			return err
		}
	}
	if err = conclude(entry); err != nil {
		r.noteFailure(receivedFailure{key: c.entryKey, err: err})
	}
	return err
}

func (r *jobRun) await(ctx context.Context, c *runCall, timeout *time.Duration) (rest.JournalEntry, error) {
	members := c.members()
	members["call"] = c.order
	if timeout != nil {
		members["timeoutMs"] = max(wholeMilliseconds(*timeout), 0)
	}
	r.turn.Lock()
	defer r.turn.Unlock()
	if err := r.check(); err != nil {
		return rest.JournalEntry{}, err
	}
	response, err := r.send(ctx, r.worker.client.AwaitEntryWithBody, members)
	switch {
	case err == nil && response.Canceled:
		err = r.stop(ErrJobCanceled)
	case err == nil && response.Entry.State == "waiting":
		began := time.Now()
		r.awaitSpawns(ctx, c)
		r.mu.Lock()
		defer r.mu.Unlock()
		r.suspendedBy = c
		err = r.stopLocked(suspension(max(time.Duration(response.PostponeMs)*time.Millisecond-time.Since(began).Truncate(time.Millisecond), 0)))
	}
	return response.Entry, err
}
