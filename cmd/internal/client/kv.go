package client

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
)

// KVStore is the key-value part of Client.
type KVStore interface {
	// ApplyKV executes one operation. A write is not repeated if it may have committed.
	ApplyKV(ctx context.Context, op KVOperation) (wire.KVResult, error)
	// ListKV returns a page of keys.
	ListKV(ctx context.Context, r wire.KVListRequest) (wire.KVPage, error)
	// KVNamespaces lists the namespaces that have keys.
	KVNamespaces(ctx context.Context) (wire.KVNamespaceList, error)
}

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

// decodeKV parses the response of a call, unless the call failed.
func decodeKV[T any](body []byte, err error) (T, error) {
	var value T
	if err == nil {
		err = Decode(body, &value)
	}
	return value, err
}

// ApplyKV implements Client.
func (c *HTTP) ApplyKV(ctx context.Context, op KVOperation) (wire.KVResult, error) {
	body, err := json.Marshal([]KVOperation{op})
	if err != nil {
		return wire.KVResult{}, err
	}
	response, err := decodeKV[wire.KVResponse](c.Call(ctx, op.retryPolicy(), func(ctx context.Context) (*http.Response, error) {
		return c.ApplyKvWithBody(ctx, JSONType, bytes.NewReader(body))
	}))
	return onlyResult(response.Results, err)
}

// ListKV implements Client.
func (c *HTTP) ListKV(ctx context.Context, r wire.KVListRequest) (wire.KVPage, error) {
	body, err := json.Marshal(r)
	if err != nil {
		return wire.KVPage{}, err
	}
	return decodeKV[wire.KVPage](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListKvWithBody(ctx, JSONType, bytes.NewReader(body))
	}))
}

// KVNamespaces implements Client.
func (c *HTTP) KVNamespaces(ctx context.Context) (wire.KVNamespaceList, error) {
	return decodeKV[wire.KVNamespaceList](c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListKvNamespaces(ctx)
	}))
}

// ApplyKV implements Client.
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
	return onlyResult(decodeKV[[]wire.KVResult](results, err))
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

// ListKV implements Client.
func (c *SQL) ListKV(ctx context.Context, r wire.KVListRequest) (wire.KVPage, error) {
	var page []byte
	err := c.Run(ctx, RetryIdempotent, func() (err error) {
		page, err = c.Queries.GetKVPage(ctx, db.GetKVPageParams{
			Namespace: r.Namespace, Prefix: r.Prefix, After: r.After, MaxRows: r.Limit, KeysOnly: r.KeysOnly, IncludeExpired: r.IncludeExpired,
		})
		return err
	})
	return decodeKV[wire.KVPage](page, err)
}

// KVNamespaces implements Client.
func (c *SQL) KVNamespaces(ctx context.Context) (wire.KVNamespaceList, error) {
	list := wire.KVNamespaceList{Namespaces: []wire.KVNamespace{}}
	err := c.Run(ctx, RetryIdempotent, func() error {
		rows, err := c.Queries.ListKVNamespaces(ctx, nil)
		for _, row := range rows {
			list.Namespaces = append(list.Namespaces, wire.KVNamespace(row))
		}
		return err
	})
	return list, err
}
