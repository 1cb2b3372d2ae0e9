package client

import (
	"context"
	"fmt"
	"net/http"

	"github.com/google/uuid"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// StreamPartitionsRequest selects a page of the partitions in which a stream query has state.
type StreamPartitionsRequest struct {
	Query          string
	RipeAtOrBefore *int64     // nil: any state
	After          *uuid.UUID // nil: the first page
	Limit          int        // at most MaxPage
}

// StreamPartitions implements Client.
func (c *HTTP) StreamPartitions(ctx context.Context, r StreamPartitionsRequest) ([]wire.StreamPartition, error) {
	if err := CheckPathNames(r.Query); err != nil {
		return nil, err
	}
	params := &rest.ListStreamPartitionsParams{RipeAtOrBefore: r.RipeAtOrBefore, Limit: new(int32(r.Limit))}
	if r.After != nil {
		params.After = new(r.After.String())
	}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListStreamPartitions(ctx, r.Query, params) })
	if err != nil {
		return nil, fmt.Errorf("list the partitions of %q: %w", r.Query, err)
	}
	var page wire.StreamPartitionPage
	err = Decode(body, &page)
	return page.Rows, err
}

// StreamPartitions implements Client.
func (c *SQL) StreamPartitions(ctx context.Context, r StreamPartitionsRequest) (partitions []wire.StreamPartition, err error) {
	var rows []db.StreamPartitionRow
	err = c.Run(ctx, RetryIdempotent, func() (err error) {
		rows, err = c.Queries.ListStreamPartitions(ctx, db.ListStreamPartitionsParams{
			Name: r.Query, RipeAtOrBefore: r.RipeAtOrBefore, After: r.After, MaxRows: int32(r.Limit), TenantID: OwnTenant(),
		})
		return err
	})
	if err != nil {
		return nil, fmt.Errorf("list the partitions of %q: %w", r.Query, err)
	}
	return fromRows[wire.StreamPartition](rows)
}
