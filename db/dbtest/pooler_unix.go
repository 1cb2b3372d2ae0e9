//go:build unix

package dbtest

import (
	"context"
	"fmt"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
)

// Pooler is a pgbouncer in transaction mode with far fewer server connections than client connections. It stops when
// the test ends.
type Pooler struct {
	t       testing.TB
	path    string // the program
	dir     string
	target  *pgx.ConnConfig
	command *exec.Cmd
	life    interface{ Close() error }
}

// findPooler returns the path of pgbouncer, installing it when run as root on Debian.
func findPooler(t testing.TB) string {
	t.Helper()
	look := func() string {
		for _, name := range []string{"pgbouncer", "/usr/sbin/pgbouncer", "/opt/homebrew/bin/pgbouncer"} {
			if path, err := exec.LookPath(name); err == nil {
				return path
			}
		}
		return ""
	}
	path := look()
	if path == "" && os.Getuid() == 0 {
		root, err := exec.Command("go", "list", "-m", "-f", "{{.Dir}}").Output()
		require.NoError(t, err)
		out, err := exec.Command(filepath.Join(strings.TrimSpace(string(root)), ".tools/install/packages")).CombinedOutput()
		t.Logf("installing pgbouncer: %v\n%s", err, out)
		path = look()
	}
	if path == "" {
		prerequisite.Missing(t, "pgbouncer is missing and cannot be installed; on Debian: apt-get install pgbouncer")
	}
	return path
}

// StartPooler starts a pooler in front of the given server.
func StartPooler(t testing.TB, target *pgx.ConnConfig) *Pooler {
	t.Helper()
	return StartPoolerWith(t, target, "")
}

// StartPoolerWith is StartPooler with further lines for pgbouncer.ini, which override the usual ones.
func StartPoolerWith(t testing.TB, target *pgx.ConnConfig, overrides string) *Pooler {
	t.Helper()
	path := findPooler(t)
	dir, err := os.MkdirTemp("", "regent-pooler-")
	require.NoError(t, err)
	p := &Pooler{t: t, path: path, dir: dir, target: target}
	t.Cleanup(func() {
		p.end()
		os.RemoveAll(dir)
	})
	users := fmt.Sprintf("%q %q\n", target.User, target.Password)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "users"), []byte(users), 0o644))
	settings := fmt.Sprintf(`[databases]
* = host=%[1]s port=%[2]d
[pgbouncer]
listen_addr =
listen_port = 6543
unix_socket_dir = %[3]s
auth_type = trust
auth_file = %[3]s/users
pool_mode = transaction
default_pool_size = 5
max_client_conn = 200
server_login_retry = 1
logfile = %[3]s/log
pidfile = %[3]s/pid
`, target.Host, target.Port, dir)
	require.NoError(t, os.WriteFile(filepath.Join(dir, "ini"), []byte(settings+overrides), 0o644))
	p.Start()
	return p
}

// Start starts the pooler, or restarts it after Kill, and waits until it responds.
func (p *Pooler) Start() {
	p.t.Helper()
	// The pipe closes when this process exits for any reason, which stops pgbouncer.
	p.command = exec.Command("sh", "-c", `"$0" "$1" </dev/null & read -r end; kill $!; wait`, p.path, filepath.Join(p.dir, "ini"))
	life, err := p.command.StdinPipe()
	require.NoError(p.t, err)
	p.life = life
	if os.Getuid() == 0 { // pgbouncer cannot run as root; use the owner of the socket
		owner := syscall.Credential{Uid: 65534, Gid: 65534}
		if st, err := os.Stat(p.target.Host); err == nil {
			owner.Uid, owner.Gid = st.Sys().(*syscall.Stat_t).Uid, st.Sys().(*syscall.Stat_t).Gid
		}
		require.NoError(p.t, os.Chown(p.dir, int(owner.Uid), int(owner.Gid)))
		p.command.SysProcAttr = &syscall.SysProcAttr{Credential: &owner}
	}
	require.NoError(p.t, p.command.Start())
	require.Eventually(p.t, func() bool {
		conn, err := pgx.Connect(context.Background(), p.DSN(p.target.Database))
		if err != nil {
			return false
		}
		return conn.Close(context.Background()) == nil
	}, 30*time.Second, 20*time.Millisecond, "pgbouncer accepts connections")
}

// Kill sends SIGKILL to the pooler and waits for it to exit.
func (p *Pooler) Kill() {
	p.t.Helper()
	text, err := os.ReadFile(filepath.Join(p.dir, "pid"))
	require.NoError(p.t, err)
	pid, err := strconv.Atoi(strings.TrimSpace(string(text)))
	require.NoError(p.t, err)
	require.NoError(p.t, syscall.Kill(pid, syscall.SIGKILL))
	p.end()
	for _, left := range []string{"pid", ".s.PGSQL.6543", ".s.PGSQL.6543.lock"} {
		_ = os.Remove(filepath.Join(p.dir, left))
	}
}

func (p *Pooler) end() {
	if p.life != nil {
		_ = p.life.Close()
		_ = p.command.Wait()
		p.life = nil
	}
}

// DSN returns a connection string that goes through the pooler.
func (p *Pooler) DSN(database string) string {
	query := url.Values{"host": {p.dir}, "port": {"6543"}, "sslmode": {"disable"}}
	return "postgres://" + url.PathEscape(p.target.User) + "@/" + database + "?" + query.Encode()
}
