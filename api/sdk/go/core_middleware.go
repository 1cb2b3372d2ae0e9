package regent

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"sync/atomic"

	"regent.local/regent/api/sdk/go/rest"
)

// Outgoing is a message that is about to be sent. Middleware can change the entries of its Headers, which are never nil.
type Outgoing struct {
	Queue, Partition, ID string
	Headers              Headers
}

// PushMiddleware surrounds each call that sends messages: a push, a batcher's push, a timer, the commit of a
// transaction or a stream cycle, and the Push and Schedule of a DatabaseTransaction. It must call next once or return an
// error. next includes the retries. The call succeeds only if next has, whatever the middleware returns.
type PushMiddleware func(ctx context.Context, messages []Outgoing, next func(context.Context) error) error

// Delivery describes one call of a handler.
type Delivery struct {
	Queue, Group string
	// Messages has one element, except for a batch handler or a stream cycle. It must not be changed.
	Messages []rest.PoppedMessage
	Attempt  int
}

// HandlerMiddleware surrounds each call of a handler. Its result takes the place of the handler's.
type HandlerMiddleware func(ctx context.Context, d Delivery, next func(context.Context) error) error

type middleware struct {
	push    []PushMiddleware
	handler []HandlerMiddleware
}

// WithPushMiddleware adds middleware, of which the first is outermost.
func WithPushMiddleware(m ...PushMiddleware) Option {
	return func(s *settings) { s.middleware.push = append(s.middleware.push, m...) }
}

// WithHandlerMiddleware adds middleware, of which the first is outermost.
func WithHandlerMiddleware(m ...HandlerMiddleware) Option {
	return func(s *settings) { s.middleware.handler = append(s.middleware.handler, m...) }
}

// chain calls last inside the layers.
func chain[A any, M ~func(context.Context, A, func(context.Context) error) error](ctx context.Context, layers []M, argument A, last func(context.Context) error) error {
	if len(layers) == 0 {
		return last(ctx)
	}
	return layers[0](ctx, argument, func(ctx context.Context) error { return chain(ctx, layers[1:], argument, last) })
}

// sending calls send inside the push middleware, after giving the messages the headers that it has set.
func (c *Client) sending(ctx context.Context, messages []outgoing, send func(context.Context) error) error {
	if c == nil || c.middleware == nil || len(c.middleware.push) == 0 || len(messages) == 0 {
		return send(ctx)
	}
	visible := make([]Outgoing, len(messages))
	for i, m := range messages {
		visible[i] = Outgoing{*m.queue, orZero(m.partition), orZero(m.id), Headers{}}
		maps.Copy(visible[i].Headers, orZero(*m.headers))
	}
	sendErr := errors.New("push middleware did not call next, so nothing was sent")
	err := chain(ctx, c.middleware.push, visible, func(ctx context.Context) error {
		for i, m := range messages {
			*m.headers = copyHeaders(&visible[i].Headers)
			if sendErr = (Item[any]{Headers: *m.headers}).checkText(""); sendErr != nil {
				return sendErr
			}
		}
		sendErr = send(ctx)
		return sendErr
	})
	return cmp.Or(err, sendErr)
}

// surround returns a handler that calls h inside the handler middleware and the timeout, and recovers from panics.
func (w *worker) surround(h handler) handler {
	if w.Timeout > 0 {
		return w.abandoning(w.withMiddleware(withTimeout(recovering(h), w.Timeout)))
	}
	return w.withMiddleware(recovering(h))
}

func (w *worker) withMiddleware(h handler) handler {
	if w.client.middleware == nil || len(w.client.middleware.handler) == 0 {
		return h
	}
	return recovering(func(ctx context.Context, d delivery) error {
		visible := Delivery{w.queue, w.Group, d.messages(), d.attempt}
		var refused atomic.Bool
		err := chain(ctx, w.client.middleware.handler, visible, func(ctx context.Context) error {
			if w.mayBeLost(d.lease) { // middleware can wait for long
				refused.Store(true)
				return fmt.Errorf("%w before the handler was called", ErrLeaseLost)
			}
			return h(ctx, d)
		})
		if refused.Load() {
			return errUnstarted // whatever the middleware has made of the error
		}
		return err
	})
}
