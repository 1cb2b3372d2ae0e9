package regent

import (
	"bytes"
	"encoding"
	"encoding/json"
	"errors"
	"fmt"
	"math/big"
	"reflect"
	"strings"
)

// checkArrival returns an error unless a handler that decodes sent as a P receives the payload.
func checkArrival[P any](payload P, sent []byte) error {
	var decoded P
	if err := json.Unmarshal(sent, &decoded); err != nil {
		return undecodableError{"payload", err, describeMismatch[P](err)}
	}
	received, err := json.Marshal(decoded)
	if err != nil || bytes.Equal(sent, received) {
		return err
	}
	if again, _ := json.Marshal(payload); !bytes.Equal(sent, again) {
		return nil // an encoding that varies, such as an encrypted one, cannot be compared
	}
	// A struct in an interface becomes a map, whose members are in another order.
	if path, changed := difference(exactJSON(sent), exactJSON(received)); changed {
		declared := declaredPath(reflect.TypeFor[P](), strings.TrimPrefix(path, "."))
		return errors.New(strings.TrimSuffix("payload."+declared, ".") + " would arrive with another value")
	}
	return nil
}

// encodeValue is encodeJSON for a payload or an output. It also fails for a struct that has only unexported fields, such
// as most errors, which would become an empty object.
func encodeValue(value any) ([]byte, error) {
	text, err := encodeJSON(value)
	if err == nil && bytes.Contains(text, []byte("{}")) {
		if lost := findOpaque(reflect.ValueOf(value)); lost != nil {
			return nil, encodingError{fmt.Errorf("a value of type %v has no exported field, so it would arrive empty", lost)}
		}
	}
	return text, err
}

// findOpaque follows only what encoding/json follows, which has refused any cycle.
func findOpaque(v reflect.Value) (lost reflect.Type) {
	if !v.IsValid() || v.IsZero() || encodesItself(v) {
		return nil
	}
	switch v.Kind() {
	case reflect.Pointer, reflect.Interface:
		return findOpaque(v.Elem())
	case reflect.Slice, reflect.Array, reflect.Map:
		for _, element := range v.Seq2() {
			if lost = findOpaque(element); lost != nil {
				break
			}
		}
	case reflect.Struct:
		if !hasExported(v.Type()) {
			return v.Type()
		}
		for field, value := range v.Fields() {
			// An embedded struct without exported fields, such as a mutex, is not part of the data.
			if field.Tag.Get("json") != "-" && (field.IsExported() && !field.Anonymous || field.Anonymous && hasExported(field.Type)) {
				if lost = findOpaque(value); lost != nil {
					break
				}
			}
		}
	}
	return lost
}

func hasExported(t reflect.Type) bool {
	if t.Kind() == reflect.Pointer {
		t = t.Elem()
	}
	if t.Kind() != reflect.Struct {
		return false
	}
	for _, field := range reflect.VisibleFields(t) {
		if field.IsExported() {
			return true
		}
	}
	return false
}

func encodesItself(v reflect.Value) bool {
	t := v.Type()
	if v.CanAddr() && t.Kind() != reflect.Pointer && t.Kind() != reflect.Interface {
		t = reflect.PointerTo(t)
	}
	return t.Implements(reflect.TypeFor[json.Marshaler]()) || t.Implements(reflect.TypeFor[encoding.TextMarshaler]())
}

// exactJSON decodes what json.Marshal has returned, without rounding its numbers.
func exactJSON(text []byte) (value any) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.UseNumber()
	_ = decoder.Decode(&value)
	return value
}

// difference returns the path of a part of sent that received does not have. It can have the keys of maps, which are data.
func difference(sent, received any) (path string, changed bool) {
	switch sent := sent.(type) {
	case map[string]any:
		other, ok := received.(map[string]any)
		for name, member := range sent {
			if path, changed := difference(member, other[name]); changed {
				return "." + name + path, true
			}
		}
		return "", !ok
	case []any:
		other, ok := received.([]any)
		for i := range min(len(sent), len(other)) {
			if path, changed := difference(sent[i], other[i]); changed {
				return fmt.Sprintf(".%d%s", i, path), true
			}
		}
		return "", !ok || len(sent) != len(other)
	case json.Number:
		other, _ := received.(json.Number)
		a, validA := new(big.Rat).SetString(string(sent))
		b, validB := new(big.Rat).SetString(string(other))
		return "", sent != other && (!validA || !validB || a.Cmp(b) != 0)
	}
	return "", sent != received
}
