package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"time"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
)

const (
	kindMailboxWait, kindMailboxClose = "mailbox_wait", "mailbox_close"

	sendStatement = `SELECT queen.send_to_job_v1($1, $2::text::json, $3)`
)

// Receive returns the next value of the job's mailbox; see [Job.Send]. It needs a task with Mailbox. name identifies the wait
// in the journal, and does not select a value. Every replay gets the same value here.
//
// It waits, times out and treats a value that is not a T as [WaitForSignal] does.
func Receive[T any](ctx context.Context, name string, timeout time.Duration) (value T, _ error) {
	r, err := requireMailbox(ctx)
	if err != nil {
		return value, err
	}
	return receiveValue[T](ctx, r, kindMailboxWait, name, timeout)
}

// CloseMailbox closes the job's mailbox, so that it refuses further values, and returns the unread ones in order. The result
// is recorded. A further call in the same run returns none. Like [Sleep], the call must be alone.
//
// If the handler returns nil without this call, unread values make the job a dead letter. So does a value that is not a T,
// after the task's Rollout.
func CloseMailbox[T any](ctx context.Context) (values []T, _ error) {
	r, err := requireMailbox(ctx)
	if err != nil || r.hasClosedMailbox.Load() {
		return nil, err
	}
	err = r.wait(ctx, kindMailboxClose, "close_mailbox", nil, func(entry rest.JournalEntry) error {
		for _, returned := range entry.Returned {
			value, err := decodeRecorded[T](returned.Value)
			if err != nil { // the handler must not complete without the other values
				return r.stop(unreadableEntry("a value of CloseMailbox %w", err))
			}
			values = append(values, value)
		}
		r.hasClosedMailbox.Store(true)
		return nil
	})
	if err != nil {
		return nil, err
	}
	return values, nil
}

func requireMailbox(ctx context.Context) (*jobRun, error) {
	r, err := requireRun(ctx)
	if err == nil && !r.hasMailbox {
		err = r.stop(misuse("Receive and CloseMailbox need a task with the option Mailbox"))
	}
	return r, err
}

// endMailbox follows a handler that has returned nil. It closes a mailbox that is still open, and stops the run if values are unread.
func (r *jobRun) endMailbox() error {
	if !r.hasMailbox || r.hasClosedMailbox.Load() || r.stopReason() != nil {
		return nil
	}
	response, err := r.send(r.ctx, r.worker.client.EndMailboxWithBody, map[string]any{})
	if err != nil || response.Unread == 0 {
		return err
	}
	return r.stop(misuse("the function has returned with unread values in its mailbox (%d): "+
		"call CloseMailbox before returning, and handle the values that it returns", response.Unread))
}

// SendOptions holds the options of [Job.Send]. The zero value is valid.
type SendOptions struct {
	// ID has up to 255 characters. The job keeps the first value with each ID, and a later one is a duplicate.
	ID string
}

// Send adds a value of up to 1 MiB to the job's mailbox, from which the job gets each value once, in order; see [Receive].
//
// A new value gets an [*Error] with the status 409 if the task has no mailbox, or if the job has closed it, has ended or is
// being canceled. The status is 404 if the job is unknown, and 413 if its journal has no room.
func (j *Job[R]) Send(ctx context.Context, value any, o SendOptions) (duplicate bool, err error) {
	if j.client == nil {
		return false, errNoClient
	}
	return j.client.sendValue(ctx, j.reference, value, o)
}

// Send is [Job.Send] inside the transaction, for the job with a reference. It fails with SQLSTATE QN409, QN404 or QN413 in
// place of those statuses. On an encrypted queue, the value must be nil.
func (t *DatabaseTransaction) Send(ctx context.Context, reference string, value any, o SendOptions) (duplicate bool, err error) {
	if t.client.isCaptured() {
		return t.client.sendValue(ctx, reference, value, o)
	}
	text, id, err := o.encode(value)
	if err == nil {
		err = t.query.forValue(text, "mailbox entry", reference)(ctx, sendStatement, reference, string(text), id).Scan(&duplicate)
	}
	return duplicate, err
}

func (c *Client) sendValue(ctx context.Context, reference string, value any, o SendOptions) (duplicate bool, _ error) {
	text, id, err := o.encode(value)
	if err != nil {
		return false, err
	}
	route := func(ctx context.Context, contentType string, body io.Reader, _ ...rest.RequestEditorFn) (*http.Response, error) {
		return c.SendToJobWithBody(ctx, reference, contentType, body)
	}
	response, err := post[rest.SendResponse](ctx, c, transient, route, map[string]any{"id": id, "value": text})
	return response.Duplicate && o.ID != "", err
}

// encode returns the value as JSON, and its id. That is generated if necessary, so that a repeated request is stored once.
func (o SendOptions) encode(value any) (text json.RawMessage, id string, err error) {
	id = cmp.Or(o.ID, uuid.NewString())
	if checkName(id) != nil {
		return nil, "", fmt.Errorf("send a value: ID must be UTF-8 with at most %d characters and no control character", maxNameLength)
	}
	if text, err = encodeValue(value); err != nil {
		return nil, "", fmt.Errorf("send a value: %w", err)
	}
	return text, id, nil
}

// Unread returns the values of the job's mailbox that neither [Receive] nor [CloseMailbox] has returned.
func (j *Job[R]) Unread(ctx context.Context) (values []json.RawMessage, _ error) {
	entries, err := j.Journal(ctx)
	for _, e := range entries {
		if e.State != "unread" {
			continue
		}
		if orZero(e.Encrypted) {
			return nil, &Error{Status: http.StatusServiceUnavailable, Code: "undecryptable", Text: "the values are encrypted, and need a server that has their key"}
		}
		values = append(values, e.Value)
	}
	return values, err
}
