// Package migrate owns the schemas queen and queen_streams: it applies the tables
// (goose, forward only) and the stored functions, tells whether a database fits
// this binary, and writes the same schema as one SQL file or as an extension.
//
// It must never apply an older release over a newer one, never drop anything
// with CASCADE, never touch an object outside the schemas, and never run without
// holding the migration lock. It holds no SQL of the product itself: that lives
// in package sql.
package migrate

import (
	"context"
	"errors"
	"fmt"
	"log/slog"

	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/db/connect"
)

// Release numbers the set of stored functions in this binary. It rises with
// every release that changes a function, so that an older binary can tell that
// the functions in the database are not its own.
const Release = 10

// oldestServer is the oldest release whose servers may run on the schema of this one, and during the upgrade to it. It is
// stored in the database, where they read it.
const oldestServer = 9

// Numbers of the schema that are never changed.
const (
	// LockID is the advisory lock that whoever changes the schema holds.
	LockID = 778120010
	// MinServerVersion is the oldest PostgreSQL that runs the functions.
	MinServerVersion = 150000
)

// stateError is a state of the database that the caller can act on. The command
// line treats it as the user's to solve.
type stateError string

func (e stateError) Error() string { return string(e) }

// ExitCode is the process exit code of a command that ends with this error.
func (e stateError) ExitCode() int { return 1 }

// notInstalled is ErrBehind for a database that was never migrated.
type notInstalled struct{}

func (notInstalled) Error() string { return "the database has no Regent schema: run regent migrate up" }
func (notInstalled) Unwrap() error { return ErrBehind }

// States of a database that stop a migration or a server.
var (
	// ErrAhead means that a newer release has migrated the database, and that this one cannot use it. Nothing was changed.
	ErrAhead error = stateError("schema is newer than this binary")
	// ErrBehind means that the database waits for a migration.
	ErrBehind error = stateError("schema is older than this binary: run regent migrate up")
	// ErrExtension means that the schema belongs to the extension regent, which
	// only PostgreSQL may change, and that it is behind.
	ErrExtension error = stateError("schema belongs to the extension regent: run ALTER EXTENSION regent UPDATE")
	// ErrNoHistory means that the tables exist but their version is unknown.
	ErrNoHistory error = stateError("schema queen has tables but no migration history, as after a schema-only dump: " +
		"copy it with pg_dump --data-only -t queen.schema_migrations -t queen.schema_functions SOURCE | psql TARGET, " +
		"or, if the tables are empty, DROP SCHEMA IF EXISTS queen, queen_streams CASCADE and migrate again")
	// ErrEncoding means that a new installation would store UTF-8 text as another encoding.
	ErrEncoding error = stateError("the session's encoding is not UTF8")
	// ErrServerVersion means that the server is older than PostgreSQL 15.
	ErrServerVersion error = stateError("PostgreSQL 15 or newer is needed")
	// ErrPooler means that the connection changes its server backend between
	// statements, so that a session lock protects nothing.
	ErrPooler error = stateError("the connection goes through a transaction pooler: migrate with a direct or a session-pooled connection")
	// ErrOldServer means that a server is running whose release cannot run during the upgrade.
	ErrOldServer error = stateError("an older server is still running")
	// ErrLockTimeout means that another migration held the lock for too long.
	ErrLockTimeout = errors.New("another migration still holds the migration lock")
)

// Up brings the database at dsn to this binary's schema and functions. It is
// safe to call from many processes at once: one works, the others wait, at most
// until ctx ends or, when ctx has no deadline, for five minutes. A database that
// is current, or has a later schema that Check accepts, is left untouched without
// waiting, also through a transaction pooler. A nil log discards the progress lines.
//
// After an interruption, servers of the installed release still run and start, and calling Up again finishes the work.
//
// It returns ErrAhead, ErrEncoding, ErrExtension, ErrNoHistory, ErrOldServer, ErrPooler,
// ErrServerVersion, ErrStreamsSchema or ErrLockTimeout, possibly wrapped, when it refuses; nothing has changed then.
func Up(ctx context.Context, dsn string, log *slog.Logger) error {
	src, err := builtin()
	if err != nil {
		return err
	}
	return up(ctx, dsn, log, src)
}

