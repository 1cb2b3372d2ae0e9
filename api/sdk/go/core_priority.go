package regent

import (
	"fmt"
	"maps"
)

// Priority decides which messages of an unordered queue start first. It cannot be combined with a partition. The zero
// value is normal.
type Priority string

// The priorities.
const (
	PriorityHigh   Priority = "high"
	PriorityNormal Priority = "normal"
	PriorityLow    Priority = "low"
)

const priorityHeader, messageKeyHeader = "regent-priority", "regent-message-key"

// addTo returns a copy of headers with the priority, or nil if there is neither.
func (p Priority) addTo(headers *Headers) *Headers {
	if p == "" {
		return copyHeaders(headers)
	}
	all := Headers{}
	maps.Copy(all, orZero(headers))
	all[priorityHeader] = string(p)
	return &all
}

func (p Priority) check() error {
	if p != "" && p != PriorityHigh && p != PriorityNormal && p != PriorityLow {
		return fmt.Errorf("Priority must be high, normal or low, not %q", p)
	}
	return nil
}
