package dbtest

import (
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"log/slog"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/jackc/pgx/v5/pgxpool"

	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

// dsnEnv selects an existing server instead of a private one.
const dsnEnv = "REGENT_TEST_DSN"

// Templates are identified by their CREATE DATABASE options.
const (
	plainTemplate = "TEMPLATE template0 ENCODING 'UTF8' LOCALE_PROVIDER libc LOCALE 'C'"
	icuTemplate   = "TEMPLATE template0 ENCODING 'UTF8' LOCALE_PROVIDER icu ICU_LOCALE 'en-US' LOCALE 'C'"
)

const (
	sqlStateInUse    = "55006" // DROP DATABASE met a prepared transaction
	sqlStateCanceled = "57014"
)

func hasState(err error, state string) bool {
	var pgErr *pgconn.PgError
	return errors.As(err, &pgErr) && pgErr.Code == state
}

// harness owns the server, its templates and the one connection that creates
// and drops databases. The mutex serialises these, since a template must have
// no session while it is copied.
type harness struct {
	migrate  func(ctx context.Context, dsn string, log *slog.Logger) error
	settings map[string]string
	seeded   bool // the server starts from a copy of the seed
	// dropTimeout limits the first attempt to drop a database.
	dropTimeout time.Duration

	mu        sync.Mutex
	started   bool
	startErr  error
	baseDSN   string
	dir       string
	server    *embedded.Server
	admin     *pgx.Conn
	monitor   *pgxpool.Pool // observes the sessions of all test databases
	templates map[string]template
}

// template is a migrated database, or the reason why there is none.
type template struct {
	name string
	err  error
}

func newHarness() *harness {
	settings := map[string]string{"max_prepared_transactions": "10", "autovacuum": "on"}
	if !IsLong() {
		// Autovacuum would change plans and take locks at a different moment in every run. Doctor requires it to be on.
		settings["autovacuum_naptime"] = "1d"
		settings["jit"] = "off" // it can take seconds to compile a query of a test
	}
	return &harness{migrate: migrate.Up, templates: map[string]template{}, settings: settings, dropTimeout: 5 * time.Second}
}

// randomName avoids collisions with other runs on the same server.
func randomName() string {
	raw := make([]byte, 8)
	_, _ = rand.Read(raw) // never fails
	return "regent_test_" + hex.EncodeToString(raw)
}

// ready starts the server at the first call. A failed start is not repeated.
// The caller holds the mutex.
func (h *harness) ready(ctx context.Context) error {
	if !h.started {
		h.started = true
		h.startErr = h.start(ctx)
	}
	return h.startErr
}

func (h *harness) start(ctx context.Context) error {
	h.baseDSN = os.Getenv(dsnEnv)
	if h.baseDSN == "" {
		if err := h.startServer(ctx); err != nil {
			return err
		}
	}
	conn, err := pgx.Connect(ctx, h.baseDSN)
	if err != nil {
		return fmt.Errorf("connect to the test server: %w", err)
	}
	h.admin = conn
	if h.monitor, err = pgxpool.New(ctx, h.baseDSN); err != nil {
		return fmt.Errorf("connect to the test server: %w", err)
	}
	return nil
}

func (h *harness) startServer(ctx context.Context) error {
	dir, err := os.MkdirTemp("", "regent-dbtest-")
	if err != nil {
		return fmt.Errorf("create the test server's directory: %w", err)
	}
	h.dir = dir
	if err := os.Chmod(dir, 0o711); err != nil { // as root, the server has another user
		return fmt.Errorf("set permissions of the test server's directory: %w", err)
	}
	if h.seeded {
		if err := copySeed(ctx, filepath.Join(dir, "data")); err != nil {
			return fmt.Errorf("copy the prepared cluster: %w", err)
		}
		h.templates[plainTemplate] = template{name: seedTemplate}
	}
	h.server, err = embedded.Start(ctx, embedded.Options{
		DataDir: filepath.Join(dir, "data"), MaxConnections: 200, Settings: h.settings})
	if err != nil {
		return err
	}
	h.baseDSN = h.server.DSN()
	return nil
}

// close drops the templates and stops the server.
func (h *harness) close() error {
	h.mu.Lock()
	defer h.mu.Unlock()
	ctx, cancel := context.WithTimeout(context.Background(), waitTimeout)
	defer cancel()
	var errs []error
	if h.monitor != nil {
		h.monitor.Close()
	}
	if h.admin != nil {
		for _, tmpl := range h.templates {
			errs = append(errs, h.dropLocked(ctx, tmpl.name))
		}
		errs = append(errs, h.admin.Close(ctx))
	}
	if h.server != nil {
		errs = append(errs, h.server.Err(), h.server.Stop(ctx))
	}
	if h.dir != "" {
		errs = append(errs, os.RemoveAll(h.dir))
	}
	return errors.Join(errs...)
}

// dsn returns the connection string of another database on the server, in URL or keyword form.
func (h *harness) dsn(database string) (string, error) {
	if !strings.Contains(h.baseDSN, "://") {
		return h.baseDSN + " dbname=" + database, nil
	}
	u, err := url.Parse(h.baseDSN)
	if err != nil {
		return "", errors.New(dsnEnv + " is not a connection string") // the cause would quote the password
	}
	u.Path = "/" + database
	return u.String(), nil
}

// create makes a database that is not migrated.
func (h *harness) create(ctx context.Context, name, how string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.ready(ctx); err != nil {
		return err
	}
	return h.createLocked(ctx, name, how)
}

func (h *harness) createLocked(ctx context.Context, name, how string) error {
	return h.execLocked(ctx, waitTimeout, "CREATE DATABASE "+name+" "+how)
}

// clone copies the template, which is made at its first use.
func (h *harness) clone(ctx context.Context, name, how string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.ready(ctx); err != nil {
		return err
	}
	tmpl, known := h.templates[how]
	if !known {
		tmpl = h.makeTemplate(ctx, randomName()+"_template", how)
		h.templates[how] = tmpl
	}
	if tmpl.err != nil {
		return tmpl.err
	}
	return h.createLocked(ctx, name, "TEMPLATE "+tmpl.name+" STRATEGY file_copy")
}

// makeTemplate migrates a database and disallows connections to it.
func (h *harness) makeTemplate(ctx context.Context, name, how string) template {
	tmpl := template{name: name}
	if tmpl.err = h.createLocked(ctx, tmpl.name, how); tmpl.err != nil {
		return tmpl
	}
	dsn, err := h.dsn(tmpl.name)
	if err == nil {
		err = h.migrate(ctx, dsn, slog.New(slog.DiscardHandler))
	}
	if err == nil {
		err = freezeCatalogs(ctx, dsn)
	}
	if err != nil {
		tmpl.err = fmt.Errorf("migrate the template database: %w", err)
		return tmpl
	}
	tmpl.err = h.execLocked(ctx, waitTimeout, "ALTER DATABASE "+tmpl.name+" WITH ALLOW_CONNECTIONS false")
	return tmpl
}

// freezeCatalogs vacuums the catalogs that a migration fills, so that each clone does not have to prune them and set
// their hint bits again. Other tables are left alone, because a vacuum would change their query plans.
func freezeCatalogs(ctx context.Context, dsn string) error {
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return err
	}
	defer func() { _ = conn.Close(ctx) }()
	_, err = conn.Exec(ctx, "VACUUM (FREEZE) pg_proc, pg_class, pg_attribute, pg_type, pg_index, pg_constraint, pg_rewrite")
	return err
}