// UpWithConfig is Up for the configuration of an application's pool. It opens a connection of its own, with the
// hooks that connect.Adopt keeps.
func UpWithConfig(ctx context.Context, config *pgxpool.Config, log *slog.Logger) error {
	src, err := builtin()
	if err != nil {
		return err
	}
	s, err := adoptSession(ctx, config)
	if err != nil {
		return err
	}
	defer s.close()
	return s.up(ctx, log, src)
}

func up(ctx context.Context, dsn string, log *slog.Logger, src source) error {
	s, err := openSession(ctx, dsn)
	if err != nil {
		return err
	}
	defer s.close()
	return s.up(ctx, log, src)
}

func (s *session) up(ctx context.Context, log *slog.Logger, src source) (err error) {
	if log == nil {
		log = slog.New(slog.DiscardHandler)
	}
	want, err := src.read()
	if err != nil {
		return err
	}
	// A server that restarts must not wait for the lock while a later release upgrades the schema.
	have, err := readState(ctx, s.conn)
	have.leftovers = have.leftovers && !s.pooled // they do no harm, and can wait for a direct connection
	if err != nil || have.needsNothing(ctx, log, want) {
		return err
	}
	if err := s.lock(ctx, log); err != nil {
		return err
	}
	defer func() { err = errors.Join(err, s.unlock(ctx)) }()
	s.log = log
	return s.apply(ctx, log, src, want)
}

// needsNothing reports whether Up has nothing to do, and if so logs why.
func (have state) needsNothing(ctx context.Context, log *slog.Logger, want target) bool {
	switch {
	case have.compare(want) != nil:
		return false
	case have.ahead(want):
		log.InfoContext(ctx, "schema is newer than this binary, which can use it", "version", have.version, "release", have.release)
	case have.leftovers:
		return false
	default:
		log.InfoContext(ctx, "schema is current", "version", have.version, "release", have.release)
	}
	return true
}

// apply does the work of Up under the lock.
func (s *session) apply(ctx context.Context, log *slog.Logger, src source, want target) error {
	have, err := readState(ctx, s.conn)
	if err != nil || have.needsNothing(ctx, log, want) {
		return err
	}
	err = have.compare(want)
	switch {
	case err == nil:
		return s.dropLeftovers(ctx, log)
	case errors.Is(err, ErrAhead), errors.Is(err, ErrNoHistory), have.extension:
		return err
	}
	if err := s.refuseEncoding(have); err != nil {
		return err
	}
	if err := s.refuseOldServers(ctx, want); err != nil {
		return err
	}
	if _, err := s.conn.Exec(ctx, sqlActAsOwner(false)); err != nil {
		return fmt.Errorf("switch to the owner of schema queen: %w", err)
	}
	if _, err := s.conn.Exec(ctx, do(sqlCreateSchema)); err != nil {
		return fmt.Errorf("create schema queen: %w", err)
	}
	if err := s.prepareStreams(ctx, log, have, want); err != nil {
		return err
	}
	if err := s.dropInvalidIndexes(ctx, log, have, want); err != nil {
		return err
	}
	tables, changes := sqlNoRelations, ""
	if have.needsStop(want) {
		// The installed functions would write rows that the migrations have already converted, so both change together.
		log.InfoContext(ctx, "upgrading in one transaction", "from", have.version)
		tables, changes = want.sqlMigrations(0)
	} else if err := s.applyMigrations(ctx, log, src, have, want); err != nil {
		return err
	}
	if err := s.applyFunctions(ctx, log, want, tables, changes); err != nil {
		return err
	}
	return s.dropLeftovers(ctx, log)
}

// refuseEncoding returns ErrEncoding for a new installation in a session whose encoding is not UTF8.
func (s *session) refuseEncoding(have state) error {
	encoding := connect.ForeignEncoding(s.conn.PgConn())
	if len(have.applied) > 0 || encoding == "" {
		return nil
	}
	return fmt.Errorf("%w but %s: use a database created with ENCODING 'UTF8', or add client_encoding=UTF8 to "+
		"every connection string that Regent uses", ErrEncoding, encoding)
}
