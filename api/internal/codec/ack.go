package codec

import "strings"

// OptionalAckStatus is AckStatus for a member that may be absent, which means completed.
func OptionalAckStatus(sent *string) string {
	if sent == nil {
		return "completed"
	}
	return AckStatus(*sent)
}

// AckStatus returns a status that a client sent as the stored functions name it. An unknown status means failed.
func AckStatus(sent string) string {
	switch status := strings.ToLower(strings.TrimSpace(sent)); status {
	case "completed", "success", "acked", "ok":
		return "completed"
	case "retry", "unstarted", "dlq":
		return status
	}
	return "failed"
}

// AckReason returns the error text of an ack with NUL escaped, so that it cannot prevent a dead letter from being stored.
func AckReason(sent *string) *string {
	if sent == nil {
		return nil
	}
	return new(EscapeNUL(*sent))
}

// EscapeNUL returns text in a form that PostgreSQL can store.
func EscapeNUL(text string) string { return strings.ReplaceAll(text, "\x00", `\u0000`) }
