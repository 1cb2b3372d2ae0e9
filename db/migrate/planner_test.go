package migrate

import (
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/sql"
)

// withPlannerSets returns a source with one function, the given rows of _planner_sets, and the real file that applies them.
func withPlannerSets(t *testing.T, signature, sets string) source {
	t.Helper()
	apply, err := sql.Functions.ReadFile("functions/8_installation/3_planner/apply.sql")
	require.NoError(t, err)
	return with(map[string]string{
		"010/f.sql": "CREATE OR REPLACE FUNCTION queen." + signature + " RETURNS int LANGUAGE sql SET enable_sort = on AS 'SELECT 1';",
		"010/sets.sql": `CREATE OR REPLACE FUNCTION queen._planner_sets() RETURNS TABLE (settings text[], functions text[])
			LANGUAGE sql AS $$ SELECT column1::text[], column2::text[] FROM (VALUES ` + sets + `) s $$;`,
		"950/apply.sql": string(apply),
	})
}

func TestPlannerSets(t *testing.T) {
	t.Parallel()
	for name, install := range map[string]func(*testing.T, testDB, source) error{
		"migrator": func(t *testing.T, b testDB, src source) error { return up(t.Context(), b.dsn, nil, src) },
		"script": func(t *testing.T, b testDB, src source) error {
			return runPlain(t, b.conn, plain(t, src, extensionVersion{}))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := setup(t)
			settings := func() []string { return lines(t, b.conn, `SELECT unnest(proconfig) FROM pg_proc WHERE proname = 'f'`) }

			require.NoError(t, install(t, b, withPlannerSets(t, "f()", `('{jit=off}', '{f}'), ('{enable_seqscan=off}', '{f}')`)))
			combined := []string{"enable_sort=on", "enable_seqscan=off", "jit=off"}
			require.ElementsMatch(t, combined, settings())

			for _, bad := range []struct{ signature, sets, want string }{
				{"f()", `('{jit=off}', '{f,misspelled}')`, "lists misspelled, which no earlier file defines"},
				{"renamed()", `('{jit=off}', '{f}')`, "lists f, which no earlier file defines"},
				{"f()", `('{jit=off}', '{f}'), ('{jit=on}', '{f}')`, "f has two values for jit"},
				{"f()", `('{enable_sort=off}', '{f}')`, "f has two values for enable_sort"},
			} {
				require.ErrorContains(t, install(t, b, withPlannerSets(t, bad.signature, bad.sets)), bad.want)
				require.ElementsMatch(t, combined, settings(), "a failed upgrade keeps the settings")
			}

			// The function leaves a set, and then gets a new signature, which must replace the old one.
			for _, signature := range []string{"f()", "f(a int DEFAULT 1)"} {
				require.NoError(t, install(t, b, withPlannerSets(t, signature, `('{jit=off}', '{f}')`)))
				require.ElementsMatch(t, []string{"enable_sort=on", "jit=off"}, settings(), signature)
			}
		})
	}
}
