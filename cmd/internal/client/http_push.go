package client

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
)

// Push implements Backend. It encodes the body itself, because the generated client would compact and escape payloads.
func (c *HTTP) Push(ctx context.Context, items []PushItem) ([]PushResult, error) {
	text := PushBody(items)
	results, err := Decoded[[]PushResult](c.Call(ctx, pushRetryPolicy(items), func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(withGrace(ctx), JSONType, bytes.NewReader(text))
	}))
	if err != nil {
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
