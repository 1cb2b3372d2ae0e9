package pool

import (
	"context"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/db/session"
)

const (
	// maintenanceConns is the part of a pool that is set aside for maintenance, if the pool has at least minDivided.
	maintenanceConns = 2
	minDivided       = 12
	// maintenanceWait is how long a statement waits for one of those connections.
	maintenanceWait = 250 * time.Millisecond
	// refusedPause is how long maintenance opens no connection after PostgreSQL has refused one.
	refusedPause = time.Minute
)

// Maintenance runs the statements of maintenance loops. PostgreSQL keeps the plans of a function in every connection that
// has called it, and those of maintenance need as much memory as those of requests. A busy server therefore runs
// maintenance on connections of its own. If they stay busy or cannot be opened, it uses those of requests.
type Maintenance struct {
	own, requests *pgxpool.Pool
	refusedAt     atomic.Int64 // Unix nanoseconds
}

// Divide replaces a pool from Open by one for requests and a Maintenance, which have as many connections together.
// The caller closes both, even after an error. A server that runs no maintenance keeps all its connections.
func Divide(ctx context.Context, whole *pgxpool.Pool, runsMaintenance bool) (*pgxpool.Pool, *Maintenance, error) {
	ofRequests, ofMaintenance := whole.Config(), whole.Config()
	undivided := &Maintenance{own: whole, requests: whole}
	if !runsMaintenance || ofRequests.MaxConns < minDivided {
		return whole, undivided, nil
	}
	ofRequests.MaxConns -= maintenanceConns
	ofMaintenance.MaxConns, ofMaintenance.MinConns, ofMaintenance.MinIdleConns = maintenanceConns, 0, 0
	ofMaintenance.MaxConnIdleTime, ofMaintenance.HealthCheckPeriod = 2*shrinkEvery, shrinkEvery
	// Requests that find a former primary do not reset this pool.
	ofMaintenance.PrepareConn = func(_ context.Context, conn *pgx.Conn) (bool, error) { return !session.IsReadOnly(conn), nil }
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
	return requests, &Maintenance{own: own, requests: requests}, nil
}

// pool returns the pool for the next statement.
func (m *Maintenance) pool(ctx context.Context) *pgxpool.Pool {
	// While requests need few connections, further ones would only add memory.
	if m.own == m.requests || m.requests.Stat().TotalConns() <= maintenanceConns ||
		time.Since(time.Unix(0, m.refusedAt.Load())) < refusedPause {
		return m.requests
	}
	ctx, cancel := context.WithTimeout(ctx, maintenanceWait)
	defer cancel()
	conn, err := m.own.Acquire(ctx)
	if err == nil {
		conn.Release()
		return m.own
	}
	if ctx.Err() == nil {
		m.refusedAt.Store(time.Now().UnixNano())
	}
	return m.requests
}

// Exec implements db.DBTX.
func (m *Maintenance) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return m.pool(ctx).Exec(ctx, sql, args...)
}

// Query implements db.DBTX.
func (m *Maintenance) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	return m.pool(ctx).Query(ctx, sql, args...)
}

// QueryRow implements db.DBTX.
func (m *Maintenance) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return m.pool(ctx).QueryRow(ctx, sql, args...)
}

// Begin starts a transaction.
func (m *Maintenance) Begin(ctx context.Context) (pgx.Tx, error) { return m.pool(ctx).Begin(ctx) }

// Close closes the connections of maintenance.
func (m *Maintenance) Close() { m.own.Close() }
