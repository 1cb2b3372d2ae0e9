package client

import (
	"context"
	"encoding/json"
	"net/http"

	"github.com/google/uuid"

	"regent.local/regent/db"
)

// Sinks returns the progress of each archived queue.
func (c *Routes) Sinks(ctx context.Context) (json.RawMessage, error) {
	return c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListSinks(ctx) })
}

// ListSinkStatus is the query of that name, with retries.
func (c *SQL) ListSinkStatus(ctx context.Context, tenant *uuid.UUID) (sinks []db.SinkStatusRow, err error) {
	err = c.Run(ctx, RetryIdempotent, func() (err error) {
		sinks, err = c.Queries.ListSinkStatus(ctx, tenant)
		return err
	})
	return sinks, err
}

// RestorePositions is the query of that name, with retries.
func (c *SQL) RestorePositions(ctx context.Context, args db.RestorePositionsParams) (positions []int64, err error) {
	err = c.write(ctx, RetryIdempotent, func() (err error) {
		positions, err = c.Queries.RestorePositions(ctx, args)
		return err
	})
	return positions, err
}

// Restore is the query of that name, with retries.
func (c *SQL) Restore(ctx context.Context, batch db.RestoreParams) (position int64, err error) {
	err = c.write(ctx, RetryIdempotent, func() (err error) {
		position, err = c.Queries.Restore(ctx, batch)
		return err
	})
	return position, err
}
