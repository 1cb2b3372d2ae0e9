package regent

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// undecodableError is the error of a payload that does not match the handler's type.
type undecodableError struct{ cause error }

// Error names only fields and types. The cause can quote the payload, and errors are logged and stored as plain text,
// also for an encrypted queue.
func (e undecodableError) Error() string {
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](e.cause); ok {
		withoutValue := *mismatch
		withoutValue.Value, _, _ = strings.Cut(mismatch.Value, " ") // as in "number -5"
		return fmt.Sprint("the payload cannot be decoded: ", &withoutValue)
	}
	return fmt.Sprintf("the payload cannot be decoded: a value is not valid for its type (%T)", e.cause)
}

func (e undecodableError) Unwrap() error { return e.cause }
