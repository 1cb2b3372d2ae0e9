package daemon

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"log/slog"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/db/embedded"
)

// temporaryStop is how long a temporary server waits for requests when it stops.
const temporaryStop = time.Second

// Temporary runs a server for an application's tests, on a free port and a private PostgreSQL in a temporary directory.
// It prints the addresses of both as one line of JSON. It stops and deletes the directory when cmd's context or its
// standard input ends, which also happens when the parent process is killed.
//
// It reads no settings from the environment, where the application may keep those of a real installation.
func Temporary(cmd *cobra.Command, identify func(*api.Config), binDir string) (err error) {
	// A log line to a dead parent must not end the process before it has cleaned up.
	signal.Ignore(syscall.SIGPIPE)
	ctx, cancel := context.WithCancel(cmd.Context())
	defer cancel()
	go func() {
		_, _ = io.Copy(io.Discard, cmd.InOrStdin())
		cancel()
	}()
	dir, err := os.MkdirTemp("", "regent-")
	if err != nil {
		return fmt.Errorf("create a temporary directory: %w", err)
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()

	clearSettings()
	cfg := api.DefaultConfig()
	identify(&cfg)
	cfg.Port, cfg.StopTimeout = 0, temporaryStop
	log := slog.New(slog.NewTextHandler(cmd.ErrOrStderr(), &slog.HandlerOptions{Level: slog.LevelError}))
	d := newDatabase(embedded.Options{DataDir: dir, BinDir: binDir, TCP: true, Log: log})
	err = d.serve(ctx, cfg, func(_ context.Context, at Addresses) error {
		return json.NewEncoder(cmd.OutOrStdout()).Encode(map[string]string{"url": at.API, "dsn": d.current().DSN()})
	})
	if ctx.Err() != nil && errors.Is(err, context.DeadlineExceeded) {
		return nil // requests that were cut off lose nothing, because the data is deleted anyway
	}
	return err
}

// clearSettings removes the variables that the archive and the database driver read for themselves.
func clearSettings() {
	for _, variable := range os.Environ() {
		name, _, _ := strings.Cut(variable, "=")
		if name != "PG_BINDIR" && (strings.HasPrefix(name, "PG") || strings.HasPrefix(name, "QUEEN_") || strings.HasPrefix(name, "REGENT_")) {
			_ = os.Unsetenv(name)
		}
	}
}
