package daemon

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"sync/atomic"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"golang.org/x/sync/errgroup"

	"regent.local/regent/api"
	"regent.local/regent/db/dberr"
)

const (
	// outagePoolSize is the default pool size when max_connections cannot be read at startup.
	outagePoolSize = 20
	// outageRetry is the interval between attempts to reach the database.
	outageRetry = time.Second
)

var errUnchecked = fmt.Errorf("the database has not been reached since the server started: %w", dberr.ErrUnavailable)

// canStartWithoutDatabase reports whether the server can spool before it has read anything. Without
// a key it would have to know which queues are encrypted.
func canStartWithoutDatabase(cfg api.Config) bool {
	return cfg.BufferDir != "" && cfg.EncryptionKey != ""
}

// isOutage reports whether the database is down, as opposed to rejecting this server.
func isOutage(err error) bool {
	var pg *pgconn.PgError
	if errors.As(err, &pg) {
		err = pg // classify a failed login by its code
	}
	return err != nil && errors.Is(dberr.From(err), dberr.ErrUnavailable)
}

// serveDuringOutage serves with a pool that makes no connection until openDatabase has succeeded, so
// nothing is written to an unchecked database. A failed check stops the server.
func serveDuringOutage(ctx context.Context, cfg api.Config, apply bool, log *slog.Logger, ready func(string) error) error {
	cfg.PoolSize = cmp.Or(cfg.PoolSize, outagePoolSize)
	config, err := api.PoolConfig(cfg)
	if err != nil {
		return MigrationError(err)
	}
	var checked atomic.Bool
	config.BeforeConnect = func(context.Context, *pgx.ConnConfig) error {
		if !checked.Load() {
			return errUnchecked
		}
		return nil
	}
	pool, err := pgxpool.NewWithConfig(ctx, config)
	if err != nil {
		return MigrationError(err)
	}
	defer pool.Close()
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return ServeAPI(ctx, cfg, pool, log, ready) })
	group.Go(func() error {
		for {
			select {
			case <-ctx.Done():
				return nil
			case <-time.After(outageRetry):
			}
			if opened, err := openDatabase(ctx, cfg, apply, log); err == nil {
				opened.Close()
				checked.Store(true)
				return nil
			} else if !isOutage(err) {
				return err
			}
		}
	})
	return group.Wait()
}
