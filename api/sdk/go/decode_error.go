package regent

import (
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"strings"
)

// undecodableError is the error of a payload or a response that does not match the application's type.
type undecodableError struct {
	subject  string
	cause    error
	mismatch string // from describeMismatch
}

func (e undecodableError) Error() string {
	return "the " + e.subject + " cannot be decoded: " + e.mismatch
}

func (e undecodableError) Unwrap() error { return e.cause }

// describeMismatch names only the fields and types of T. A decoder's error can quote a value or the key of a map, and errors
// are logged and stored as plain text, also for an encrypted queue.
func describeMismatch[T any](err error) string {
	if mismatch, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		kind, _, _ := strings.Cut(mismatch.Value, " ") // as in "number -5"
		path := declaredPath(reflect.TypeFor[T](), mismatch.Field)
		return fmt.Sprintf("cannot unmarshal %s into %s of type %v", cmp.Or(kind, "JSON"), cmp.Or(path, "a value"), mismatch.Type)
	}
	return fmt.Sprintf("a value is not valid for its type (%T)", err)
}

// declaredPath returns the start of a path of members, as far as a type and those inside it declare their names.
func declaredPath(t reflect.Type, path string) string {
	var declared []string
	for name := range strings.SplitSeq(path, ".") {
		for t.Kind() == reflect.Pointer {
			t = t.Elem()
		}
		if t.Kind() == reflect.Slice || t.Kind() == reflect.Array { // the name is an index
			t = t.Elem()
			continue
		}
		if t.Kind() != reflect.Struct {
			break
		}
		fields := reflect.VisibleFields(t)
		i := slices.IndexFunc(fields, func(field reflect.StructField) bool {
			tag, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			return strings.EqualFold(name, cmp.Or(tag, field.Name))
		})
		if i < 0 {
			break
		}
		declared, t = append(declared, name), fields[i].Type
	}
	return strings.Join(declared, ".")
}
