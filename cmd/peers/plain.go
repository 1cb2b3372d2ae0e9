package main

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/spf13/cobra"

	"regent.local/regent/cmd/benchkit"
)

const createPlainTable = `CREATE TABLE plain_messages (
	id bigserial PRIMARY KEY,
	queue text NOT NULL,
	payload json NOT NULL,
	created_at timestamptz NOT NULL DEFAULT now())`

// plainTarget is the peer that needs no software: one table, a row for each message, and consumers that delete what
// they lock.
type plainTarget struct{ dsn string }

func newPlainCmd() *cobra.Command {
	m := newMeasurement("plain", "Measure an ordinary table, with one connection per producer or consumer",
		func(_ context.Context, dsn string, _ benchkit.Options) (benchkit.Target, error) {
			return plainTarget{dsn}, nil
		},
		map[string]benchkit.Kind{"push": benchkit.Push, "take": benchkit.Take})
	m.complete = func(o *benchkit.Options) error {
		o.Fixture = &benchkit.Fixture{Fill: func(ctx context.Context, dsn string) error { return fillPlainTable(ctx, dsn, *o) }}
		return nil
	}
	return m.Command
}

func fillPlainTable(ctx context.Context, dsn string, o benchkit.Options) error {
	w, err := plainTarget{dsn}.connect(ctx)
	if err != nil {
		return err
	}
	defer w.Close()
	if _, err := w.conn.Exec(ctx, createPlainTable); err != nil {
		return err
	}
	return pushBacklog(ctx, w, o.Preload, o)
}

func (plainTarget) Close() {}

func (t plainTarget) Producer(ctx context.Context, _ int) (benchkit.Producer, error) {
	return t.connect(ctx)
}

func (t plainTarget) Consumer(ctx context.Context, _ int) (benchkit.Consumer, error) {
	return t.connect(ctx)
}

func (t plainTarget) connect(ctx context.Context) (*plainWorker, error) {
	conn, err := pgx.Connect(ctx, t.dsn)
	return &plainWorker{conn}, err
}

type plainWorker struct{ conn *pgx.Conn }

func (w *plainWorker) Close() error { return w.conn.Close(context.Background()) }

// Push stores the name of a queue, as the other systems do.
func (w *plainWorker) Push(ctx context.Context, payloads []string) error {
	_, err := w.conn.Exec(ctx, `INSERT INTO plain_messages (queue, payload) SELECT $1, p::json FROM unnest($2::text[]) p`, queue, payloads)
	return err
}

func (w *plainWorker) Take(ctx context.Context, n int, seen func([]string)) (int, error) {
	rows, err := w.conn.Query(ctx, `DELETE FROM plain_messages WHERE id IN (
		SELECT id FROM plain_messages ORDER BY id FOR UPDATE SKIP LOCKED LIMIT $1) RETURNING payload::text`, n)
	if err != nil {
		return 0, err
	}
	payloads, err := pgx.CollectRows(rows, pgx.RowTo[string])
	if err != nil {
		return 0, err
	}
	seen(payloads)
	return len(payloads), nil
}
