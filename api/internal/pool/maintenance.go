package pool

import (
	"context"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/db/session"
)

const (
	// maintenanceConns is the part of a pool that is set aside for maintenance, if the pool has at least minDivided.
	maintenanceConns = 2
	minDivided       = 12
)

// Maintenance runs the statements of maintenance loops. PostgreSQL keeps the plans of a function in every connection that
// has called it, and those of maintenance need as much memory as those of requests. A busy server therefore runs
// maintenance on connections of its own. It never waits for one of those, but takes one of the requests' instead.
type Maintenance struct {
	own, requests *pgxpool.Pool
}

// Divide replaces a pool from Open by one for requests and a Maintenance, which have as many connections together.
// The caller closes both, even after an error. A server that runs no maintenance keeps all its connections.
func Divide(ctx context.Context, whole *pgxpool.Pool, runsMaintenance bool) (*pgxpool.Pool, Maintenance, error) {
	ofRequests, ofMaintenance := whole.Config(), whole.Config()
	undivided := Maintenance{whole, whole}
	if !runsMaintenance || ofRequests.MaxConns < minDivided {
		return whole, undivided, nil
	}
	ofRequests.MaxConns -= maintenanceConns
	ofMaintenance.MaxConns, ofMaintenance.MinConns, ofMaintenance.MinIdleConns = maintenanceConns, 0, 0
	ofMaintenance.MaxConnIdleTime, ofMaintenance.HealthCheckPeriod = 2*shrinkEvery, shrinkEvery
	// Requests that find a former primary do not reset this pool.
	ofMaintenance.AfterRelease = func(conn *pgx.Conn) bool { return !session.IsReadOnly(conn) }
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
	return requests, Maintenance{own, requests}, nil
}

func (m Maintenance) pool() *pgxpool.Pool {
	// While requests need few connections, further ones would only add memory.
	if m.requests.Stat().TotalConns() <= maintenanceConns || m.own.Stat().AcquiredConns() >= maintenanceConns {
		return m.requests
	}
	return m.own
}

// Exec implements db.DBTX.
func (m Maintenance) Exec(ctx context.Context, sql string, args ...any) (pgconn.CommandTag, error) {
	return m.pool().Exec(ctx, sql, args...)
}

// Query implements db.DBTX.
func (m Maintenance) Query(ctx context.Context, sql string, args ...any) (pgx.Rows, error) {
	return m.pool().Query(ctx, sql, args...)
}

// QueryRow implements db.DBTX.
func (m Maintenance) QueryRow(ctx context.Context, sql string, args ...any) pgx.Row {
	return m.pool().QueryRow(ctx, sql, args...)
}

// Begin starts a transaction.
func (m Maintenance) Begin(ctx context.Context) (pgx.Tx, error) { return m.pool().Begin(ctx) }

// Close closes the connections of maintenance.
func (m Maintenance) Close() { m.own.Close() }
