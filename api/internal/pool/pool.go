// Package pool opens the server's database connections and runs calls on them, with timeouts and
// those retries that are known to be safe.
package pool

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/semaphore"

	"regent.local/regent/api/wire"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/session"
)

// Pool runs database calls. It is safe for concurrent use.
type Pool struct {
	pgx         *pgxpool.Pool
	cfg         Config
	observe     func(error)
	waitSlots   *semaphore.Weighted       // see CallLocking
	contendedAt atomic.Pointer[time.Time] // when a Contended call last got a slot
	lastReset   atomic.Int64              // Unix nanoseconds
	disk        diskState
}

// New wraps an open pool. observe receives the final result of every Call, CallConn and Read.
func New(cfg Config, conns *pgxpool.Pool, observe func(error)) *Pool {
	p := &Pool{pgx: conns, cfg: cfg, observe: observe}
	p.waitSlots = semaphore.NewWeighted(int64(p.WaitSlots()))
	return p
}

// Pgx returns the underlying pool.
func (p *Pool) Pgx() *pgxpool.Pool { return p.pgx }

// Call runs fn on a pooled connection. It retries when nothing was done and a retry can help: lock
// conflicts within the lock timeout, and once after a stale plan or a connection that died unused.
// fn must therefore be one statement or transaction and set its result on every run.
//
// ctx and the acquire timeout limit the wait for a connection. A running statement is not canceled
// with ctx, which would cost a connection and leave its outcome unknown. The statement and lock
// timeouts limit it.
//
// Call is for reads, and for callers that skip locked rows or have slots of their own. Other changes use Write.
func (p *Pool) Call(ctx context.Context, fn func(context.Context, db.Querier) error) error {
	return p.CallConn(ctx, func(ctx context.Context, conn *pgx.Conn) error {
		return fn(ctx, queries(conn, p.pooledLockTimeout(conn)))
	})
}

// CallConn is Call for work that needs the connection itself. Statements that take locks need LimitLockWaits.
func (p *Pool) CallConn(ctx context.Context, fn func(context.Context, *pgx.Conn) error) error {
	started := time.Now()
	for try := 1; ; try++ {
		err := p.CallOnce(ctx, fn)
		SetFailure(ctx, err)
		if err == nil || !p.shouldRetry(err, try, time.Since(started)) {
			p.observe(err)
			return err
		}
		if !Sleep(ctx, time.Duration(rand.Int64N(int64(5*time.Millisecond)*int64(try)))) {
			return err
		}
	}
}

// Write is Call for a change. It waits for locks as CallLocking does. A change that finds its work already done, such
// as a repeated delete, writes nothing and so does not wait for the standby; Write always does.
func (p *Pool) Write(ctx context.Context, fn func(context.Context, db.Querier) error) error {
	return p.CallLocking(ctx, func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) error {
		if err := fn(ctx, queries(conn, lockTimeoutMs)); err != nil {
			return err
		}
		return p.AwaitReplication(ctx, conn)
	})
}

// WriteLocally is Write for a change that a failover may lose. It adds no wait for the standby.
func (p *Pool) WriteLocally(ctx context.Context, fn func(context.Context, db.Querier) error) error {
	return p.CallLocking(ctx, func(ctx context.Context, conn *pgx.Conn, lockTimeoutMs int32) error {
		return fn(ctx, queries(conn, lockTimeoutMs))
	})
}

// longFactor is the multiple of the statement timeout that WriteLong allows.
const longFactor = 60

// WriteLong is Write for an operator's atomic change that can have millions of rows, and would fail at every attempt
// under the usual statement timeout. The timeout for locks is unchanged.
func (p *Pool) WriteLong(ctx context.Context, fn func(context.Context, db.Querier) error) error {
	return p.CallLocking(ctx, func(_ context.Context, conn *pgx.Conn, lockTimeoutMs int32) error {
		extended, cancel := p.detached(ctx, longFactor)
		defer cancel()
		err := pgx.BeginFunc(extended, conn, func(pgx.Tx) error {
			q := queries(conn, lockTimeoutMs)
			if err := q.ExtendStatementTimeout(extended, longFactor); err != nil {
				return err
			}
			return fn(extended, q)
		})
		if err != nil {
			return err
		}
		return p.AwaitReplication(extended, conn)
	})
}

// Transact is Write in a transaction that commits only if ctx has not ended when fn returns. Because fn still holds its
// locks then, nothing that began after the end of ctx can have overtaken it. Success also shows that fn ran on a
// primary that its synchronous standby still follows, even if a pooler has connections to several nodes.
func (p *Pool) Transact(ctx context.Context, fn func(context.Context, db.Querier) error) error {
	lock := func(ctx context.Context, q db.Querier) (int32, error) { return 1, fn(ctx, q) }
	return p.TransactLong(ctx, lock, func(context.Context, db.Querier) error { return nil })
}

// TransactLong is Transact for work that can take longer than its client waits, and so would never commit. ctx counts
// only until lock returns. lock also returns the factor by which it has raised the statement timeout for fn.
func (p *Pool) TransactLong(ctx context.Context, lock func(context.Context, db.Querier) (int32, error), fn func(context.Context, db.Querier) error) error {
	// A server that hangs must not keep its locks. A standby refuses to assign a transaction id.
	options := pgx.TxOptions{BeginQuery: `BEGIN; SET LOCAL idle_in_transaction_session_timeout = '10s'; SELECT pg_catalog.pg_current_xact_id()`}
	return p.CallLocking(ctx, func(running context.Context, conn *pgx.Conn, lockTimeoutMs int32) error {
		tx, err := conn.BeginTx(running, options)
		if err != nil {
			return err
		}
		defer func() { _ = tx.Rollback(running) }() // a rollback that fails closes the connection
		// The wait for the standby takes effect at the commit.
		if err := session.AwaitReplication(running, conn); err != nil {
			return err
		}
		factor, err := lock(running, queries(conn, lockTimeoutMs))
		if err = cmp.Or(err, ctx.Err()); err != nil {
			return err
		}
		extended, cancel := p.detached(ctx, factor)
		defer cancel()
		if err := fn(extended, queries(conn, lockTimeoutMs)); err != nil {
			return err
		}
		return tx.Commit(extended)
	})
}

