package connect

import (
	"cmp"
	"context"
	"maps"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgconn/ctxwatch"
	"github.com/jackc/pgx/v5/pgtype"
	"github.com/jackc/pgx/v5/pgxpool"
)

// cacheCapacity is the driver's default size of its statement caches.
const cacheCapacity = 512

// Adopt is Parse for the configuration of an application's pool, which it does not change. The result connects in the
// same way and calls the same hooks when a connection opens and closes. It has none of the settings that are meant for
// the application's queries: the minimum size, the tracer, the types, and the hooks for acquiring and for notices.
func Adopt(application *pgxpool.Config, o Options) (*pgxpool.Config, error) {
	pool := application.Copy()
	pool.MinConns, pool.MinIdleConns = 0, 0
	//lint:ignore SA1019 an application may still set BeforeAcquire
	pool.BeforeAcquire, pool.PrepareConn, pool.AfterRelease, pool.ShouldPing = nil, nil, nil, nil
	c := pool.ConnConfig
	c.Tracer, c.OnNotice, c.OnNotification = nil, nil, nil
	c.StatementCacheCapacity = cmp.Or(c.StatementCacheCapacity, cacheCapacity)
	c.DescriptionCacheCapacity = cmp.Or(c.DescriptionCacheCapacity, cacheCapacity)
	c.BuildContextWatcherHandler = func(conn *pgconn.PgConn) ctxwatch.Handler {
		return &pgconn.DeadlineContextWatcherHandler{Conn: conn.Conn()}
	}
	if c.RuntimeParams == nil {
		c.RuntimeParams = map[string]string{}
	}
	s, err := configure(pool, o)
	if err != nil {
		return nil, err
	}
	// The application's hooks and parameters may change any setting, so the setup comes last and sets them all.
	maps.Copy(s.settings, o.Settings)
	s.settings["timezone"] = "UTC"
	c.AfterConnect = application.ConnConfig.AfterConnect
	hook := pool.AfterConnect
	pool.AfterConnect = func(ctx context.Context, conn *pgx.Conn) error {
		if hook != nil {
			if err := hook(ctx, conn); err != nil {
				return err
			}
			*conn.TypeMap() = *pgtype.NewMap()
		}
		return s.run(ctx, conn.PgConn())
	}
	return pool, nil
}

// Single returns the configuration for one connection outside a pool. It calls the pool's BeforeConnect, which may
// supply the address or a password that expires.
func Single(ctx context.Context, pool *pgxpool.Config) (*pgx.ConnConfig, error) {
	config := pool.ConnConfig.Copy()
	if pool.BeforeConnect != nil {
		if err := pool.BeforeConnect(ctx, config); err != nil {
			return nil, err
		}
	}
	return config, nil
}
