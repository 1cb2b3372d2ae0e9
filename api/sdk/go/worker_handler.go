package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"runtime/debug"
	"strings"

	"regent.local/regent/api/sdk/go/rest"
)

// The numbers of characters of a handler's error and of its stack trace that are sent to the server.
const (
	maxErrorLength = 4000
	maxStackLength = 16000
)

// PanicError is the error of a handler or a step that panicked.
type PanicError struct {
	// Value is the argument of panic.
	Value any
	// Stack is the stack trace at the time of the panic.
	Stack string
}

// Error returns the panic's value as text.
func (e *PanicError) Error() string { return fmt.Sprint("panic: ", e.Value) }

// delivery is the part of a lease that one call of a handler receives.
type delivery struct {
	lease             *lease
	from, to, attempt int
}

func (d delivery) messages() []rest.PoppedMessage { return d.lease.messages[d.from:d.to:d.to] }

// attempt is the place of a call among those that the retry limit allows.
type attempt struct {
	number int
	isLast bool
}

// attemptOf returns the current attempt of a call, which a step can reset.
func (w *worker) attemptOf(d delivery) attempt {
	w.mu.Lock()
	defer w.mu.Unlock()
	return cmp.Or(d.lease.resets[d.from], attempt{d.attempt, orZero(d.messages()[0].LastAttempt)})
}

type handler func(ctx context.Context, d delivery) error

// recovering returns a handler that turns the panics of h into errors.
func recovering(h handler) handler {
	return func(ctx context.Context, d delivery) error { return callRecovering(func() error { return h(ctx, d) }) }
}

func callRecovering(f func() error) (err error) {
	defer func() {
		if value := recover(); value != nil {
			err = &PanicError{Value: value, Stack: string(debug.Stack())}
		}
	}()
	return f()
}

// decode returns an error that wraps ErrDead if the payload does not match T.
func decode[T any](queue string, m *rest.PoppedMessage, attempt int) (Message[T], error) {
	message := Message[T]{PoppedMessage: *m, TransactionID: m.TransactionID, Attempt: attempt, LastAttempt: orZero(m.LastAttempt), queue: queue}
	if m.Headers != nil {
		message.Headers = withoutRecordHeaders(*m.Headers)
	}
	if err := json.Unmarshal(m.Data, &message.Value); err != nil {
		return message, fmt.Errorf("%w: %w", ErrDead, undecodableError{"payload", err, describeMismatch[T](err)})
	}
	return message, nil
}

// jobID returns the id with which a job was enqueued. A redrive gives its message another one.
func jobID(m *rest.PoppedMessage) string {
	if m.Headers == nil || !strings.HasPrefix(m.TransactionID, "dlq:") {
		return m.TransactionID
	}
	return cmp.Or((*m.Headers)["regent-original-transaction-id"], m.TransactionID)
}

// decodeAll returns the messages before the first that cannot be decoded, and that one's error.
func decodeAll[T any](queue string, popped []rest.PoppedMessage, attempt int) ([]Message[T], error) {
	messages := make([]Message[T], 0, len(popped))
	for i := range popped {
		message, err := decode[T](queue, &popped[i], attempt)
		if err != nil {
			return messages, err
		}
		messages = append(messages, message)
	}
	return messages, nil
}

// errorText returns err's message for an ack.
func errorText(err error) string { return storable(fmt.Sprint(err), maxErrorLength) }

// stackText returns err's stack trace for an ack, or "". An ordinary error has none, but packages that record one
// print it for the verb %+v.
func stackText(err error) string {
	if p, ok := errors.AsType[*PanicError](err); ok {
		return storable(p.Stack, maxStackLength)
	} else if hang, ok := errors.AsType[*hangError](err); ok {
		return storable(hang.stack, maxStackLength)
	} else if traced, ok := errors.AsType[*tracedError](err); ok && traced.stack != "" {
		return traced.stack
	}
	for ; err != nil; err = errors.Unwrap(err) {
		if detailed := fmt.Sprintf("%+v", err); detailed != fmt.Sprint(err) {
			return storable(detailed, maxStackLength)
		}
	}
	return ""
}

// storable returns the beginning of text in a form that PostgreSQL can store. The JSON encoder replaces invalid UTF-8.
func storable(text string, length int) string {
	return strings.ReplaceAll(fmt.Sprintf("%.*s", length, text), "\x00", "\uFFFD")
}
