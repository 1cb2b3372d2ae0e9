package client

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"strings"

	"regent.local/regent/api/sdk/go/rest"
)

// Pop implements Backend.
func (c *HTTP) Pop(ctx context.Context, req PopRequest) ([]Message, error) {
	if err := c.CheckPathNames(append(NonEmpty(req.Partition), req.Queue)...); err != nil {
		return nil, err
	}
	params := popParams(req)
	body, err := c.callFor(ctx, max(CallTimeout, req.Wait+PollMargin), RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		if req.Partition == "" {
			return c.PopQueue(ctx, req.Queue, params, sendOnce)
		}
		return c.PopPartition(ctx, req.Queue, req.Partition, (*rest.PopPartitionParams)(params), sendOnce)
	})
	if err != nil {
		return nil, fmt.Errorf("pop from %q: %w", req.Queue, err)
	}
	if len(body) == 0 {
		return nil, nil
	}
	var response struct {
		Messages []Message `json:"messages"`
	}
	if err := Decode(body, &response); err != nil {
		return nil, fmt.Errorf("pop from %q: %w", req.Queue, err)
	}
	for i := range response.Messages {
		response.Messages[i].Queue = req.Queue
	}
	return response.Messages, nil
}

// sendOnce keeps net/http from repeating a GET after a lost response, which it does on a reused connection unless the
// request has a body. The lost pop may have leased or acknowledged messages.
func sendOnce(_ context.Context, r *http.Request) error {
	r.Body = io.NopCloser(strings.NewReader(""))
	return nil
}

func popParams(req PopRequest) *rest.PopQueueParams {
	wait := req.Wait > 0
	host, _ := os.Hostname() // without it, the process id still helps
	p := &rest.PopQueueParams{Batch: &req.Batch, Wait: &wait, ConsumerGroup: Optional(req.Group),
		SubscriptionMode: Optional(req.Mode), SubscriptionFrom: Optional(req.From), Worker: new(fmt.Sprintf("%s:%d", host, os.Getpid()))}
	if wait {
		ms := int(req.Wait.Milliseconds())
		p.Timeout = &ms
	}
	if req.Partitions != 1 && req.Partition == "" {
		p.Partitions = &req.Partitions
	}
	if req.Lease > 0 {
		s := seconds(req.Lease)
		p.LeaseSeconds = &s
	}
	if req.AutoAck {
		p.AutoAck = &req.AutoAck
	}
	return p
}
