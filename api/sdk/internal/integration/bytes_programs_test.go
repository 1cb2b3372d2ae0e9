package integration

import (
	"context"
	"encoding/json"
	"fmt"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/api/sdk/go"
	"regent.local/regent/api/sdk/go/regenttest"
)

// showBytes returns bytes in a form that tells null from empty.
func showBytes(b []byte) string {
	if b == nil {
		return "null"
	}
	return fmt.Sprintf("x%x", b)
}

// relayBytes prints the key and value of each message of q, and sends the value on in every way.
// It ends at the key "end".
func (p program) relayBytes() {
	conn := must(pgx.Connect(p, p.DSN))
	defer conn.Close(p)
	batcher := regent.NewBatcher[any](p.c, "batcher", 1, 0)
	defer batcher.Close()
	ctx, stop := context.WithCancel(p)
	defer stop()
	check(regent.Consume(ctx, p.c, "q", regent.Consumer{Group: "g"}, func(_ context.Context, m regent.Message[json.RawMessage]) error {
		key, err := regent.KeyBytes(m)
		if err != nil {
			return err
		}
		if string(key) == "end" {
			stop()
			return nil
		}
		value, err := regent.ValueBytes(m)
		if err != nil {
			return err
		}
		say(showBytes(key), showBytes(value))
		item := regent.EncodeBytes(regent.Item[[]byte]{Value: value, Key: "k", Headers: &regent.Headers{"regent-encoding": "stale", "a": "b"}})
		built := regenttest.Message(item.Value)
		built.Headers = *item.Headers
		say(showBytes(must(regent.ValueBytes(built))))
		must(regent.Push(p, p.c, "derived", regent.Item[int]{Value: 1, Headers: &m.Headers}))
		must(regent.Push(p, p.c, "push", item))
		check(batcher.Push(p, item))
		var tx regent.Transaction
		tx.Push("transaction", item)
		must(p.c.Commit(p, &tx))
		check(p.pushInTransaction(conn, "database", item))
		return second(regent.NewTimers(p.c, "timer").Schedule(p, regent.Timer{Key: m.ID.String(), Value: item.Value, Headers: item.Headers}))
	}))
}

// streamBytes prints the values of a stream's first cycle.
func (p program) streamBytes() {
	for _, m := range must(must(regent.NewStream[json.RawMessage, any](p, p.c, "s", "q", regent.StreamOptions{})).Next(p)).Messages {
		say(showBytes(must(regent.ValueBytes(m))))
	}
}
