package client

import (
	"encoding/json"
	"time"
)

// NonEmpty returns a slice containing name, or nil if name is empty.
func NonEmpty(name string) []string {
	if name == "" {
		return nil
	}
	return []string{name}
}

// JSONText encodes s as a JSON string.
func JSONText(s string) []byte {
	text, _ := json.Marshal(s) // a string always has a JSON form
	return text
}

// seconds rounds up, so that a short time never becomes "none".
func seconds(d time.Duration) int {
	return int((d + time.Second - 1) / time.Second)
}

// Optional returns a pointer to s, or nil if s is empty.
func Optional(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// Deref returns *s, or "" if s is nil.
func Deref(s *string) string {
	if s == nil {
		return ""
	}
	return *s
}
