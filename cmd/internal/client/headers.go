package client

import (
	"encoding/json"
	"fmt"
	"strings"
	"unicode/utf8"

	"regent.local/regent/api/wire"
)

// Limits of the headers of one message.
const (
	maxHeaders     = 128
	maxHeaderBytes = 16 << 10
)

// CheckHeaders rejects what the server would reject for a whole push, and text that JSON cannot hold.
func CheckHeaders(headers wire.Headers) error {
	var count, size int
	for name, value := range headers {
		switch {
		case name == "" || strings.ContainsFunc(name, func(r rune) bool { return r < ' ' || r == 0x7f }):
			return fmt.Errorf("header name %.40q is empty or contains a control character", name)
		case !utf8.ValidString(name) || !utf8.ValidString(value) || strings.Contains(value, "\x00"):
			return fmt.Errorf("header %.40q is not UTF-8 or contains a NUL character", name)
		case !wire.IsAddedHeader(name, value):
			count, size = count+1, size+len(name)+len(value)
		}
	}
	if count > maxHeaders || size > maxHeaderBytes {
		return fmt.Errorf("a message may have at most %d headers, with %d bytes of names and values", maxHeaders, maxHeaderBytes)
	}
	return nil
}

// HeaderBytes returns the size of the names and values.
func HeaderBytes(headers wire.Headers) (n int) {
	for name, value := range headers {
		n += len(name) + len(value)
	}
	return n
}

// encodeHeaders returns nil if there are none.
func encodeHeaders(headers wire.Headers) json.RawMessage {
	if len(headers) == 0 {
		return nil
	}
	text, _ := json.Marshal(headers) // strings always have a JSON form
	return text
}

func decodeHeaders(text json.RawMessage) (headers wire.Headers, err error) {
	if len(text) > 0 {
		err = Decode(text, &headers)
	}
	return headers, err
}
