package migrate

import (
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest/prerequisite"
)

// growing returns release 1, 2 or 3 of two functions. Each release adds a parameter and a column, renames their helper
// and makes them return its number times their argument.
func growing(release int) source {
	parameters := []string{"a int DEFAULT 1", "a int DEFAULT 1, b int DEFAULT 2", "a int DEFAULT 1, b int DEFAULT 2, c int DEFAULT 3"}[release-1]
	columns := []string{"", ", 0 AS x", ", 0 AS x, 0 AS y"}[release-1]
	helper := []string{"queen._first", "queen._second", "queen._third"}[release-1]
	product := helper + []string{"(a)", "(a * b)", "(a * c)"}[release-1]
	return newSource(release, map[string]string{"00001_a.sql": tableA, "010/f.sql": `
		CREATE OR REPLACE VIEW queen.f_row AS SELECT 0 AS n` + columns + ` WHERE false;
		CREATE OR REPLACE FUNCTION ` + helper + `(a int) RETURNS int LANGUAGE sql AS 'SELECT a';
		CREATE OR REPLACE FUNCTION queen.f(` + parameters + `) RETURNS int
			LANGUAGE plpgsql IMMUTABLE SECURITY DEFINER AS 'BEGIN RETURN ` + product + `; END';
		CREATE OR REPLACE FUNCTION queen.f_rows(` + parameters + `) RETURNS SETOF queen.f_row
			LANGUAGE sql STABLE SECURITY DEFINER AS 'SELECT ` + product + columns + `';`})
}

// The role pg_signal_backend stands for the application's. It needs no USAGE on schema queen for these objects.
const createDependents = `
	CREATE SCHEMA app;
	CREATE FUNCTION app.atomic() RETURNS int BEGIN ATOMIC SELECT n FROM queen.f_rows(a => 1); END;
	CREATE FUNCTION app.whole() RETURNS SETOF queen.f_row BEGIN ATOMIC SELECT r FROM queen.f_rows() r; END;
	CREATE FUNCTION app.defaulted(n int DEFAULT queen.f()) RETURNS int RETURN n;
	CREATE VIEW app.report AS SELECT *, to_jsonb(r) AS whole FROM queen.f_rows() r;
	CREATE VIEW app.nested AS SELECT n FROM app.report;
	CREATE MATERIALIZED VIEW app.stored AS SELECT * FROM queen.f_rows();
	CREATE TABLE app.saved AS SELECT r FROM queen.f_rows() r;
	CREATE DOMAIN app.positive AS int CHECK (queen.f(VALUE) > 0);
	CREATE TABLE app.t (n app.positive DEFAULT queen.f() CHECK (queen.f(n) > 0), g int GENERATED ALWAYS AS (queen.f()) STORED);
	CREATE INDEX ON app.t (queen.f(n));
	ALTER TABLE app.t ENABLE ROW LEVEL SECURITY;
	CREATE POLICY current ON app.t USING (n = queen.f());
	CREATE RULE logged AS ON INSERT TO app.t DO ALSO INSERT INTO app.saved SELECT r FROM queen.f_rows() r;
	CREATE FUNCTION app.skip() RETURNS trigger LANGUAGE plpgsql AS 'BEGIN RETURN NULL; END';
	CREATE TRIGGER skip BEFORE INSERT ON app.t FOR EACH ROW WHEN (NEW.n <> queen.f()) EXECUTE FUNCTION app.skip();
	GRANT USAGE ON SCHEMA app TO PUBLIC;
	GRANT ALL ON ALL TABLES IN SCHEMA app TO PUBLIC;
	` + grantDependents

const grantDependents = `GRANT EXECUTE ON FUNCTION queen.f, queen.f_rows TO pg_signal_backend`

