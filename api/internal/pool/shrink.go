package pool

import (
	"context"
	"slices"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
)

// A pool is idle if it has had fewer than idleCalls in shrinkEvery. An idle server makes less than half as many. The
// period differs from those of the server's periodic calls, so that it does not always find them running.
const (
	shrinkEvery = 7 * time.Second
	idleCalls   = 70
)

// openedAtKey holds the time at which a connection was opened, in its CustomData.
const openedAtKey = "regent.openedAt"

// ShrinkWhenIdle closes all unused connections but one whenever a pool from Open is idle, until ctx ends.
//
// It keeps the oldest, because a session needs tens of milliseconds to compile the functions of its first pop. The pool's
// own idle timeout would keep the newest, which two maintenance steps have opened by running at the same moment.
func ShrinkWhenIdle(ctx context.Context, pool *pgxpool.Pool) {
	for before := pool.Stat().AcquireCount(); Sleep(ctx, shrinkEvery); {
		stat := pool.Stat()
		if stat.AcquireCount()-before < idleCalls && stat.IdleConns() > 1 {
			shrink(ctx, pool)
		}
		before = stat.AcquireCount()
	}
}

func shrink(ctx context.Context, pool *pgxpool.Pool) {
	conns := pool.AcquireAllIdle(ctx)
	slices.SortFunc(conns, func(a, b *pgxpool.Conn) int { return openedAt(a).Compare(openedAt(b)) })
	ctx, cancel := context.WithTimeout(ctx, time.Second)
	defer cancel()
	for i, conn := range conns {
		if i > 0 {
			_ = conn.Conn().Close(ctx) // the pool discards it in any case
		}
		conn.Release()
	}
}

func openedAt(conn *pgxpool.Conn) time.Time {
	at, _ := conn.Conn().PgConn().CustomData()[openedAtKey].(time.Time)
	return at
}
