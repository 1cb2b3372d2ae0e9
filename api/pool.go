package api

import (
	"context"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api/internal/pool"
)

// OpenPool opens the server's connection pool on cfg.DatabaseURL. Without a pool size it uses 20, or a
// quarter of max_connections if that is less. The caller closes the pool.
func OpenPool(ctx context.Context, cfg Config) (*pgxpool.Pool, error) {
	return pool.Open(ctx, cfg.pool())
}

// PoolConfig returns the configuration that OpenPool uses, for callers that adjust it. Sessions use
// READ COMMITTED, UTC and the timeouts of cfg. Behind a transaction pooler, that is, in a mode
// other than cache_statement, set the timeouts with ALTER ROLE. A Server still applies the lock timeout to its requests.
func PoolConfig(cfg Config) (*pgxpool.Config, error) { return pool.PgxConfig(cfg.pool()) }

func (c Config) pool() pool.Config {
	return pool.Config{
		URL: c.DatabaseURL, Application: c.Database, Size: c.PoolSize, ExecMode: c.ExecMode, AcquireTimeout: c.AcquireTimeout,
		StatementTimeout: c.StatementTimeout, LockTimeout: c.LockTimeout, IdleTxTimeout: c.IdleTxTimeout, ReadOnly: c.ReadOnly,
	}
}
