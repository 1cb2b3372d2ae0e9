package regent

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"time"
)

// call sends a request, repeats it after the errors that retryable accepts, and decodes the response.
func call[R any](ctx context.Context, c *Client, retryable func(error) bool, send func() (*http.Response, error)) (result R, err error) {
	var body []byte
	err = c.retry(ctx, retryable, func() error {
		r, err := send()
		if err != nil {
			return err
		}
		defer r.Body.Close()
		if body, err = io.ReadAll(r.Body); err != nil {
			return err
		}
		return Check(r, body)
	})
	if err != nil || len(body) == 0 {
		return result, err
	}
	if err := json.Unmarshal(body, &result); err != nil {
		return result, fmt.Errorf("decode response: %w", err)
	}
	return result, nil
}

// callOne is call for a batch of one operation.
func callOne[R any](ctx context.Context, c *Client, retryable func(error) bool, send func() (*http.Response, error)) (result R, err error) {
	response, err := call[struct{ Results [1]R }](ctx, c, retryable, send)
	return response.Results[0], err
}

// rateLimited accepts the only error after which a write is known not to have committed.
func rateLimited(err error) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.Status == http.StatusTooManyRequests
}

// pages yields the rows of all pages of a listing. An error ends the sequence.
func pages[R any](ctx context.Context, c *Client, send func(after *string) (*http.Response, error)) iter.Seq2[R, error] {
	type page struct {
		Rows      []R
		NextAfter *string
	}
	return func(yield func(R, error) bool) {
		var after *string
		for {
			p, err := call[page](ctx, c, transient, func() (*http.Response, error) { return send(after) })
			if err != nil {
				yield(*new(R), err)
				return
			}
			for _, row := range p.Rows {
				if !yield(row, nil) {
					return
				}
			}
			if after = p.NextAfter; after == nil {
				return
			}
		}
	}
}

// wholeSeconds rounds d up.
func wholeSeconds(d time.Duration) int64 {
	if d%time.Second > 0 {
		return int64(d/time.Second) + 1
	}
	return int64(d / time.Second)
}
