package daemon

import (
	"bufio"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net"
	"os"
	"os/signal"
	"path/filepath"
	"syscall"
	"time"

	"github.com/spf13/cobra"

	"regent.local/regent/api"
	"regent.local/regent/db/connect"
)

const (
	// childCheck is the interval at which a child looks for its parent and its socket.
	childCheck = 250 * time.Millisecond
	// childStop is how long a child waits for requests when it stops, and childExit how long for anything else.
	childStop, childExit = 5 * time.Second, 10 * time.Second
	// maxSocketPath is the longest path that macOS accepts for a socket. Linux allows 107 bytes.
	maxSocketPath = 103
)

// Child runs the server of the application that has started this process, on a Unix socket. It reads childSettings from
// the first line of standard input, and prints one line of JSON with the socket's path or the reason why it cannot
// start. It may ask for new credentials. It stops at any input but the answer to that, at the end of the input, or when
// the application is gone.
// The application may forward requests for the console to the socket, without its prefix and with their Host, Origin and
// Sec-Fetch-Site headers, by which the console refuses the forms of other sites.
//
// It has no exit codes of its own, because a parent such as gunicorn takes some of them for those of its workers.
func Child(cmd *cobra.Command, identify func(*api.Config)) error {
	// A service manager signals all processes of an application at once, whose workers then still need this server.
	// A log line to a dead parent must not end the process either.
	signal.Ignore(syscall.SIGINT, syscall.SIGTERM, syscall.SIGHUP, syscall.SIGPIPE)
	report, ready := json.NewEncoder(cmd.OutOrStdout()), false
	err := runChild(cmd, identify, func(socket string) error {
		ready = true
		return report.Encode(map[string]string{"socket": socket})
	})
	switch {
	case err == nil:
		return nil
	case ready:
		return errors.New(err.Error())
	}
	return report.Encode(map[string]string{"error": err.Error()})
}

func runChild(cmd *cobra.Command, identify func(*api.Config), ready func(socket string) error) error {
	ctx, stop := context.WithCancel(context.WithoutCancel(cmd.Context()))
	defer stop()
	input := bufio.NewReader(cmd.InOrStdin())
	settings, err := readChildSettings(input)
	if err != nil {
		return err
	}
	go watchParent(ctx, stop, settings.Parent)
	// No signal but SIGKILL could end a child that hangs while it stops.
	context.AfterFunc(ctx, func() { time.AfterFunc(childExit, func() { os.Exit(1) }) })

	options, err := settings.options(cmd.ErrOrStderr(), identify)
	if err != nil {
		return err
	}
	database, err := settings.database()
	if err != nil {
		return err
	}
	login := &credentials{parent: cmd.OutOrStdout(), log: options.Logger}
	if settings.Renews {
		login.store(settings.DSN)
		database.BeforeConnect = login.apply
		options.DSN, options.Pool = "", database
	}
	go func() {
		login.read(input)
		stop()
	}()
	server, err := startChild(ctx, options, database, settings.Listen)
	if err != nil {
		return MigrationError(connect.Conceal(settings.DSN, err))
	}
	listener, remove, err := listenPrivately(ctx)
	if err != nil {
		return errors.Join(fmt.Errorf("create a socket in the temporary directory (TMPDIR): %w", err), server.Close())
	}
	defer remove()
	context.AfterFunc(ctx, remove)
	socket := listener.Addr().String()
	// A program that cleans the temporary directory may delete the socket. The parent then starts another server.
	go stopWhen(ctx, stop, func() bool {
		_, err := os.Stat(socket)
		return errors.Is(err, os.ErrNotExist)
	})
	if ready(socket) != nil {
		stop() // the parent is gone
	}
	return server.Serve(ctx, listener)
}

// watchParent calls stop when the parent is gone. The end of the input is not enough, because the parent's
// forks keep the pipe open. Linux can signal a parent's death, but does so already when the spawning thread ends.
func watchParent(ctx context.Context, stop func(), parent int) {
	// The two differ if a script has started this process, or if the parent has already died.
	direct := os.Getppid()
	stopWhen(ctx, stop, func() bool { return os.Getppid() != direct || syscall.Kill(parent, 0) == syscall.ESRCH })
}

func stopWhen(ctx context.Context, stop func(), condition func() bool) {
	for !condition() {
		select {
		case <-ctx.Done():
			return
		case <-time.After(childCheck):
		}
	}
	stop()
}

// listenPrivately listens on a socket in a new directory that only this user can enter.
func listenPrivately(ctx context.Context) (listener net.Listener, remove func(), err error) {
	parent, err := filepath.Abs(os.TempDir())
	if err != nil || len(parent+"/regent-4294967295/socket") > maxSocketPath {
		parent = "/tmp"
	}
	dir, err := os.MkdirTemp(parent, "regent-")
	if err != nil {
		return nil, nil, err
	}
	remove = func() { _ = os.RemoveAll(dir) }
	if listener, err = (&net.ListenConfig{}).Listen(ctx, "unix", filepath.Join(dir, "socket")); err != nil {
		remove()
	}
	return listener, remove, err
}
