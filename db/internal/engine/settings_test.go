package engine

import (
	"path/filepath"
	"strings"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// TestSQLUnderUnusualSettings runs the SQL tests as a caller with dbtest.UnusualSettings. The settings are attached to
// the public functions, so that they apply to all of Regent's code but not to the literals of the tests.
func TestSQLUnderUnusualSettings(t *testing.T) {
	dbtest.Long(t)
	t.Parallel()
	for _, file := range sqlTestFiles(t) {
		t.Run(strings.TrimSuffix(filepath.Base(file), ".sql"), func(t *testing.T) {
			t.Parallel()
			database := dbtest.New(t)
			var statements string
			require.NoError(t, database.Pool.QueryRow(t.Context(), `
				SELECT string_agg(format('ALTER FUNCTION %s %s', p.oid::regprocedure, (
					SELECT string_agg(format('SET %s = %L', s.key, s.value), ' ') FROM json_each_text($1) s
					WHERE NOT EXISTS (SELECT FROM unnest(p.proconfig) c WHERE c ILIKE s.key || '=%'))), ';')
				FROM pg_proc p WHERE p.pronamespace = 'queen'::regnamespace AND p.prosecdef`,
				dbtest.UnusualSettings()).Scan(&statements))
			_, err := database.Pool.Exec(t.Context(), statements)
			require.NoError(t, err)
			runSQLFile(t, database, file)
		})
	}
}
