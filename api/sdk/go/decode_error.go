package regent

import (
	"encoding/json"
	"errors"
	"fmt"
	"strings"
)

// undecodableError is the error of a payload that does not match the handler's type.
type undecodableError struct{ cause error }

func (e undecodableError) Error() string {
	return "the payload cannot be decoded: " + describeMismatch(e.cause)
}

func (e undecodableError) Unwrap() error { return e.cause }

// describeMismatch names only fields and types. A decoder's error can quote the value, and errors are logged and stored as
// plain text, also for an encrypted queue.
func describeMismatch(err error) string {
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		withoutValue := *mismatch
		withoutValue.Value, _, _ = strings.Cut(mismatch.Value, " ") // as in "number -5"
		return withoutValue.Error()
	}
	return fmt.Sprintf("a value is not valid for its type (%T)", err)
}
