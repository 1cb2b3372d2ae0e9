package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"math"
	"net"
	"net/http"
	"net/url"
	"time"

	"regent.local/regent/api"
	regent "regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/rest"
	"regent.local/regent/cmd/internal/target"
	"regent.local/regent/cmd/internal/term"
)

const (
	// CallTimeout limits one request.
	CallTimeout = 60 * time.Second
	// PollMargin is the time allowed for a long poll beyond its wait.
	PollMargin = 15 * time.Second
	// JSONType is the content type of requests.
	JSONType = "application/json"
)

// Routes calls the routes of the HTTP API. It reads the generated client's raw responses, so that
// payloads are unchanged, and does its own retries.
type Routes struct {
	*rest.ClientWithResponses
	base   *url.URL    // of a server, or nil
	direct *api.Direct // the routes in this process, or nil
	retry  Retrier
}

// HTTP implements Backend with the routes of a server.
type HTTP struct {
	*Routes
	http *http.Client
}

// NewHTTP returns a client for the API at base. It sends no request.
func NewHTTP(base, token string, retry Retrier) (*HTTP, error) {
	u, err := url.Parse(base)
	if err != nil || u.Host == "" || (u.Scheme != "http" && u.Scheme != "https") {
		return nil, fmt.Errorf("--url is not an address like %s", target.DefaultURL)
	}
	plain := &http.Client{Transport: &http.Transport{
		Proxy:               http.ProxyFromEnvironment,
		DialContext:         (&net.Dialer{Timeout: 5 * time.Second}).DialContext,
		MaxIdleConnsPerHost: 64,
		IdleConnTimeout:     30 * time.Second,
	}}
	options := []regent.Option{regent.WithHTTPClient(plain)}
	if token != "" {
		options = append(options, regent.WithToken(token))
	}
	sdk, err := regent.New(base, options...)
	if err != nil {
		return nil, fmt.Errorf("make client: %w", err)
	}
	return &HTTP{&Routes{ClientWithResponses: sdk.ClientWithResponses, base: u, retry: retry}, plain}, nil
}

// IsDirect reports whether the client is connected to the database, and so has no encryption keys.
func (c *Routes) IsDirect() bool { return c.direct != nil }

// send makes one request with the generated client.
type send func(ctx context.Context) (*http.Response, error)

// Call returns the body of a 2xx response, empty for 204.
func (c *Routes) Call(ctx context.Context, policy RetryPolicy, send send) ([]byte, error) {
	return c.callFor(ctx, CallTimeout, policy, send)
}

// request is Call for a request that has the given names in its path. An error of the call begins with what.
func (c *Routes) request(ctx context.Context, what string, policy RetryPolicy, send send, names ...string) (json.RawMessage, error) {
	if err := c.CheckPathNames(names...); err != nil {
		return nil, err
	}
	body, err := c.Call(ctx, policy, send)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", what, err)
	}
	return body, nil
}

// callFor is Call with a custom timeout.
func (c *Routes) callFor(ctx context.Context, timeout time.Duration, policy RetryPolicy, send send) (body []byte, err error) {
	err = c.retry.do(ctx, policy, func() error {
		body, err = c.once(ctx, timeout, send)
		return err
	})
	return body, err
}

func (c *Routes) once(ctx context.Context, timeout time.Duration, send send) ([]byte, error) {
	if c.IsDirect() {
		timeout = math.MaxInt64 // the user's statement timeout applies
	}
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	resp, err := send(ctx)
	if refusal, ok := errors.AsType[*regent.Error](err); ok && refusal.Retryable { // a proxy has responded in place of the server
		return nil, &NetworkError{Err: errors.New(refusal.Text)}
	} else if ok { // the server is older than this program
		return nil, term.WithCode(term.ExitServer, errors.New(refusal.Text))
	}
	if err != nil && c.IsDirect() {
		return nil, &SQLError{Err: err}
	}
	if err != nil {
		return nil, c.wrapNetworkError(err)
	}
	defer resp.Body.Close()
	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return nil, &NetworkError{Err: fmt.Errorf("read response: %w", err)}
	}
	if resp.StatusCode >= 300 {
		refusal := NewStatusError(resp.StatusCode, resp.Header.Get("Retry-After"), body)
		refusal.isDirect = c.IsDirect()
		return nil, refusal
	}
	return body, nil
}

// segment returns what stands for a name in a path.
func (c *Routes) segment(name string) string {
	if c.IsDirect() {
		return c.direct.Segment(name)
	}
	return name
}

// CheckPathNames rejects empty and dot names, which a server would resolve to another route.
func (c *Routes) CheckPathNames(names ...string) error {
	for _, name := range names {
		if at := c.segment(name); at == "" || at == "." || at == ".." {
			return fmt.Errorf("the name %q cannot be used in a URL path; use --dsn", name)
		}
	}
	return nil
}

// Decode parses a response. Invalid JSON is a server error.
func Decode(body []byte, into any) error {
	if err := json.Unmarshal(body, into); err != nil {
		return term.WithCode(term.ExitServer, fmt.Errorf("read response: %w", err))
	}
	return nil
}

// Decoded parses the response of a call, unless the call has failed.
func Decoded[T any](body []byte, err error) (T, error) {
	var value T
	if err == nil {
		err = Decode(body, &value)
	}
	return value, err
}

// Close implements Backend.
func (c *HTTP) Close() { c.http.CloseIdleConnections() }
