package integration

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"sync"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api"
	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/api/internal/pool"
	"regent.local/regent/api/wire"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

// replicaSet is a primary with one synchronous standby, and a server on the primary.
type replicaSet struct {
	*apitest.Server
	options embedded.Options // of the standby
	standby *embedded.Server
}

func startPostgres(t testing.TB, options embedded.Options) *embedded.Server {
	t.Helper()
	server, err := embedded.Start(t.Context(), options)
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, server.Stop(context.Background())) })
	return server
}

// migratedCluster is a tar archive of a migrated data directory. The first replica set creates it. Its file has no name,
// so it disappears with the process.
var migratedCluster struct {
	sync.Mutex
	archive *os.File
}

// copyMigratedCluster fills dataDir, which is much faster than running initdb and the migrations again.
func copyMigratedCluster(t *testing.T, dataDir string) {
	t.Helper()
	migratedCluster.Lock()
	defer migratedCluster.Unlock()
	if migratedCluster.archive == nil {
		server := startPostgres(t, embedded.Options{DataDir: dataDir, Durable: true})
		require.NoError(t, migrate.Up(t.Context(), server.DSN(), apitest.Log()))
		require.NoError(t, server.Stop(t.Context()))
		archive, err := os.CreateTemp("", "regent-cluster-")
		require.NoError(t, err)
		require.NoError(t, os.Remove(archive.Name()))
		create := exec.Command("tar", "-cf", "-", "-C", dataDir, ".")
		create.Stdout = archive
		require.NoError(t, create.Run())
		migratedCluster.archive = archive
		return
	}
	_, err := migratedCluster.archive.Seek(0, io.SeekStart)
	require.NoError(t, err)
	require.NoError(t, os.Mkdir(dataDir, 0o700))
	extract := exec.Command("tar", "-xpf", "-", "-C", dataDir)
	extract.Stdin = migratedCluster.archive
	require.NoError(t, extract.Run())
}

func newReplicaSet(t *testing.T) *replicaSet {
	root, err := os.MkdirTemp("", "regent-replicas-")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })
	require.NoError(t, os.Chmod(root, 0o755))
	copyMigratedCluster(t, root+"/primary")
	copyMigratedCluster(t, root+"/standby")
	require.NoError(t, os.WriteFile(root+"/standby/pg/standby.signal", nil, 0o644))

	primary := startPostgres(t, embedded.Options{DataDir: root + "/primary", Durable: true})
	admin, err := pgxpool.New(t.Context(), primary.DSN())
	require.NoError(t, err)
	t.Cleanup(admin.Close)
	rs := &replicaSet{Server: apitest.NewServerOn(t, &dbtest.Database{DSN: primary.DSN(), Pool: admin})}
	var hbaPath string
	require.NoError(t, admin.QueryRow(t.Context(), `SHOW hba_file`).Scan(&hbaPath))
	hba, err := os.ReadFile(hbaPath)
	require.NoError(t, err)
	require.NoError(t, os.WriteFile(hbaPath, append([]byte("local replication all trust\n"), hba...), 0o600))
	rs.Exec(`ALTER SYSTEM SET synchronous_standby_names = '*'`)
	rs.Exec(`SELECT pg_reload_conf()`)
	// A test may leave the primary without a standby. A background write would then keep its server from stopping.
	context.AfterFunc(t.Context(), func() {
		_, _ = admin.Exec(context.Background(), `ALTER SYSTEM RESET synchronous_standby_names`)
		_, _ = admin.Exec(context.Background(), `SELECT pg_reload_conf()`)
	})
	rs.options = embedded.Options{DataDir: root + "/standby", Durable: true, Settings: map[string]string{"primary_conninfo": primary.DSN()}}
	rs.startStandby()
	return rs
}

func (rs *replicaSet) startStandby() {
	rs.standby = startPostgres(rs.T, rs.options)
	require.Eventually(rs.T, func() bool {
		return rs.QueryInt(`SELECT count(*) FROM pg_stat_replication WHERE sync_state = 'sync'`) == 1
	}, time.Minute, 10*time.Millisecond)
}

// interrupted runs work while signal, a function such as pg_cancel_backend, ends every wait for the standby.
func (rs *replicaSet) interrupted(signal string, work func()) {
	ctx, stop := context.WithCancel(context.Background())
	var loop sync.WaitGroup
	defer loop.Wait()
	defer stop()
	loop.Go(func() {
		for pool.Sleep(ctx, 10*time.Millisecond) {
			_, _ = rs.DB.Pool.Exec(context.Background(), `SELECT `+signal+`(pid) FROM pg_stat_activity WHERE wait_event = 'SyncRep'`)
		}
	})
	work()
}

// standbyDatabase returns a superuser's access to the standby.
func (rs *replicaSet) standbyDatabase() *dbtest.Database {
	conns, err := pgxpool.New(context.Background(), rs.standby.DSN())
	require.NoError(rs.T, err)
	rs.T.Cleanup(conns.Close)
	return &dbtest.Database{DSN: rs.standby.DSN(), Pool: conns}
}

// onBothHosts starts a server that lists the primary first. Its Exec and QueryInt use the standby.
func (rs *replicaSet) onBothHosts(change func(*api.Config)) *apitest.Server {
	standby := rs.standbyDatabase()
	a, b := rs.DB.Pool.Config().ConnConfig, standby.Pool.Config().ConnConfig
	standby.DSN = fmt.Sprintf("host=%s,%s port=%d,%d user=%s dbname=%s", a.Host, b.Host, a.Port, b.Port, a.User, a.Database)
	return apitest.NewServerOn(rs.T, standby, change)
}

// timelines returns the timelines that fetch and partitions/changed report.
func timelines(ts *apitest.Server) [2]int64 {
	var fetched wire.FetchResponse
	var changed wire.ChangedResponse
	ts.Post("/api/v1/fetch", `{"entries":[{"queue":"q","offset":0}]}`).Decode(ts.T, &fetched)
	ts.Post("/api/v1/partitions/changed", `{"entries":[]}`).Decode(ts.T, &changed)
	return [2]int64{fetched.Timeline, changed.Timeline}
}

func (rs *replicaSet) awaitReplay(reader *apitest.Server) {
	written := rs.QueryInt(`SELECT (pg_current_wal_flush_lsn() - '0/0')::bigint`)
	rs.Await("replay", func() bool { return reader.QueryInt(`SELECT (pg_last_wal_replay_lsn() - '0/0')::bigint`) >= written })
}
