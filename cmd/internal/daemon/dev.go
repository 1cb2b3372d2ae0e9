package daemon

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/sethvargo/go-retry"
	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/api/regentserver"
	"regent.local/regent/cmd/internal/term"
	"regent.local/regent/db/connect"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

const (
	// DefaultDataDir is the default of --data-dir.
	DefaultDataDir = "./.regent"
	// DSNFile is the file in the data directory that holds the connection string.
	DSNFile = "dsn"
	// databaseStop is how long PostgreSQL may take for its last checkpoint.
	databaseStop = 30 * time.Second
	// maxRestartBackoff is the longest delay between restart attempts.
	maxRestartBackoff = 10 * time.Second
)

// database is a private PostgreSQL that is started again when it dies.
type database struct {
	options embedded.Options
	dsnPath string
	log     *slog.Logger

	mu     sync.Mutex
	server *embedded.Server
}

// DevOptions are the settings of Dev beside those of the server.
type DevOptions struct {
	// DataDir holds the cluster and its files.
	DataDir string
	// BinDir contains postgres and initdb. If it is empty, Dev looks for them.
	BinDir string
	// DatabasePort is PostgreSQL's port. Zero takes a free one.
	DatabasePort int
	// Demo adds a sample workload.
	Demo bool
}

// Dev runs the server on a private PostgreSQL until cmd's context ends.
func Dev(cmd *cobra.Command, cfg api.Config, o DevOptions) error {
	if o.Demo {
		if err := configureDemo(&cfg); err != nil {
			return err
		}
	}
	log, err := newLogger(cmd.ErrOrStderr(), cfg.Ignored)
	if err != nil {
		return err
	}
	// Check the port before installing and starting PostgreSQL.
	probe, err := listenOn(cmd.Context(), cfg)
	if err != nil {
		return err
	}
	_ = probe.Close()
	cfg.Kafka = cfg.Kafka && kafkaPortIsFree(cmd.Context(), cfg, log)
	dataDir, err := filepath.Abs(o.DataDir)
	if err != nil {
		return fmt.Errorf("resolve --data-dir: %w", err)
	}
	connect.UnsetVariables()
	d := newDatabase(embedded.Options{
		DataDir: dataDir, BinDir: o.BinDir, Port: o.DatabasePort, Durable: true, Install: true, TCP: true, Log: log})
	err = d.serve(cmd.Context(), cfg, func(ctx context.Context, at Addresses) error {
		if o.Demo {
			go runDemo(ctx, at.API, log) // Shutdown does not wait for it: unacknowledged messages are redelivered.
		}
		return term.WriteAll(cmd.OutOrStdout(), []byte(readyBanner(cfg, at)+d.banner()))
	})
	if errors.Is(err, embedded.ErrPort) {
		return term.WithCode(term.ExitUser, fmt.Errorf("choose another --pg-port: %w", err))
	}
	return err
}

func newDatabase(options embedded.Options) *database {
	return &database{options: options, dsnPath: filepath.Join(options.DataDir, DSNFile), log: options.Log}
}

// readyFunc is called with the server's addresses and a context that ends with the server.
type readyFunc func(ctx context.Context, at Addresses) error

// serve starts PostgreSQL, serves the API on it until ctx ends or serving fails, and stops it.
func (d *database) serve(ctx context.Context, cfg api.Config, ready readyFunc) error {
	if err := d.start(ctx); err != nil {
		return startFailed(ctx, err)
	}
	err := d.migrateAndServe(ctx, cfg, ready)
	if errors.Is(err, context.Canceled) {
		err = startFailed(ctx, err)
	}
	return errors.Join(err, d.stop())
}

// startFailed ignores a start-up error caused by an interrupt.
func startFailed(ctx context.Context, err error) error {
	if ctx.Err() != nil {
		return nil
	}
	return err
}

