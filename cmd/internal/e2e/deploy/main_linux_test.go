//test:stage
package deploy

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"strings"
	"syscall"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
)

const (
	files         = "../../../../docs/deploy/"
	encryptionKey = "00112233445566778899aabbccddeeff00112233445566778899aabbccddeeff"
	// isolated is set for the copy of the test program that runs in its own namespaces.
	isolated = "REGENT_TEST_ISOLATED"
)

var imageArchive = os.Getenv("REGENT_TEST_IMAGE")

func TestMain(m *testing.M) {
	if imageArchive == "" || os.Getenv(isolated) != "" {
		os.Exit(m.Run())
	}
	runtime.LockOSThread() // Pdeathsig is sent when the starting thread ends.
	cmd := exec.Command(os.Args[0], os.Args[1:]...)
	cmd.Env, cmd.Stdout, cmd.Stderr = append(os.Environ(), isolated+"=1"), os.Stdout, os.Stderr
	cmd.SysProcAttr = &syscall.SysProcAttr{Unshareflags: syscall.CLONE_NEWNS | syscall.CLONE_NEWNET, Pdeathsig: syscall.SIGKILL}
	if err := cmd.Run(); err != nil {
		if !errors.As(err, new(*exec.ExitError)) {
			fmt.Fprintln(os.Stderr, "create the network and mount namespaces, which needs root:", err)
		}
		os.Exit(1)
	}
}

// machine is the unpacked image and a PostgreSQL on port 5432. Tests share the ports, so none of them is parallel.
type machine struct {
	t        *testing.T
	dir      string
	image    image
	postgres *embedded.Server
}

func newMachine(t *testing.T) *machine {
	t.Helper()
	if imageArchive == "" {
		t.Skip("run make test-deploy")
	}
	dir, err := os.MkdirTemp("", "regent-deploy-")
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, os.RemoveAll(dir)) })
	require.NoError(t, os.Chmod(dir, 0o755)) // PostgreSQL runs as another user.
	tool(t, nil, "ip", "link", "set", "lo", "up")
	m := &machine{t: t, dir: dir, image: unpack(t, dir)}
	m.startPostgres()
	t.Cleanup(m.stopPostgres)
	return m
}

func (m *machine) startPostgres() {
	m.t.Helper()
	s, err := embedded.Start(m.t.Context(), embedded.Options{
		DataDir: filepath.Join(m.dir, "postgres"), BinDir: os.Getenv("PG_BINDIR"), Install: true, TCP: true, Port: 5432})
	require.NoError(m.t, err)
	m.postgres = s
}

func (m *machine) stopPostgres() {
	require.NoError(m.t, m.postgres.Stop(context.Background()))
}

// createDatabase creates a database whose owner is no superuser, and returns its URL.
func (m *machine) createDatabase(name, owner, password string) string {
	m.t.Helper()
	conn, err := pgx.Connect(m.t.Context(), m.postgres.DSN())
	require.NoError(m.t, err)
	defer conn.Close(m.t.Context())
	_, err = conn.Exec(m.t.Context(), fmt.Sprintf(`CREATE ROLE %q LOGIN PASSWORD '%s'`, owner, password))
	require.NoError(m.t, err)
	_, err = conn.Exec(m.t.Context(), fmt.Sprintf(`CREATE DATABASE %q OWNER %q`, name, owner))
	require.NoError(m.t, err)
	return fmt.Sprintf("postgres://%s:%s@127.0.0.1/%s", owner, password, name)
}

// tool runs a program of this machine and returns its output. A warning on standard error fails the test.
func tool(t *testing.T, env []string, argv ...string) string {
	t.Helper()
	cmd := toolCommand(t, argv...)
	var warnings bytes.Buffer
	cmd.Env, cmd.Stderr = append(os.Environ(), env...), &warnings
	out, err := cmd.Output()
	require.NoError(t, err, "%s\n%s%s", strings.Join(argv, " "), out, &warnings)
	require.Empty(t, warnings.String(), strings.Join(argv, " "))
	return string(out)
}

func toolCommand(t *testing.T, argv ...string) *exec.Cmd {
	t.Helper()
	if _, err := exec.LookPath(argv[0]); err != nil {
		prerequisite.Missing(t, "%s is not installed", argv[0])
	}
	return exec.Command(argv[0], argv[1:]...)
}

func read(t *testing.T, path string) []byte {
	t.Helper()
	data, err := os.ReadFile(path)
	require.NoError(t, err)
	return data
}
