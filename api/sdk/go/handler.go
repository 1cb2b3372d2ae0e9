package regent

import (
	"context"
	"encoding/json"
	"fmt"
	"runtime/debug"
	"strings"

	"regent.local/regent/api/sdk/go/rest"
)

// maxErrorLength is the number of characters of a handler's error that are sent to the server.
const maxErrorLength = 4000

// PanicError is the error of a handler that panicked.
type PanicError struct {
	// Value is the argument of panic.
	Value any
	// Stack is the stack trace at the time of the panic.
	Stack string
}

// Error returns the panic's value as text.
func (e *PanicError) Error() string { return fmt.Sprint("panic: ", e.Value) }

type handler func(ctx context.Context, m *rest.PoppedMessage, attempt int) error

// decoding returns a handler that decodes the payload, calls handle and recovers from panics.
func decoding[T any](handle func(context.Context, Message[T]) error) handler {
	return func(ctx context.Context, m *rest.PoppedMessage, attempt int) (err error) {
		defer func() {
			if value := recover(); value != nil {
				err = &PanicError{Value: value, Stack: string(debug.Stack())}
			}
		}()
		message := newMessage[T](m, attempt)
		if err := json.Unmarshal(m.Data, &message.Value); err != nil {
			return fmt.Errorf("%w: the payload cannot be decoded: %w", ErrDead, err)
		}
		return handle(ctx, message)
	}
}

// errorText returns err's message in a form that PostgreSQL can store. The JSON encoder replaces
// invalid UTF-8.
func errorText(err error) string {
	return strings.ReplaceAll(fmt.Sprintf("%.*s", maxErrorLength, fmt.Sprint(err)), "\x00", "\uFFFD")
}
