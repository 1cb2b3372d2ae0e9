package pool

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
)

// searchTimeout limits how long a search holds idle connections, if a request takes the next one first.
const searchTimeout = 250 * time.Millisecond

// Affinity is a pool that begins each transaction on a connection that it has used before, if one is idle. It suits
// periodic work with many plans, which every session must build and keep for itself. It reserves no connection.
type Affinity struct {
	*pgxpool.Pool
	Key string // marks the connections, in their CustomData
}

// Begin begins a transaction, whose end releases the connection.
func (a Affinity) Begin(ctx context.Context) (pgx.Tx, error) {
	conn, err := a.Acquire(ctx)
	if err != nil {
		return nil, err
	}
	if !a.isMarked(conn) {
		conn = a.exchange(ctx, conn)
	}
	tx, err := conn.Begin(ctx)
	if err != nil {
		conn.Release()
		return nil, err
	}
	return releasingTx{tx, conn}, nil
}

func (a Affinity) isMarked(conn *pgxpool.Conn) bool {
	return conn.Conn().PgConn().CustomData()[a.Key] != nil
}

// exchange releases first and returns a marked connection. If none is idle, it marks first and returns that.
//
// The pool hands out the most recently used connection, so the search usually ends early. AcquireAllIdle would restart
// the idle time of every connection, and the pool would never close the surplus ones.
func (a Affinity) exchange(ctx context.Context, first *pgxpool.Conn) *pgxpool.Conn {
	ctx, cancel := context.WithTimeout(ctx, searchTimeout)
	defer cancel()
	var passed []*pgxpool.Conn
	defer func() {
		for _, conn := range slices.Backward(passed) { // which restores their order
			conn.Release()
		}
	}()
	for a.Stat().IdleConns() > 0 {
		conn, err := a.Acquire(ctx)
		if err != nil {
			break
		}
		if a.isMarked(conn) {
			passed = slices.Insert(passed, 0, first)
			return conn
		}
		passed = append(passed, conn)
	}
	first.Conn().PgConn().CustomData()[a.Key] = true
	return first
}

type releasingTx struct {
	pgx.Tx
	conn *pgxpool.Conn
}

func (t releasingTx) Commit(ctx context.Context) error {
	defer t.conn.Release()
	return t.Tx.Commit(ctx)
}

func (t releasingTx) Rollback(ctx context.Context) error {
	defer t.conn.Release()
	return t.Tx.Rollback(ctx)
}
