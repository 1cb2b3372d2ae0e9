package compat

import (
	"fmt"
	"os"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/overlay"
)

// pushRandomIDs pushes the ids up to a number, in batches and singly, and requires those up to known to be duplicates.
func (in *installation) pushRandomIDs(known, upTo int) {
	in.t.Helper()
	require.Equal(in.t, []string{fmt.Sprint(known, " ", upTo-known)}, in.query(`
		SELECT count(*) FILTER (WHERE status = 'duplicate') || ' ' || count(*) FILTER (WHERE status = 'queued') FROM (
			SELECT m.status FROM generate_series(1, $1::int, 10) n,
				queen.push_many_v1('random', array_fill('1'::json, '{9}'), '{p}', ARRAY(SELECT md5(i::text) FROM generate_series(n, n + 8) i)) m
			UNION ALL
			SELECT m.status FROM generate_series(10, $1::int, 10) n, queen.push_v1('random', '1', 'p', md5(n::text)) m) x`, upTo))
}

// requireIndexReplaced waits until maintenance has dropped the index of hashes that the releases up to 5 had.
func (in *installation) requireIndexReplaced(known int, maintain func()) {
	in.t.Helper()
	await(in.t, "the index to be dropped", func() bool {
		in.pushRandomIDs(known, known)
		in.exec(`UPDATE queen.log_hashes_upgrade SET due_at = now()`)
		maintain()
		return len(in.query(`SELECT '' FROM pg_class WHERE relname = 'log_txns_hashes_idx'`)) == 0
	})
	in.pushRandomIDs(known, known+100)
	in.run(current, "", "verify")
}

// Deduplication stays exact during an interrupted upgrade, and the server of the release then frees the index.
func TestReleasedServerReplacesTheIndexOfHashes(t *testing.T) {
	t.Parallel()
	forEach(t, between(1, 5, selectedAmong(5)), func(t *testing.T, released *tree) {
		in := install(t, released)
		in.pushRandomIDs(0, 100)
		in.serve(released)
		in.exec(`CREATE FUNCTION public.interrupt() RETURNS event_trigger LANGUAGE plpgsql AS $$
			BEGIN
				IF to_regproc('queen._hash_matches') IS NOT NULL THEN
					RAISE 'interrupted';
				END IF;
			END $$;
			CREATE EVENT TRIGGER interrupt ON ddl_command_end EXECUTE FUNCTION public.interrupt()`)
		out, _ := in.command(current, "migrate", "up").CombinedOutput()
		require.Contains(t, string(out), "interrupted")
		in.pushRandomIDs(100, 200)
		require.NotEmpty(t, in.query(`SELECT '' FROM queen.log_hashes`), "the released functions' hashes")
		in.exec(`DROP EVENT TRIGGER interrupt`)
		in.run(current, "", "migrate", "up")
		in.pushRandomIDs(200, 300)
		in.requireIndexReplaced(300, func() {})
	})
}

// Neither a server nor the owner of the extension is needed.
func TestProcedureReplacesTheIndexOfHashesInTheExtension(t *testing.T) {
	partOfCI(t)
	t.Parallel()
	server := overlay.Start(t, dbtest.NewEmpty(t).Conn(t))
	in := newInstallation(t, server.DSN)
	require.NoError(t, os.CopyFS(server.ExtensionDir, os.DirFS(releases[4].path("bin/extension"))))
	in.exec(`CREATE ROLE queen_reader; CREATE ROLE queen_writer; CREATE ROLE queen_admin; CREATE ROLE queen_server;
		CREATE EXTENSION regent`)
	in.pushRandomIDs(0, 100)
	require.NoError(t, os.Remove(filepath.Join(server.ExtensionDir, "regent.control")))
	require.NoError(t, os.CopyFS(server.ExtensionDir, os.DirFS(current.path("bin/extension"))))
	in.exec(`ALTER EXTENSION regent UPDATE`)
	in.requireIndexReplaced(100, func() {
		in.exec(`SET ROLE queen_server`)
		in.exec(`CALL queen.run_maintenance_v1()`)
		in.exec(`RESET ROLE`)
	})
}
