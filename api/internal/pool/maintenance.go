package pool

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/semaphore"

	"regent.local/regent/db/dberr"
)

const (
	// maintenanceConns is the part of a pool that is set aside for maintenance, if the pool has at least minDivided.
	maintenanceConns = 2
	minDivided       = 12
	// If one of those connections cannot be opened within openTimeout, maintenance does without them for openPause.
	openTimeout, openPause = time.Second, time.Minute
)

// Maintenance runs the statements of maintenance loops. PostgreSQL keeps the plans of a function in every connection that
// has called it, and those of maintenance need as much memory as those of requests. A busy server therefore runs
// maintenance on connections of its own. If they are in use or cannot be opened, it takes those of requests.
type Maintenance struct {
	own, requests *pgxpool.Pool
	free          *semaphore.Weighted // the connections of own that are not in use
	failedAt      atomic.Int64        // Unix nanoseconds
}

// Divide replaces a pool from Open by one for requests and a Maintenance, which have as many connections together.
// The caller closes both, even after an error. A server that runs no maintenance keeps all its connections.
func Divide(ctx context.Context, whole *pgxpool.Pool, runsMaintenance bool) (*pgxpool.Pool, *Maintenance, error) {
	ofRequests, ofMaintenance := whole.Config(), whole.Config()
	undivided := &Maintenance{own: whole, requests: whole, free: semaphore.NewWeighted(0)}
	if !runsMaintenance || ofRequests.MaxConns < minDivided {
		return whole, undivided, nil
	}
	ofRequests.MaxConns -= maintenanceConns
	ofMaintenance.MaxConns, ofMaintenance.MinConns, ofMaintenance.MinIdleConns = maintenanceConns, 0, 0
	ofMaintenance.MaxConnIdleTime, ofMaintenance.HealthCheckPeriod = 2*shrinkEvery, shrinkEvery
	// Requests that find a former primary do not reset this pool, so its connections close at their own errors.
	staysOpen := ofMaintenance.ConnConfig.OnPgError
	ofMaintenance.ConnConfig.OnPgError = func(conn *pgconn.PgConn, err *pgconn.PgError) bool {
		return !dberr.ReadOnly(err) && (staysOpen == nil || staysOpen(conn, err))
	}
	requests, err := pgxpool.NewWithConfig(ctx, ofRequests)
	if err != nil {
		return whole, undivided, err
	}
	own, err := pgxpool.NewWithConfig(ctx, ofMaintenance)
	if err != nil {
		requests.Close()
		return whole, undivided, err
	}
	whole.Close()
	return requests, &Maintenance{own: own, requests: requests, free: semaphore.NewWeighted(maintenanceConns)}, nil
}

// acquire returns a connection, and a function that releases it and may be called repeatedly.
func (m *Maintenance) acquire(ctx context.Context) (conn *pgxpool.Conn, release func(), err error) {
	// While requests need few connections, further ones would only add memory.
	if m.requests.Stat().TotalConns() > maintenanceConns && time.Since(time.Unix(0, m.failedAt.Load())) > openPause && m.free.TryAcquire(1) {
		opening, cancel := context.WithTimeout(ctx, openTimeout)
		defer cancel()
		if conn, err = m.own.Acquire(opening); err == nil {
			return conn, sync.OnceFunc(func() {
				conn.Release()
				m.free.Release(1)
			}), nil
		}
		m.failedAt.Store(time.Now().UnixNano())
		m.free.Release(1)
	}
	conn, err = m.requests.Acquire(ctx)
	return conn, conn.Release, err
}

// Exec implements db.DBTX.
func (m *Maintenance) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	conn, release, err := m.acquire(ctx)
	if err != nil {
		return pgconn.CommandTag{}, err
	}
	defer release()
	return conn.Exec(ctx, sql, args...)
}

// Query implements db.DBTX. Unless it fails, the caller must close the rows.
func (m *Maintenance) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	conn, release, err := m.acquire(ctx)
	if err != nil {
		return nil, err
	}
	rows, err := conn.Query(ctx, sql, args...)
	if err != nil {
		release()
		return nil, err
	}
	return releasingRows{rows, release}, nil
}

type releasingRows struct {
	pgx.Rows
	release func()
}

func (r releasingRows) Close() {
	r.Rows.Close()
	r.release()
}

// QueryRow implements db.DBTX. The statement runs when the row is scanned.
func (m *Maintenance) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return rowFunc(func(dest ...any) error {
		conn, release, err := m.acquire(ctx)
		if err != nil {
			return err
		}
		defer release()
		return conn.QueryRow(ctx, sql, args...).Scan(dest...)
	})
}

type rowFunc func(dest ...any) error

func (f rowFunc) Scan(dest ...any) error { return f(dest...) }

// Begin starts a transaction.
func (m *Maintenance) Begin(ctx context.Context) (pgx.Tx, error) {
	conn, release, err := m.acquire(ctx)
	if err != nil {
		return nil, err
	}
	tx, err := conn.Begin(ctx)
	if err != nil {
		release()
		return nil, err
	}
	return releasingTx{tx, release}, nil
}

type releasingTx struct {
	pgx.Tx
	release func()
}

func (t releasingTx) Commit(ctx context.Context) error {
	defer t.release()
	return t.Tx.Commit(ctx)
}

func (t releasingTx) Rollback(ctx context.Context) error {
	defer t.release()
	return t.Tx.Rollback(ctx)
}

// Close closes the connections of maintenance.
func (m *Maintenance) Close() { m.own.Close() }
