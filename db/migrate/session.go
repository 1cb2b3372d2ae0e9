package migrate

import (
	"context"
	stdsql "database/sql"
	"errors"
	"fmt"
	"log/slog"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/jackc/pgx/v5/stdlib"

	"regent.local/regent/db/connect"
)

const (
	lockPoll    = 100 * time.Millisecond
	lockLogGap  = 5 * time.Second
	lockMaxWait = 5 * time.Minute
)

// errConnectionLost stops database/sql from opening a second connection, which
// would go on without the lock.
var errConnectionLost = errors.New("the migration connection was lost")

// session is the one connection of a migration. The lock, goose and the function
// loader share it, so that a lost connection ends all three together: conn and
// db use the same backend and are never used concurrently.
type session struct {
	db     *stdsql.DB
	conn   *pgx.Conn
	config *pgx.ConnConfig
	pool   *pgxpool.Config // for its hooks
	log    *slog.Logger    // receives the warnings of migrations; nil until they run
	pooled bool            // a transaction pooler is in between, so the session can only read
}

// readDSN parses a connection string and removes the pool settings, which the server would reject.
func readDSN(dsn string) (*pgx.ConnConfig, error) {
	pool, err := connect.Parse(dsn, connect.Options{})
	if err != nil {
		return nil, fmt.Errorf("parse connection string: %w", err)
	}
	useUnnamedStatements(pool.ConnConfig)
	return pool.ConnConfig, nil
}

// useUnnamedStatements is needed because a pooler may sit in between. No statement here repeats.
func useUnnamedStatements(config *pgx.ConnConfig) {
	config.DefaultQueryExecMode = pgx.QueryExecModeExec
	config.RuntimeParams["datestyle"] = "ISO" // that mode reads times as text
}

// openSession connects and refuses servers that cannot be migrated.
func openSession(ctx context.Context, dsn string) (*session, error) {
	config, err := readDSN(dsn)
	if err != nil {
		return nil, err
	}
	return connectSession(ctx, &pgxpool.Config{ConnConfig: config})
}

// adoptSession is openSession for the configuration of an application's pool.
func adoptSession(ctx context.Context, application *pgxpool.Config) (*session, error) {
	config, err := connect.Adopt(application, connect.Options{Settings: map[string]string{"datestyle": "ISO"}})
	if err != nil {
		return nil, fmt.Errorf("read the pool configuration: %w", err)
	}
	useUnnamedStatements(config.ConnConfig)
	return connectSession(ctx, config)
}

// BehindPooler reports whether the configuration of an application's pool leads to a pooler in transaction mode, through
// which Up can change nothing.
func BehindPooler(ctx context.Context, config *pgxpool.Config) (bool, error) {
	s, err := adoptSession(ctx, config)
	if err != nil {
		return false, err
	}
	defer s.close()
	return s.pooled, nil
}

// connectSession is openSession for a configuration with hooks.
func connectSession(ctx context.Context, pool *pgxpool.Config) (*session, error) {
	config, err := connect.Single(ctx, pool)
	if err != nil {
		return nil, fmt.Errorf("connect for migration: %w", err)
	}
	s := &session{config: config, pool: pool}
	config.OnNotice = func(_ *pgconn.PgConn, notice *pgconn.Notice) {
		if s.log != nil && notice.SeverityUnlocalized == "WARNING" {
			s.log.Warn("migration has a warning", "warning", notice.Message)
		}
	}
	s.db = stdlib.OpenDB(*config, stdlib.OptionAfterConnect(s.adopt))
	s.db.SetMaxOpenConns(1)
	if err := s.prepare(ctx); err != nil {
		s.close()
		return nil, err
	}
	return s, nil
}

// adopt keeps the first connection and refuses any later one. The driver does not close one that it refuses.
func (s *session) adopt(ctx context.Context, c *pgx.Conn) (err error) {
	if s.conn != nil {
		err = errConnectionLost
	} else if s.pool.AfterConnect != nil {
		err = s.pool.AfterConnect(ctx, c)
	}
	if err != nil {
		_ = c.Close(ctx)
		return err
	}
	s.conn = c
	return nil
}

func (s *session) close() {
	if s.conn != nil && s.pool.BeforeClose != nil {
		s.pool.BeforeClose(s.conn)
	}
	_ = s.db.Close()
}

func (s *session) prepare(ctx context.Context) error {
	if err := s.db.PingContext(ctx); err != nil {
		return fmt.Errorf("connect for migration: %w", err)
	}
	if err := checkServerVersion(ctx, s.conn); err != nil {
		return err
	}
	if err := s.refusePooler(ctx); errors.Is(err, ErrPooler) {
		s.pooled = true
		return nil // the settings would stay on a backend that other clients use
	} else if err != nil {
		return err
	}
	// The role's own settings must not decide what a migration means. The path
	// is the one that the functions pin. A Citus coordinator must not copy the
	// schema to its workers: with grants to the roles, that fails on circular
	// dependencies. PostgreSQL without Citus accepts and ignores the setting.
	//
	// No timeout of the role may end an upgrade, which limits its own waits for locks. The other timeouts end the
	// session of a migrator that has hung or lost its network, because it may hold locks on tables or the migration lock.
	_, err := s.conn.Exec(ctx, `
		SET search_path = queen, pg_catalog, pg_temp;
		SET default_transaction_isolation = 'read committed';
		SET timezone = 'UTC';
		SET client_min_messages = 'warning';
		SET citus.enable_ddl_propagation = off;
		SET statement_timeout = 0;
		SET lock_timeout = 0;
		SELECT set_config(name, '0', false) FROM pg_settings WHERE name = 'transaction_timeout';
		SET idle_in_transaction_session_timeout = '9s';
		SET idle_session_timeout = '1min';
		DO $$ BEGIN
			SET client_connection_check_interval = '1s';
		EXCEPTION WHEN invalid_parameter_value THEN
			NULL; -- the server's operating system lacks this check
		END $$`)
	if err != nil {
		return fmt.Errorf("prepare migration session: %w", err)
	}
	return nil
}

