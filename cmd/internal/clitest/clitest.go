// Package clitest runs regent commands and servers for tests, in process or as child processes.
package clitest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/embedded"
)

// ClearDatabaseEnv resets the database variables to their defaults.
func ClearDatabaseEnv(t *testing.T) {
	t.Helper()
	for _, name := range []string{"DATABASE_URL", "PG_DATABASE", "PG_DB", "PG_PORT", "PG_USE_SSL", "PG_SSL_REJECT_UNAUTHORIZED", "PG_SSL_ROOT_CERT"} {
		t.Setenv(name, "")
	}
	for name, value := range map[string]string{"PG_HOST": "localhost", "PG_USER": "postgres", "PG_PASSWORD": "postgres"} {
		t.Setenv(name, value)
	}
}

// IsolateConfig gives the test its own context file and returns its path.
func IsolateConfig(t *testing.T) (file string) {
	t.Helper()
	dir := t.TempDir()
	t.Setenv("XDG_CONFIG_HOME", dir)
	for _, name := range []string{"REGENT_CONTEXT", "REGENT_URL", "REGENT_TOKEN"} {
		t.Setenv(name, "")
	}
	return filepath.Join(dir, "regent", "config.yaml")
}

// DeadLetterAll pushes n messages and dead-letters all of them for group g.
func DeadLetterAll(t *testing.T, backend []string, queue, partition string, n int) {
	t.Helper()
	lines := strings.Builder{}
	for i := range n {
		fmt.Fprintf(&lines, "{\"n\": %d}\n", i)
	}
	got := Call(t, lines.String(), With(backend, "push", queue, "--partition", partition)...)
	require.Equal(t, 0, got.Code, got.Err)
	for range n {
		popped := Call(t, "", With(backend, "pop", queue, "--group", "g", "--from", "all", "--batch", "1", "-o", "ndjson")...)
		require.Equal(t, 0, popped.Code, popped.Err)
		acked := Call(t, popped.Out, With(backend, "ack", "-", "--status", "dlq", "--error", "no "+queue)...)
		require.Equal(t, 0, acked.Code, acked.Err)
	}
}

// Backends returns the flags that reach s over HTTP and over SQL.
func Backends(t *testing.T, s *Server) map[string][]string {
	t.Helper()
	return map[string][]string{"http": {"--url", s.URL}, "sql": {"--dsn", s.DSN(t)}}
}

// With appends the backend's flags to args.
func With(backend []string, args ...string) []string { return append(args, backend...) }

// WriteFile writes text to a temporary file and returns its path.
func WriteFile(t *testing.T, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), "events.ndjson")
	require.NoError(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// AsProgram is the variable that makes the test binary run as regent.
const AsProgram = "REGENT_TEST_AS_PROGRAM"

// Program returns a regent process without the user's Regent and database variables.
func Program(t *testing.T, args ...string) *exec.Cmd {
	t.Helper()
	cmd := exec.Command(os.Args[0], args...)
	cmd.Env = append(strippedEnv(), AsProgram+"=1")
	return cmd
}

func strippedEnv() []string {
	var kept []string
	for _, pair := range os.Environ() {
		name, _, _ := strings.Cut(pair, "=")
		if name == "PORT" || name == "DATABASE_URL" || (strings.HasPrefix(name, "PG_") && name != "PG_BINDIR") || strings.HasPrefix(name, "REGENT_") || strings.HasPrefix(name, "QUEEN_") || strings.HasPrefix(name, "FILE_BUFFER_") || strings.HasPrefix(name, "JWT_") {
			continue
		}
		kept = append(kept, pair)
	}
	return kept
}

// Result is the exit code and output of a command.
type Result struct {
	Code     int
	Out, Err string
}

// Call runs a command line inside this process.
func Call(t *testing.T, stdin string, args ...string) Result {
	t.Helper()
	var out, errOut bytes.Buffer
	code := run(t.Context(), args, strings.NewReader(stdin), &out, &errOut)
	return Result{Code: code, Out: out.String(), Err: errOut.String()}
}

// Numbered returns NDJSON lines with a partition p and a sequence number n.
func Numbered(lines, partitions int) string {
	var b strings.Builder
	for i := range lines {
		fmt.Fprintf(&b, "{\"p\":\"%d\",\"n\":%d}\n", i%partitions, i)
	}
	return b.String()
}

// RunFunc executes a command line and returns its exit code.
type RunFunc func(ctx context.Context, args []string, in io.Reader, out, errOut io.Writer) int

var run RunFunc

// Main runs the tests of a package and exits. Call it from TestMain with cli.Run.
// It hides the user's contexts, default server, proxy and DNS from the tests.
func Main(m *testing.M, program RunFunc) {
	run = program
	if os.Getenv(AsProgram) != "" {
		os.Exit(run(context.Background(), os.Args[1:], os.Stdin, os.Stdout, os.Stderr))
	}
	_ = os.Setenv("XDG_CONFIG_HOME", "/nonexistent")
	_ = os.Setenv("REGENT_URL", "http://"+ClosedAddr)
	_ = os.Setenv("NO_PROXY", "*")
	if bin, err := embedded.FindBinaries(""); err == nil { // for the psql of a private copy of PostgreSQL
		_ = os.Setenv("PATH", os.Getenv("PATH")+string(filepath.ListSeparator)+bin)
	}
	net.DefaultResolver = &net.Resolver{PreferGo: true, Dial: func(context.Context, string, string) (net.Conn, error) {
		return nil, errors.New("DNS is disabled in tests")
	}}
	code := m.Run()
	shared.stop()
	os.Exit(code)
}

// ClosedPort and ClosedAddr name a loopback port that rejects connections.
var (
	ClosedPort = reservePort()
	ClosedAddr = "127.0.0.1:" + ClosedPort
)

// reservePort binds a port without listening, so that no other process can take it.
func reservePort() string {
	fd, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM, 0)
	if err != nil {
		panic(err)
	}
	syscall.CloseOnExec(fd)
	if err := syscall.Bind(fd, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}); err != nil {
		panic(err)
	}
	addr, err := syscall.Getsockname(fd)
	if err != nil {
		panic(err)
	}
	return strconv.Itoa(addr.(*syscall.SockaddrInet4).Port)
}
