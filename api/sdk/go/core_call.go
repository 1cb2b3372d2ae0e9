package regent

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"iter"
	"net/http"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// maxPreallocation limits the memory that a Content-Length header reserves.
const maxPreallocation = 32 << 20

// call sends a request, repeats it after the errors that retryable accepts, and decodes the response.
func call[R any](ctx context.Context, c *Client, retryable func(error) bool, send func(context.Context) (*http.Response, error)) (result R, err error) {
	var body []byte
	err = c.retry(ctx, retryable, func() (err error) {
		ctx, cancel := c.attempt(ctx)
		defer cancel()
		body, err = readBody(send(ctx))
		return err
	})
	if err != nil || len(body) == 0 {
		return result, err
	}
	if err := json.Unmarshal(body, &result); err != nil { // it can have the values of keys, or the state of a stream
		return result, undecodableError{"response", err, describeMismatch[R](err)}
	}
	return result, nil
}

// attempt returns the context of one attempt at a request.
func (c *Client) attempt(ctx context.Context) (context.Context, context.CancelFunc) {
	return context.WithTimeout(context.WithValue(ctx, handWritten{}, true), cmp.Or(c.timeout, defaultTimeout))
}

// bodyRoute is a generated method whose name ends in WithBody.
type bodyRoute func(ctx context.Context, contentType string, body io.Reader, editors ...rest.RequestEditorFn) (*http.Response, error)

// post is call for a request whose body has an application's text.
func post[R any](ctx context.Context, c *Client, retryable func(error) bool, route bodyRoute, body any) (result R, err error) {
	text, err := encodeJSON(body)
	if err != nil {
		return result, fmt.Errorf("encode request: %w", err)
	}
	return call[R](ctx, c, retryable, func(ctx context.Context) (*http.Response, error) {
		return route(ctx, "application/json", bytes.NewReader(text))
	})
}

// storedJSON accepts what payloads may contain.
var storedJSON = jsonv2.JoinOptions(jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))

// receive decodes the response to one request, and returns the zero value for an empty one. It uses
// a faster decoder than call, with different rules, so R must not contain an application's types.
func receive[R any](r *http.Response, err error) (result R, _ error) {
	body, err := readBody(r, err)
	if err != nil || len(body) == 0 {
		return result, err
	}
	if err := jsonv2.Unmarshal(body, &result, storedJSON); err != nil {
		return result, fmt.Errorf("decode response: %w", err)
	}
	if popped, ok := any(&result).(*rest.PopResponse); ok {
		err = restoreWhitespace(popped.Messages, body)
	}
	return result, err
}

// readBody returns the body of a successful response, which is empty only for the status 204, and an error for any other.
func readBody(r *http.Response, err error) ([]byte, error) {
	if err != nil {
		return nil, err
	}
	defer r.Body.Close()
	body := bytes.NewBuffer(make([]byte, 0, min(max(r.ContentLength, 0), maxPreallocation)+bytes.MinRead))
	if _, err := body.ReadFrom(r.Body); err != nil {
		return nil, err
	}
	if err := Check(r, body.Bytes()); err != nil {
		return nil, err
	}
	return body.Bytes(), nil
}

// postOne is post for a batch of one operation.
func postOne[R any](ctx context.Context, c *Client, retryable func(error) bool, route bodyRoute, operation any) (result R, err error) {
	response, err := post[struct{ Results []R }](ctx, c, retryable, route, map[string][]any{"operations": {operation}})
	if err != nil || len(response.Results) != 1 {
		return result, cmp.Or(err, error(foreign(http.StatusOK)))
	}
	return response.Results[0], nil
}

// rateLimited accepts the only error after which a write is known not to have committed.
func rateLimited(err error) bool { return hasStatus(err, http.StatusTooManyRequests) }

func hasStatus(err error, status int) bool {
	response, ok := errors.AsType[*Error](err)
	return ok && response.Status == status
}

// pages yields the rows of all pages of a listing. An error ends the sequence.
func pages[R any](ctx context.Context, c *Client, send func(ctx context.Context, after *string) (*http.Response, error)) iter.Seq2[R, error] {
	type page struct {
		Rows      []R
		NextAfter *string
	}
	return func(yield func(R, error) bool) {
		var after *string
		for {
			p, err := call[page](ctx, c, transient, func(ctx context.Context) (*http.Response, error) { return send(ctx, after) })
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
