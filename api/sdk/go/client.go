// Package regent is the Go client for Regent. It provides tasks, typed messages, batching, retries
// and a consume loop on top of package rest, which is generated from the OpenAPI document and
// covers every route.
package regent

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"regent.local/regent/api/sdk/go/internal/capture"
	"regent.local/regent/api/sdk/go/rest"
)

// Client calls one Regent server. It is safe for concurrent use. The embedded client has a
// method for every route; those methods do not retry.
type Client struct {
	*rest.ClientWithResponses
	tries      int // 0 unless WithTries is used
	timeout    time.Duration
	checks     *checks       // nil unless the client comes from New
	middleware *middleware   // likewise
	shared     *sharedPushes // likewise
	store      capture.Store // nil unless the client is captured
}

// checks records what a client has found out about its server.
type checks struct {
	slashes atomic.Bool // no proxy decodes the slashes in paths

	definitions sync.Map // the time.Time at which the definition of each task's queue was last sent, by name
}

type settings struct {
	options    []rest.ClientOption
	tries      int
	timeout    time.Duration
	middleware middleware
	store      capture.Store
}

// Option configures a Client.
type Option func(*settings)

// WithToken sends a bearer token, a JWT or an API key, with every call.
func WithToken(token string) Option {
	return func(s *settings) {
		s.options = append(s.options, rest.WithRequestEditorFn(func(_ context.Context, r *http.Request) error {
			r.Header.Set("Authorization", "Bearer "+strings.TrimSpace(token)) // a file of secrets leaves a line break
			return nil
		}))
	}
}

// WithHTTPClient replaces the default client, which has the settings of http.DefaultTransport and
// keeps more idle connections. The client's timeout must be longer than Consumer.Wait.
func WithHTTPClient(c *http.Client) Option {
	return func(s *settings) {
		s.options = append(s.options, rest.WithHTTPClient(c))
		s.store, _ = orZero(c).Transport.(capture.Store)
	}
}

// WithTries limits the attempts at a request that fails with a transient error. By default
// Consume has no limit, and other calls make 8.
func WithTries(n int) Option {
	return func(s *settings) { s.tries = max(n, 1) }
}

// defaultTimeout limits each attempt at a request.
const defaultTimeout = 90 * time.Second

// WithTimeout limits each attempt at a request, in addition to the wait of a stream's pop. The default is 90 seconds.
// It does not apply to Consume, which allows a minute, or to the methods of the embedded client.
func WithTimeout(d time.Duration) Option {
	return func(s *settings) { s.timeout = max(d, 0) }
}

// New returns a client for the server at url, such as http://localhost:6632. It does not
// connect. Before its first request, the client reads the server's release from /livez. While the
// server is older than the client, each call fails with an *Error whose Code is CodeUnsupported.
func New(url string, options ...Option) (*Client, error) {
	s := settings{options: []rest.ClientOption{rest.WithHTTPClient(&http.Client{Transport: defaultTransport{}})}}
	for _, option := range options {
		option(&s)
	}
	c := &Client{tries: s.tries, timeout: s.timeout, checks: new(checks), middleware: &s.middleware, store: s.store}
	generated, err := rest.NewClientWithResponses(url, append(s.options, rest.WithRequestEditorFn(c.guardSlashes))...)
	if err != nil {
		return nil, err
	}
	plain := generated.ClientInterface.(*rest.Client)
	plain.Client = &releaseGuard{server: plain.Server, next: plain.Client}
	c.ClientWithResponses = generated
	c.shared = newSharedPushes(c)
	if c.isCaptured() {
		c.store.Connect(c.prepareCaptured)
	}
	return c, nil
}

// once returns a copy of c that does not retry, for a caller that does.
func (c *Client) once() *Client {
	copied := *c
	copied.tries = 1
	return &copied
}

// Error is an error response from the server.
type Error struct {
	// Status is the HTTP status.
	Status int
	// Code is a stable identifier such as QN404.
	Code string
	// Text describes the error and names the invalid field, if any.
	Text string
	// Retryable reports whether the same request may succeed later.
	Retryable bool

	after        time.Duration
	invalid      string // the field or option that the server names
	proxyRefusal bool
	isRegents    bool // it is not the response of a proxy
}

func (e *Error) Error() string { return fmt.Sprintf("%s (%d %s)", e.Text, e.Status, e.Code) }

// Check returns nil for a successful response and an *Error for any other. Use it with the
// methods of the embedded client: Check(r.HTTPResponse, r.Body).
func Check(r *http.Response, body []byte) error {
	if r.StatusCode >= 200 && r.StatusCode < 300 {
		return nil
	}
	var response struct {
		Error     string
		Detail    string
		Code      string
		Invalid   string
		Retryable *bool
	}
	if json.Unmarshal(body, &response) != nil || response.Error == "" {
		response.Error = http.StatusText(r.StatusCode)
	}
	seconds, _ := strconv.Atoi(r.Header.Get("Retry-After"))
	retryable := r.StatusCode == http.StatusServiceUnavailable || r.StatusCode == http.StatusTooManyRequests
	if response.Retryable != nil {
		retryable = *response.Retryable
	}
	err := &Error{Status: r.StatusCode, Code: response.Code, Text: cmp.Or(response.Detail, response.Error), Retryable: retryable, after: time.Duration(seconds) * time.Second}
	err.invalid = response.Invalid
	// The error of a mock, or one whose header a proxy has removed, is recognized by its body.
	err.isRegents = r.Header.Get(releaseHeader) != "" || response.Retryable != nil || strings.HasPrefix(response.Code, "QN")
	// Too large a request must shrink, whoever says so.
	err.proxyRefusal = !err.isRegents && rejected(err) && r.StatusCode != http.StatusRequestEntityTooLarge
	return err
}
