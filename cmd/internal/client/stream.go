package client

import (
	"context"
	"fmt"
	"net/http"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// StreamPartitionsRequest selects a page of the partitions in which a stream query has state.
type StreamPartitionsRequest struct {
	Query          string
	RipeAtOrBefore *int64     // nil: any state
	After          *uuid.UUID // nil: the first page
	Limit          int        // at most MaxPage
}

// StreamPartitions returns a page of the partitions in which a stream query has state, by id.
func (c *Routes) StreamPartitions(ctx context.Context, r StreamPartitionsRequest) ([]wire.StreamPartition, error) {
	params := &rest.ListStreamPartitionsParams{RipeAtOrBefore: r.RipeAtOrBefore, Limit: new(int32(r.Limit))}
	if r.After != nil {
		params.After = new(r.After.String())
	}
	what := fmt.Sprintf("list the partitions of %q", r.Query)
	page, err := Decoded[wire.StreamPartitionPage](c.request(ctx, what, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListStreamPartitions(ctx, c.segment(r.Query), params)
	}, r.Query))
	return page.Rows, err
}
