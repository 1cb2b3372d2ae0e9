package client

import (
	"context"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// UpdateRequest says what a reader already has of a job.
type UpdateRequest struct {
	Reference, Version, After string
	// Wait makes the server wait for news, for its default time.
	Wait bool
}

// Emitted returns the next page of a job's emitted items.
func (c *Routes) Emitted(ctx context.Context, r UpdateRequest) (wire.JobUpdate, error) {
	params := &rest.GetJobUpdateParams{Emitted: new(true), Version: Optional(r.Version), After: Optional(r.After)}
	if !r.Wait {
		params.WaitMs = new(int32(0))
	}
	return Decoded[wire.JobUpdate](c.control(ctx, RetryIdempotent, []string{r.Reference}, func(ctx context.Context) (*http.Response, error) {
		return c.GetJobUpdate(ctx, c.segment(r.Reference), params)
	}))
}
