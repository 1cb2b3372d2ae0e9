package regent

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"unicode/utf8"
)

// encodingError marks an error that an application's value has caused before any request.
type encodingError struct{ error }

func (e encodingError) Unwrap() error { return e.error }

// encodeJSON is json.Marshal, but fails for a string that is not UTF-8. json.Marshal replaces the invalid bytes, which
// changes a value and can make different keys equal.
func encodeJSON(value any) ([]byte, error) {
	text, err := json.Marshal(value)
	if err == nil && (bytes.Contains(text, []byte(`\ufffd`)) || bytes.Contains(text, []byte("\uFFFD"))) {
		if jsonv2.MarshalWrite(io.Discard, value, json.DefaultOptionsV1(), jsontext.AllowInvalidUTF8(false)) != nil {
			err = errors.New("a string has invalid UTF-8") // the encoder's error has the keys of the maps around it
		}
	}
	if err != nil {
		return nil, encodingError{err}
	}
	return text, nil
}

// checkText returns an error that names the first of an item's texts that is not UTF-8.
func (item Item[T]) checkText(queue string) error {
	for _, field := range [...][2]string{{"queue", queue}, {"Partition", item.Partition}, {"ID", item.ID}, {"Key", item.Key}} {
		if !utf8.ValidString(field[1]) {
			return encodingError{fmt.Errorf("%s is not valid UTF-8", field[0])}
		}
	}
	if item.Headers != nil {
		for name, value := range *item.Headers {
			if !utf8.ValidString(name) || !utf8.ValidString(value) {
				return encodingError{fmt.Errorf("header %q is not valid UTF-8", name)}
			}
		}
	}
	return nil
}

// payload checks the item with the given index and returns its encoded value.
func (item Item[T]) payload(queue string, index int) (payload []byte, err error) {
	if err = item.checkText(queue); err == nil {
		payload, err = encodeJSON(item.Value)
	}
	if err != nil {
		return nil, fmt.Errorf("encode message %d: %w", index, err)
	}
	return payload, nil
}
