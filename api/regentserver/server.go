// Package regentserver runs a whole Regent server inside a Go program: the API, the console, timers, schedules and
// all maintenance. The command regent serve is built on it.
//
// A server has a connection pool of its own and opens no port. It reads no settings from the environment, except
// that pgx completes a connection string from the PG variables. It handles no signals, and a process can run several.
// Like every user of the Prometheus client, this package imports expvar, which adds /debug/vars to http.DefaultServeMux.
package regentserver

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"sync"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/components"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/db/connect"
	"regent.local/regent/workers/s3sink"
)

// defaultPoolSize is smaller than that of regent serve, because every process of an application has a pool.
const defaultPoolSize = 8

// Options configure a server. Exactly one of DSN and Pool is required.
type Options struct {
	// DSN is a PostgreSQL connection string, or the URL of Prisma, SQLAlchemy, node-postgres or JDBC.
	DSN string
	// Pool is the configuration of the application's pool, as its method Config returns it. The server connects in
	// the same way, and calls BeforeConnect, AfterConnect and BeforeClose. It uses neither the pool's limits, nor its
	// tracer, types or other hooks, and does not change the configuration.
	Pool *pgxpool.Config
	// Migrate installs or upgrades the schema first, as regent migrate up does.
	Migrate bool
	// Logger receives the server's log. The default is slog.Default().
	Logger *slog.Logger
	// Configure, if set, may change the settings. They are those of api.DefaultConfig, with a pool of 8 connections.
	Configure func(*api.Config)
	// Archive, if set, copies queues to files or a bucket.
	Archive *s3sink.Config
}

// configError is an invalid setting, as opposed to a failure of the database.
type configError struct{ error }

func (e configError) Unwrap() error { return e.error }

// ExitCode is the process exit code of a command that ends with this error.
func (configError) ExitCode() int { return 1 }

func (o Options) config() (api.Config, error) {
	cfg := api.DefaultConfig()
	cfg.PoolSize, cfg.Port = defaultPoolSize, 0
	switch {
	case o.DSN == "" && o.Pool == nil:
		return cfg, errors.New("no database is given: Options.DSN is empty and Options.Pool is nil")
	case o.DSN != "" && o.Pool != nil:
		return cfg, errors.New("only one of Options.DSN and Options.Pool may be set")
	case o.Pool != nil && o.Pool.ConnConfig == nil:
		return cfg, errors.New("the value of Options.Pool must come from pgxpool.ParseConfig or Pool.Config")
	case o.Pool != nil && avoidsPreparedStatements(o.Pool):
		cfg.ExecMode = "cache_describe"
	}
	if o.Configure != nil {
		o.Configure(&cfg)
	}
	if cfg.DatabaseURL, cfg.Database = o.DSN, o.Pool; o.DSN != "" {
		parsed, err := connect.Parse(o.DSN, connect.Options{})
		if err != nil {
			return cfg, fmt.Errorf("read the connection string: %w", err)
		}
		if avoidsPreparedStatements(parsed) {
			cfg.ExecMode = "cache_describe"
		}
	}
	if o.Migrate && cfg.ReadOnly {
		return cfg, errors.New("a read-only server cannot migrate: remove Options.Migrate, --migrate or QUEEN_APPLY_SCHEMA")
	}
	return cfg, nil
}

// Server is a running server. It is safe for concurrent use.
type Server struct {
	cfg      api.Config
	log      *slog.Logger
	pool     *pgxpool.Pool
	api      *api.Server
	requests requests
	local    *localServer

	// life ends when Close has stopped the API, or with the error of a postponed check of the database.
	life  context.Context
	end   context.CancelCauseFunc
	tasks sync.WaitGroup
	// stopLoops ends the maintenance loops and waits for their running steps.
	stopLoops func()
	close     func() error
}

// Start checks the database and starts a server, which runs until Close. ctx limits only the start, so that handlers
// can still acknowledge their messages after a signal has canceled it.
//
// If the server cannot use the schema, the error says what to run, and matches migrate.ErrBehind, migrate.ErrExtension
// or migrate.ErrAhead. After an error nothing is left running, and Start may be called again.
func Start(ctx context.Context, o Options) (*Server, error) {
	cfg, err := o.config()
	if err != nil {
		return nil, configError{err}
	}
	s := &Server{cfg: cfg, log: cmp.Or(o.Logger, slog.Default()), stopLoops: func() {}}
	s.life, s.end = context.WithCancelCause(context.Background())
	s.close = sync.OnceValue(s.shutDown)
	if err := s.openPool(ctx, o.Migrate); err != nil {
		return nil, err
	}
	if s.api, err = api.New(s.cfg, s.pool, s.log); err != nil {
		s.release()
		return nil, configError{err}
	}
	s.api.Start(context.Background())
	s.tasks.Go(func() { pool.ShrinkWhenIdle(s.life, s.pool) })
	s.local = serveLocally(s.admit(s.api.Handler()), s.log)
	if cfg.ReadOnly {
		return s, nil
	}
	if o.Archive != nil {
		sink, err := s3sink.New(*o.Archive, s.pool, s.api.DecryptPayload, s.log)
		if err != nil {
			return nil, errors.Join(configError{err}, s.Close())
		}
		s.tasks.Go(func() { sink.Run(s.life) })
	}
	s.stopLoops = startLoops(s.life, s.pool, s.api, cfg, s.log)
	return s, nil
}

// Serve answers requests on listener, with the TLS and authentication of the server's settings, until ctx ends or the
// server fails or is closed. It then calls Close. Without authentication, anyone who can connect has full access.
func (s *Server) Serve(ctx context.Context, listener net.Listener) error {
	served := make(chan error, 1)
	go func() { served <- s.api.Serve(listener) }()
	select {
	case err := <-served:
		return errors.Join(err, s.Close())
	case <-ctx.Done():
	case <-s.life.Done():
	}
	return errors.Join(s.Close(), <-served)
}

// ServeKafka answers Kafka clients on listener, with the TLS and authentication of the server's settings. It returns nil
// when the server is closed.
func (s *Server) ServeKafka(listener net.Listener) error { return s.api.ServeKafka(listener) }

// Close refuses new requests, ends waiting pops, gives other requests Config.StopTimeout to finish, stops the
// maintenance and closes the connections. Call it after the consumers have returned: a message that is not
// acknowledged by then is delivered again when its lease ends. Further calls return the same result.
func (s *Server) Close() error { return s.close() }

func (s *Server) shutDown() error {
	grace, cancel := context.WithTimeout(context.Background(), s.cfg.StopTimeout)
	defer cancel()
	s.requests.refuse()
	components.Of(s.api).Drain()
	err := errors.Join(s.requests.await(grace), s.local.stop(grace))
	if err != nil {
		err = fmt.Errorf("finish running requests: %w", err)
	}
	stopErr := s.api.Stop(grace)
	s.release()
	if stopErr != nil {
		// The calls that outlasted the grace period have ended with the pool, so the spool can now be unlocked.
		again, cancel := context.WithTimeout(context.Background(), time.Second)
		defer cancel()
		_ = s.api.Stop(again)
	}
	if failure := context.Cause(s.life); failure != context.Canceled {
		err = errors.Join(failure, err)
	}
	return errors.Join(err, stopErr)
}

// release stops everything that uses the pool beside the API, and closes it.
func (s *Server) release() {
	s.end(nil)
	s.stopLoops()
	s.tasks.Wait()
	s.pool.Close()
}