func (h *harness) hasICU(ctx context.Context) (has bool, err error) {
	h.mu.Lock()
	defer h.mu.Unlock()
	if err := h.ready(ctx); err != nil {
		return false, err
	}
	// Since PostgreSQL 16, the ICU collation "unicode" is listed even where it cannot be used.
	err = h.monitor.QueryRow(ctx, "SELECT EXISTS (SELECT FROM pg_collation WHERE collname = 'und-x-icu')").Scan(&has)
	if err != nil {
		return false, fmt.Errorf("check for ICU: %w", err)
	}
	return has, nil
}

// drop also ends sessions, and rolls back prepared transactions if it must.
func (h *harness) drop(ctx context.Context, name string) error {
	h.mu.Lock()
	defer h.mu.Unlock()
	err := h.dropLocked(ctx, name)
	if !hasState(err, sqlStateInUse) {
		return err
	}
	if err := h.rollBackPrepared(ctx, name); err != nil {
		return err
	}
	return h.dropLocked(ctx, name)
}

// dropLocked repeats a statement that takes long. DROP DATABASE signals every backend of the server and waits for their
// answers. A backend that is just starting can miss the signal, and then answers only that of the next DROP DATABASE.
func (h *harness) dropLocked(ctx context.Context, name string) (err error) {
	for limit := h.dropTimeout; limit < waitTimeout; limit *= 2 {
		if err = h.execLocked(ctx, limit, "DROP DATABASE IF EXISTS "+name+" WITH (FORCE)"); !hasState(err, sqlStateCanceled) {
			break
		}
	}
	return err
}

// execLocked runs a statement for which all other tests may be waiting. The server enforces the limit, because a
// context's deadline would close the connection.
func (h *harness) execLocked(ctx context.Context, limit time.Duration, statement string) error {
	for _, sql := range []string{fmt.Sprint("SET statement_timeout = ", limit.Milliseconds()), statement} {
		if _, err := h.admin.Exec(ctx, sql); err != nil {
			return fmt.Errorf("%s: %w", sql, err)
		}
	}
	return nil
}

// rollBackPrepared connects to the database, because a prepared transaction can only be rolled back from there.
func (h *harness) rollBackPrepared(ctx context.Context, name string) error {
	dsn, err := h.dsn(name)
	if err != nil {
		return err
	}
	conn, err := pgx.Connect(ctx, dsn)
	if err != nil {
		return fmt.Errorf("roll back prepared transactions: %w", err)
	}
	defer func() { _ = conn.Close(ctx) }()
	rows, err := conn.Query(ctx, "SELECT format('ROLLBACK PREPARED %L', gid) FROM pg_prepared_xacts WHERE database = current_database()")
	if err != nil {
		return fmt.Errorf("roll back prepared transactions: %w", err)
	}
	commands, err := pgx.CollectRows(rows, pgx.RowTo[string])
	for i := 0; err == nil && i < len(commands); i++ {
		_, err = conn.Exec(ctx, commands[i])
	}
	if err != nil {
		return fmt.Errorf("roll back prepared transactions: %w", err)
	}
	return nil
}
