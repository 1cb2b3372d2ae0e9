// Package embedded owns one private PostgreSQL server: its data directory, its
// process and its password. `regent dev` runs on it, and so do the tests.
//
// It must never touch a server or a data directory that it did not create:
// it signals only the process it started or the one named by its own
// postmaster.pid, listens on loopback alone, never uses a port number of its
// own choice, and never removes an installed package.
package embedded

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"os"
	"syscall"
	"time"

	"regent.local/regent/db/internal/pgbin"
)

// ErrLocked means that another launcher holds the data directory.
var ErrLocked = errors.New("data directory is in use by another launcher")

// ErrPort means that the server could not listen on Options.Port.
var ErrPort = errors.New("cannot listen on the requested port")

// ErrVersion means that the data directory and the server programs have
// different major versions, or that the programs are too old.
var ErrVersion = pgbin.ErrVersion

const (
	superuser  = "postgres"
	maintainDB = "postgres"

	defaultMaxConnections = 100

	// portAttempts limits retries when another process takes the chosen port before the server binds it.
	portAttempts = 5
	// leftoverGrace is how long the backends of a killed postmaster may take to exit and release shared memory.
	leftoverGrace = 30 * time.Second
	// quitGrace is how long an immediate shutdown may take. The postmaster
	// itself kills its children after five seconds.
	quitGrace = 10 * time.Second
	// orphanGrace is how long the fast shutdown of an orphan may take.
	orphanGrace = 30 * time.Second

	pollEvery = 10 * time.Millisecond
)

// Options configures Start. Only DataDir is required.
type Options struct {
	// DataDir is the directory that holds everything: pg/ (the cluster), run/ (the socket), postgres.log, password and
	// pg.lock. It is created.
	DataDir string
	// BinDir is the directory of the programs postgres and initdb; empty means that FindBinaries looks for one.
	BinDir string
	// Durable keeps fsync, full page writes and synchronous commit on, and rejects Settings that say otherwise. False
	// turns all three off: a crash of the machine then loses the data.
	Durable bool
	// MaxConnections is max_connections; zero means 100.
	MaxConnections int
	// Settings are further server settings. The address, the port and the
	// socket cannot be set.
	Settings map[string]string
	// Log receives the launcher's messages; nil discards them.
	Log *slog.Logger
	// Install allows Start to install the server programs. As root on Debian or a derivative, it installs the postgresql
	// package without a default cluster. For other users it puts a private copy in their cache directory.
	Install bool
	// TCP opens a port on 127.0.0.1 with a generated password.
	TCP bool
	// Port is the only port to listen on; Start fails with ErrPort if it is in use. Zero leaves the choice to PreferPort.
	Port int
	// PreferPort is tried first, so that a restarted server keeps its DSN (see Server.Port). If it is zero or in use,
	// the kernel picks a port.
	PreferPort int
}

// Start starts PostgreSQL on o.DataDir. It first creates the cluster if needed and stops any server left by a killed
// launcher. It returns when the server accepts connections; ctx limits only the startup. The caller must call Stop.
//
// Errors match ErrNoBinaries, ErrLocked, ErrPort or ErrVersion where applicable. A startup failure includes the end
// of the server log.
func Start(ctx context.Context, o Options) (*Server, error) {
	s, err := start(ctx, o)
	if err != nil {
		return nil, fmt.Errorf("start PostgreSQL in %q: %w", o.DataDir, err)
	}
	return s, nil
}

func start(ctx context.Context, o Options) (*Server, error) {
	if o.Log == nil {
		o.Log = slog.New(slog.DiscardHandler)
	}
	if err := o.check(); err != nil {
		return nil, err
	}
	l, err := newLauncher(ctx, o)
	if err != nil {
		return nil, err
	}
	s, err := l.start(ctx)
	if err != nil {
		l.close()
		return nil, err
	}
	return s, nil
}

// fixedSettings are managed by the launcher and cannot be overridden.
var fixedSettings = []string{"listen_addresses", "port", "unix_socket_directories", "unix_socket_permissions",
	"data_directory", "external_pid_file", "max_connections", "lc_messages", "logging_collector", "log_destination"}

// durableSettings must be on for commits to survive a crash.
var durableSettings = []string{"fsync", "full_page_writes", "synchronous_commit"}

func (o Options) check() error {
	if o.DataDir == "" {
		return errors.New("no data directory given")
	}
	for _, name := range fixedSettings {
		if _, set := o.Settings[name]; set {
			return fmt.Errorf("setting %s is managed by the launcher", name)
		}
	}
	for _, name := range durableSettings {
		if v, set := o.Settings[name]; set && o.Durable && v != "on" {
			return fmt.Errorf("setting %s=%s contradicts Durable", name, v)
		}
	}
	return nil
}

// launcher is the state of one Start: everything is checked and locked, the
// server is not running yet.
type launcher struct {
	layout
	opts    Options
	account account
	binDir  string
	lock    *os.File
	// socketDir is layout.run, or a short temporary directory where that path does not fit into a socket address.
	socketDir string
	password  string
}

func newLauncher(ctx context.Context, o Options) (*launcher, error) {
	binDir, err := binariesFor(ctx, o)
	if err != nil {
		return nil, err
	}
	major, err := pgbin.Major(ctx, binDir)
	if err != nil {
		return nil, err
	}
	l := &launcher{opts: o, binDir: binDir}
	if err := l.openDataDir(); err != nil {
		return nil, err
	}
	if err := l.prepare(ctx, major); err != nil {
		l.close()
		return nil, err
	}
	return l, nil
}

// prepare brings the locked data directory into a state in which postgres can
// start on it.
func (l *launcher) prepare(ctx context.Context, major int) error {
	if err := checkSearchable(l.binDir, l.account); err != nil {
		return err
	}
	if err := l.checkCluster(major); err != nil {
		return err
	}
	if err := l.clearPrevious(ctx); err != nil {
		return err
	}
	if err := l.makeSocketDir(); err != nil {
		return err
	}
	return l.ensureCluster(ctx)
}

// close releases the lock and the temporary socket directory.
func (l *launcher) close() {
	if l.socketDir != "" && l.socketDir != l.run {
		_ = os.RemoveAll(l.socketDir)
	}
	if l.lock != nil {
		// Closing is not enough: a process that is being started has a copy of the descriptor, and so keeps the lock.
		_ = syscall.Flock(int(l.lock.Fd()), syscall.LOCK_UN)
		_ = l.lock.Close()
	}
}
