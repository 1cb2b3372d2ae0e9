package regentserver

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

	"regent.local/regent/api"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/dberr"
	"regent.local/regent/db/migrate"
	"regent.local/regent/db/session"
)

// outageRetry is the interval between attempts to reach a database that was unavailable at the start.
const outageRetry = time.Second

var errUnchecked = fmt.Errorf("the database has not been reached since the server started: %w", dberr.ErrUnavailable)

// avoidsPreparedStatements reports whether an application has configured pgx for a transaction pooler.
func avoidsPreparedStatements(config *pgxpool.Config) bool {
	return config.ConnConfig.DefaultQueryExecMode != pgx.QueryExecModeCacheStatement
}

// openPool sets s.pool. A server that can spool without having read anything also starts during an outage. Without
// a key it would have to know which queues are encrypted, and with RoleTenant whose they are.
func (s *Server) openPool(ctx context.Context, apply bool) (err error) {
	s.pool, err = openDatabase(ctx, s.cfg, apply, s.log)
	if err == nil {
		if err = s.chooseTenant(ctx); err != nil {
			s.pool.Close()
		}
	}
	err = connect.Conceal(s.cfg.DatabaseURL, err)
	if !isOutage(err) || ctx.Err() != nil || s.cfg.BufferDir == "" || s.cfg.EncryptionKey == "" || s.cfg.RoleTenant {
		return err
	}
	s.log.WarnContext(ctx, "the database is unavailable; pushes are spooled until it is back", "error", err)
	return s.openUnchecked(apply)
}

// openDatabase migrates if apply is set, opens the pool, and checks the schema and the settings.
func openDatabase(ctx context.Context, cfg api.Config, apply bool, log *slog.Logger) (*pgxpool.Pool, error) {
	if apply {
		if err := migrateUp(ctx, cfg, log); err != nil {
			return nil, err
		}
	}
	conns, err := api.OpenPool(ctx, cfg)
	if err != nil {
		return nil, err
	}
	if err = migrate.Check(ctx, conns); err == nil {
		err = cmp.Or(checkSettings(ctx, conns, log), checkTenant(ctx, cfg, conns))
		if err == nil && !cfg.ReadOnly {
			err = repairSequences(ctx, conns, log)
		}
	} else if errors.Is(err, migrate.ErrBehind) && !cfg.ReadOnly {
		err = fmt.Errorf("%w; or let the server migrate, with the option migrate or the flag --migrate", err)
	}
	if err != nil {
		conns.Close()
		return nil, err
	}
	warnIfPoolTooLarge(ctx, conns, log)
	return conns, nil
}

func migrateUp(ctx context.Context, cfg api.Config, log *slog.Logger) error {
	if cfg.Database != nil {
		return migrate.UpWithConfig(ctx, cfg.Database, log)
	}
	return migrate.Up(ctx, cfg.DatabaseURL, log)
}

// repairSequences keeps the versions of keys from repeating after a move by logical replication. The role of one tenant may not.
func repairSequences(ctx context.Context, conns *pgxpool.Pool, log *slog.Logger) error {
	repaired, err := db.New(conns).RepairUnusedSequences(ctx)
	if err != nil && !dberr.ReadOnly(err) && !errors.Is(dberr.From(err), dberr.ErrDenied) {
		return fmt.Errorf("check the sequences: %w", err)
	}
	if repaired {
		log.InfoContext(ctx, "advanced the sequences, which were behind the stored data")
	}
	return nil
}

// checkSettings logs risky database settings and fails for those that the server cannot run with.
func checkSettings(ctx context.Context, conns *pgxpool.Pool, log *slog.Logger) error {
	problems, err := connect.Check(ctx, conns)
	if err != nil {
		return err
	}
	for _, p := range problems {
		switch p.Severity {
		case connect.Error:
			err = errors.Join(err, configError{fmt.Errorf("%s: run %s then make the pooler reconnect", p.Message, p.Fix)})
		case connect.Warning:
			log.WarnContext(ctx, "risky database setting", "setting", p.Setting, "problem", p.Message)
		}
	}
	return err
}

// warnIfPoolTooLarge warns if two pools of this size would exceed max_connections.
func warnIfPoolTooLarge(ctx context.Context, conns *pgxpool.Pool, log *slog.Logger) {
	config, err := connect.Single(ctx, conns.Config())
	if err != nil {
		return
	}
	size := int(conns.Config().MaxConns)
	limit, err := session.MaxConnections(ctx, config)
	if err != nil || 2*size <= limit {
		return
	}
	log.WarnContext(ctx, "the pool is too large for a second server to share the database",
		"DB_POOL_SIZE", size, "max_connections", limit, "servers_that_fit", limit/size)
}

// isOutage reports whether the database is down, as opposed to rejecting this server.
func isOutage(err error) bool {
	if pg, ok := errors.AsType[*pgconn.PgError](err); ok {
		err = pg // classify a failed login by its code
	}
	return err != nil && errors.Is(dberr.From(err), dberr.ErrUnavailable)
}

// openUnchecked opens a pool that makes no connection until openDatabase has succeeded, so that nothing is written
// to an unchecked database. A failed check ends the server's life.
func (s *Server) openUnchecked(apply bool) error {
	s.cfg.PoolSize = cmp.Or(s.cfg.PoolSize, pool.DefaultSize)
	config, err := api.PoolConfig(s.cfg)
	if err != nil {
		return err
	}
	var checked atomic.Bool
	before := config.BeforeConnect
	config.BeforeConnect = func(ctx context.Context, c *pgx.ConnConfig) error {
		switch {
		case !checked.Load():
			return errUnchecked
		case before != nil:
			return before(ctx, c)
		}
		return nil
	}
	if s.pool, err = pgxpool.NewWithConfig(s.life, config); err != nil {
		return err
	}
	s.tasks.Go(func() {
		for pool.Sleep(s.life, outageRetry) {
			opened, err := openDatabase(s.life, s.cfg, apply, s.log)
			if err == nil {
				opened.Close()
				checked.Store(true)
				return
			}
			if !isOutage(err) && s.life.Err() == nil {
				s.log.Error("the server cannot use the database, and refuses all requests", "error", err)
				s.requests.refuse()
				s.end(err)
			}
		}
	})
	return nil
}
