package engine

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/jackc/pgx/v5/pgconn"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
)

// TestSQL runs each file of sql/tests on an empty database, as psql would. Files that compare ids run again with an ICU
// collation.
func TestSQL(t *testing.T) {
	t.Parallel()
	for _, file := range sqlTestFiles(t) {
		name := strings.TrimSuffix(filepath.Base(file), ".sql")
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			if measuresCost.MatchString(withIncludes(t, file)) {
				runSQLFile(t, dbtest.New(t), file)
			} else {
				runSQLFile(t, dbtest.Reused(t), file)
			}
		})
		if comparesIDs(name) {
			t.Run(name+"/icu", func(t *testing.T) {
				t.Parallel()
				runSQLFile(t, dbtest.ICU(t), file)
			})
		}
	}
}

// sqlTestFiles returns the files of sql/tests, without the helpers in lib.
func sqlTestFiles(t *testing.T) []string {
	t.Helper()
	files, err := filepath.Glob(filepath.Join("..", "..", "..", "sql", "tests", "*", "*.sql"))
	require.NoError(t, err)
	require.NotEmpty(t, files)
	return slices.DeleteFunc(files, func(file string) bool { return filepath.Base(filepath.Dir(file)) == "lib" })
}

// measuresCost finds the files that depend on plans or on physical storage.
var measuresCost = regexp.MustCompile(`pg_stat_|EXPLAIN|ANALYZE|relation_size|ctid`)

func comparesIDs(name string) bool {
	return name == "push_dedup" || name == "push_id_index" || name == "push_offsets" || name == "ack_resolution" || name == "kv_operations"
}

func runSQLFile(t *testing.T, db *dbtest.Database, file string) {
	t.Helper()
	conn := db.Conn(t)
	_, err := conn.Exec(context.Background(), withIncludes(t, file), pgx.QueryExecModeSimpleProtocol)
	if pgErr, ok := errors.AsType[*pgconn.PgError](err); ok {
		require.FailNow(t, pgErr.Message, "%s: %s", filepath.Base(file), pgErr.Where)
	}
	require.NoError(t, err)
	require.Equal(t, byte('I'), conn.PgConn().TxStatus(), "the file ends its transaction")
}

// withIncludes returns the text of a file with psql's \ir includes expanded.
func withIncludes(t *testing.T, file string) string {
	t.Helper()
	text, err := os.ReadFile(file)
	require.NoError(t, err)
	lines := strings.Split(string(text), "\n")
	for i, line := range lines {
		if name, ok := strings.CutPrefix(line, `\ir `); ok {
			lines[i] = withIncludes(t, filepath.Join(filepath.Dir(file), name))
		}
	}
	return strings.Join(lines, "\n")
}
