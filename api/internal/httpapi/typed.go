package httpapi

import (
	"context"
	"encoding/json"
	"time"

	"regent.local/regent/api/internal/auth"
	"regent.local/regent/api/internal/encryption"
	"regent.local/regent/db"
)

// typedReply is a response that Huma encodes.
type typedReply[T any] struct{ Body T }

// readValue returns the result of a database call that only reads.
func readValue[T any](ctx context.Context, h *base, what string, fn func(context.Context, db.Querier) (T, error)) (value T, err error) {
	err = h.pool.Read(ctx, func(ctx context.Context, q db.Querier) (err error) {
		value, err = fn(ctx, q)
		return err
	})
	if err != nil {
		return value, h.fail(ctx, what, err)
	}
	return value, nil
}

// readDocument is readValue for a call that returns JSON.
func readDocument[T any](ctx context.Context, h *base, what string, fn func(context.Context, db.Querier) ([]byte, error)) (T, error) {
	return readValue(ctx, h, what, func(ctx context.Context, q db.Querier) (value T, err error) {
		document, err := fn(ctx, q)
		if err == nil {
			err = json.Unmarshal(document, &value)
		}
		return value, err
	})
}

// withErrors makes a database call decrypt the errors of jobs in its JSON, which must have no payloads.
func withErrors(keyring *encryption.Keyring, fn func(context.Context, db.Querier) ([]byte, error)) func(context.Context, db.Querier) ([]byte, error) {
	return func(ctx context.Context, q db.Querier) ([]byte, error) {
		document, err := fn(ctx, q)
		return keyring.For(auth.Tenant(ctx)).DecryptErrorsInJSON(document), err
	}
}

// writeDocument responds with the JSON that a database call returns. The call may write.
func writeDocument[T any](ctx context.Context, h *base, what string, fn func(context.Context, db.Querier) ([]byte, error)) (*typedReply[T], error) {
	var reply typedReply[T]
	err := h.pool.Write(ctx, func(ctx context.Context, q db.Querier) error {
		document, err := fn(ctx, q)
		if err != nil {
			return err
		}
		return json.Unmarshal(document, &reply.Body)
	})
	if err != nil {
		return nil, h.fail(ctx, what, err)
	}
	return &reply, nil
}

// inUTC converts an optional time to the zone and precision of the management routes.
func inUTC(at *time.Time) *time.Time {
	if at == nil {
		return nil
	}
	return new(at.UTC().Truncate(time.Millisecond))
}
