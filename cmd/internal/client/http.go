package client

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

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

// HTTP implements Client over the HTTP API. It reads the generated client's raw responses, so that
// payloads are unchanged, and does its own retries.
type HTTP struct {
	*regent.Client
	base  *url.URL
	http  *http.Client
	retry Retrier
	// current is set once the server is known to support headers and onlyGroup.
	current atomic.Bool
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

// StatusError is a non-2xx response.
type StatusError struct {
	Status     int
	code       string // for example QN400
	text       string
	result     string // of a replay that was rejected
	reason     string // of a key-value or timer error
	retryAfter time.Duration
}

// Error returns a stored function's message unchanged, as over SQL. Other errors include the
// status.
func (e *StatusError) Error() string {
	if e.Status < 500 && (strings.HasPrefix(e.code, "QN4") || e.reason != "") {
		return e.text
	}
	return fmt.Sprintf("server returned %d: %s", e.Status, e.text)
}

// ExitCode returns the exit code for the error.
func (e *StatusError) ExitCode() int {
	switch {
	case e.Status == http.StatusUnauthorized, e.Status == http.StatusForbidden:
		return term.ExitAuth
	case e.Status == http.StatusTooManyRequests, e.Status >= 500:
		return term.ExitServer
	}
	return term.ExitUser
}

// retry: 503 and 429 promise that nothing was committed, unless the reason says otherwise.
func (e *StatusError) retry() (later, unsent bool) {
	refused := e.Status == http.StatusServiceUnavailable || e.Status == http.StatusTooManyRequests
	return refused, refused && e.reason != "kv_outcome_unknown"
}

func (e *StatusError) retryAfterHint() time.Duration { return e.retryAfter }

// NetworkError is a call without a response.
type NetworkError struct {
	Err     error
	address string // set if the connection could not be established
}

// Error implements error.
func (e *NetworkError) Error() string { return e.Err.Error() }

// Unwrap returns the cause.
func (e *NetworkError) Unwrap() error { return e.Err }

// ExitCode returns the exit code for the error.
func (e *NetworkError) ExitCode() int                 { return term.ExitServer }
func (e *NetworkError) retryAfterHint() time.Duration { return 0 }

func (e *NetworkError) retry() (later, unsent bool) {
	var op *net.OpError
	return true, errors.As(e.Err, &op) && op.Op == "dial"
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

// NonEmpty returns a slice containing name, or nil if name is empty.
func NonEmpty(name string) []string {
	if name == "" {
		return nil
	}
	return []string{name}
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

// wrapNetworkError wraps err and records the address if dialing failed.
func (c *HTTP) wrapNetworkError(err error) error {
	failed := &NetworkError{Err: err}
	if _, unsent := failed.retry(); unsent {
		failed.address = c.base.Redacted()
	}
	return failed
}

// NewStatusError parses an error response.
func NewStatusError(status int, retryAfter string, body []byte) *StatusError {
	e := &StatusError{Status: status, text: http.StatusText(status)}
	var output struct {
		Error  string `json:"error"`
		Code   string `json:"code"`
		Result string `json:"result"`
		Reason string `json:"reason"`
		Detail string `json:"detail"`
	}
	if json.Unmarshal(body, &output) == nil && output.Error != "" {
		e.text, e.code, e.result, e.reason = cmp.Or(output.Detail, output.Error), output.Code, output.Result, output.Reason
	} else if text := term.OneLine(strings.TrimSpace(string(body)), 200); text != "" {
		e.text = text
	}
	if s, err := strconv.Atoi(retryAfter); err == nil {
		e.retryAfter = min(time.Duration(max(s, 0))*time.Second, maxBackoff)
	}
	return e
}

// Decode parses a response. Invalid JSON is a server error.
func Decode(body []byte, into any) error {
	if err := json.Unmarshal(body, into); err != nil {
		return term.WithCode(term.ExitServer, fmt.Errorf("read response: %w", err))
	}
	return nil
}

// push encodes the body itself, because the generated client would compact and escape payloads.
func (c *HTTP) push(ctx context.Context, policy RetryPolicy, items []PushItem) ([]byte, error) {
	text := PushBody(items)
	hasHeaders := slices.ContainsFunc(items, func(it PushItem) bool { return len(it.Headers) > 0 })
	return c.sendMessages(ctx, policy, hasHeaders, func(ctx context.Context) (*http.Response, error) {
		return c.PushWithBody(withGrace(ctx, responseGrace), JSONType, bytes.NewReader(text))
	})
}

// Push implements Client.
func (c *HTTP) Push(ctx context.Context, items []PushItem) ([]PushResult, error) {
	body, err := c.push(ctx, pushRetryPolicy(items), items)
	if err != nil {
		return nil, fmt.Errorf("push: %w", err)
	}
	var results []PushResult
	if err := Decode(body, &results); err != nil {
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

// JSONText encodes s as a JSON string.
func JSONText(s string) []byte {
	text, _ := json.Marshal(s) // a string always has a JSON form
	return text
}

// Pop implements Client.
func (c *HTTP) Pop(ctx context.Context, req PopRequest) ([]Message, error) {
	if err := CheckPathNames(append(NonEmpty(req.Partition), req.Queue)...); err != nil {
		return nil, err
	}
	params := popParams(req)
	body, err := c.callFor(ctx, max(CallTimeout, req.Wait+PollMargin), RetryUnsent, func(ctx context.Context) (*http.Response, error) {
		if req.Partition == "" {
			return c.PopQueue(ctx, req.Queue, params)
		}
		return c.PopPartition(ctx, req.Queue, req.Partition, (*rest.PopPartitionParams)(params))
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

func popParams(req PopRequest) *rest.PopQueueParams {
	wait := req.Wait > 0
	p := &rest.PopQueueParams{Batch: &req.Batch, Wait: &wait, ConsumerGroup: Optional(req.Group),
		SubscriptionMode: Optional(req.Mode), SubscriptionFrom: Optional(req.From)}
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

// seconds rounds up, so that a short time never becomes "none".
func seconds(d time.Duration) int {
	return int((d + time.Second - 1) / time.Second)
}

// Ack implements Client.
func (c *HTTP) Ack(ctx context.Context, group string, items []AckItem) ([]AckResult, error) {
	request := rest.AckBatchRequest{ConsumerGroup: Optional(group), Acknowledgments: make([]rest.AckItem, len(items))}
	for i, it := range items {
		request.Acknowledgments[i] = rest.AckItem{TransactionID: &it.TransactionID, PartitionID: &it.PartitionID,
			Status: &it.Status, LeaseID: Optional(it.LeaseID), Error: it.Error, RetryAfterMs: it.RetryAfterMs}
	}
	body, err := c.Call(ctx, ackRetryPolicy(items), func(ctx context.Context) (*http.Response, error) { return c.AckBatch(ctx, request) })
	if err != nil {
		return nil, fmt.Errorf("ack: %w", err)
	}
	var results []AckResult
	if err := Decode(body, &results); err != nil {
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

// Optional returns a pointer to s, or nil if s is empty.
func Optional(s string) *string {
	if s == "" {
		return nil
	}
	return &s
}

// Queues implements Client.
func (c *HTTP) Queues(ctx context.Context) (json.RawMessage, error) {
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) { return c.ListQueues(ctx, &rest.ListQueuesParams{}) })
	if err != nil {
		return nil, fmt.Errorf("list queues: %w", err)
	}
	return body, nil
}

// Queue implements Client.
func (c *HTTP) Queue(ctx context.Context, name string) (json.RawMessage, error) {
	return c.ofQueue(ctx, "show", name, func(ctx context.Context) (*http.Response, error) { return c.GetQueue(ctx, name) })
}

// RetentionPreview implements Client.
func (c *HTTP) RetentionPreview(ctx context.Context, name string) (json.RawMessage, error) {
	return c.ofQueue(ctx, "preview", name, func(ctx context.Context) (*http.Response, error) { return c.GetRetentionPreview(ctx, name) })
}

// ofQueue sends a request about a queue and maps 404 to ErrNoQueue.
func (c *HTTP) ofQueue(ctx context.Context, verb, name string, send send) (json.RawMessage, error) {
	if err := CheckPathNames(name); err != nil {
		return nil, err
	}
	body, err := c.Call(ctx, RetryIdempotent, send)
	var status *StatusError
	switch {
	case errors.As(err, &status) && status.Status == http.StatusNotFound:
		return nil, noQueueError(name)
	case err != nil:
		return nil, fmt.Errorf("%s %q: %w", verb, name, err)
	}
	return body, nil
}

// Configure encodes the body itself, because the generated types cannot send the null that resets
// an option.
func (c *HTTP) Configure(ctx context.Context, req ConfigureRequest) (json.RawMessage, error) {
	payload, err := json.Marshal(req)
	if err != nil {
		return nil, fmt.Errorf("configure %q: %w", req.Queue, err)
	}
	body, err := c.Call(ctx, RetryIdempotent, func(ctx context.Context) (*http.Response, error) {
		return c.ConfigureQueueWithBody(ctx, JSONType, bytes.NewReader(payload))
	})
	if err != nil {
		return nil, fmt.Errorf("configure %q: %w", req.Queue, err)
	}
	return body, nil
}

// DeleteQueue implements Client.
func (c *HTTP) DeleteQueue(ctx context.Context, name string) (json.RawMessage, error) {
	if err := CheckPathNames(name); err != nil {
		return nil, err
	}
	body, err := c.Call(ctx, RetryUnsent, func(ctx context.Context) (*http.Response, error) { return c.Client.DeleteQueue(ctx, name) })
	if err != nil {
		return nil, fmt.Errorf("delete %q: %w", name, err)
	}
	return body, nil
}

// Close implements Client.
func (c *HTTP) Close() { c.http.CloseIdleConnections() }
