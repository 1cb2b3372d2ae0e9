package codec

import (
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"strings"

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

// IsPayload reports whether a push over HTTP would accept text as a payload, and a pop return it as JSON.
func IsPayload(text []byte) bool {
	return jsontext.Value(text).IsValid(jsontext.AllowDuplicateNames(true)) && (len(text) < 10_000 || !tooDeep(string(text)))
}

// AppendData appends a payload unchanged. One that is corrupted or nested too deeply is appended as
// a string, so that the other messages of the response stay readable.
func AppendData(out []byte, payload string) []byte {
	start := len(out)
	out = append(out, payload...)
	if jsontext.Value(out[start:]).IsValid(storedJSON) && !tooDeep(payload) {
		return out
	}
	return AppendText(out[:start], payload)
}

// tooDeep reports whether valid JSON would exceed the 10,000 levels that Go decodes once it is
// nested in a pop response. Only SQL can push such a payload.
func tooDeep(payload string) bool {
	const maxDepth = 10000 - 3
	return len(payload) > 2*maxDepth && strings.Count(payload, "[")+strings.Count(payload, "{") > maxDepth && !IsJSON("[[["+payload+"]]]")
}
