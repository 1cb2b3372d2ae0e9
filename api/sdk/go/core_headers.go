package regent

import (
	"context"
	"errors"
	"maps"
	"net/http"
	"slices"
	"strings"
)

// Headers is text that travels with a message and is never encrypted. Item and Timer hold it by pointer, so that they
// are comparable: &regent.Headers{"tenant": "acme"}.
type Headers = map[string]string

// CodeUnsupported is the Code of an *Error for a feature, such as headers or priorities, that the server is too old for.
const CodeUnsupported = "unsupported"

// copyHeaders returns a copy that the caller cannot change, or nil if there are no headers.
func copyHeaders(headers *Headers) *Headers {
	if headers == nil || len(*headers) == 0 {
		return nil
	}
	return new(maps.Clone(*headers))
}

// requireHeaders returns an error unless the server stores headers. It asks until the answer is yes.
func (c *Client) requireHeaders(ctx context.Context) error {
	if c.checks != nil && c.checks.headers.Load() {
		return nil
	}
	return c.requireSupport(ctx, "headers")
}

// requireSupport returns an error if the server is older than headers and onlyGroup, which were added together.
//
// It sends a push that every server rejects, and that only a newer one rejects for its headers. Unlike a read, this
// works with a key that may only push, and while the database is unavailable.
func (c *Client) requireSupport(ctx context.Context, feature string) error {
	_, err := call[any](ctx, c, transient, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(ctx, "application/json", strings.NewReader(`{"items":[{"headers":0}]}`))
	})
	response, ok := errors.AsType[*Error](err)
	switch {
	case err != nil && !hasStatus(err, http.StatusBadRequest):
		return err
	case !ok || !strings.Contains(response.Text, "headers"):
		return unsupported("the server does not support " + feature + ", so nothing was sent; upgrade it")
	case c.checks != nil:
		c.checks.headers.Store(true)
	}
	return nil
}

// ignoredHeaders returns an error if a write has reached an older server than the one that requireHeaders asked.
func ignoredHeaders(r *http.Response) error {
	ignored := func(warning string) bool { return strings.Contains(warning, `unknown member "headers"`) }
	if slices.ContainsFunc(r.Header["Regent-Warning"], ignored) {
		return unsupported("the server does not support headers and has applied the request without them; upgrade all servers")
	}
	return nil
}

// explainRefusedTime replaces the error with which an older server refuses a timer's deliverAt.
func explainRefusedTime(err error) error {
	if hasStatus(err, http.StatusBadRequest) && strings.Contains(err.Error(), ".deliverAt cannot be set") {
		return unsupported("the server does not support timers at a given time, so nothing was stored; upgrade it")
	}
	return err
}

func unsupported(text string) *Error {
	return &Error{Status: http.StatusNotImplemented, Code: CodeUnsupported, Text: text}
}
