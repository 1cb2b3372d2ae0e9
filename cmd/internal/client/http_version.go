package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"regent.local/regent/api/wire"
)

// ErrOldServer is the cause of an error about a feature that the server does not have.
var ErrOldServer = errors.New("the server is too old")

// explainMissingRoute replaces the error about an unknown route.
func explainMissingRoute(err error, feature string) error {
	if status, ok := errors.AsType[*StatusError](err); ok && status.code == "no_such_route" {
		return fmt.Errorf("%w for %s; nothing was changed", ErrOldServer, feature)
	}
	return err
}

// requireCurrent fails if the server would ignore headers and onlyGroup, which were added together with the controls
// route. It calls that route with a method that it does not have, which needs neither a role nor the database.
func (c *HTTP) requireCurrent(ctx context.Context, feature string) error {
	if c.current.Load() {
		return nil
	}
	_, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetGroupControls(ctx, "any", "any", func(_ context.Context, r *http.Request) error {
			r.Method = http.MethodPost
			return nil
		})
	})
	if status, ok := errors.AsType[*StatusError](err); err != nil && (!ok || status.Status != http.StatusMethodNotAllowed) {
		return explainMissingRoute(fmt.Errorf("check that the server supports %s: %w", feature, err), feature)
	}
	c.current.Store(true)
	return nil
}

// sendMessages is Call for a request that may have message headers. Behind a load balancer, the request can reach an
// older server than the check did, so the server's warnings are read too.
func (c *HTTP) sendMessages(ctx context.Context, policy RetryPolicy, headers []wire.Headers, send send) ([]byte, error) {
	if len(headers) == 0 {
		return c.Call(ctx, policy, send)
	}
	if err := c.requireCurrent(ctx, "headers"); err != nil {
		return nil, err
	}
	if err := c.requireRecent(ctx, headers...); err != nil {
		return nil, err
	}
	var warnings []string
	body, err := c.Call(ctx, policy, func(ctx context.Context) (*http.Response, error) {
		response, err := send(ctx)
		if err == nil {
			warnings = response.Header.Values("Regent-Warning")
		}
		return response, err
	})
	if err == nil && slices.ContainsFunc(warnings, func(w string) bool { return strings.Contains(w, `member "headers"`) }) {
		return nil, errors.New("one of the servers is too old for headers, and stored these messages without them")
	}
	return body, err
}
