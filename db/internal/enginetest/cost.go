package enginetest

import (
	"context"
	"encoding/json"
	"math"
	"testing"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"
)

// Buffers returns the fewest shared buffers that a statement touches in three runs, which are rolled back.
// The first runs include planning.
func Buffers(t *testing.T, conn *pgx.Conn, sql string) int {
	t.Helper()
	return BuffersUntil(t, conn, sql, 0)
}

// BuffersUntil is buffers, but stops after a run that has touched no more than enough.
//
// When another test changes many definitions at once, even in its own database, PostgreSQL's queue of invalidations
// overflows and every session discards its caches. The statement then reads the catalogs and is planned again, partly in
// that run and partly in the next, so the three runs start over.
func BuffersUntil(t *testing.T, conn *pgx.Conn, sql string, enough int) int {
	t.Helper()
	const maxRuns = 100
	touched := math.MaxInt
	cachesWereDiscarded(t, conn)
	for run, undisturbed := 0, 0; run < maxRuns && undisturbed < 3 && touched > enough; run++ {
		touched = min(touched, buffersOfOneRun(t, conn, sql))
		if undisturbed++; cachesWereDiscarded(t, conn) {
			undisturbed = 0
		}
	}
	return touched
}

// cachesWereDiscarded reports whether the session has discarded its caches since the previous call. It looks up a
// collation that nothing else uses, which touches buffers only if it is not cached.
func cachesWereDiscarded(t *testing.T, conn *pgx.Conn) bool {
	t.Helper()
	return buffersOfOneRun(t, conn, `SELECT to_regcollation('pg_catalog."POSIX"')`) > 0
}

func buffersOfOneRun(t *testing.T, conn *pgx.Conn, sql string) int {
	t.Helper()
	ctx := context.Background()
	tx, err := conn.Begin(ctx)
	require.NoError(t, err)
	var raw string
	require.NoError(t, tx.QueryRow(ctx, "EXPLAIN (ANALYZE, BUFFERS, TIMING off, FORMAT json) "+sql, pgx.QueryExecModeSimpleProtocol).Scan(&raw), sql)
	require.NoError(t, tx.Rollback(ctx))
	var plans []struct {
		Plan struct {
			Hit  int `json:"Shared Hit Blocks"`
			Read int `json:"Shared Read Blocks"`
		}
	}
	require.NoError(t, json.Unmarshal([]byte(raw), &plans))
	return plans[0].Plan.Hit + plans[0].Plan.Read
}

// RowsRead counts the rows and index entries that a statement reads in Regent's
// tables. The statement must return a row, and is rolled back.
func RowsRead(t *testing.T, conn *pgx.Conn, sql string) int {
	t.Helper()
	tx, err := conn.Begin(t.Context())
	require.NoError(t, err)
	defer tx.Rollback(t.Context())
	read := func() (n int) {
		require.NoError(t, tx.QueryRow(t.Context(),
			`SELECT sum(pg_stat_get_xact_tuples_returned(oid))::integer FROM pg_class WHERE relnamespace::regnamespace::text IN ('queen', 'queen_streams')`).Scan(&n))
		return n
	}
	before := read()
	tag, err := tx.Exec(t.Context(), sql)
	require.NoError(t, err, sql)
	require.Positive(t, tag.RowsAffected(), sql)
	return read() - before
}
