package regent

import (
	"context"
	"net/http"
	"regexp"
	"strings"

	"regent.local/regent/api/sdk/go/rest"
)

// handWritten is a context key that marks the requests of this package, as opposed to calls of the embedded client.
type handWritten struct{}

var (
	// timerPath matches the path of a timer whose queue has no slash. The server takes the rest as the key.
	timerPath = regexp.MustCompile(`/api/v1/timers/(?:[^/%]|%[^2]|%2[^F])+/([^/]+)$`)
	// normalized matches a key that a proxy changes when it merges slashes and resolves dots.
	normalized = regexp.MustCompile(`(^|%2F)\.{0,2}%2F|%2F\.{1,2}$`)
)

// guardSlashes is a request editor. It rejects a request that would mean something else if a proxy decoded the slashes
// in its names, if there is such a proxy.
func (c *Client) guardSlashes(ctx context.Context, r *http.Request) error {
	if !strings.Contains(r.URL.RawPath, "%2F") || c.checks.slashes.Load() || ctx.Value(handWritten{}) == nil {
		return nil
	}
	if timer := timerPath.FindStringSubmatch(r.URL.RawPath); timer != nil && !normalized.MatchString(timer[1]) {
		return nil
	}
	// Once decoded, this list of timers becomes a lookup of one.
	ctx = context.WithValue(ctx, handWritten{}, nil)
	probe, err := receive[map[string]any](c.ListTimers(ctx, "a/b", &rest.ListTimersParams{Limit: new(int64(1))}))
	if err != nil && transient(err) || isOlderServer(err) {
		return err
	}
	if _, decoded := probe["found"]; decoded {
		return &Error{Status: http.StatusBadRequest, Code: "proxy", Text: "a name contains /, and a proxy decodes %2F in paths; make it pass them unchanged"}
	}
	c.checks.slashes.Store(true) // also if the server refuses the request, as it does for a key that may not read timers
	return nil
}
