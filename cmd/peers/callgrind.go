package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"

	"github.com/jackc/pgx/v5"

	"regent.local/regent/db/embedded"
)

// callgrindWrapper stands in for the program postgres. A backend writes its counts whenever it enters pg_sleep.
const callgrindWrapper = `#!/bin/sh
[ "$1" = --version ] && exec '%[1]s' "$@"
exec valgrind --quiet --vgdb=no --tool=callgrind --dump-before=pg_sleep --callgrind-out-file='%[2]s/%%p' '%[1]s' "$@"
`

var callgrindSummary = regexp.MustCompile(`(?m)^summary: (\d+)`)

// countedServer is a private PostgreSQL whose backends count their instructions.
type countedServer struct {
	*embedded.Server
	dir string
}

// startCountedServer calls fill on a server that runs at full speed, and then restarts it under callgrind.
func startCountedServer(ctx context.Context, fill func(dsn string) error) (_ *countedServer, err error) {
	if _, err := exec.LookPath("valgrind"); err != nil {
		return nil, errors.New("counting instructions needs valgrind, which is not in PATH; on Debian, run apt-get install valgrind")
	}
	s := &countedServer{}
	if s.dir, err = os.MkdirTemp("", "regent-callgrind-"); err != nil {
		return nil, err
	}
	defer func() {
		if err != nil {
			err = errors.Join(err, os.RemoveAll(s.dir))
		}
	}()
	// The server runs under another user when this process is root's.
	if err := errors.Join(os.Chmod(s.dir, 0o711), os.Mkdir(s.dumps(), 0o700), os.Chmod(s.dumps(), 0o733|os.ModeSticky)); err != nil {
		return nil, err
	}
	options := embedded.Options{DataDir: filepath.Join(s.dir, "data"), Install: true, Settings: map[string]string{"autovacuum": "off"}}
	plain, err := embedded.Start(ctx, options)
	if err != nil {
		return nil, err
	}
	if err := errors.Join(fill(plain.DSN()), plain.Stop(context.WithoutCancel(ctx))); err != nil {
		return nil, err
	}
	wrapper := fmt.Sprintf(callgrindWrapper, filepath.Join(plain.BinDir(), "postgres"), s.dumps())
	if err := errors.Join(os.WriteFile(filepath.Join(s.dir, "postgres"), []byte(wrapper), 0o755),
		os.Symlink(filepath.Join(plain.BinDir(), "initdb"), filepath.Join(s.dir, "initdb"))); err != nil {
		return nil, err
	}
	options.BinDir = s.dir
	s.Server, err = embedded.Start(ctx, options)
	return s, err
}

func (s *countedServer) dumps() string { return filepath.Join(s.dir, "dumps") }

func (s *countedServer) close() error {
	return errors.Join(s.Stop(context.Background()), os.RemoveAll(s.dir))
}

// countedConn is a connection to a countedServer.
type countedConn struct {
	*pgx.Conn
	server *countedServer
	dumps  int
}

func (s *countedServer) connect(ctx context.Context) (*countedConn, error) {
	conn, err := pgx.Connect(ctx, s.DSN())
	return &countedConn{Conn: conn, server: s}, err
}

// count returns the instructions that the backend has executed since the previous call, and their profile.
func (c *countedConn) count(ctx context.Context) (instructions float64, profile []byte, err error) {
	if _, err := c.Exec(ctx, `SELECT pg_sleep($1)`, 0); err != nil {
		return 0, nil, err
	}
	c.dumps++
	path := filepath.Join(c.server.dumps(), fmt.Sprintf("%d.%d", c.PgConn().PID(), c.dumps))
	if profile, err = os.ReadFile(path); err != nil {
		return 0, nil, fmt.Errorf("read the output of callgrind: %w", err)
	}
	summary := callgrindSummary.FindSubmatch(profile)
	if summary == nil {
		return 0, nil, fmt.Errorf("the output of callgrind in %s has no summary", path)
	}
	instructions, err = strconv.ParseFloat(string(summary[1]), 64)
	return instructions, profile, err
}
