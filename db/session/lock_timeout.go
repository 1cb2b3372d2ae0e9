package session

import (
	"cmp"
	"context"
	"strconv"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
)

// LockTimeout runs statements on a connection with a lock timeout of their own. The setting is sent together with each
// statement and ends with its transaction, so it costs no round trip and also works behind a transaction pooler.
type LockTimeout struct {
	Conn   *pgx.Conn
	Millis int32
}

func (l LockTimeout) send(ctx context.Context, sql string, args []any) pgx.BatchResults {
	var batch pgx.Batch
	batch.Queue(`SELECT pg_catalog.set_config('lock_timeout', $1, true)`, strconv.Itoa(int(l.Millis)))
	batch.Queue(sql, args...)
	results := l.Conn.SendBatch(ctx, &batch)
	_, _ = results.Exec() // the next result repeats an error
	return results
}

// Exec is pgx.Conn.Exec.
func (l LockTimeout) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	results := l.send(ctx, sql, args)
	tag, err := results.Exec()
	return tag, cmp.Or(err, results.Close())
}

// Query is pgx.Conn.Query.
func (l LockTimeout) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	results := l.send(ctx, sql, args)
	rows, err := results.Query()
	last := &lastRows{Rows: rows, results: results}
	if err != nil {
		last.Close()
	}
	return last, err
}

// QueryRow is pgx.Conn.QueryRow.
func (l LockTimeout) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return lastRow{l.send(ctx, sql, args)}
}

// lastRows and lastRow read the last result of a batch. The commit follows that result, and its error is theirs too.
type lastRows struct {
	pgx.Rows
	results   pgx.BatchResults
	commitErr error
}

func (r *lastRows) Next() bool {
	more := r.Rows.Next()
	if !more {
		r.Close()
	}
	return more
}

func (r *lastRows) Close() {
	r.Rows.Close()
	r.commitErr = cmp.Or(r.commitErr, r.results.Close())
}

func (r *lastRows) Err() error { return cmp.Or(r.Rows.Err(), r.commitErr) }

type lastRow struct{ results pgx.BatchResults }

func (r lastRow) Scan(dest ...any) error {
	err := r.results.QueryRow().Scan(dest...)
	return cmp.Or(r.results.Close(), err)
}
