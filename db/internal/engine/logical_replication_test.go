package engine

import (
	"context"
	"fmt"
	"testing"
	"time"

	"github.com/jackc/pgx/v5"
	"github.com/stretchr/testify/require"

	"regent.local/regent/db/dbtest"
	"regent.local/regent/db/internal/enginetest"
)

func queryTexts(t *testing.T, conn *pgx.Conn, sql string) []string {
	t.Helper()
	rows, err := conn.Query(t.Context(), sql, pgx.QueryExecModeSimpleProtocol)
	require.NoError(t, err, sql)
	texts, err := pgx.CollectRows(rows, pgx.RowTo[string])
	require.NoError(t, err, sql)
	return texts
}

// Logical replication carries no sequence and no unlogged table, and cannot update or delete a row without a replica identity.
func TestEveryRelationCanBeMoved(t *testing.T) {
	t.Parallel()
	conn := dbtest.New(t).Conn(t)
	const relations = `SELECT c.oid::regclass::text FROM pg_class c
		WHERE c.relnamespace IN ('queen'::regnamespace, 'queen_streams'::regnamespace) AND `
	require.ElementsMatch(t, queryTexts(t, conn, relations+`c.relkind = 'S'`),
		queryTexts(t, conn, `SELECT sequence::text FROM queen._sequence_positions()`), "add new sequences to _sequence_positions")
	require.Empty(t, queryTexts(t, conn, relations+`c.relkind = 'r' AND (c.relpersistence <> 'p' OR c.relreplident <> 'f' AND NOT EXISTS (
		SELECT FROM pg_index i WHERE i.indrelid = c.oid AND i.indisprimary AND i.indimmediate))`))
}

// After REPACK (CONCURRENTLY), a table looks empty to older snapshots. Earlier versions lack the command, and pay nothing for it.
func TestConcurrentRepackIsRefused(t *testing.T) {
	t.Parallel()
	db := dbtest.New(t)
	conn, other := db.Conn(t), db.Conn(t)
	const unprotected = `SELECT c.oid::regclass::text FROM pg_class c
		WHERE c.relnamespace IN ('queen'::regnamespace, 'queen_streams'::regnamespace) AND c.relkind = 'r' AND c.relreplident <> 'f'`
	const maintain = `CALL queen.run_maintenance_v1()`
	if queryTexts(t, conn, `SELECT current_setting('server_version_num')`)[0] < "190000" {
		enginetest.ExecAll(t, conn, maintain)
		require.Contains(t, queryTexts(t, conn, unprotected), "queen.log_segments")
		return
	}
	require.Empty(t, queryTexts(t, conn, unprotected))
	_, err := conn.Exec(t.Context(), `REPACK (CONCURRENTLY) queen.log_open_messages`)
	require.ErrorContains(t, err, "cannot")

	// An upgrade of PostgreSQL keeps the former identities.
	enginetest.ExecAll(t, conn, `ALTER TABLE queen.kv REPLICA IDENTITY DEFAULT`, `ALTER TABLE queen.log_dlq REPLICA IDENTITY DEFAULT`)
	enginetest.ExecAll(t, other, `BEGIN`, `SELECT FROM queen.log_dlq`)
	enginetest.ExecAll(t, conn, `SELECT queen.log_forget_groups_step_v1()`, `SELECT queen.log_forget_groups_step_v1()`)
	require.Equal(t, []string{"queen.log_dlq"}, queryTexts(t, conn, unprotected), "a busy table is left for later")
	enginetest.ExecAll(t, other, `COMMIT`)
	enginetest.ExecAll(t, conn, maintain)
	require.Empty(t, queryTexts(t, conn, unprotected))
}

// Sessions keep versions in reserve, and the newest version may belong to a deleted key. Neither may come again.
func TestRepairedKeyVersionsAreNew(t *testing.T) {
	const put = `SELECT version FROM queen.kv_put_v1('n', 'k', '1')`
	r := enginetest.NewRace(t, `SELECT setval('queen.kv_version_seq', 100000)`, put, `DELETE FROM queen.kv`,
		`ALTER SEQUENCE queen.kv_version_seq RESTART`)
	r.Wants(r.A, put, int64(1))
	r.B.Exec(t, `SELECT queen.repair_sequences_v1()`)
	r.A.Exec(t, put)
	require.Greater(t, r.A.Rows()[0][0], int64(100001))
	require.Less(t, r.A.Rows()[0][0], int64(1<<53), "JavaScript can represent it")
}

