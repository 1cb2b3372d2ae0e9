package bench

import (
	"bytes"
	"context"
	"fmt"
	"net/http"
	"net/url"
	"time"

	"regent.local/regent/cmd/internal/client"
	"regent.local/regent/cmd/internal/target"
)

// loadClient is one kept connection to an HTTP API, for one goroutine of a load generator. It uses no proxy and no
// compression, and follows no redirect.
type loadClient struct {
	transport http.Transport
	base      string
	header    http.Header
	answer    bytes.Buffer
}

func newLoadClient(base, token string) (*loadClient, error) {
	u, err := url.Parse(base)
	if err != nil || u.Host == "" || u.Scheme != "http" && u.Scheme != "https" {
		return nil, fmt.Errorf("--url is not an address like %s", target.DefaultURL)
	}
	header := http.Header{"Content-Type": {client.JSONType}}
	if token != "" {
		header.Set("Authorization", "Bearer "+token)
	}
	return &loadClient{transport: http.Transport{DisableCompression: true}, base: u.JoinPath("/").String(), header: header}, nil
}

// send returns the body of a 2xx response, which is valid until the next call. The path is escaped and has no leading
// slash. A call that is under way does not end with ctx.
func (c *loadClient) send(ctx context.Context, method, path string, body []byte, timeout time.Duration) ([]byte, error) {
	if err := ctx.Err(); err != nil {
		return nil, err
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), timeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, method, c.base+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	request.Header = c.header
	response, err := c.transport.RoundTrip(request)
	if err != nil {
		return nil, &client.NetworkError{Err: err}
	}
	defer response.Body.Close()
	c.answer.Reset()
	if _, err := c.answer.ReadFrom(response.Body); err != nil {
		return nil, &client.NetworkError{Err: err}
	}
	if response.StatusCode >= http.StatusMultipleChoices {
		return nil, client.NewStatusError(response.StatusCode, response.Header.Get("Retry-After"), c.answer.Bytes())
	}
	return c.answer.Bytes(), nil
}

func (c *loadClient) Close() error {
	c.transport.CloseIdleConnections()
	return nil
}
