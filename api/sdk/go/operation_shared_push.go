package regent

import (
	"context"
	"net/http"
	"net/http/httptrace"
	"time"

	"regent.local/regent/api/sdk/go/rest"
)

// Concurrent pushes of single messages share requests. The TypeScript and Python clients follow the same rules:
//
//   - Only messages for the same queue and partition share one, because the server makes those wait for each other
//     anyway. They have no key and a generated ID, so they cannot select another partition or be duplicates of each other.
//   - Only a first attempt is shared. Retries are the caller's own, with its context and its limits.
//   - If the request is refused, each caller repeats it for its own message, and so gets the error that it would have got.
const (
	// sharedLinger is how long a push may wait for the request in flight. It is enough for the callers of one response to
	// send their next messages together. A longer wait would make them miss the server's next commit.
	sharedLinger = time.Millisecond
	// sharedMessages is the number at which a request is sent.
	sharedMessages = 500
)

// collectedPush is a message of a Batcher or a shared push.
type collectedPush = collected[rest.PushItem, rest.PushResult]

// sharedPushes belongs to one call of New.
type sharedPushes struct {
	collector[rest.PushItem, rest.PushResult]
	generated *rest.Client
	editors   int // the number of its request editors that New has added
}

func newSharedPushes(c *Client) *sharedPushes {
	generated := c.ClientInterface.(*rest.Client)
	return &sharedPushes{collector[rest.PushItem, rest.PushResult]{
		atOnce: 1, size: sharedMessages, bytes: sharedBytes, linger: sharedLinger, sizeOf: itemSize, send: c.pushTogether,
	}, generated, len(generated.RequestEditors)}
}

// pushShared makes one attempt at a push of one message.
func (c *Client) pushShared(ctx context.Context, items []rest.PushItem) ([]rest.PushResult, error) {
	if c.shared == nil || itemSize(items[0]) > maxSharedSize || c.mayUseContext(ctx) {
		return c.pushOnce(ctx, items)
	}
	to := destination{items[0].Queue, orZero(items[0].Partition)}
	if c.shared.reserve(to) {
		defer c.shared.finish(to)
		return c.pushOnce(ctx, items)
	}
	result, err := c.shared.push(ctx, to, items[0])
	switch {
	case err == errSendAlone:
		return c.pushOnce(ctx, items)
	case err != nil:
		return nil, err
	}
	return []rest.PushResult{result}, nil
}

// mayUseContext reports whether a request passes through code of the application, which may take credentials or a
// trace from its context.
func (c *Client) mayUseContext(ctx context.Context) bool {
	generated := c.shared.generated
	guard, ok := generated.Client.(*releaseGuard)
	if !ok {
		return true
	}
	client, _ := guard.next.(*http.Client)
	if client == nil || c.ClientInterface != generated || len(generated.RequestEditors) != c.shared.editors || httptrace.ContextClientTrace(ctx) != nil {
		return true
	}
	transport := client.Transport
	if _, ours := transport.(defaultTransport); ours || transport == nil {
		transport = http.DefaultTransport
	}
	_, standard := transport.(*http.Transport)
	return !standard
}

// pushTogether makes one request for the messages of several callers.
func (c *Client) pushTogether(messages []collectedPush) {
	ctx, cancel := c.attempt(context.Background())
	defer cancel()
	sendWanted(ctx, messages, c.pushOnce)
	for i := range messages {
		m := &messages[i]
		m.result.Index = 0
		if m.result.Status == "failed" {
			m.err = errSendAlone
		}
	}
}

// itemSize returns the bytes of an item's payload and headers.
func itemSize(item rest.PushItem) int {
	size := len(item.Payload)
	for name, value := range orZero(item.Headers) {
		size += len(name) + len(value)
	}
	return size
}