// The steps are those of docs/operate/backup.md. The source is a cluster of its own, with other transaction ids.
//
//test:slow
func TestMoveByLogicalReplication(t *testing.T) {
	t.Parallel()
	source, sourceDSN := startPublisher(t)
	target := dbtest.NewEmpty(t)
	conn := target.Conn(t)
	enginetest.ExecAll(t, source, `CREATE PUBLICATION regent FOR TABLES IN SCHEMA queen, queen_streams`,
		`SELECT queen.push_v1('q', '1', 'p'), queen.log_mark_clock_v1()`)
	dumpAndRestore(t, sourceDSN, target.DSN, "--schema-only", "--no-publications")
	enginetest.ExecAll(t, conn, fmt.Sprintf(`CREATE SUBSCRIPTION regent CONNECTION '%s' PUBLICATION regent`, sourceDSN))
	t.Cleanup(func() { _, _ = conn.Exec(context.Background(), `DROP SUBSCRIPTION IF EXISTS regent`) })
	enginetest.ExecAll(t, source, `SELECT queen.pop_v1('q', 1, 'g', p_auto_ack => true)`, `SELECT queen.push_v1('q', '2', 'p')`,
		`SELECT queen.kv_put_v1('n', 'k', to_jsonb(i)) FROM generate_series(1, 100) i`,
		`SELECT queen.schedule_v1('timed', '"first"', '2100-01-01')`, `CALL queen.run_maintenance_v1()`,
		`SELECT queen.push_v1('q', '3', 'last')`)
	require.Eventually(t, func() (done bool) {
		err := conn.QueryRow(t.Context(), `SELECT bool_and(srsubstate = 'r')
			AND EXISTS (SELECT FROM queen.log_partitions WHERE name = 'last') FROM pg_subscription_rel`).Scan(&done)
		return err == nil && done
	}, 5*time.Minute, 20*time.Millisecond)
	enginetest.ExecAll(t, conn, `DROP SUBSCRIPTION regent`)

	found := about(runDoctor(t, conn, ""), "sequence", "")
	require.Len(t, found, 5)
	applyFix(t, target, conn, found[0])
	require.Empty(t, about(runDoctor(t, conn, ""), "sequence", ""))

	require.Equal(t, []string{"false"}, queryTexts(t, conn,
		`SELECT (version <= 100)::text FROM queen.kv_put_v1('n', 'k', '0')`), "no version is used again")
	enginetest.ExecAll(t, conn, `SELECT queen.schedule_v1('timed', '"second"', '2100-01-01')`)
	require.Equal(t, []string{`"first"`, `"second"`}, queryTexts(t, conn, `SELECT payload FROM queen.log_timers ORDER BY message_id`))

	position := queryTexts(t, conn, `SELECT position FROM queen.log_list_changes_v2('', 100)`)[0]
	enginetest.ExecAll(t, conn, `SELECT queen.push_v1('q', '4', 'p')`, `CALL queen.run_maintenance_v1()`)
	require.Contains(t, queryTexts(t, conn, fmt.Sprintf(`SELECT unnest(end_offsets)::text
		FROM queen.log_list_changes_v2('%s', 100)`, position)), "2")
	require.ElementsMatch(t, []string{"2", "3", "4"}, queryTexts(t, conn,
		`SELECT payload::text FROM queen.pop_v1('q', 10, 'g', p_max_partitions => 0)`))
	require.Empty(t, queryTexts(t, conn, `SELECT v::text FROM queen.verify_v1() v`))
}

// startPublisher starts a migrated cluster with wal_level logical.
func startPublisher(t *testing.T) (*pgx.Conn, string) {
	t.Helper()
	return enginetest.StartCluster(t, map[string]string{"wal_level": "logical", "wal_writer_delay": "5ms"})
}
