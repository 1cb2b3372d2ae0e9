package client

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/dberr"
)

// recentFeature names what headers ask for that a server or schema from before priorities would store without acting
// on it. It returns "" if there is nothing.
func recentFeature(all ...wire.Headers) string {
	has := func(name string) bool {
		return slices.ContainsFunc(all, func(h wire.Headers) bool { return h[name] != "" })
	}
	switch {
	case has(wire.MessageKeyHeader):
		return "the message keys of timers"
	case has(wire.PriorityHeader):
		return "priorities"
	}
	return ""
}

func headersOf(items []PushItem) (all []wire.Headers) {
	for _, it := range items {
		if len(it.Headers) > 0 {
			all = append(all, it.Headers)
		}
	}
	return all
}

// requireRecent fails if the server would ignore one of the headers. It sends a push that every server rejects, and
// that only a newer one rejects for its priority.
func (c *HTTP) requireRecent(ctx context.Context, headers ...wire.Headers) error {
	feature := recentFeature(headers...)
	if feature == "" || c.recent.Load() {
		return nil
	}
	_, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(ctx, JSONType, strings.NewReader(`{"items":[{"queue":"q","payload":0,"headers":{"regent-priority":""}},{}]}`))
	})
	switch status, ok := errors.AsType[*StatusError](err); {
	case !ok || status.Status != http.StatusBadRequest:
		return err
	case !strings.Contains(err.Error(), "priority"):
		return fmt.Errorf("%w for %s; nothing was changed", ErrOldServer, feature)
	}
	c.recent.Store(true)
	return nil
}

// requireRecent fails if the schema would ignore one of the headers. References were added together with them.
func (c *SQL) requireRecent(ctx context.Context, headers ...wire.Headers) error {
	feature := recentFeature(headers...)
	if feature == "" {
		return nil
	}
	err := c.Run(ctx, RetryIdempotent, func() error {
		_, err := c.Queries.JobReference(ctx, db.JobReferenceParams{Queue: "any", TransactionID: "any"})
		return err
	})
	if err != nil && dberr.From(err).Code == "42883" { // undefined_function
		return fmt.Errorf("the schema is too old for %s, so nothing was changed: run regent migrate up", feature)
	}
	return err
}
