package migrate

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
)

// growing returns release 1 or 2 of two functions. The second adds a parameter and a column, renames their helper
// and makes them return its number times their argument.
func growing(release int) source {
	parameters := []string{"a int DEFAULT 1", "a int DEFAULT 1, b int DEFAULT 2"}[release-1]
	columns := []string{"", ", 0 AS x"}[release-1]
	helper := []string{"queen._first", "queen._second"}[release-1]
	product := helper + []string{"(a)", "(a * b)"}[release-1]
	return newSource(release, map[string]string{"00001_a.sql": tableA, "010/f.sql": `
		CREATE OR REPLACE VIEW queen.f_row AS SELECT 0 AS n` + columns + ` WHERE false;
		CREATE OR REPLACE FUNCTION ` + helper + `(a int) RETURNS int LANGUAGE sql AS 'SELECT a';
		CREATE OR REPLACE FUNCTION queen.f(` + parameters + `) RETURNS int
			LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS 'BEGIN RETURN ` + product + `; END';
		CREATE OR REPLACE FUNCTION queen.f_rows(` + parameters + `) RETURNS SETOF queen.f_row
			LANGUAGE sql STABLE SECURITY DEFINER AS 'SELECT ` + product + columns + `';`})
}

// upgrader installs a source in a database, or upgrades it to that source.
type upgrader func(b testDB, src source) error

// forEachWay runs a test with each way to upgrade. The tests share an extension folder, so they run one after the other.
func (o *extensionServer) forEachWay(t *testing.T, name string, test func(*testing.T, testDB, upgrader)) {
	for _, way := range []string{"up", "plain", "extension"} {
		t.Run(name+"/"+way, func(t *testing.T) {
			test(t, o.database(t, name+"_"+way), func(b testDB, src source) error {
				switch way {
				case "up":
					return up(t.Context(), b.dsn, nil, src)
				case "plain":
					return runPlain(t, b.conn, plain(t, src, extensionVersion{}))
				}
				o.publish(t, src, extensionVersion{migration: 1, release: src.release - 1})
				_, err := b.conn.Exec(t.Context(), `CREATE EXTENSION IF NOT EXISTS regent; ALTER EXTENSION regent UPDATE`)
				return err
			})
		})
	}
}

// restored returns a database into which a dump of b was restored.
func (o *extensionServer) restored(t *testing.T, b testDB) testDB {
	t.Helper()
	dump, file := filepath.Join(o.BinDir, "pg_dump"), filepath.Join(t.TempDir(), "dump")
	if _, err := os.Stat(dump); err != nil {
		prerequisite.Missing(t, "this PostgreSQL comes without pg_dump")
	}
	copied := o.database(t, b.conn.Config().Database+"_restored")
	for _, cmd := range []*exec.Cmd{
		exec.Command(dump, "--format=custom", "--file="+file, "--dbname="+b.dsn),
		exec.Command(filepath.Join(o.BinDir, "pg_restore"), "--single-transaction", "--dbname="+copied.dsn, file),
	} {
		out, err := cmd.CombinedOutput()
		require.NoError(t, err, "%s", out)
	}
	return copied
}

func TestDependentThatCannotWorkStopsTheUpgrade(t *testing.T) {
	t.Parallel()
	o := startExtensionServer(t)
	altering := func(change string) source {
		return newSource(2, map[string]string{"00001_a.sql": tableA, "00002_b.sql": "-- +goose Up\nALTER TABLE queen.a " + change + ";"})
	}
	for name, tc := range map[string]struct {
		kind, definition string
		next             source
	}{
		"private_function": {"VIEW", "AS SELECT queen._first(1)", growing(2)},
		"new_parameter":    {"VIEW", "AS SELECT queen.f()", growing(2)},
		"removed_function": {"VIEW", "AS SELECT * FROM queen.f_rows()", small(2, 1)},
		"removed_type":     {"TABLE", "(r queen.f_row)", small(2, 1)},
		"removed_column":   {"VIEW", "AS TABLE queen.a", altering("DROP COLUMN id")},
		"table_type":       {"TABLE", "(r queen.a)", altering("ADD COLUMN n int DEFAULT random()")},
		"short_result":     {"FUNCTION", "() RETURNS SETOF queen.f_row BEGIN ATOMIC SELECT * FROM queen.f_row; END", growing(2)},
	} {
		o.forEachWay(t, name, func(t *testing.T, b testDB, upgrade upgrader) {
			require.NoError(t, upgrade(b, growing(1)))
			execSQL(t, b.conn, "CREATE "+tc.kind+" mine "+tc.definition)
			before := routines(t, b)

			err := upgrade(b, tc.next)
			require.Error(t, err)
			require.Regexp(t, `(?s)\bmine\b.*upgrade again`, err.Error())
			require.Equal(t, before, routines(t, b))
			require.NoError(t, check(t.Context(), b.conn, growing(1)))

			execSQL(t, b.conn, "DROP "+tc.kind+" mine")
			require.NoError(t, upgrade(b, tc.next))
		})
	}
}

func TestFunctionThatWasBrokenBeforeDoesNotStopTheUpgrade(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, growing(1)))
	execSQL(t, b.conn, `CREATE FUNCTION mine() RETURNS SETOF queen.f_row BEGIN ATOMIC SELECT 1; END;
		CREATE OR REPLACE VIEW queen.f_row AS SELECT 0 AS n, 0 AS x WHERE false`)
	require.NoError(t, up(t.Context(), b.dsn, nil, growing(2)))
}

func TestDumpHasOwnGrantsAfterAnExtensionUpdate(t *testing.T) {
	t.Parallel()
	o := startExtensionServer(t)
	execSQL(t, o.conn, sqlRoles)
	older, b := changed(t, 1, nil), o.database(t, "granted")
	o.publish(t, older)
	execSQL(t, b.conn, `CREATE EXTENSION regent; CREATE ROLE shop; GRANT USAGE ON SCHEMA queen TO shop;
		GRANT EXECUTE ON FUNCTION queen.push_v1, queen.list_queue_status_v1 TO shop;
		GRANT SELECT ON queen.queue_status, queen.schema_functions TO shop`)
	o.publish(t, changed(t, 2, nil), versionOf(t, older))
	execSQL(t, b.conn, `ALTER EXTENSION regent UPDATE`)

	execSQL(t, o.restored(t, b).conn, `SET ROLE shop; SELECT queen.push_v1('q', '1'); TABLE queen.queue_status; TABLE queen.schema_functions`)
}