func checkServerVersion(ctx context.Context, q Querier) error {
	var version int
	var text string
	err := q.QueryRow(ctx, `SELECT current_setting('server_version_num')::int, current_setting('server_version')`).
		Scan(&version, &text)
	if err != nil {
		return fmt.Errorf("read server version: %w", err)
	}
	if version < MinServerVersion {
		return fmt.Errorf("%w, this server is %s", ErrServerVersion, text)
	}
	return nil
}

func backendPID(ctx context.Context, q Querier) (uint32, error) {
	var pid uint32
	if err := q.QueryRow(ctx, `SELECT pg_backend_pid()::bigint`).Scan(&pid); err != nil {
		return 0, fmt.Errorf("read backend pid: %w", err)
	}
	return pid, nil
}

// refusePooler detects a transaction pooler before any lock is taken. Without a
// proxy the backend is the process named in the startup message. Behind one, a second client
// inside a transaction gets our backend, or pushes us to another; under session
// pooling neither can happen.
func (s *session) refusePooler(ctx context.Context) error {
	first, err := backendPID(ctx, s.conn)
	if err != nil {
		return err
	}
	if first == s.conn.PgConn().PID() {
		return nil
	}
	other, err := pgx.ConnectConfig(ctx, s.config)
	if err != nil {
		return fmt.Errorf("connect to probe for a pooler: %w", err)
	}
	defer other.Close(context.WithoutCancel(ctx))
	// The pooler's other clients can hold our backend just while the second one begins, so one probe may miss it. The
	// pooler then offers the second client's backend first, which only a statement of ours between the probes reveals.
	stays := func() error {
		pid, err := backendPID(ctx, s.conn)
		if err == nil && pid != first {
			return ErrPooler
		}
		return err
	}
	for probe := 0; probe < 8 && err == nil; probe++ {
		err = pgx.BeginFunc(ctx, other, func(tx pgx.Tx) error {
			taken, err := backendPID(ctx, tx)
			if err != nil {
				return err
			}
			if taken == first {
				return ErrPooler
			}
			return stays()
		})
		if err == nil {
			err = stays()
		}
	}
	return err
}

// lock takes the migration lock by polling. A blocking lock would hold a
// snapshot, for which CREATE INDEX CONCURRENTLY in the winner waits for ever.
func (s *session) lock(ctx context.Context, log *slog.Logger) error {
	if s.pooled {
		return ErrPooler
	}
	wait := ctx
	if _, ok := ctx.Deadline(); !ok {
		var cancel context.CancelFunc
		wait, cancel = context.WithTimeout(ctx, lockMaxWait)
		defer cancel()
	}
	start, logged := time.Now(), time.Time{}
	for {
		got, err := s.tryLock(ctx)
		if err != nil {
			return err
		}
		if got {
			return s.verifyLock(ctx)
		}
		if time.Since(logged) >= lockLogGap {
			logged = time.Now()
			log.InfoContext(ctx, "waiting for another migration", "waited", time.Since(start).Round(time.Millisecond))
		}
		select {
		case <-wait.Done():
			return fmt.Errorf("%w after %s: %w", ErrLockTimeout, time.Since(start).Round(time.Second), wait.Err())
		case <-time.After(lockPoll):
		}
	}
}

func (s *session) tryLock(ctx context.Context) (got bool, err error) {
	err = s.conn.QueryRow(ctx, `SELECT pg_try_advisory_lock($1::bigint)`, LockID).Scan(&got)
	if err != nil {
		return false, fmt.Errorf("take migration lock: %w", err)
	}
	return got, nil
}

// verifyLock asks, in a statement of its own, whether this backend is the holder.
func (s *session) verifyLock(ctx context.Context) error {
	var held bool
	err := s.conn.QueryRow(ctx, `
		SELECT EXISTS (
			SELECT FROM pg_locks
			WHERE locktype = 'advisory' AND granted AND pid = pg_backend_pid()
				AND database = (SELECT oid FROM pg_database WHERE datname = current_database())
				AND classid = 0 AND objid::bigint = $1::bigint AND objsubid = 1)`, LockID).Scan(&held)
	if err != nil {
		return fmt.Errorf("verify migration lock: %w", err)
	}
	if !held {
		return ErrPooler
	}
	return nil
}

// unlock releases the lock. A closed connection has already lost it.
func (s *session) unlock(ctx context.Context) error {
	if s.conn.IsClosed() {
		return nil
	}
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 5*time.Second)
	defer cancel()
	var released bool
	err := s.conn.QueryRow(ctx, `SELECT pg_advisory_unlock($1::bigint)`, LockID).Scan(&released)
	if err != nil {
		return fmt.Errorf("release migration lock: %w", err)
	}
	if !released {
		return fmt.Errorf("release migration lock: it was no longer held: %w", ErrPooler)
	}
	return nil
}
