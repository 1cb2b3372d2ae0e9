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

const priorityHeader, messageKeyHeader = "regent-priority", "regent-message-key"

// recentFeature names what headers ask for that a server or schema from before priorities would store without acting
// on it. It returns "" if there is nothing.
func recentFeature(headers *Headers) string {
	switch all := orZero(headers); {
	case all[messageKeyHeader] != "":
		return "the message keys of timers"
	case all[priorityHeader] != "":
		return "priorities"
	}
	return ""
}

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

// requirePriorities returns an error if headers have a recentFeature that the server would ignore. It asks as
// requireSupport does, until the answer is yes.
func (c *Client) requirePriorities(ctx context.Context, headers *Headers) error {
	feature := recentFeature(headers)
	if feature == "" || c.checks != nil && c.checks.priorities.Load() {
		return nil
	}
	_, err := call[any](ctx, c, transient, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(ctx, "application/json", strings.NewReader(`{"items":[{"queue":"q","payload":0,"headers":{"regent-priority":""}},{}]}`))
	})
	switch {
	case !hasStatus(err, http.StatusBadRequest):
		return err
	case !strings.Contains(err.Error(), "priority"):
		return unsupported("the server does not support " + feature + ", so nothing was sent; upgrade it")
	case c.checks != nil:
		c.checks.priorities.Store(true)
	}
	return nil
}

// requireFeature is requirePriorities for the schema. References were added together with priorities.
func (q querier) requireFeature(ctx context.Context, feature string) error {
	if feature == "" {
		return nil
	}
	var supported bool
	if err := q(ctx, `SELECT to_regproc('queen.reference_v1') IS NOT NULL`).Scan(&supported); err != nil || supported {
		return err
	}
	return unsupported("the schema does not support " + feature + ", so nothing was stored; run regent migrate up")
}
