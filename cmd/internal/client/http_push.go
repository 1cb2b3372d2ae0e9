package client

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
)

// push encodes the body itself, because the generated client would compact and escape payloads.
func (c *HTTP) push(ctx context.Context, policy RetryPolicy, items []PushItem) ([]byte, error) {
	text := PushBody(items)
	return c.Call(ctx, policy, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(withGrace(ctx, responseGrace), JSONType, bytes.NewReader(text))
	})
}

// Push implements Backend.
func (c *HTTP) Push(ctx context.Context, items []PushItem) ([]PushResult, error) {
	body, err := c.push(ctx, pushRetryPolicy(items), items)
	if err != nil {
		return nil, fmt.Errorf("push: %w", err)
	}
	var results []PushResult
	if err := Decode(body, &results); err != nil {
		return nil, fmt.Errorf("push: %w", err)
	}
	return results, CheckResultCount(len(items), len(results))
}

// pushRetryPolicy allows a retry after a lost response only if every item has an ID.
func pushRetryPolicy(items []PushItem) RetryPolicy {
	for _, it := range items {
		if it.TransactionID == "" {
			return RetryUnsent
		}
	}
	return RetryIdempotent
}

// PushBody encodes a push request without changing the payloads.
func PushBody(items []PushItem) []byte {
	var b bytes.Buffer
	b.WriteString(`{"items":[`)
	for i, it := range items {
		if i > 0 {
			b.WriteByte(',')
		}
		b.WriteString(`{"queue":`)
		b.Write(JSONText(it.Queue))
		b.WriteString(`,"partition":`)
		b.Write(JSONText(it.Partition))
		if it.TransactionID != "" {
			b.WriteString(`,"transactionId":`)
			b.Write(JSONText(it.TransactionID))
		}
		if it.Key != "" {
			b.WriteString(`,"key":`)
			b.Write(JSONText(it.Key))
		}
		if len(it.Headers) > 0 {
			b.WriteString(`,"headers":`)
			b.Write(encodeHeaders(it.Headers))
		}
		b.WriteString(`,"payload":`)
		b.Write(it.Payload)
		b.WriteByte('}')
	}
	b.WriteString(`]}`)
	return b.Bytes()
}
