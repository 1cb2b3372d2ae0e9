package client

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/wire"
)

// KVOperation is an operation whose numbers keep all their digits.
type KVOperation struct {
	wire.KVOperation
	Delta json.Number `json:"delta,omitempty"`
	Min   json.Number `json:"min,omitempty"`
	Max   json.Number `json:"max,omitempty"`
}

func (op KVOperation) retryPolicy() RetryPolicy {
	if op.Op == "get" {
		return RetryIdempotent
	}
	return RetryUnsent
}

func onlyResult(results []wire.KVResult, err error) (wire.KVResult, error) {
	if err == nil {
		err = CheckResultCount(1, len(results))
	}
	if err != nil {
		return wire.KVResult{}, err
	}
	return results[0], nil
}

// ApplyKV implements Backend.
func (c *HTTP) ApplyKV(ctx context.Context, op KVOperation) (wire.KVResult, error) {
	body, err := json.Marshal([]KVOperation{op})
	if err != nil {
		return wire.KVResult{}, err
	}
	response, err := Decoded[wire.KVResponse](c.Call(ctx, op.retryPolicy(), func(ctx context.Context) (*http.Response, error) {
		return c.ApplyKvWithBody(ctx, JSONType, bytes.NewReader(body))
	}))
	return onlyResult(response.Results, err)
}

// ListKV returns a page of keys.
func (c *Routes) ListKV(ctx context.Context, r wire.KVListRequest) (wire.KVPage, error) {
	body, err := json.Marshal(r)
	if err != nil {
		return wire.KVPage{}, err
	}
	return Decoded[wire.KVPage](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListKvWithBody(ctx, JSONType, bytes.NewReader(body))
	}))
}

// KVNamespaces lists the namespaces that have keys.
func (c *Routes) KVNamespaces(ctx context.Context) (wire.KVNamespaceList, error) {
	return Decoded[wire.KVNamespaceList](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListKvNamespaces(ctx)
	}))
}

// ApplyKV implements Backend.
func (c *SQL) ApplyKV(ctx context.Context, op KVOperation) (wire.KVResult, error) {
	if op.Op == "get" {
		return c.getKV(ctx, op.Namespace, op.Key)
	}
	operations, err := json.Marshal([]KVOperation{op})
	if err != nil {
		return wire.KVResult{}, err
	}
	var results []byte
	err = c.write(ctx, op.retryPolicy(), func() (err error) {
		results, err = c.Queries.ApplyKV(ctx, operations, nil)
		return err
	})
	return onlyResult(Decoded[[]wire.KVResult](results, err))
}

// getKV reads a key as the first row of its own prefix, because queen_reader may not call kv_apply_v1.
func (c *SQL) getKV(ctx context.Context, namespace, key string) (wire.KVResult, error) {
	page, err := c.ListKV(ctx, wire.KVListRequest{Namespace: namespace, Prefix: key, Limit: new(int32(1))})
	result := wire.KVResult{Op: "get", Key: key, Found: new(len(page.Rows) == 1 && page.Rows[0].Key == key)}
	if *result.Found {
		row := page.Rows[0]
		result.Value, result.Version, result.ExpiresAt, result.UpdatedAt = row.Value, &row.Version, row.ExpiresAt, &row.UpdatedAt
	}
	return result, err
}
