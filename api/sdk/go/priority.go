package regent

import (
	"context"
	"maps"
	"net/http"
	"strings"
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

const priorityHeader = "regent-priority"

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

// requirePriorities returns an error if headers have a priority that the server would ignore. It asks as requireSupport
// does, until the answer is yes.
func (c *Client) requirePriorities(ctx context.Context, headers *Headers) error {
	if headers == nil || (*headers)[priorityHeader] == "" || c.checks != nil && c.checks.priorities.Load() {
		return nil
	}
	_, err := call[any](ctx, c, transient, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(ctx, "application/json", strings.NewReader(`{"items":[{"queue":"q","payload":0,"headers":{"regent-priority":""}},{}]}`))
	})
	switch {
	case !hasStatus(err, http.StatusBadRequest):
		return err
	case !strings.Contains(err.Error(), "priority"):
		return unsupported("the server does not support priorities, so nothing was sent; upgrade it")
	case c.checks != nil:
		c.checks.priorities.Store(true)
	}
	return nil
}
