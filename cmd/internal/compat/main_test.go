package compat

import (
	"bytes"
	"io"
	"net"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

func TestMain(m *testing.M) { dbtest.Main(m) }

// tree is the root of a source tree in which bin/regent and bin/extension have been built.
type tree string

func (r tree) path(name string) string { return filepath.Join(string(r), name) }
func (r tree) binary() string          { return r.path("bin/regent") }

// trees returns the two versions under test.
func trees(t *testing.T) (released, current tree) {
	t.Helper()
	dir := os.Getenv("REGENT_RELEASED_DIR")
	if dir == "" {
		t.Skip("run make test-compat")
	}
	root, err := filepath.Abs("../../..")
	require.NoError(t, err)
	return tree(dir), tree(root)
}

// output runs cmd, requires it to succeed and returns its standard output.
func output(t *testing.T, cmd *exec.Cmd) string {
	t.Helper()
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, err := cmd.Output()
	require.NoError(t, err, "%s\n%s%s", cmd, out, &stderr)
	return string(out)
}

func lines(t *testing.T, conn *pgx.Conn, query string) []string {
	t.Helper()
	rows, err := conn.Query(t.Context(), query)
	require.NoError(t, err)
	out, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(t, err, query)
	return out
}

// installation is a database with the files and settings of its server and command-line client.
type installation struct {
	t                     *testing.T
	conn                  *pgx.Conn
	dsn, dir, port, token string
}

func newInstallation(t *testing.T, dsn string) *installation {
	t.Helper()
	conn, err := pgx.Connect(t.Context(), dsn)
	require.NoError(t, err)
	t.Cleanup(func() { _ = conn.Close(t.Context()) })
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	require.NoError(t, err)
	defer listener.Close()
	return &installation{t: t, conn: conn, dsn: dsn, dir: t.TempDir(), port: strconv.Itoa(listener.Addr().(*net.TCPAddr).Port)}
}

func (in *installation) url() string { return "http://127.0.0.1:" + in.port }

func (in *installation) exec(query string) {
	in.t.Helper()
	_, err := in.conn.Exec(in.t.Context(), query)
	require.NoError(in.t, err)
}

func (in *installation) command(r tree, args ...string) *exec.Cmd {
	cmd := exec.Command(r.binary(), args...)
	cmd.Dir = in.dir
	cmd.Env = []string{
		"HOME=" + in.dir, "DATABASE_URL=" + in.dsn, "PORT=" + in.port, "DB_POOL_SIZE=8", "REGENT_API_KEYS=true",
		"FILE_BUFFER_DIR=spool", "QUEEN_ENCRYPTION_KEY=" + strings.Repeat("5a", 32), "LOG_LEVEL=warn",
	}
	return cmd
}

func (in *installation) run(r tree, stdin string, args ...string) string {
	in.t.Helper()
	cmd := in.command(r, args...)
	cmd.Stdin = strings.NewReader(stdin)
	return output(in.t, cmd)
}

// serve starts the server of r and returns a function that stops it.
func (in *installation) serve(r tree) (stop func()) {
	in.t.Helper()
	cmd := in.command(r, "serve")
	cmd.Stderr = in.t.Output()
	require.NoError(in.t, cmd.Start())
	stop = sync.OnceFunc(func() {
		_ = cmd.Process.Signal(syscall.SIGTERM)
		_ = cmd.Wait()
	})
	in.t.Cleanup(stop)
	require.Eventually(in.t, func() bool {
		res, err := http.Get(in.url() + "/readyz")
		return err == nil && res.Body.Close() == nil && res.StatusCode == http.StatusOK
	}, time.Minute, 20*time.Millisecond)
	return stop
}

// request calls a route below /api/v1, requires success and returns the response body.
func (in *installation) request(method, path, body string) string {
	in.t.Helper()
	req, err := http.NewRequest(method, in.url()+"/api/v1"+path, strings.NewReader(body))
	require.NoError(in.t, err)
	req.Header.Set("Authorization", "Bearer "+in.token)
	res, err := http.DefaultClient.Do(req)
	require.NoError(in.t, err)
	defer res.Body.Close()
	text, err := io.ReadAll(res.Body)
	require.NoError(in.t, err)
	require.Less(in.t, res.StatusCode, 300, "%s: %s", path, text)
	return string(text)
}
