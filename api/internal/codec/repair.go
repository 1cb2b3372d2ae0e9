package codec

import (
	"bytes"
	"encoding/json/jsontext"
	"regexp"
	"unicode/utf8"
)

var ackErrorPointer = regexp.MustCompile(`^(/(acknowledgments|operations)/\d+)?/(error|stack)$`)

// RepairAckErrors replaces invalid Unicode in the errors and stack traces of an ack or transaction body with U+FFFD.
// Clients truncate these texts, sometimes inside a character, and the ack must still count.
func RepairAckErrors(body []byte) []byte {
	if utf8.Valid(body) && !bytes.Contains(body, []byte(`\ud`)) && !bytes.Contains(body, []byte(`\uD`)) {
		return body
	}
	var repaired []byte
	var copied int64
	decoder := jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowInvalidUTF8(true), jsontext.AllowDuplicateNames(true))
	for {
		token, err := decoder.ReadToken()
		if err != nil { // Decode reports syntax errors.
			break
		}
		_, position := decoder.StackIndex(decoder.StackDepth())
		isName := token.Kind() == '"' && position%2 == 1
		if !isName || token.String() != "error" && token.String() != "stack" || !ackErrorPointer.MatchString(string(decoder.StackPointer())) {
			continue
		}
		if value, err := decoder.ReadValue(); err == nil && value.Kind() == '"' {
			text, _ := jsontext.AppendUnquote(nil, value) // It substitutes U+FFFD even when it returns an error.
			end := decoder.InputOffset()
			repaired, copied = AppendText(append(repaired, body[copied:end-int64(len(value))]...), string(text)), end
		}
	}
	if repaired == nil {
		return body
	}
	return append(repaired, body[copied:]...)
}
