package wire

import (
	"bytes"
	"maps"
)

// Headers are the headers of a message. A struct holds them by pointer if it must be comparable.
type Headers map[string]string

// PriorityHeader is the header that gives a message of an unordered queue the priority high, normal or low.
const PriorityHeader = "regent-priority"

// MessageKeyHeader is the header in which a pending timer or a schedule holds the key of its message.
const MessageKeyHeader = "regent-message-key"

// IsAddedHeader reports whether Regent may have added a header to a message. It then does not count toward the limits of
// headers, so that an exported message can be pushed again. queen._added_header_bytes has the same rule.
func IsAddedHeader(name, value string) bool {
	switch name {
	case "regent-arguments", "regent-deduplicate", "regent-encoding", "regent-expires-at", "regent-expires-ms",
		"regent-failure-arguments", "regent-failure-dead-letter", "regent-failure-infer-arguments", "regent-first-argument",
		"regent-for-group", "regent-infer-arguments", "regent-key", "regent-only-group", "regent-parent", "regent-priority",
		"regent-schedule", "regent-scheduled-at", "regent-timestamp", "regent-unique-key":
		return len(value) <= 2000
	case "regent-failure-error", "regent-failure-reference", "regent-kafka-headers", "regent-kafka-key", "regent-original-kafka-key",
		"regent-original-transaction-id":
		return len(value) <= 2<<20
	}
	return false
}

// WithMessageKey returns the headers of a timer or schedule whose message has a key, unless that is nil.
func WithMessageKey(headers Headers, key *string) Headers {
	if key == nil {
		return headers
	}
	all := Headers{}
	maps.Copy(all, headers)
	all[MessageKeyHeader] = *key
	return all
}

// WithInferredArguments returns the headers of a job whose payload a person has written. For an object they include the
// header with which a Python worker prefers to read it as the arguments by name. Only the worker knows the parameters.
func WithInferredArguments(headers Headers, payload []byte) Headers {
	if !bytes.HasPrefix(bytes.TrimSpace(payload), []byte("{")) {
		return headers
	}
	marked := Headers{"regent-infer-arguments": "true"}
	maps.Copy(marked, headers)
	return marked
}
