package engine

import (
	"io/fs"
	"testing"

	"github.com/stretchr/testify/require"

	"regent.local/regent/db/internal/enginetest"
	"regent.local/regent/sql"
)

const (
	// pushRandom pushes the ids numbered $1 to $2 to two partitions, five at a time, and counts the duplicates.
	pushRandom = `SELECT count(*) FILTER (WHERE m.status = 'duplicate') FROM generate_series($1::int, $2, 5) n,
		queen.push_many_v1('q', '{1,2,3,4,5}', ARRAY['p' || n % 2], ARRAY(SELECT md5(i::text) FROM generate_series(n, n + 4) i)) m`
	hasOldIndex = `SELECT to_regclass('queen.log_txns_hashes_idx') IS NOT NULL`
	// beforeHashes returns a database to the tables of release 5.
	beforeHashes = `DROP TABLE queen.log_hashes, queen.log_hashes_upgrade;
		DROP FUNCTION queen._txns_inserted, queen._txns_deleted CASCADE;
		CREATE INDEX log_txns_hashes_idx ON queen.log_txns USING gin (hashes) WITH (fastupdate = off) WHERE out_of_order`
)

// Maintenance replaces the index of earlier releases while pushes, purges and open transactions continue. Package
// compat repeats this with the released functions and servers.
func TestUpgradeOfHashesBesideOtherTransactions(t *testing.T) {
	r := enginetest.NewRace(t)
	duplicates := func(from, to int) int64 { return enginetest.Scalar[int64](t, r.DB, pushRandom, from, to) }
	step := func(rows int) bool {
		return enginetest.Scalar[bool](t, r.DB, `SELECT done FROM queen.log_reclaim_step_v1($1)`, rows)
	}
	retryNow := func() { r.Exec(`UPDATE queen.log_hashes_upgrade SET due_at = now()`); step(1) }
	require.Zero(t, duplicates(1, 40))
	enginetest.RunScript(t, r.DB, beforeHashes)
	early := r.DB.Session(t, "early")
	early.Exec(t, `BEGIN ISOLATION LEVEL REPEATABLE READ`)
	early.Exec(t, `SELECT 1`)
	migrations, err := fs.Glob(sql.Migrations, "migrations/*_hashes.sql")
	require.NoError(t, err)
	migration, err := fs.ReadFile(sql.Migrations, migrations[0])
	require.NoError(t, err)
	enginetest.RunScript(t, r.DB, string(migration))

	early.Exec(t, pushRandom, 1, 40)
	require.EqualValues(t, 40, early.Rows()[0][0], "a snapshot from before the upgrade")
	early.Exec(t, `ROLLBACK`)

	// The copy neither waits for a deletion nor passes over it.
	r.A.Exec(t, `BEGIN`)
	r.A.Exec(t, `DELETE FROM queen.log_txns`)
	require.True(t, step(1000))
	r.A.Exec(t, `ROLLBACK`)

	pushed := 40
	for !step(3) {
		require.EqualValues(t, pushed, duplicates(1, pushed+5))
		require.Equal(t, "duplicate", enginetest.Scalar[string](t, r.DB, `SELECT status FROM queen.push_v1('q', '1', 'p0', md5('37'))`))
		pushed += 5
	}
	require.EqualValues(t, pushed, duplicates(1, pushed))
	require.Empty(t, verify(t, r.DB.Pool, `queen.verify_v1()`))

	// An open transaction keeps the index, and the attempt leaves no lock behind. Doctor's statement needs none.
	r.A.Exec(t, `BEGIN`)
	r.A.Exec(t, `SELECT queen.push_v1('other', '1')`)
	retryNow()
	require.Zero(t, duplicates(1001, 1005))
	conn := r.DB.Conn(t)
	found := about(runDoctor(t, conn, ""), "indexes", "queen.log_txns_hashes_idx")
	require.Len(t, found, 1)
	require.Contains(t, found[0].Finding, "lock timeout")
	r.B.Go(found[0].Statement)
	r.B.WaitBlocked(t)
	require.Zero(t, duplicates(1006, 1010))
	r.A.Exec(t, `COMMIT`)
	require.NoError(t, r.B.Wait(t))
	require.False(t, enginetest.Scalar[bool](t, r.DB, hasOldIndex))

	retryNow()
	require.False(t, enginetest.Scalar[bool](t, r.DB, `SELECT EXISTS (SELECT FROM queen.log_hashes_upgrade)
		OR EXISTS (SELECT FROM pg_trigger WHERE tgname = 'log_txns_inserted')`))
	require.EqualValues(t, pushed, duplicates(1, pushed))
	require.NoError(t, enginetest.InvariantViolations(t.Context(), conn))
}
