package httpapi

import (
	"context"
	"log/slog"

	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
)

// base holds what every handler needs.
type base struct {
	cfg  Config
	pool *pool.Pool
	log  *slog.Logger
}

// rawReply is a response whose body is already encoded.
type rawReply struct {
	ContentType string `header:"Content-Type"`
	Body        []byte
}

// statusReply is a rawReply with its own status.
type statusReply struct {
	Status      int
	ContentType string `header:"Content-Type"`
	RetryAfter  string `header:"Retry-After"`
	Body        []byte
}

// callJSON responds with the JSON that a database call returns. what prefixes the text of a 500
// error.
func (h *base) callJSON(ctx context.Context, what string, fn func(context.Context, db.Querier) ([]byte, error)) (*rawReply, error) {
	return h.reply(ctx, what, h.pool.Write, fn)
}

// readJSON is callJSON for a call that only reads.
func (h *base) readJSON(ctx context.Context, what string, fn func(context.Context, db.Querier) ([]byte, error)) (*rawReply, error) {
	return h.reply(ctx, what, h.pool.Read, fn)
}

func (h *base) reply(ctx context.Context, what string, call func(context.Context, func(context.Context, db.Querier) error) error,
	fn func(context.Context, db.Querier) ([]byte, error)) (*rawReply, error) {
	reply := &rawReply{ContentType: "application/json"}
	err := call(ctx, func(ctx context.Context, q db.Querier) (err error) {
		reply.Body, err = fn(ctx, q)
		return err
	})
	if err == nil {
		return reply, nil
	}
	return nil, h.failPrefixed(ctx, what, err)
}
