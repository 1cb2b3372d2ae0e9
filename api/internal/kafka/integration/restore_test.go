package integration

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"
	"time"

	"github.com/jackc/pgx/v5/pgxpool"
	"github.com/stretchr/testify/require"

	"regent.local/regent/api/internal/apitest"
	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/loopback"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

func runProgram(t *testing.T, program string, args ...string) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), program, args...).CombinedOutput()
	require.NoError(t, err, "%s", out)
}

// stop ends the broker's server and frees its address, so that the same clients can go on with another.
func (b *broker) stop() {
	b.Shutdown()
	b.Await("the server has stopped", func() bool { return !accepts(b.address) })
}

// requireSafeRestore keeps clients running while their database returns to a backup. backUp returns the broker with
// which they go on meanwhile, and the function that restores the backup.
func requireSafeRestore(t *testing.T, b *broker, backUp func() (*broker, func() *dbtest.Database)) {
	b.createTopic("t", 1)
	b.createTopic("out", 1)
	b.pushNumbers(0, 1, 1)
	consumer, id := b.member(), b.dial().newProducerID()
	b.consume(consumer, "1")
	whole, half := newTransactor(b.dial(), "whole"), newTransactor(b.dial(), "half")
	require.Empty(t, b.dial().produce("out", producer{id, 0, 0}, "1").error+whole.write("out", "2")+whole.commit()+half.write("out", "3"))

	b, restore := backUp()
	whole.socket, half.socket = b.dial(), b.dial()
	b.pushNumbers(0, 2, 3)
	require.Equal(t, []string{"2", "3"}, b.pollAfterRejoin(consumer, 2))
	require.Empty(t, half.write("out", "4")+whole.write("out", "5")+b.dial().produce("out", producer{id, 0, 1}, "lost").error)

	b.stop()
	restored := apitest.NewServerOn(t, restore())
	restored.Exec(`SELECT queen.push_v1('t', to_json(n)) FROM generate_series(4, 7) n`) // these reuse the offsets
	b = listen(restored, b.address)
	require.Equal(t, "OUT_OF_ORDER_SEQUENCE_NUMBER", b.dial().produce("out", producer{id, 0, 2}, "after the gap").error)
	for _, x := range []*transactor{half, whole} {
		x.socket = b.dialAsJava()
		require.Equal(t, "TRANSACTION_ABORTABLE", x.commit(), x.name)
		require.Empty(t, x.abort()+x.init())
	}
	require.Empty(t, half.write("out", "3", "4")+half.commit()+whole.write("out", "5")+whole.commit())
	require.Equal(t, []string{"1", "2", "3", "4", "5"}, b.output())
	b.requireEventually(consumer, "4", "5", "6", "7")
	consumer.Close()
}

func TestClientsNoticeTheRestoreOfADump(t *testing.T) {
	t.Parallel()
	bin, err := embedded.FindBinaries("")
	require.NoError(t, err)
	if _, err := os.Stat(filepath.Join(bin, "pg_dump")); err != nil {
		prerequisite.Missing(t, "this PostgreSQL comes without pg_dump")
	}
	b, file := newBroker(t), filepath.Join(t.TempDir(), "dump")
	requireSafeRestore(t, b, func() (*broker, func() *dbtest.Database) {
		runProgram(t, filepath.Join(bin, "pg_dump"), "--format=custom", "--file="+file, "--dbname="+b.DB.DSN)
		return b, func() *dbtest.Database {
			// The cluster and the database stay the same, which makes this the hardest restore to notice.
			b.Exec(`DROP SCHEMA queen, queen_streams CASCADE`)
			runProgram(t, filepath.Join(bin, "pg_restore"), "--dbname="+b.DB.DSN, file)
			return b.DB
		}
	})
}

// The recovery of a physical backup ends as the promotion of an asynchronous standby does: on a new timeline.
func TestClientsNoticeTheRecoveryOfAPhysicalBackup(t *testing.T) {
	t.Parallel()
	root, err := os.MkdirTemp("", "regent-backup-")
	require.NoError(t, err)
	t.Cleanup(func() { os.RemoveAll(root) })
	require.NoError(t, os.Chmod(root, 0o755))
	start := func(name string) (*embedded.Server, *dbtest.Database) {
		server, err := embedded.Start(t.Context(), embedded.Options{
			DataDir: filepath.Join(root, name), Durable: true, Settings: map[string]string{"restore_command": "false"},
		})
		require.NoError(t, err)
		t.Cleanup(func() { require.NoError(t, server.Stop(context.Background())) })
		pool, err := pgxpool.New(t.Context(), server.DSN())
		require.NoError(t, err)
		t.Cleanup(pool.Close)
		require.Eventually(t, func() (writable bool) {
			return pool.QueryRow(t.Context(), `SELECT NOT pg_is_in_recovery()`).Scan(&writable) == nil && writable
		}, time.Minute, 20*time.Millisecond)
		return server, &dbtest.Database{DSN: server.DSN(), Pool: pool}
	}
	server, database := start("live")
	require.NoError(t, migrate.Up(t.Context(), database.DSN, apitest.Log()))
	b := listen(apitest.NewServerOn(t, database), loopback.Address(t))
	requireSafeRestore(t, b, func() (*broker, func() *dbtest.Database) {
		b.stop()
		require.NoError(t, server.Stop(t.Context()))
		runProgram(t, "cp", "-a", filepath.Join(root, "live"), filepath.Join(root, "backup"))
		_, database = start("live")
		return listen(apitest.NewServerOn(t, database), b.address), func() *dbtest.Database {
			require.NoError(t, os.WriteFile(filepath.Join(root, "backup", "pg", "recovery.signal"), nil, 0o644))
			_, restored := start("backup")
			return restored
		}
	})
}
