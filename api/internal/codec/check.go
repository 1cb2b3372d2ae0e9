package codec

import (
	"fmt"
	"net/http"
	"strings"
	"unicode/utf8"

	"regent.local/regent/api/internal/ident"
	"regent.local/regent/api/wire"
)

// Length limits of transaction ids and message keys, in bytes. The stored functions enforce the
// same limits.
const (
	MaxID  = 1<<16 - 1
	MaxKey = 1 << 10
)

// CheckName returns the reason why a queue, partition or group name is invalid, or "".
func CheckName(name string) string {
	if reason := CheckText(name); reason != "" {
		return reason
	}
	if len(name) > ident.MaxName && utf8.RuneCountInString(name) > ident.MaxName {
		return "is longer than 255 characters"
	}
	return ""
}

// CheckID returns the reason why a transaction id is invalid, or "".
func CheckID(id string) string {
	if len(id) > MaxID {
		return "is longer than 65535 bytes"
	}
	return CheckText(id)
}

// CheckKey returns the reason why a message key is invalid, or "".
func CheckKey(key string) string {
	if len(key) > MaxKey {
		return "is longer than 1024 bytes"
	}
	return CheckText(key)
}

// CheckStateKey returns the reason why a key of stream state is invalid, or "". Control characters are allowed,
// because stream clients use them as separators.
func CheckStateKey(key string) string {
	switch {
	case len(key) > 2048:
		return "is longer than 2048 bytes"
	case strings.Contains(key, "\x00"):
		return "contains a NUL character"
	}
	return ""
}

// CheckText returns a reason if text contains a control character or invalid UTF-8, or "".
func CheckText(text string) string {
	plain := true
	for i := range len(text) {
		if c := text[i]; c < ' ' || c == 0x7f {
			return "holds a control character"
		} else if c >= utf8.RuneSelf {
			plain = false
		}
	}
	if !plain && !utf8.ValidString(text) {
		return "is not valid UTF-8"
	}
	return ""
}

// CheckCount returns a 413 error if a request has more than limit items. A limit of 0 allows any number.
func CheckCount(field string, n, limit int) error {
	if limit == 0 || n <= limit {
		return nil
	}
	e := wire.NewError(http.StatusRequestEntityTooLarge, "", fmt.Sprintf("%s has more than %d elements; split the request", field, limit))
	e.Invalid = field
	return e
}
