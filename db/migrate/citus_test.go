package migrate

import (
	"context"
	"os"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/embedded"
)

// refusePropagation stands in for Citus, for which CI has no package. On a coordinator the setting is on by default,
// and Citus then fails to copy Regent's definitions and grants to its workers.
const refusePropagation = `
CREATE FUNCTION public.refuse_propagation() RETURNS event_trigger LANGUAGE plpgsql AS $$
BEGIN
    IF current_setting('citus.enable_ddl_propagation', true) IS DISTINCT FROM 'off' THEN
        RAISE EXCEPTION '% would be propagated to the workers', tg_tag;
    END IF;
END
$$;
CREATE EVENT TRIGGER refuse_propagation ON ddl_command_start EXECUTE FUNCTION public.refuse_propagation()`

func TestSchemaChangesStayOnCitusCoordinator(t *testing.T) {
	t.Parallel()
	propagates := func(t *testing.T, b testDB) {
		t.Helper()
		_, err := b.conn.Exec(t.Context(), `CREATE TABLE public.orders (id int)`)
		require.ErrorContains(t, err, "would be propagated")
	}
	src := newSource(1, map[string]string{
		"00001_a.sql":            "-- +goose Up\nCREATE TABLE queen.a (id int);\n",
		grantsFolder + "all.sql": "GRANT USAGE ON SCHEMA queen TO PUBLIC;",
	})
	t.Run("migration", func(t *testing.T) {
		t.Parallel()
		b := setup(t)
		execSQL(t, b.conn, refusePropagation)
		require.NoError(t, up(t.Context(), b.dsn, nil, src))
		propagates(t, b)
	})
	t.Run("printed file", func(t *testing.T) {
		t.Parallel()
		b := setup(t)
		execSQL(t, b.conn, refusePropagation)
		execSQL(t, b.conn, strings.Replace(printed(t, src), `\set ON_ERROR_STOP on`, "", 1))
		propagates(t, b) // The session that ran the file has its own setting back.
	})
	t.Run("roles", func(t *testing.T) {
		t.Parallel()
		b := ownServer(t)
		require.NoError(t, Up(t.Context(), b.dsn, nil))
		execSQL(t, b.conn, refusePropagation)
		require.NoError(t, Roles(t.Context(), b.dsn, nil))
		require.True(t, scalar[bool](t, b.conn, `SELECT has_schema_privilege('queen_writer', 'queen', 'USAGE')`))
	})
}

// ownServer returns a database on a new server. Roles on the shared one would change the grants that other tests compare.
func ownServer(t *testing.T) testDB {
	t.Helper()
	dir, err := os.MkdirTemp("", "regent-roles-")
	require.NoError(t, err)
	t.Cleanup(func() { _ = os.RemoveAll(dir) })
	require.NoError(t, os.Chmod(dir, 0o755)) // The server may run as another user.
	s, err := embedded.Start(t.Context(), embedded.Options{DataDir: dir + "/data", BinDir: os.Getenv("PG_BINDIR")})
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, s.Stop(context.Background())) })
	return testDB{dsn: s.DSN(), conn: openConn(t, s.DSN())}
}

func TestDoctorPointsToTheGuideForCitus(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, Up(t.Context(), b.dsn, nil))
	const points = `SELECT EXISTS (SELECT FROM queen.doctor_v1() WHERE finding LIKE '%docs/operate/citus.md')`
	require.False(t, scalar[bool](t, b.conn, points))
	execSQL(t, b.conn, `UPDATE pg_extension SET extname = 'citus' WHERE extname = 'plpgsql'`)
	require.True(t, scalar[bool](t, b.conn, points))
}