// AwaitReplication is session.AwaitReplication, limited by the acquire timeout.
func (p *Pool) AwaitReplication(ctx context.Context, conn *pgx.Conn) error {
	ctx, cancel := context.WithTimeout(ctx, p.cfg.AcquireTimeout)
	defer cancel()
	return session.AwaitReplication(ctx, conn)
}

// Read is Call with one more attempt after a lost connection. Do not use it for a push, pop or ack,
// which may have committed.
func (p *Pool) Read(ctx context.Context, fn func(context.Context, db.Querier) error) error {
	err := p.Call(ctx, fn)
	if dberr.CutOff(err) {
		err = p.Call(ctx, fn)
	}
	return err
}

func (p *Pool) shouldRetry(err error, try int, elapsed time.Duration) bool {
	switch {
	case dberr.StalePlan(err), pgconn.SafeToRetry(err):
		return try == 1
	case errors.Is(dberr.From(err), dberr.ErrRetry):
		return try < 8 && elapsed < p.cfg.retryWindow()
	}
	return false
}

// CallOnce is CallConn without retries.
func (p *Pool) CallOnce(ctx context.Context, fn func(context.Context, *pgx.Conn) error) error {
	conn, err := p.acquire(ctx)
	if err != nil {
		return err
	}
	defer conn.Release()
	running, cancel := p.detached(ctx, 1)
	defer cancel()
	if err = fn(running, conn.Conn()); err == nil {
		return session.CheckReplicated(running, conn.Conn())
	}
	if dberr.ReadOnly(err) && !p.cfg.ReadOnly {
		p.dropReadOnly(running, conn)
	}
	p.NoteFailure(err)
	return err
}

// detached returns a context that ignores the client's cancellation and expires shortly after factor times the
// statement timeout. PostgreSQL's own timeout should fire first, because it keeps the connection. That of a DirectRequest
// ends only with the request.
func (p *Pool) detached(ctx context.Context, factor int32) (context.Context, context.CancelFunc) {
	if request := directOf(ctx); request != nil {
		return context.WithCancel(request.ctx)
	}
	ctx = context.WithoutCancel(ctx)
	if p.cfg.StatementTimeout <= 0 {
		return context.WithCancel(ctx)
	}
	return context.WithTimeout(ctx, time.Duration(factor)*p.cfg.StatementTimeout+5*time.Second)
}

// ErrNoConnection reports that no connection became free within the acquire timeout.
var ErrNoConnection = fmt.Errorf("no database connection was free in time: %w", dberr.ErrUnavailable)

func (p *Pool) acquire(ctx context.Context) (*pgxpool.Conn, error) {
	waiting, cancel := context.WithTimeout(ctx, p.cfg.AcquireTimeout)
	defer cancel()
	conn, err := p.pgx.Acquire(waiting)
	if err != nil && waiting.Err() != nil && ctx.Err() == nil {
		if p.pgx.Stat().ConstructingConns() > 0 {
			return nil, fmt.Errorf("%w; new connections get no response; %s", ErrNoConnection, connect.FullPoolerHelp)
		}
		return nil, ErrNoConnection
	}
	p.NoteFailure(err)
	return conn, err
}

// Check makes one round trip. Unless the pool is read-only, it fails on a read-only server and drops
// the connection, so that the next check can find the primary.
func (p *Pool) Check(ctx context.Context) error {
	conn, err := p.acquire(ctx)
	if err != nil {
		return err
	}
	defer conn.Release()
	if p.cfg.ReadOnly {
		return conn.Ping(ctx)
	}
	if err := session.Writable(ctx, conn.Conn()); err != nil {
		p.dropReadOnly(context.WithoutCancel(ctx), conn)
		return err
	}
	return nil
}

// Replication returns the replication status. Unlike Read, it stops when ctx ends.
func (p *Pool) Replication(ctx context.Context) (db.ReplicationRow, error) {
	return db.New(p.pgx).GetReplication(ctx)
}

// dropReadOnly closes a connection to a read-only server, and all others at most once a second, so
// that the pool finds the new primary.
func (p *Pool) dropReadOnly(ctx context.Context, conn *pgxpool.Conn) {
	conn.Conn().Close(ctx)
	now := time.Now().UnixNano()
	last := p.lastReset.Load()
	if now-last > int64(time.Second) && p.lastReset.CompareAndSwap(last, now) {
		p.pgx.Reset()
	}
}

// NotCommitted reports whether a call that failed with err certainly changed nothing.
func NotCommitted(err error) bool {
	notSent := errors.Is(err, ErrNoConnection) || errors.Is(err, context.Canceled) || errors.As(err, new(*wire.Error))
	return notSent || errors.Is(err, pgx.ErrNoRows) || !dberr.Unknown(err)
}

// Sleep waits for d. It returns false if ctx ends first.
func Sleep(ctx context.Context, d time.Duration) bool {
	timer := time.NewTimer(d)
	defer timer.Stop()
	select {
	case <-timer.C:
		return true
	case <-ctx.Done():
		return false
	}
}
