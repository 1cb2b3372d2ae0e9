package codec

import (
	jsonv2 "github.com/go-json-experiment/json"
	"github.com/go-json-experiment/json/jsontext"
	"github.com/google/uuid"
)

// TimeLayout is the format of message timestamps.
const TimeLayout = "2006-01-02T15:04:05.000000Z"

// AppendText appends text, which must be valid UTF-8, as a JSON string.
func AppendText(out []byte, text string) []byte {
	out, _ = jsontext.AppendQuote(out, text)
	return out
}

// AppendOptional appends a JSON string, or null for nil.
func AppendOptional(out []byte, text *string) []byte {
	if text == nil {
		return append(out, "null"...)
	}
	return AppendText(out, *text)
}

// AppendKey appends the member "key" with a leading comma, or nothing for nil.
func AppendKey(out []byte, key *string) []byte {
	if key == nil {
		return out
	}
	return AppendText(append(out, `,"key":`...), *key)
}

const hexDigits = "0123456789abcdef"

// AppendUUID appends id in its canonical form, without quotes.
func AppendUUID(out []byte, id uuid.UUID) []byte {
	for i, b := range id {
		if i == 4 || i == 6 || i == 8 || i == 10 {
			out = append(out, '-')
		}
		out = append(out, hexDigits[b>>4], hexDigits[b&15])
	}
	return out
}

// storedJSON accepts every payload that a push through HTTP or SQL can have stored.
var storedJSON = jsonv2.JoinOptions(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))

// IsJSON reports whether a stored payload is intact.
func IsJSON(payload string) bool { return jsontext.Value(payload).IsValid(storedJSON) }

// AppendData appends a payload unchanged. A corrupted payload that is no longer JSON is appended as
// a string, so that the other messages of the response stay readable.
func AppendData(out []byte, payload string) []byte {
	start := len(out)
	out = append(out, payload...)
	if jsontext.Value(out[start:]).IsValid(storedJSON) {
		return out
	}
	return AppendText(out[:start], payload)
}
