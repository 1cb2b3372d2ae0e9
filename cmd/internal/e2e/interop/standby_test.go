package interop

import (
	"context"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/stretchr/testify/require"
	"github.com/twmb/franz-go/pkg/kadm"
	"github.com/twmb/franz-go/pkg/kgo"

	"regent.local/regent/cmd/internal/clitest"
	"regent.local/regent/db/dbtest/loopback"
	"regent.local/regent/db/embedded"
)

// replicated is one server of bin/regent, whose connection string names a primary and a standby.
type replicated struct {
	*installation
	primary, standby *embedded.Server
	standbyAddress   string
}

func startReplicated(t *testing.T) *replicated {
	r := &replicated{installation: &installation{open: loopback.Address(t)}, standbyAddress: loopback.Address(t)}
	var err error
	r.dir, err = clitest.NewDir()
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(r.dir) })
	r.primary = r.startPostgres(t, "primary", loopback.Address(t))
	dsn, err := url.Parse(r.primary.DSN())
	require.NoError(t, err)
	dsn.Host, dsn.RawQuery = dsn.Host+","+r.standbyAddress, dsn.RawQuery+"&target_session_attrs=read-write"
	r.dsn = dsn.String()

	program, err := filepath.Abs("../../../../bin/regent")
	require.NoError(t, err)
	_, port, _ := net.SplitHostPort(r.open)
	cmd := exec.Command(program, "serve", "--migrate", "--port", "0", "--dsn", r.dsn)
	cmd.Dir, cmd.Env = r.dir, append(clitest.Program(t).Env, "REGENT_KAFKA_PORT="+port)
	server := clitest.LaunchCmd(t, cmd)
	t.Cleanup(func() {
		if server.Signal(t, syscall.SIGKILL); t.Failed() {
			t.Logf("the server's log:\n%s", tail(server.ErrOut.String()))
		}
	})
	r.url, r.client = server.URL, r.newClient(t, kgo.MetadataMinAge(10*time.Millisecond))
	r.admin = kadm.NewClient(r.client)
	return r
}

func (r *replicated) startPostgres(t *testing.T, name, address string) *embedded.Server {
	_, digits, _ := net.SplitHostPort(address)
	port, _ := strconv.Atoi(digits)
	server, err := embedded.Start(t.Context(), embedded.Options{
		DataDir: filepath.Join(r.dir, name), TCP: true, Port: port, Settings: map[string]string{"synchronous_commit": "on"},
	})
	require.NoError(t, err)
	t.Cleanup(func() { stopPostgres(t, server) })
	return server
}

func stopPostgres(t *testing.T, server *embedded.Server) {
	ctx, cancel := context.WithTimeout(context.Background(), patience)
	defer cancel()
	require.NoError(t, server.Stop(ctx))
}

// copyPrimary makes the standby's files. It receives later changes only if it starts while the primary runs.
func (r *replicated) copyPrimary(t *testing.T) {
	from, to := filepath.Join(r.dir, "primary"), filepath.Join(r.dir, "standby")
	run(t, "", nil, filepath.Join(r.primary.BinDir(), "pg_basebackup"), "--dbname", r.primary.DSN(), "--pgdata", to+"/pg",
		"--write-recovery-conf", "--checkpoint=fast", "--no-sync")
	run(t, "", nil, "cp", from+"/password", to)
	info, err := os.Stat(from + "/pg")
	require.NoError(t, err)
	owner := info.Sys().(*syscall.Stat_t)
	run(t, "", nil, "chown", "-R", fmt.Sprintf("%d:%d", owner.Uid, owner.Gid), to)
}

func (r *replicated) startSynchronousStandby(t *testing.T) {
	r.copyPrimary(t)
	r.standby = r.startPostgres(t, "standby", r.standbyAddress)
	r.exec(t, "ALTER SYSTEM SET synchronous_standby_names = '*'")
	r.exec(t, "SELECT pg_reload_conf()")
	await(t, "the standby", func() bool { return r.exec(t, "SELECT FROM pg_stat_replication WHERE sync_state = 'sync'") == 1 })
}

// failOver stops the primary and promotes its copy.
func (r *replicated) failOver(t *testing.T) {
	stopPostgres(t, r.primary)
	if r.standby == nil {
		r.standby = r.startPostgres(t, "standby", r.standbyAddress)
	}
	(&installation{dsn: r.standby.DSN()}).exec(t, "SELECT pg_promote(true, 300)")
}
