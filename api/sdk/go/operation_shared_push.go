package regent

import (
	"context"
	"errors"
	"net/http"
	"net/http/httptrace"
	"sync/atomic"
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
	// A request is sent when it has this many messages or bytes. It stays below the 1 MiB that many proxies allow.
	sharedMessages, sharedBytes = 500, 512 << 10
	// maxSharedSize is the size above which a message gains nothing from sharing.
	maxSharedSize = 64 << 10
)

// errPushAlone is the outcome of a message that needs a request of its own.
var errPushAlone = errors.New("the message must be pushed alone")

// sharedPushes belongs to one call of New.
type sharedPushes struct {
	collector
	generated *rest.Client
	editors   int // the number of its request editors that New has added
}

func newSharedPushes(c *Client) *sharedPushes {
	generated := c.ClientInterface.(*rest.Client)
	return &sharedPushes{collector{
		atOnce: 1, size: sharedMessages, bytes: sharedBytes, linger: sharedLinger, send: c.pushTogether, active: map[destination]*traffic{},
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
	case err == errPushAlone:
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

// pushTogether makes one request for the messages whose callers are still waiting, and ends it when none is.
func (c *Client) pushTogether(messages []collected) {
	ctx, cancel := c.attempt(context.Background())
	defer cancel()
	wanted, items := make([]*collected, 0, len(messages)), make([]rest.PushItem, 0, len(messages))
	for i := range messages {
		m := &messages[i]
		if m.err = m.ctx.Err(); m.err == nil {
			wanted, items = append(wanted, m), append(items, m.item)
		}
	}
	if len(wanted) == 0 {
		return
	}
	var gone atomic.Int64
	leave := func() {
		if gone.Add(1) == int64(len(wanted)) {
			cancel()
		}
	}
	for _, m := range wanted {
		defer context.AfterFunc(m.ctx, leave)()
	}
	results, err := c.pushOnce(ctx, items)
	for i, m := range wanted {
		switch {
		case err != nil && transient(err):
			m.err = err
		case err != nil || results[i].Status == "failed":
			m.err = errPushAlone
		default:
			m.result = results[i]
			m.result.Index = 0
		}
	}
}
