// Package dbtest provides PostgreSQL for tests: one server per test binary, a migrated template, a clone of it per
// test, and sessions for stepping through races.
//
// Only tests may import it. It never touches a database that it did not create, and it waits on conditions instead of
// sleeping.
package dbtest

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"log/slog"
	"os"
	"runtime"
	"strconv"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/assert"
	"github.com/stretchr/testify/require"
	"go.uber.org/goleak"

	"regent.local/regent/db/dbtest/prerequisite"
)

// waitTimeout limits each wait in this package.
const waitTimeout = 2 * time.Minute

// poolConns is the size of a Database's pool.
const poolConns = 10

// shared is the one server of the test binary. Tests reach it only through
// testing.TB, so there is no other place to keep it.
var shared = newHarness()

// Option changes what Main prepares.
type Option func(*harness)

// WithMigrate replaces the function that fills the template database. The
// default is migrate.Up of this module.
func WithMigrate(up func(ctx context.Context, dsn string, log *slog.Logger) error) Option {
	return func(h *harness) { h.migrate, h.seeded = up, false }
}

// WithSetting adds a setting of the server, as in postgresql.conf. It has no
// effect on the server that REGENT_TEST_DSN names.
func WithSetting(name, value string) Option {
	return func(h *harness) { h.settings[name] = value }
}

// WithParallelism raises the default of the -parallel flag to at least n, for packages whose tests mostly wait.
func WithParallelism(n int) Option {
	return func(*harness) {
		// The command line is parsed later, so an explicit flag still wins.
		_ = flag.Set("test.parallel", strconv.Itoa(max(n, runtime.GOMAXPROCS(0))))
	}
}

// Main runs the tests of a package and exits: call it from TestMain. A server
// is started when the first test asks for a database, or never; with
// REGENT_TEST_DSN set (a superuser's connection string) that server is used.
// PG_BINDIR chooses the server programs. Afterwards Main stops the server and
// fails the run when a goroutine is left over.
func Main(m *testing.M, opts ...Option) {
	shared.seeded = !IsLong()
	for _, o := range opts {
		o(shared)
	}
	code := m.Run()
	if err := errors.Join(dropUnused(), shared.close()); err != nil {
		fmt.Fprintln(os.Stderr, "dbtest:", err)
		code = max(code, 1)
	}
	if code == 0 {
		if err := goleak.Find(); err != nil {
			fmt.Fprintln(os.Stderr, "dbtest:", err)
			code = 1
		}
	}
	os.Exit(code)
}

// Database is a database of one test. It is dropped when the test ends, with
// its sessions and prepared transactions.
type Database struct {
	// DSN connects as superuser.
	DSN string
	// Pool has at most 10 connections and is closed with the database.
	Pool *pgxpool.Pool
	// Name is random, and unique on the server.
	Name string

	reuse *reuse // nil unless the database comes from Reused
}

// New returns a migrated database, a copy of the template.
func New(t testing.TB) *Database {
	t.Helper()
	return open(t, plainTemplate, shared.clone)
}

// NewEmpty returns a database as CREATE DATABASE makes it, not migrated.
func NewEmpty(t testing.TB) *Database {
	t.Helper()
	return open(t, plainTemplate, shared.create)
}

// ICU returns a migrated database with the ICU collation en-US, which differs from byte order. It skips the test on a
// server without ICU.
func ICU(t testing.TB) *Database {
	t.Helper()
	has, err := shared.hasICU(context.Background())
	require.NoError(t, err)
	if !has && os.Getenv("PG_BINDIR") != "" {
		t.Skip("the PostgreSQL in PG_BINDIR is built without ICU") // as is version 16 from conda-forge
	} else if !has {
		prerequisite.Missing(t, "this PostgreSQL is built without ICU")
	}
	return open(t, icuTemplate, shared.clone)
}

// creator is harness.create or harness.clone.
type creator func(ctx context.Context, name, how string) error

// open creates a database and drops it when the test ends.
func open(t testing.TB, how string, with creator) *Database {
	t.Helper()
	db := create(t, how, with)
	t.Cleanup(func() { assert.NoError(t, db.drop()) })
	return db
}

func create(t testing.TB, how string, with creator) *Database {
	t.Helper()
	// A deadline could pass while another test migrates a template, and would close the connection that all tests share.
	ctx := context.Background()
	db := &Database{Name: randomName()}
	require.NoError(t, with(ctx, db.Name, how))
	var err error
	db.DSN, err = shared.dsn(db.Name)
	require.NoError(t, err)
	cfg, err := pgxpool.ParseConfig(db.DSN)
	require.NoError(t, err)
	cfg.MaxConns = poolConns
	db.Pool, err = pgxpool.NewWithConfig(ctx, cfg)
	require.NoError(t, err)
	return db
}

func (db *Database) drop() (err error) {
	// Close blocks if the test did not release a connection.
	closed := make(chan struct{})
	go func() {
		defer close(closed)
		db.reuse.close(context.Background())
		db.Pool.Close()
	}()
	select {
	case <-closed:
	case <-time.After(waitTimeout):
		err = fmt.Errorf("database %s: connections were not released", db.Name)
	}
	return errors.Join(err, shared.drop(context.Background(), db.Name))
}

// Conn returns one more connection, until the test ends.
func (db *Database) Conn(t testing.TB) *pgx.Conn {
	t.Helper()
	return db.connect(t, "")
}

func (db *Database) connect(t testing.TB, applicationName string) *pgx.Conn {
	t.Helper()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	conn := db.reuse.take(ctx, applicationName)
	if conn == nil {
		cfg, err := pgx.ParseConfig(db.DSN)
		require.NoError(t, err)
		if applicationName != "" {
			cfg.RuntimeParams["application_name"] = applicationName
		}
		conn, err = pgx.ConnectConfig(ctx, cfg)
		require.NoError(t, err)
	}
	t.Cleanup(func() {
		ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
		defer cancel()
		if !db.reuse.keep(ctx, conn) {
			_ = conn.Close(ctx)
		}
	})
	return conn
}
