package client

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"time"

	regent "regent.local/regent/api/sdk/go"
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

// HTTP implements Client over the HTTP API. It reads the generated client's raw responses, so that
// payloads are unchanged, and does its own retries.
type HTTP struct {
	*regent.Client
	base  *url.URL
	http  *http.Client
	retry Retrier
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
	return &HTTP{Client: sdk, base: u, http: plain, retry: retry}, nil
}

// send makes one request with the generated client.
type send func(ctx context.Context) (*http.Response, error)

// Call returns the body of a 2xx response, empty for 204.
func (c *HTTP) Call(ctx context.Context, policy RetryPolicy, send send) ([]byte, error) {
	return c.callFor(ctx, CallTimeout, policy, send)
}

// callFor is Call with a custom timeout.
func (c *HTTP) callFor(ctx context.Context, timeout time.Duration, policy RetryPolicy, send send) (body []byte, err error) {
	err = c.retry.do(ctx, policy, func() error {
		body, err = c.once(ctx, timeout, send)
		return err
	})
	return body, err
}

func (c *HTTP) once(ctx context.Context, timeout time.Duration, send send) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	resp, err := send(ctx)
	if refusal, ok := errors.AsType[*regent.Error](err); ok { // the server is older than this program
		return nil, term.WithCode(term.ExitServer, errors.New(refusal.Text))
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
		return nil, NewStatusError(resp.StatusCode, resp.Header.Get("Retry-After"), body)
	}
	return body, nil
}

// CheckPathNames rejects empty and dot names, which would resolve to another route.
func CheckPathNames(names ...string) error {
	for _, name := range names {
		if name == "" || name == "." || name == ".." {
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

// Close implements Client.
func (c *HTTP) Close() { c.http.CloseIdleConnections() }
