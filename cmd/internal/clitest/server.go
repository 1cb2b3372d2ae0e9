package clitest

import (
	"bufio"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
)

// Server is a running dev or serve process.
type Server struct {
	Cmd    *exec.Cmd
	URL    string
	Dir    string // data directory; empty for serve
	ErrOut *SyncBuffer
	Exited chan struct{}
	Code   int
}

// SyncBuffer may be written by a process and read by a test.
type SyncBuffer struct {
	mu  sync.Mutex
	buf strings.Builder
}

// Write appends p.
func (b *SyncBuffer) Write(p []byte) (int, error) {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.Write(p)
}

// String returns everything written so far.
func (b *SyncBuffer) String() string {
	b.mu.Lock()
	defer b.mu.Unlock()
	return b.buf.String()
}

// Launch starts a server process and waits for its address.
func Launch(t *testing.T, args ...string) *Server {
	t.Helper()
	return LaunchCmd(t, Program(t, args...))
}

// LaunchCmd is Launch for a prepared command.
func LaunchCmd(t *testing.T, cmd *exec.Cmd) *Server {
	t.Helper()
	args := cmd.Args[1:]
	s := &Server{Cmd: cmd, ErrOut: &SyncBuffer{}, Exited: make(chan struct{})}
	s.Cmd.Stderr = s.ErrOut
	out, err := s.Cmd.StdoutPipe()
	require.NoError(t, err)
	require.NoError(t, s.Cmd.Start())
	ready := make(chan string, 1)
	go func() {
		lines := bufio.NewScanner(out)
		for lines.Scan() {
			if address, found := strings.CutPrefix(lines.Text(), "  API   "); found {
				ready <- address
			}
		}
		_ = s.Cmd.Wait()
		s.Code = s.Cmd.ProcessState.ExitCode()
		close(s.Exited)
	}()
	select {
	case s.URL = <-ready:
	case <-s.Exited:
		t.Fatalf("%v ended with %d: %s", args, s.Code, s.ErrOut)
	case <-time.After(time.Minute):
		_ = s.Cmd.Process.Kill()
		t.Fatalf("%v did not become ready: %s", args, s.ErrOut)
	}
	return s
}

// Signal sends sig and waits for the server to exit.
func (s *Server) Signal(t *testing.T, sig os.Signal) {
	t.Helper()
	require.NoError(t, s.Cmd.Process.Signal(sig))
	select {
	case <-s.Exited:
	case <-time.After(time.Minute):
		t.Fatalf("the server did not exit: %s", s.ErrOut)
	}
}

// NewDir creates a directory that the PostgreSQL user can access.
func NewDir() (string, error) {
	dir, err := os.MkdirTemp("", "regent-cli-")
	if err != nil {
		return "", err
	}
	return dir, os.Chmod(dir, 0o755)
}

// LaunchDev starts regent dev in dir on a free port.
func LaunchDev(t *testing.T, dir string) *Server {
	t.Helper()
	s := Launch(t, "dev", "--port", "0", "--data-dir", dir)
	s.Dir = dir
	return s
}

// DSN returns a dev server's connection string.
func (s *Server) DSN(t *testing.T) string {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(s.Dir, "dsn"))
	require.NoError(t, err)
	return strings.TrimSpace(string(text))
}

// shared is one dev server for all tests that do not kill it.
var shared sharedServer

type sharedServer struct {
	once   sync.Once
	server *Server
	dir    string
}

func (s *sharedServer) get(t *testing.T) *Server {
	t.Helper()
	s.once.Do(func() {
		dir, err := NewDir()
		require.NoError(t, err)
		s.dir = dir
		s.server = LaunchDev(t, filepath.Join(dir, "data"))
	})
	require.NotNil(t, s.server, "the shared server did not start")
	return s.server
}

func (s *sharedServer) stop() {
	if s.server != nil {
		_ = s.server.Cmd.Process.Signal(syscall.SIGTERM)
		<-s.server.Exited
	}
	if s.dir != "" {
		_ = os.RemoveAll(s.dir)
	}
}

// Shared returns the dev server that the tests of one package share.
func Shared(t *testing.T) *Server { return shared.get(t) }
