package client

import (
	"context"
	"fmt"
	"net/http"

	"regent.local/regent/api/sdk/go/rest"
)

// Ack implements Backend.
func (c *HTTP) Ack(ctx context.Context, group string, items []AckItem) ([]AckResult, error) {
	request := rest.AckBatchRequest{ConsumerGroup: Optional(group), Acknowledgments: make([]rest.AckItem, len(items))}
	for i, it := range items {
		request.Acknowledgments[i] = rest.AckItem{TransactionID: &it.TransactionID, PartitionID: &it.PartitionID,
			Status: &it.Status, LeaseID: Optional(it.LeaseID), Error: it.Error, RetryAfterMs: it.RetryAfterMs}
	}
	results, err := Decoded[[]AckResult](c.Call(ctx, ackRetryPolicy(items), func(ctx context.Context) (*http.Response, error) {
		return c.AckBatch(ctx, request)
	}))
	if err != nil {
		return nil, fmt.Errorf("ack: %w", err)
	}
	return results, CheckResultCount(len(items), len(results))
}

// ackRetryPolicy allows a retry after a lost response only for completions. A failure could be
// counted twice.
func ackRetryPolicy(items []AckItem) RetryPolicy {
	for _, it := range items {
		if it.Status != "completed" {
			return RetryUnsent
		}
	}
	return RetryIdempotent
}