// requireDependentsUse checks that the application's objects run the code of a release, and only for the right role.
func requireDependentsUse(t *testing.T, b testDB, release int) {
	t.Helper()
	execSQL(t, b.conn, `REFRESH MATERIALIZED VIEW app.stored; SET ROLE pg_signal_backend; INSERT INTO app.t DEFAULT VALUES`)
	for _, query := range []string{"app.atomic()", "n FROM app.whole()", "app.defaulted()", "n FROM app.nested",
		"(whole -> 'n')::int FROM app.report", "n FROM app.stored", "min(g) FROM app.t", "max((r).n) FROM app.saved"} {
		require.Equal(t, release, scalar[int](t, b.conn, "SELECT "+query), query)
	}
	requireDenied(t, b, "pg_monitor")
	st, err := report(t.Context(), b.dsn, growing(release))
	require.NoError(t, err)
	require.Equal(t, "current", st.State)
	require.False(t, st.Leftovers)
}

func requireDenied(t *testing.T, b testDB, role string) {
	t.Helper()
	_, err := b.conn.Exec(t.Context(), `SET ROLE `+role+`; SELECT app.atomic()`)
	require.ErrorContains(t, err, "permission denied for function f_rows")
	execSQL(t, b.conn, `RESET ROLE`)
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

func TestDependentsSurviveUpgrades(t *testing.T) {
	t.Parallel()
	o := startExtensionServer(t)
	o.forEachWay(t, "growing", func(t *testing.T, b testDB, upgrade upgrader) {
		require.NoError(t, upgrade(b, growing(1)))
		execSQL(t, b.conn, createDependents)
		for release := 2; release <= 3; release++ {
			require.NoError(t, upgrade(b, growing(release)))
			requireDependentsUse(t, b, release)
		}

		copied := o.restored(t, b)
		if scalar[bool](t, b.conn, `SELECT EXISTS (SELECT FROM pg_extension WHERE extname = 'regent')`) {
			execSQL(t, copied.conn, grantDependents) // pg_dump omits the grants that an extension's script has copied
			execSQL(t, copied.conn, `BEGIN; DROP SCHEMA app CASCADE; DROP EXTENSION regent; ROLLBACK`)
		}
		requireDependentsUse(t, copied, 3)

		execSQL(t, b.conn, `REVOKE EXECUTE ON FUNCTION queen.f_rows FROM pg_signal_backend`)
		requireDenied(t, b, "pg_signal_backend")

		// Unused forwarders go with Up on a current schema, or with the next upgrade.
		execSQL(t, b.conn, `DROP SCHEMA app CASCADE`)
		require.NoError(t, up(t.Context(), b.dsn, nil, growing(3)))
		require.NotContains(t, routines(t, b), "_retired")
		require.NoError(t, check(t.Context(), b.conn, growing(3)))
		execSQL(t, copied.conn, `DROP SCHEMA app CASCADE`)
		require.NoError(t, upgrade(copied, small(4, 1)))
		require.Equal(t, "queen.f()", routines(t, copied))
	})
}

// A server that starts with --migrate on a current schema may be unable to change it.
func TestUnusedForwarderWaitsForItsOwner(t *testing.T) {
	t.Parallel()
	b := setup(t)
	require.NoError(t, up(t.Context(), b.dsn, nil, growing(1)))
	execSQL(t, b.conn, `CREATE VIEW report AS SELECT queen.f()`)
	require.NoError(t, up(t.Context(), b.dsn, nil, growing(2)))
	execSQL(t, b.conn, `DROP VIEW report`)
	for _, setting := range []string{" role=pg_read_all_data", " default_transaction_read_only=on"} {
		require.NoError(t, up(t.Context(), b.dsn+setting, nil, growing(2)))
		require.Contains(t, routines(t, b), "_retired_f_1")
	}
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
		"removed_function": {"VIEW", "AS SELECT * FROM queen.f_rows()", small(2, 1)},
		"removed_type":     {"TABLE", "(r queen.f_row)", small(2, 1)},
		"removed_column":   {"VIEW", "AS TABLE queen.a", altering("DROP COLUMN id")},
		"table_type":       {"TABLE", "(r queen.a)", altering("ADD COLUMN n int DEFAULT random()")},
		"short_result":     {"FUNCTION", "() RETURNS SETOF queen.f_row BEGIN ATOMIC SELECT * FROM queen.f_rows(); END", growing(2)},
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