func (d *database) migrateAndServe(ctx context.Context, cfg api.Config, ready readyFunc) error {
	if err := migrate.Up(ctx, d.current().DSN(), d.log); err != nil {
		return MigrationError(err)
	}
	config, err := d.poolConfig()
	if err != nil {
		return err
	}
	ctx, cancel := context.WithCancel(ctx)
	watched := make(chan struct{})
	go func() {
		defer close(watched)
		d.watch(ctx)
	}()
	defer func() {
		cancel()
		<-watched
	}()
	options := regentserver.Options{Pool: config, Logger: d.log}
	return ServeAPI(ctx, cfg, options, func(at Addresses) error { return ready(ctx, at) })
}

func (d *database) banner() string {
	return "  psql  " + psqlCommand(d.current().BinDir()) + " \"$(cat " + shellQuote(d.dsnPath) + ")\"\n" +
		"  data  " + d.options.DataDir + "\n"
}

// psqlCommand returns the path of the psql in binDir, unless the shell finds one by its name.
func psqlCommand(binDir string) string {
	for _, program := range []string{"psql", filepath.Join(binDir, "psql")} {
		if _, err := exec.LookPath(program); err == nil {
			return shellQuote(program)
		}
	}
	return "psql"
}

// shellQuote quotes s for a POSIX shell where that is needed.
func shellQuote(s string) string {
	if !strings.ContainsFunc(s, unsafeInShell) && s != "" {
		return s
	}
	return "'" + strings.ReplaceAll(s, "'", `'\''`) + "'"
}

func unsafeInShell(r rune) bool {
	return !strings.ContainsRune("abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789/._-+:@%", r)
}

func (d *database) current() *embedded.Server {
	d.mu.Lock()
	defer d.mu.Unlock()
	return d.server
}

// start starts PostgreSQL and writes the DSN file.
func (d *database) start(ctx context.Context) error {
	server, err := embedded.Start(ctx, d.options)
	if err != nil {
		return err
	}
	d.mu.Lock()
	d.server = server
	d.mu.Unlock()
	d.options.PreferPort = server.Port()
	return server.WriteDSN(d.dsnPath)
}

// stop ends PostgreSQL after a last checkpoint.
func (d *database) stop() error {
	ctx, cancel := context.WithTimeout(context.Background(), databaseStop)
	defer cancel()
	if err := d.current().Stop(ctx); err != nil {
		return term.WithCode(term.ExitServer, err)
	}
	return nil
}

// watch restarts PostgreSQL whenever it exits. Requests return 503 meanwhile.
func (d *database) watch(ctx context.Context) {
	for {
		select {
		case <-ctx.Done():
			return
		case <-d.current().Done():
		}
		d.log.ErrorContext(ctx, "PostgreSQL exited unexpectedly, restarting", "cause", shortCause(d.current().Err()), "log", d.current().LogPath())
		d.restart(ctx)
	}
}

// shortCause returns the innermost error, without the log excerpt.
func shortCause(err error) error {
	for cause := errors.Unwrap(err); cause != nil; cause = errors.Unwrap(cause) {
		err = cause
	}
	return err
}

// restart retries until PostgreSQL is up or ctx ends. The cause, such as a full
// disk, may be temporary.
func (d *database) restart(ctx context.Context) {
	backoff := retry.WithCappedDuration(maxRestartBackoff, retry.NewExponential(100*time.Millisecond))
	_ = retry.Do(ctx, backoff, func(ctx context.Context) error {
		err := d.start(ctx)
		if err != nil {
			d.log.ErrorContext(ctx, "PostgreSQL failed to start, retrying", "cause", err)
		}
		return retry.RetryableError(err)
	})
}

// poolConfig returns a configuration that uses PostgreSQL's current port after a restart.
func (d *database) poolConfig() (*pgxpool.Config, error) {
	config, err := pgxpool.ParseConfig(d.current().DSN())
	if err != nil {
		return nil, err
	}
	config.BeforeConnect = func(_ context.Context, c *pgx.ConnConfig) error {
		c.Port = uint16(d.current().Port())
		return nil
	}
	return config, nil
}
