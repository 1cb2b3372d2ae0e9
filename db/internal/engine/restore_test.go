package engine

import (
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/dbtest/prerequisite"
	"regent.local/regent/db/embedded"
	"regent.local/regent/db/migrate"
)

func dumpAndRestore(t *testing.T, from, to string, dumpOptions ...string) {
	t.Helper()
	bin, err := embedded.FindBinaries("")
	require.NoError(t, err)
	if _, err := os.Stat(filepath.Join(bin, "pg_dump")); err != nil {
		prerequisite.Missing(t, "this PostgreSQL comes without pg_dump")
	}
	file := filepath.Join(t.TempDir(), "dump")
	for _, command := range [][]string{
		append([]string{"pg_dump", "--format=custom", "--file=" + file, "--dbname=" + from}, dumpOptions...),
		{"pg_restore", "--dbname=" + to, file},
	} {
		out, err := exec.CommandContext(t.Context(), filepath.Join(bin, command[0]), command[1:]...).CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
}

// Roles belong to the whole server, so this test does not run in parallel.
//
//test:slow
func TestRolesAfterRestoreWithoutPrivileges(t *testing.T) {
	source, restored := dbtest.New(t), dbtest.NewEmpty(t)
	dumpAndRestore(t, source.DSN, restored.DSN, "--no-acl")
	conn := restored.Conn(t)
	run := func(sql string) error {
		_, err := conn.Exec(context.Background(), sql)
		return err
	}
	t.Cleanup(func() {
		const roles = "queen_reader, queen_writer, queen_admin, queen_server"
		require.NoError(t, run("DROP OWNED BY "+roles+"; DROP ROLE "+roles))
	})
	executableByEveryone := func() (names []string) {
		require.NoError(t, conn.QueryRow(t.Context(), `SELECT array_agg(proname::text) FROM pg_proc
			WHERE pronamespace = 'queen'::regnamespace AND has_function_privilege('public', oid, 'EXECUTE')`).Scan(&names))
		return names
	}

	require.NoError(t, migrate.Roles(t.Context(), restored.DSN, nil))
	require.NoError(t, run(`SET LOCAL ROLE queen_writer; SELECT queen.push_v1('orders', '1')`))
	require.ErrorContains(t, run(`SET LOCAL ROLE queen_reader; SELECT queen.delete_queue_v1('orders')`),
		"permission denied for function delete_queue_v1")
	require.Empty(t, executableByEveryone())
	require.NoError(t, migrate.Check(t.Context(), conn))

	// An upgrade of the restored database replaces everything but the trigger functions.
	require.NoError(t, run(`GRANT EXECUTE ON FUNCTION queen._queue_changed TO PUBLIC`))
	require.NoError(t, migrate.Roles(t.Context(), restored.DSN, nil))
	require.Empty(t, executableByEveryone())

	require.NoError(t, run(`GRANT EXECUTE ON FUNCTION queen.push_v1 TO PUBLIC`))
	require.NoError(t, migrate.Roles(t.Context(), restored.DSN, nil))
	require.Equal(t, []string{"push_v1"}, executableByEveryone(), "an administrator's own grant is kept")
}
