package client

import (
	"bytes"
	"context"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/api/wire"
)

// ScheduleTimer implements Backend.
func (c *HTTP) ScheduleTimer(ctx context.Context, t NewTimer) (TimerResult, error) {
	var headers *wire.Headers
	if len(t.Headers) > 0 {
		headers = &t.Headers
	}
	op := wire.TimerOperation{
		Op: "schedule", Queue: t.Queue, TimerKey: t.Key, Partition: Optional(t.Partition), Txn: Optional(t.TransactionID),
		Payload: new(base64.StdEncoding.EncodeToString(t.Payload)), Headers: headers,
	}
	if t.At != nil {
		op.DeliverAt = new(t.At.UTC().Format(time.RFC3339Nano))
	} else {
		op.DelayMs = new(t.Delay.Seconds() * 1000)
	}
	return c.applyTimer(ctx, op)
}

// DeleteTimer implements Backend.
func (c *HTTP) DeleteTimer(ctx context.Context, queue, key string) (TimerResult, error) {
	return c.applyTimer(ctx, wire.TimerOperation{Op: "cancel", Queue: queue, TimerKey: key})
}

func (c *HTTP) applyTimer(ctx context.Context, op wire.TimerOperation) (TimerResult, error) {
	response, err := Decoded[wire.TimersResponse](c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		request, err := json.Marshal(wire.TimersRequest{Operations: []wire.TimerOperation{op}})
		if err != nil {
			return nil, err
		}
		return c.ApplyTimersWithBody(ctx, JSONType, bytes.NewReader(request))
	}))
	if err == nil {
		err = CheckResultCount(1, len(response.Results))
	}
	if err != nil {
		return TimerResult{}, fmt.Errorf("%s timer: %w", op.Op, err)
	}
	return response.Results[0], nil
}

// Timer returns a pending timer with its payload and headers, or nil.
func (c *Routes) Timer(ctx context.Context, queue, key string) (*Timer, error) {
	type timerResponse struct {
		Timer
		Found   bool
		Payload []byte
	}
	response, err := Decoded[timerResponse](c.request(ctx, "show timer", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.GetTimer(ctx, c.segment(queue), c.segment(key))
	}, queue, key))
	if err != nil || !response.Found {
		return nil, err
	}
	response.Data = response.Payload
	return &response.Timer, nil
}

// Timers returns up to limit timers in key order, without payloads. limit is at most MaxPage.
func (c *Routes) Timers(ctx context.Context, queue, prefix, after string, limit int) ([]Timer, error) {
	params := &rest.ListTimersParams{Prefix: Optional(prefix), After: Optional(after), Limit: new(int64(limit))}
	page, err := Decoded[struct{ Rows []Timer }](c.request(ctx, "list timers", RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ListTimers(ctx, c.segment(queue), params)
	}, queue))
	return page.Rows, err
}
